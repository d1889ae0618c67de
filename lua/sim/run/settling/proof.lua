--- Decides whether values were late or lost. This is the one rule for all workloads.
---
--- A later read that shows a value proves nothing, since that read or an earlier one may have set
--- off the delivery. So we make the run that we would advise: it waits for a longer --quiet-time,
--- and then reads only once. The values were late if that run has them, and lost otherwise.
---
--- Without the earlier reads, the nodes and the network draw other random numbers, so the values
--- may take longer by chance. Nodes that still send messages therefore get a second, longer run. So
--- do nodes with a timer that the first run may not have outlasted.

local ending = require "sim.diagnosis.ending"
local timers = require "sim.run.recovery.timers"

--- When the repeated reads of a run first lacked nothing.
---@class sim.LateArrival
---@field seconds number the time since the load ended
---@field missed_seconds integer? the time of the last reads before that
---@field work integer the work of the run until then, in the units of `world:work`
---@field timer number the longest timer of the nodes, in seconds

local proof = {
  MAX_TIMER = 600, -- seconds; no proof waits for a longer one
}

local MARGINS = { 2, 8 } -- each run waits this many times the delay; other seeds need a margin too
local SPARE_WORK = 1000000 -- for the checks that follow the reads

-- Repeats a run with a --quiet-time. Also returns whether its nodes have sent nothing in the last
-- three quarters of that time; the first quarter is for the messages that the load has caused.
---@param run sim.Run
---@param seconds integer
---@param max_work integer
---@return sim.Run?
---@return sim.WaitGap? why # why the repeat did not reach its end
---@return boolean is_silent
local function read_once_after(run, seconds, max_work)
  local sent = {}
  local function count_messages(world)
    for at, share in ipairs({ 0.25, 1 }) do
      local time = run.start_us / 1e6 + run.opts.time_limit + share * seconds
      world:after(time - (world:now_us() + 1) / 1e6,
        function() sent[at] = world:counts().servers.sent end)
    end
  end
  -- The runner calls this module, so it cannot be required above.
  local other, gap = require("sim.run.reruns").run(run, { changes = { ["quiet-time"] = seconds },
    reads_once = true, max_work = max_work, on_start = count_messages })
  return other, gap, sent[1] == sent[2]
end

--- Returns the run with a longer --quiet-time that proves that values were only late. Otherwise it
--- returns nil and the fact that they were lost, or the `gap` that leaves the question open.
---@param run sim.Run a run in virtual time
---@param arrival sim.LateArrival
---@param has_values fun(other: sim.Run): boolean whether the reads of a repeat lack nothing
---@return sim.Run?
---@return sim.LongerWait?
function proof.run(run, arrival, has_values)
  local refutation ---@type sim.LongerWait?
  local delay, for_timers = math.max(1, math.ceil(arrival.seconds)), timers.FIRINGS * arrival.timer
  for at, margin in ipairs(MARGINS) do
    local seconds = math.max(margin * delay, at == #MARGINS and math.ceil(for_timers) or 0)
    local other, gap, is_silent = read_once_after(run, seconds,
      2 * margin * arrival.work + SPARE_WORK)
    if not other then
      return nil, refutation or { gap = gap }
    elseif ending.is_early(other) then
      return nil, refutation or { seconds = seconds, crash = other.problems[1].text }
    elseif has_values(other) then
      return other
    elseif seconds >= for_timers then
      refutation = { seconds = seconds, needs_reads = true, is_silent = is_silent or nil }
      if is_silent then
        break
      end
    end
  end
  return nil, refutation
end

return proof
