--- Tells late from lost or stuck. A search repeats such a run with time for the program's slow
--- timers. If it passes then, the program was only late, and these options are proven to allow it.

local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"
local scales = require "sim.explore.scales"
local sorted = require "hearsay.sorted"
local timers = require "sim.run.settle.timers"
local verdicts = require "sim.show.verdict"

local lateness = {}

local MARGIN = 20 -- seconds for the work of a timer

-- A stale read of seq-kv is a matter of chance, which time does not change. A workload without
-- `is_behind` cannot tell, so it gets the benefit of the doubt in the runs around slow timers.
---@param run sim.Run
---@return boolean?
local function lacks_values(run)
  if run.stale_reads or not lists.find(run.findings, finding.refutes_history) then
    return false
  elseif not run.rules.is_behind then
    return run.opts.idle ~= nil and run.rules.final ~= nil
  end
  return run.rules.is_behind(histories.for_checker(run.history))
end

--- The options that give a failed run more time; nil if that cannot help. A time that the user or a
--- challenge has set is a demand, and stays.
---@param run sim.Run whose world is open
---@param cause sim.Finding? nil if its verdict is unknown
---@param plan sim.Plan
---@param is_long? boolean whether the run has one of the search's long outages
---@return table<string, number>?
---@return sim.Row? names a timer that even these do not reach
function lateness.more_time(run, cause, plan, is_long)
  local recovery, changes = run.opts.recovery, {}
  if not (recovery and run.opts.engine.is_virtual) or plan.is_challenge then
    return nil
  end
  local is_behind = lacks_values(run)
  local is_stuck = cause and cause.code == "stuck" or not cause and ending.unchecked(run)[1]
  if not (is_stuck or is_behind and cause and finding.refutes_history(cause)) then
    return nil
  end
  local known, seen = plan.traits.scales, timers.of(run)
  local timer = not plan.fixed.recovery and scales.longest(known, seen, known.patience)
  local longest = not plan.fixed.recovery and scales.longest(known, seen, timers.MAX)
  local firings = math.max(scales.FIRINGS, #run.opts.nodes) -- each may serve one peer
  local wait = timer and math.min(timers.MAX, firings * timer) or nil
  local is_fixed = plan.fixed.recovery or plan.fixed["quiet-time"]
  if is_long and not is_fixed then -- a backoff may only compare the clock
    local choose = plan.traits.has_sockets and math.min or math.max -- probes of servers cost more
    wait = math.max(wait or 0, choose(math.floor(known.patience), scales.FIRINGS * recovery))
  end
  local has_read_once = is_behind and not run.history[#run.history].round -- as Maelstrom does
  if wait and (is_stuck or not has_read_once or run.opts.idle and ending.unchecked(run)[1]) then
    changes.recovery = recovery + wait + MARGIN
  end
  if has_read_once and not plan.fixed["quiet-time"] then
    changes["quiet-time"] = recovery + (wait or 0)
  end
  return next(changes) and changes or nil, longest ~= timer and { label = "Not tried",
    severity = "remark", about = "options", text = ("The nodes are too busy for a wait until their "
      .. "timer of %d s. If that repairs this, raise --recovery and --quiet-time."):format(longest),
  } or nil
end

---@param changes table<string, number>
---@return string
local function as_options(changes)
  return table.concat(lists.map(sorted.keys(changes), function(name)
    return ("--%s %g"):format(name, changes[name])
  end), " ")
end

--- Says how long the search has waited for a run that more time did not help.
---@param changes table<string, number> of lateness.more_time
---@return sim.Row
function lateness.in_vain(changes)
  return { label = "Waited", severity = "remark", about = "options",
    text = ("It does not pass with %s either."):format(as_options(changes)) }
end

--- The verdict of a run that has failed, and then passed with more time.
---@param failed sim.Verdict
---@param changes table<string, number> of lateness.more_time
---@return sim.Verdict
function lateness.verdict(failed, changes)
  local verdict = verdicts.new("DOUBT", "late", failed.kind == "stuck"
    and "the nodes recover late: they seem stuck, but serve again after a slow timer"
    or "values are late: they seem lost, but later reads show them")
  if changes["quiet-time"] and failed.policy == "maelstrom" then
    verdict.headline = verdict.headline .. ". Maelstrom does not wait so long"
  end
  verdict.faults, verdict["checks-off"] = failed.faults, failed["checks-off"]
  verdict.rows[1] = { label = "If intended", severity = "remark", about = "options",
    text = ("If that is soon enough, add %s."):format(as_options(changes)) }
  return verdict
end

return lateness
