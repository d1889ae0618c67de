--- Probes the nodes after the history, to check that they have recovered from the faults. The
--- comment above each check says what it demands.

local as_control = require "sim.run.recovery.as_control"
local decay = require "sim.run.recovery.decay"
local final_reads = require "sim.run.ending.final_reads"
local keeps_serving = require "sim.run.recovery.keeps_serving"
local lists = require "sim.base.lists"
local serves = require "sim.run.recovery.serves"
local shows_changes = require "sim.run.recovery.shows_changes"
local starts = require "sim.run.recovery.starts"
local steady = require "sim.run.recovery.steady"
local stuck = require "sim.run.recovery.stuck"
local timeline = require "sim.record.timeline"

--- The results of the checks. In the result of one check, `false` withdraws an earlier result.
---@class sim.Recovered
---@field serving string[]? the nodes that have answered every probe
---@field starting sim.Start[]? the nodes whose start had not ended when the history did
---@field unserved sim.Unserved? the probe that a node has failed, if any
---@field has_recovered boolean? see sim.Run
---@field pending sim.Pending[]|false|nil see sim.Run
---@field has_finished boolean? a program has exited normally, so no further check can run
---@field has_whole_probes boolean? true if the workload's checker can judge `run.probes`

local recovery = {}

--- Runs the checks in order, until one finds a stuck node. A run that has failed for certain gets
--- none of the further probes, which may take long. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param found sim.Recovered gets the results
---@param counted sim.EndRound? the round with which the history ends
---@param has_failed fun(): boolean whether the run is invalid whatever its nodes may do later
function recovery.probe(run, found, counted, has_failed)
  local function keep(result)
    for name, fact in pairs(result) do
      found[name] = fact or nil
    end
  end
  -- Each node answers each kind of operation.
  if run.opts.recovery then
    keep(serves(run))
  end
  local is_open = found.serving and not has_failed()
  local function can_probe()
    return is_open and not (run.problems[1] or found.has_finished)
  end
  -- A new change becomes visible at the node that accepted it.
  if can_probe() and run.rules.new_work and (run.faults[1] or run.is_control) then
    shows_changes(run, found.serving)
  end
  -- No server keeps exiting.
  if run.cluster.servers and not run.problems[1] then
    steady(run)
  end
  -- Requests succeed as often and as fast as in the same run without faults.
  local control_share = can_probe() and run.control and timeline.effective(run)[1]
    and not lists.find(run.opts.nodes, function(id) return not run.world:is_running(id) end)
    and as_control(run, found.serving) or nil
  -- Without faults, late requests succeed as often as early ones.
  if can_probe() and run.control and (control_share or timeline.is_fault_free(run)) then
    decay(run, found.serving, control_share)
  end
  -- After a long outage, each node still serves once its timers have fired.
  if can_probe() then
    keep(keeps_serving(run))
  end
  -- The servers' answers to probes pass the workload's checker.
  if can_probe() and run.probes then
    found.has_whole_probes = final_reads.after_probes(run, found.serving, counted)
  end
  -- A fault is blamed for a stuck node only if the run without faults has none.
  if run.control and run.problems[1] then
    keep(stuck(run, found.unserved))
  end
  -- The start of each script has ended.
  if not (run.is_control or run.problems[1] or found.has_finished) then
    keep(starts.check(run, found.starting))
  end
end

return recovery
