--- The log of a host, on standard error.
-- @module live.log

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

--- Prints a line with the time and the node.
---@param text string
function Log:say(text)
  io.stderr:write(os.date("%H:%M:%S ") --[[@as string]], self.id and self.id .. " " or "", text,
    "\n")
end

return logs
