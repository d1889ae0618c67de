--- Defines what a worker thread does with each run of `compare`: it reduces the run to the plain
--- data that a row of the table needs.

local account_figures = require "sim.show.account.figures"
local challenges = require "sim.options.challenges"
local decide = require "sim.verdict.decide"
local description = require "sim.options.description"
local doubts = require "sim.challenge.doubts"
local extension = require "sim.base.extension"
local fidelity = require "sim.diagnosis.fidelity"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local idle_topology = require "sim.options.idle_topology"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local own_topology = require "sim.run.own_topology"
local policy = require "sim.verdict.policy"
local reach = require "sim.diagnosis.reach"
local run_results = require "sim.run.results"
local sources = require "sim.nemesis.sources"
local verdicts = require "sim.show.verdict"
local warnings = require "sim.base.warnings"

-- Returns a sentence for each warning about a custom workload or a custom fault.
---@param run sim.Run
---@return string[]
local function mistakes_of(run)
  return lists.map(warnings.MISTAKES, function(kind)
    local warning = warnings.find(run.warnings, kind)
    return warning and ("warning: %s: %s: %s"):format(kind, warning.node, warning.text)
  end)
end

-- Whether a run's only problem is that some values did not reach every node.
---@param run sim.Run
---@param decision sim.Decision
---@return boolean
local function has_only_misses(run, decision)
  return run.spread ~= nil and not lists.find(decision.findings, function(found)
    return not (finding.refutes_history(found) or found.code == "too little"
      or found.evidence.effects or found.code == "diverged"
      or decision.policy[found.code] == "DOUBT")
  end)
end

-- Returns a warning if the nodes served a smaller share of the operations than the challenge
-- demands. That demand applies only under the challenge's own faults, so a run with other faults
-- gets no warning.
---@param run sim.Run
---@param task table
---@return string?
local function few_served(run, task)
  local has_its_faults = not run.opts.given.loss and table.concat(sources.names(run.opts), ",")
    == table.concat(challenges.describe(task).nemesis, ",")
  return has_its_faults and doubts.few_served(task, doubts.count_served(run)) or nil
end

-- Returns the command that repeats a run. Among several programs, one may choose its own graph, and
-- `test` refuses --topology for that program.
---@param run sim.Run
---@return string
local function command_of(run)
  return idle_topology(run.opts)
    and run_results.command(run, description.vary(run.opts, { topology = false }), run.decision)
    or run.command
end

---@type sim.Task
return {
  ---@param run sim.Run
  ---@param asked {challenge: string?, has_own_limits: boolean, must_converge: boolean}
  ---@return table
  summarize = function(run, asked)
    -- These notes read the simulator's state (`run.world`), so collect them before `run` is
    -- replaced.
    local notes = lists.append(fidelity.warnings(run), own_topology.notes(run))
    run = run_results.for_challenge(follow_up.of(run),
      not asked.has_own_limits and asked.challenge or nil)
    local results, task = run.results, challenges.tasks[asked.challenge]
    local decision = decide(run.findings,
      policy.of(run, "ranked", task and not asked.must_converge and "compared" or nil))
    local verdict, figures = verdicts.plain(verdicts.of(run, decision)), keys.figures(run, decision)
    if task and decision.valid == true then
      figures.defect = figures.defect or few_served(run, task)
    end
    figures.ok = account_figures.successes(run).value
    local is_ours = not extension.is_file(run.workload)
    return {
      seed = run.opts.seed, has_started = run.workers[1] ~= nil,
      verdict = verdict, figures = figures, workload = run.workload,
      measures = results.measures,
      checked = is_ours and measures.with_checker(nil, results.workload) or nil,
      groups = results.groups and lists.map(results.groups, function(group)
        group.nodes = nil -- a group may have thousands of nodes
        return group
      end),
      unused_topology = own_topology.warning(run),
      policy = run.spread and run.spread.policy,
      notes = lists.append(notes, mistakes_of(run)),
      has_only_misses = has_only_misses(run, decision) or verdict.mark == "VALID",
      failure = verdict.mark == "INVALID" and { seed = run.opts.seed,
        command = command_of(run), text = verdict.headline,
        faults = json.array(reach.kinds(run)) } or nil,
    }
  end,
}
