--- Repeats the final reads of real servers that still recover from faults. They get a minute, or as
--- long as --recovery says. Maelstrom reads only once, and so do the runs that it could make.

local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local warnings = require "sim.base.warnings"

local final_reads = {}

local PATIENCE, PAUSE = 60, 1 -- seconds

-- Takes the operations from a place on out of the history, as if they had only been probes.
---@param run sim.Run
---@param first integer
---@param events integer the count before them
local function withdraw(run, first, events)
  for at = #run.history, first, -1 do
    run.history[at] = nil
  end
  run.events = events
end

--- Reads until each node has answered, and no value is missing that may only be late.
---@param run sim.Run with all faults healed
---@param read fun(): boolean reads once, and returns whether enough nodes have answered
function final_reads.repeat_until_healed(run, read)
  local is_patient = run.opts.engine.server and run.faults[1] and ending.has_majority(run)
  local healed_us, first, events = run:time_us(), #run.history + 1, run.events
  local limit_us = healed_us + math.max(run.opts.recovery or 0, PATIENCE) * 1e6
  local was_behind = false
  while true do
    local is_answered = read()
    local is_behind = is_patient and run.rules.is_behind and run.rules.is_behind(run.history)
    if was_behind and is_answered and not is_behind then
      warnings.add(run.warnings, "late values", "the final reads", nil,
        ("they had everything only %s after the load"):format(
          format.seconds((run:time_us() - healed_us) * 1000)))
    end
    if is_answered and not is_behind or not is_patient or run:time_us() >= limit_us then
      return
    elseif is_behind then
      withdraw(run, first, events)
      was_behind = true
    end
    run:wait(PAUSE)
  end
end

return final_reads
