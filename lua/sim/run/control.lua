--- The control of a run in virtual time: the same options and seed, without faults. It runs only
--- when a check asks for it, in a world of its own, while the run stands still.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local sources = require "sim.nemesis.sources"

---@class sim.Control
---@field is_interrupted boolean?
---@field private opts sim.Description
---@field private steps sim.ControlSteps
---@field private run sim.Driver?
---@field private ending string? why it has ended early
local Control = {}
Control.__index = Control

--- Both may raise a failure.
---@class sim.ControlSteps
---@field start fun(opts: sim.Description): sim.Driver makes its world
---@field drive fun(run: sim.Driver) makes its history, and the checks after that

local control = {}

--- The same run without its faults.
---@param opts sim.Description
---@return sim.Description
function control.describe(opts)
  return description.vary(opts, sources.none({ ["nemesis-interval"] = false }))
end

---@param opts sim.Description of the run with faults
---@param steps sim.ControlSteps
---@return sim.Control
function control.new(opts, steps)
  return setmetatable({ opts = opts, steps = steps }, Control)
end

--- Calls a function with the control, which has made the checks after its load.
---@generic T
---@param fn fun(run: sim.Driver): T
---@return T? result nil if the control has ended early, for example because a node died
function Control:try(fn)
  if self.ending then
    return nil
  end
  local result, why = failure.catch(function()
    if not self.run then
      self.run = self.steps.start(control.describe(self.opts))
      self.steps.drive(self.run)
    end
    return fn(self.run)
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
