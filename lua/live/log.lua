--- Writes a host's log to standard error. If the reader stalls, the host drops lines instead of
-- blocking.
-- @module live.log

local live = require "live.core"

local PATIENCE = 1 -- seconds to wait for the reader; this must be shorter than a lease
local LINE_BYTES = 64 << 10 -- writing megabytes would block the host until it loses its lease

---@class live.Log
---@field id? string the node's id, once the host has claimed it
---@field dropped integer the lines that were dropped and not yet reported
---@field is_cut boolean whether the last line was only partly written, and so lacks its newline
local Log = {}
Log.__index = Log

local logs = {}

---@param id? string
---@return live.Log
function logs.new(id)
  return setmetatable({ id = id, dropped = 0, is_cut = false }, Log)
end

---@param text string
---@param seconds number the longest wait for the reader
---@return boolean is_whole whether the whole line was written
function Log:write(text, seconds)
  local line = (self.is_cut and "\n" or "") .. os.date("%Y-%m-%d %H:%M:%S ")
    .. (self.id and self.id .. " " or "") .. text .. "\n"
  local count = live.write_log(line, seconds)
  if count > 0 then
    self.is_cut = count < #line
  end
  return count == #line
end

--- Prints a line with the date, the time and the node's id. Truncates a very long line.
---@param text string
function Log:say(text)
  if #text > LINE_BYTES then
    text = ("%s.. and %d more bytes"):format(text:sub(1, LINE_BYTES), #text - LINE_BYTES)
  end
  if self.dropped > 0
    and self:write(("dropped %d lines, since nobody read this log"):format(self.dropped), 0) then
    self.dropped = 0
  end
  if self.dropped > 0 or not self:write(text, PATIENCE) then
    self.dropped = self.dropped + 1
  end
end

return logs
