--- Reads the network's record of the messages that it dropped (core/sim/network/drops.h).
---
--- A message is lost if it is in this record and no copy of it arrived. If it did not arrive but is
--- not in the record, it was still on its way when the run ended, for example to a paused node.
--- If a run has no record, none of its messages is known to be lost.

---@alias sim.DropReason
---| "partition" a cut separated the receiver from the sender
---| "network-loss" the random loss of --loss, or of a network file
---| "loss-fault" the random loss of a fault
---| "targeted" a fault picked this message
---| "receiver-down" the receiving node was not running
---| "sender-killed" the sender was killed before the message had left it
---| "client-gone" the client no longer waited for this reply

---@class sim.Drop
---@field time_us integer when the network dropped the message, since the load began
---@field reason sim.DropReason

local drops = {}

local LINE = '{"time":(%d+),"id":(%d+),"reason":"([%l-]+)"}'

--- Returns the drops of a run by the id of the message in the journal.
---@param run sim.Run
---@return table<integer, sim.Drop>
function drops.read(run)
  local by_id = {}
  for time, id, reason in (run.drops or ""):gmatch(LINE) do
    by_id[tonumber(id)] = { time_us = tonumber(time) - run.start_us, reason = reason }
  end
  return by_id
end

--- Checks the text of a stored drops.jsonl.
---@param text string
---@return string? text # the same text, if it is valid
---@return string? why # an error that names the malformed line
function drops.check(text)
  local number, whole_line = 0, "^" .. LINE .. "%s*$"
  for line in text:gmatch("([^\n]*)\n?") do
    number = number + 1
    if line:find("%S") and not line:find(whole_line) then
      return nil, ("drops.jsonl, line %d: expected time, id and reason in this order")
        :format(number)
    end
  end
  return text
end

return drops
