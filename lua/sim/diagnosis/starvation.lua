--- Finds out whether a process failed to start in time because the machine was too busy to run it.
---
--- A node is starved if it is still runnable when its start times out, and has had little CPU time.
--- A node that sleeps or waits for input is not starved, and neither is a node that spins on an
--- idle machine.

local lists = require "sim.base.lists"
local system = require "sim.base.system"

local MIN_CPU_SECONDS = 3 -- a starved node has had less; it has 10 s for its init
local SAMPLES = 3 -- a node that polls may be runnable by chance, but not in all samples
local TICKS = 100 -- clock ticks per second in /proc

local starvation = {}

---@class sim.Usage the CPU usage of all processes of a node
---@field is_runnable boolean true if some thread wants a processor, or waits for the disk
---@field seconds number the CPU time so far

---@param group integer the id of a process group
---@return sim.Usage
local function usage_on_linux(group)
  local usage = { is_runnable = false, seconds = 0 }
  local text = system.run("cat /proc/[0-9]*/task/*/stat 2>/dev/null; true") or ""
  for rest in (text .. "\n"):gmatch("%) ([^\n)]*)\n") do
    local fields = lists.matches(rest, "%S+") -- field 1 is the state, see proc(5)
    if tonumber(fields[3]) == group then
      usage.is_runnable = usage.is_runnable or fields[1] == "R" or fields[1] == "D"
      usage.seconds = usage.seconds + (fields[12] + fields[13]) / TICKS
    end
  end
  return usage
end

---@param group integer
---@return sim.Usage
local function usage_by_ps(group)
  local usage = { is_runnable = false, seconds = 0 }
  local text = system.run("ps -A -o pgid= -o state= -o time=") or ""
  for id, state, minutes, seconds in text:gmatch("(%d+) +(%u)%S* +%S-(%d+):([%d.]+)%f[%s\0]") do
    if tonumber(id) == group then
      usage.is_runnable = usage.is_runnable or state == "R" or state == "U" or state == "D"
      usage.seconds = usage.seconds + 60 * minutes + seconds
    end
  end
  return usage
end

--- Returns the evidence, if a run ended because a starved node did not answer at its start.
---@param run sim.Run a run whose world has not been closed yet
---@return sim.LimitEvidence?
function starvation.find(run)
  local failed = run.cluster.failed
  local cause = failed and failed.error and failed.error.cause
  local group = cause and cause.kind == "silent" and run.world:output(failed.node).pid
  if not group then
    return nil
  end
  local measure, usage = system.exists("/proc/self/task") and usage_on_linux or usage_by_ps, nil
  for _ = 1, SAMPLES do
    usage = measure(group)
    if not usage.is_runnable or usage.seconds >= MIN_CPU_SECONDS then
      return nil
    end
  end
  return { node = failed.node, is_the_end = true,
    text = ("it did not answer at its start, because this machine is busy: it has had only %.1f s "
      .. "of CPU time, and is waiting for more. Try again with less load, with fewer nodes, or "
      .. "with --virtual-time"):format(usage.seconds) }
end

return starvation
