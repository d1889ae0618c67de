--- A control run repeats a simulated run with the same options and seed, but without faults.
--- Recovery checks compare the two runs. The control starts only when a check needs it. It has its
--- own world, and the main run is paused while the control executes.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local from = require "sim.options.from"
local sources = require "sim.nemesis.sources"

---@class sim.Control
---@field is_interrupted boolean?
---@field private opts sim.Description
---@field private steps sim.ControlSteps
---@field private run sim.Driver?
---@field private serving string[]? its nodes that have answered every probe
---@field private ending string? the reason why the control ended early
local Control = {}
Control.__index = Control

--- The runner's functions for executing a control run. Both may raise a failure.
---@class sim.ControlSteps
---@field start fun(opts: sim.Description): sim.Driver creates the world and the nodes
---@field drive fun(run: sim.Driver): string[]? runs the load and the recovery checks, and returns
---   the nodes that serve

local control = {}

--- Returns the description of the same run without faults, and without a deployment.
---@param opts sim.Description
---@return sim.Description
function control.describe(opts)
  if opts.from then -- it may have implied --recovery
    opts = description.vary(from.last_alone(opts), { recovery = opts.recovery })
  end
  return description.vary(opts, sources.none({ ["nemesis-interval"] = false }))
end

---@param opts sim.Description the description of the run with faults
---@param steps sim.ControlSteps
---@return sim.Control
function control.new(opts, steps)
  return setmetatable({ opts = opts, steps = steps }, Control)
end

--- Calls `fn` with the control run. The first call executes the control's load and recovery checks.
---@generic T
---@param fn fun(run: sim.Driver, serving: string[]): T
---@return T? # the result of `fn`; nil if the control has ended early, as when a node died
function Control:try(fn)
  if self.ending then
    return nil
  end
  local result, why = failure.catch(function()
    if not self.run then
      self.run = self.steps.start(control.describe(self.opts))
      self.serving = self.steps.drive(self.run)
    end
    return fn(self.run, self.serving or {})
  end)
  self.ending = why
  self.is_interrupted = why and self.run and select(2, self.run.world:ending()) or nil
  return result
end

--- Says why the control cannot answer requests, if that is known.
---@return string?
function Control:why_failed()
  local problem = self.run and self.run.problems[1]
  return problem and problem.summary or self.ending
end

function Control:__close()
  local _ <close> = self.run and self.run.world
end

return control
