--- Finds out what the deployment of a run with --from has to do with its failure. The old or the
--- new script may fail by itself, or whenever its nodes restart.

local description = require "sim.options.description"
local from = require "sim.options.from"
local lists = require "sim.base.lists"
local scenario = require "sim.shrink.scenario"

--- The part that a deployment has in a shrunk failure.
---@class sim.DeploymentRole
---@field old string the old script, with its arguments
---@field new string
---@field cause "change"|"restart"|"script"|"unknown" what the failure needs: both scripts, only the
---   restarts of the deployment, or no deployment at all
---@field culprit string? the script that fails without the other
---@field needs-rollback boolean? nil if the run has a rollback, and it is not proven to need it

local deployment = {}

local SEEDS = 4

-- Returns a scenario that runs one of its scripts from the start, and has no deployment.
---@param self sim.Scenario
---@param alone fun(opts: sim.Description): sim.Description
---@return sim.Scenario
local function without_deployment(self, alone)
  local rest = scenario.without(self, { "deploy", "rollback" })
  local recovery = scenario.describe(self).recovery -- --from may have implied it
  return scenario.with(rest, { opts = description.vary(alone(rest.opts), { recovery = recovery }) })
end

--- Returns the scenarios that each run one of the two scripts alone.
---@param self sim.Scenario a scenario with --from
---@return sim.Scenario[]
function deployment.alternatives(self)
  return { without_deployment(self, from.new_alone), without_deployment(self, from.old_alone) }
end

-- Returns the name of the script that shows the bug if it is deployed over itself, if either does.
---@param trials sim.Trials
---@return string?
local function fails_in_restart(trials)
  local opts = trials.best.opts
  for _, alone in ipairs({ from.old_alone(opts), from.new_alone(opts) }) do
    local restarted = description.vary(alone,
      { from = description.command(alone), faults = opts.faults[1] and opts.faults })
    if trials:count_failing(scenario.with(trials.best, { opts = restarted }), SEEDS) > 0 then
      return description.title(alone)
    end
  end
  return nil
end

--- Describes the part of the deployment in the smallest failing run.
---@param trials sim.Trials
---@param first sim.Description the run with --from that was shrunk
---@param causes string[] the kinds of faults without which the smallest run passes
---@return sim.DeploymentRole
function deployment.role(trials, first, causes)
  local old, new = from.names(first)
  local role, run = { old = old, new = new, cause = "unknown" }, trials.run
  if not run.opts.from then
    role.cause, role.culprit = "script", description.title(run.opts)
  elseif lists.contains(causes, "deploy") then
    role.culprit = fails_in_restart(trials)
    role.cause = role.culprit and "restart" or "change"
  end
  if lists.contains(causes, "rollback") then
    role["needs-rollback"] = true
  elseif not lists.find(run.faults, function(window) return window.fault == "rollback" end) then
    role["needs-rollback"] = false
  end
  return role
end

return deployment
