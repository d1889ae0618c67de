--- Counts dropped messages by reason, so that a flood of them takes only a few lines of the log.
-- @module live.drops

local brief = require "hearsay.brief"

local QUIET = 5 -- seconds between two lines about one reason

---@class live.Reason
---@field why string the reason, as it was worded for the latest message
---@field dest string the receiver of the latest message
---@field count integer the messages dropped since the last log line
---@field quiet_until number the earliest time for the next log line

---@class live.Drops
---@field reasons live.Reason[]
---@field total integer all messages dropped so far
---@field by_kind table<string, live.Reason> the same reasons, keyed by their text without its
---   numbers
local Drops = {}
Drops.__index = Drops

local drops = {}

---@return live.Drops
function drops.new()
  return setmetatable({ reasons = {}, by_kind = {}, total = 0 }, Drops)
end

--- Counts a dropped message. Reasons that differ only in their numbers count as the same reason.
---@param dest string
---@param why string
---@param detail? string extra text for the log line; it is ignored when reasons are compared
function Drops:add(dest, why, detail)
  local kind = why:gsub("%d+", "")
  local reason = self.by_kind[kind]
  if not reason then
    reason = { why = why, dest = dest, count = 0, quiet_until = 0 }
    self.by_kind[kind], self.reasons[#self.reasons + 1] = reason, reason
  end
  reason.why = detail and ("%s (%s)"):format(why, detail) or why
  reason.dest, reason.count = dest, reason.count + 1
  self.total = self.total + 1
end

--- Returns the log lines that are due, and resets the counts that they report.
---@param now number seconds
---@return string[]
function Drops:take(now)
  local lines = {}
  for _, reason in ipairs(self.reasons) do
    if reason.count > 0 and now >= reason.quiet_until then
      lines[#lines + 1] = ("dropped %s to %s: %s"):format(
        reason.count == 1 and "a message" or reason.count .. " messages, the last",
        brief(reason.dest), reason.why)
      reason.count, reason.quiet_until = 0, now + QUIET
    end
  end
  return lines
end

return drops
