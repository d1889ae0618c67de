--- The log of a host, on standard error.
-- @module live.log

local LINE_BYTES = 64 << 10 -- a host that writes megabytes carries no messages, and loses its lease

---@class live.Log
---@field id? string of the node, once it has one
local Log = {}
Log.__index = Log

local logs = {}

---@param id? string
---@return live.Log
function logs.new(id)
  return setmetatable({ id = id }, Log)
end

--- Prints a line with the time and the node. It cuts a very long one.
---@param text string
function Log:say(text)
  if #text > LINE_BYTES then
    text = ("%s.. and %d more bytes"):format(text:sub(1, LINE_BYTES), #text - LINE_BYTES)
  end
  io.stderr:write(os.date("%H:%M:%S ") --[[@as string]], self.id and self.id .. " " or "", text,
    "\n")
end

return logs
