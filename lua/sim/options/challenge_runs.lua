--- Lists the runs with which `challenge`, `explore` and `compare` judge a challenge. In contrast,
--- `test` and `watch` run only the challenge's official command, without --converge.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local format = require "sim.base.format"
local program = require "cli.program"
local sources = require "sim.nemesis.sources"

local challenge_runs = {}

--- Returns the runs of a challenge. The first run decides the pass. It is the official command, to
--- which many challenges add --converge to compare the nodes' final data, unless the user has
--- changed the workload. Some challenges, such as 3d, have a second run with faults. That run is
--- omitted if there is only one node, or if the user has chosen faults.
---@param task table the challenge, from sim.options.challenges
---@param opts sim.Description the challenge's official command, with the user's changes
---@return sim.Description[]
function challenge_runs.list(task, opts)
  local has_check = task.check and opts.workload == challenges.describe(task).workload
  local runs = { has_check and description.vary(opts, { converge = true }) or opts }
  if task.also and opts.node_count > 1 and not sources.is_given(opts) then
    table.insert(runs, description.vary(opts, task.also.changes(opts)))
  end
  return runs
end

--- Returns a sentence that says what `challenge` checks beyond the single run that the user made.
---@param name string
---@param opts sim.Description the description of that run
---@return string
function challenge_runs.additions(name, opts)
  local task = challenges.tasks[name]
  local parts = { "more seeds", not opts.converge and task.check or nil }
  if task.also then
    table.insert(parts, ("a run with %ss"):format(task.also.fault))
  end
  return ('For a stricter test, give this program to "%s challenge %s", which adds %s.'):format(
    program.sim, name, format.join(parts, " and "))
end

return challenge_runs
