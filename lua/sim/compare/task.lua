--- What compare wants from each run of its batch, see sim.batch.worker.

local extension = require "sim.base.extension"
local fidelity = require "sim.diagnosis.fidelity"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local own_topology = require "sim.run.own_topology"
local reach = require "sim.diagnosis.reach"
local run_results = require "sim.run.results"
local verdicts = require "sim.show.verdict"

-- Whether nothing is wrong with a run but that values missed some nodes.
---@param run sim.Run
---@return boolean
local function has_only_misses(run)
  return run.spread ~= nil and not lists.find(run.decision.findings, function(found)
    return not (finding.refutes_history(found) or found.code == "too little"
      or found.evidence.effects or found.code == "diverged"
      or run.decision.policy[found.code] == "DOUBT")
  end)
end

---@type sim.Task
return {
  summarize = function(run, challenge)
    local notes = lists.append(fidelity.warnings(run), own_topology.notes(run)) -- needs the world
    run = run_results.for_challenge(follow_up.of(run), challenge)
    local results = run.results
    local verdict = verdicts.plain(verdicts.of(run))
    local is_ours = not extension.is_file(run.workload)
    return {
      seed = run.opts.seed, has_started = run.workers[1] ~= nil,
      verdict = verdict, figures = keys.figures(run), workload = run.workload,
      measures = results.measures,
      checked = is_ours and measures.with_checker(nil, results.workload) or nil,
      groups = results.groups and lists.map(results.groups, function(group)
        group.nodes = nil -- they may be thousands
        return group
      end),
      unused_topology = own_topology.warning(run),
      policy = run.spread and run.spread.policy,
      notes = notes,
      has_only_misses = has_only_misses(run) or verdict.mark == "VALID",
      failure = verdict.mark == "INVALID" and { seed = run.opts.seed, command = run.command,
        text = verdict.headline, faults = json.array(reach.kinds(run)) }
        or nil,
    }
  end,
}
