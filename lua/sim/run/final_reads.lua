--- Repeats the final reads of real servers that still recover from faults. They get a minute, or as
--- long as --recovery says. Maelstrom reads only once, and so do the runs that it could make.

local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local histories = require "sim.record.history"
local warnings = require "sim.base.warnings"

local final_reads = {}

local PATIENCE, PAUSE = 60, 1 -- seconds

--- Reads until each node has answered, and no value is missing that may only be late.
---@param run sim.Run with all faults healed
---@param read fun(): boolean reads once, and returns whether enough nodes have answered
function final_reads.repeat_until_healed(run, read)
  local is_patient = run.opts.engine.server and run.faults[1] and ending.has_majority(run)
  local healed_us = run:time_us()
  local limit_us = healed_us + math.max(run.opts.recovery or 0, PATIENCE) * 1e6
  local was_behind = false
  while true do
    local is_answered = read()
    local is_behind = is_patient and run.rules.is_behind
      and run.rules.is_behind(histories.for_checker(run.history))
    if was_behind and is_answered and not is_behind then
      warnings.add(run.warnings, "late values", "the final reads", nil,
        ("they had everything only %s after the load"):format(
          format.seconds((run:time_us() - healed_us) * 1000)))
    end
    if is_answered and not is_behind or not is_patient or run:time_us() >= limit_us then
      return
    elseif is_behind then
      run.round = (run.round or 1) + 1
      was_behind = true
    end
    run:wait(PAUSE)
  end
end

return final_reads
