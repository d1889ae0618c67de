--- What compare wants from each run of its batch, see sim.batch.worker.

local extension = require "sim.base.extension"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local own_topology = require "sim.run.own_topology"
local reach = require "sim.diagnosis.reach"
local verdicts = require "sim.verdict"

-- Whether nothing is wrong with a run but that values missed some nodes.
---@param run sim.Run
---@return boolean
local function has_only_misses(run)
  local results = run.results
  local others = lists.filter(results.defects or {}, function(defect)
    return defect.kind ~= "workload"
  end)
  return results.spread ~= nil and not (others[1] or run.problems[1] or results.workload.error
    or results["cannot-judge"]) and results.stats["valid?"] ~= false
    and results.availability["valid?"] ~= false
end

---@type sim.Task
return {
  summarize = function(run)
    local results = run.results
    local verdict = verdicts.plain(verdicts.of(run))
    local is_ours = not extension.is_file(run.workload)
    return {
      seed = run.opts.seed, has_started = run.workers[1] ~= nil,
      verdict = verdict, figures = run.details.figures, workload = run.workload,
      measures = results.measures,
      checked = is_ours and measures.with_checker(nil, results.workload) or nil,
      groups = results.groups and lists.map(results.groups, function(group)
        group.nodes = nil -- they may be thousands
        return group
      end),
      unused_topology = own_topology.warning(run),
      has_only_misses = has_only_misses(run) or verdict.mark == "VALID",
      failure = verdict.mark == "INVALID" and { seed = run.opts.seed, command = run.command,
        text = verdict.headline, faults = json.array(reach.kinds(run)) }
        or nil,
    }
  end,
}
