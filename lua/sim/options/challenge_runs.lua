--- The runs by which `challenge`, `explore` and `compare` judge a challenge, as
--- sim.options.challenges declares them. `test` and `watch` make the first, without its check.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local format = require "sim.base.format"
local program = require "cli.program"
local sources = require "sim.nemesis.sources"

local challenge_runs = {}

--- The evaluation command with its check comes first, and decides the pass. A second run has the
--- faults that a solution must also survive, unless the user has chosen faults.
---@param task table see sim.options.challenges
---@param opts sim.Description the evaluation command, with the user's changes
---@return sim.Description[]
function challenge_runs.list(task, opts)
  local has_check = task.check and opts.workload == challenges.describe(task).workload
  local runs = { has_check and description.vary(opts, { converge = true }) or opts }
  if task.also and opts.node_count > 1 and not sources.is_given(opts) then
    table.insert(runs, description.vary(opts, task.also.changes(opts)))
  end
  return runs
end

--- Says what `challenge` adds to the evaluation command.
---@param name string
---@param opts sim.Description of the run that the user has made
---@return string
function challenge_runs.additions(name, opts)
  local task = challenges.tasks[name]
  local parts = { "more seeds", not opts.converge and task.check or nil }
  if task.also then
    table.insert(parts, ("a run with %ss"):format(task.also.fault))
  end
  return ("%s challenge %s adds %s."):format(program.sim, name, format.join(parts, " and "))
end

return challenge_runs
