--- Distinguishes a slow reply from a wrong one. With high latency or many nodes, a correct program
--- may need longer than the client's time-out. The run is then repeated with a longer time-out.

local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local runs = require "sim.run"
local timeline = require "sim.record.timeline"

local slow_replies = {}

local LONG_TIMEOUT = 120 -- the clients' time-out in the repeat, in seconds

-- Returns the operations whose time-outs could have failed the run; usually the final ones. A
-- longer time-out during the load would change the history and could hide a race. So the load's
-- operations are included only if the run had no faults and failed for low availability.
---@param run sim.Run
---@param cause sim.Finding
---@return sim.Operation[]
local function candidates(run, cause)
  return lists.filter(run.history, function(op)
    if cause.code == "availability" and timeline.is_fault_free(run) then
      return true
    end
    return op.final and finding.refutes_history(cause)
  end)
end

--- Whether a time-out may have caused a finding.
---@param run sim.Run
---@param cause sim.Finding?
---@return boolean
function slow_replies.may_explain(run, cause)
  return cause ~= nil and not run.opts.engine.server
    and lists.find(candidates(run, cause), function(op)
      return op.error and op.error.name == "timeout"
    end) ~= nil
end

--- Repeats the run with a longer time-out. If the finding then disappears, returns the slow reply.
---@param run sim.Run
---@param cause sim.Finding
---@param terms sim.Terms
---@return sim.SlowReply?
function slow_replies.find(run, cause, terms)
  local first_us = run.start_us + candidates(run, cause)[1].invoke_us
  local function raise_timeout(world, _, get_run)
    world:after((first_us - 1 - world:now_us()) / 1e6,
      function() get_run().timeout = LONG_TIMEOUT end)
  end
  local extended = runs.again(run, { max_work = terms.max_work, on_start = raise_timeout })
  if not extended or runs.shows(extended, cause) then
    return nil
  end
  local slow = lists.find(candidates(extended, cause), function(op)
    return op.outcome == "ok" and op.complete_us - op.invoke_us > run.timeout * 1e6
  end)
  return slow and { f = slow.f, node = slow.node, invoke_us = slow.invoke_us, timeout = run.timeout,
    seconds = (slow.complete_us - slow.invoke_us) / 1e6, cured = runs.cured(run, extended) }
end

return slow_replies
