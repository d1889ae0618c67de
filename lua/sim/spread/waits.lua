--- Describes each stay of a value in a node: how long it took, and what ended it. The core records
--- what woke the task that sent each message of a script (core/sim/observers/wakes.h).

local waits = {}

---@alias sim.spread.Ending "message"|"periodic-timer"|"timer"|"sleep"|"reply"|"rpc-timeout"
---| "condition-timeout"|"pause"

---@class sim.spread.Wait an entry of `waits` in results.json
---@field node string the node in which the value waited
---@field ms number the duration of the wait
---@field ended-by sim.spread.Ending? absent after a dropped message, or if no wake was recorded
---@field type string? the type of the message that ended the wait
---@field line integer? where the script set the timer or began to wait; absent for the library
---@field file string? the module that has that line; absent for the script itself
---@field set-ms number? the period, the delay or the time-out that was given at that line
---@field earlier-ms number? the part of `ms` that passed before the timer was set, or before the
---   waits at that line began
---@field in-a-row boolean? true if the value sat through several waits at that line
---@field count integer? the number of those waits; absent if they began before the value came, or
---   if they span two rounds of a loop

--- Describes the stay of a value in the node that passed it on.
---@param node string the node's id
---@param got_us integer when the node got the value
---@param waited_us integer
---@param wake table? what had woken the task that sent the value on, see world:wake
---@return sim.spread.Wait
function waits.in_sender(node, got_us, waited_us, wake)
  ---@type sim.spread.Wait
  local wait = { node = node, ms = waited_us / 1000, ["ended-by"] = wake and wake.kind }
  if not wake then
    return wait
  elseif wake.kind == "message" then
    wait.type = wake.name
    return wait
  end
  wait.line = wake.line > 0 and wake.line or nil
  wait.file = wake.name and wake.name:match("[^/]*$")
  wait["set-ms"] = wake.duration_us / 1000
  -- In a loop, the value may also have sat through the previous row of waits at the same line.
  local previous_us = math.max(0, wake.previous_to_us - math.max(wake.previous_from_us, got_us))
  wait["earlier-ms"] = math.max(0, wake.first_us - got_us - previous_us) / 1000
  if previous_us > 0 then
    wait["in-a-row"] = true
  elseif wake.count > 1 and wake.began_us > got_us then
    -- If the row began before the value came, we do not know how many of its waits the value saw.
    wait["in-a-row"], wait.count = true, wake.first_us >= got_us and wake.count or nil
  end
  return wait
end

--- Describes the time for which a message with the value waited for its paused receiver.
---@param node string the receiver's id
---@param paused_us integer
---@return sim.spread.Wait
function waits.for_receiver(node, paused_us)
  return { node = node, ms = paused_us / 1000, ["ended-by"] = "pause" }
end

return waits
