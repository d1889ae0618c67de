--- Repeats a run with other options or observers, and compares the findings of the two.

local controls = require "sim.run.control"
local description = require "sim.options.description"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local runner = require "sim.run.runner"
local system = require "sim.base.system"

---@class sim.RepeatHow: sim.RunHow
---@field changes sim.Changes? the options to change
---@field without_faults boolean?
---@field max_work integer? the amount of work at which the repeat is abandoned; default: no limit

local reruns = {}

local TIMES, FLOOR = 3, 100000 -- a repeat may do TIMES the first run's work, and at least FLOOR

--- Returns the work at which a repeat that only explains a failure is abandoned. Work is counted in
--- events and bytes, not in real time, so the repeat ends at the same point on every machine.
---@param run sim.Run
---@return integer
function reruns.max_work(run)
  return math.max(FLOOR, TIMES * run.work)
end

--- Repeats a run. The new run's world stays open, so the caller must close it.
---@param run sim.Run
---@param how sim.RepeatHow
---@return sim.Run? other
---@return string? why # the reason why it could not run
function reruns.open(run, how)
  local opts = how.changes and description.vary(run.opts, how.changes) or run.opts
  local _ <close> = extension.keep()
  local other, why = runner.run(how.without_faults and controls.describe(opts) or opts, how)
  return other, why --[[@as string?]]
end

--- Like `reruns.open`, but closes the new world, and returns only a run that reached its end.
---@param run sim.Run
---@param how sim.RepeatHow
---@return sim.Run? other # the new run; nil if it did not reach its end
---@return sim.WaitGap? why
function reruns.run(run, how)
  local second
  local function on_world(world)
    second = world
    if how.max_work then
      world:limit_work(how.max_work)
    end
  end
  local ok, other = pcall(failure.catch, reruns.open, run,
    setmetatable({ on_world = on_world, without_spread = true }, { __index = how }))
  local _ <close> = second
  if not (ok or system.is_out_of_memory(other)) then
    error(other, 0)
  elseif interrupts.is_pending() then
    return nil, "interrupted"
  elseif not (ok and other) then
    return nil, "failed"
  elseif other.interrupted then
    return nil, "bound"
  end
  return other
end

--- Whether a run has a finding like `found`, which comes from another run.
---@param run sim.Run
---@param found sim.Finding
---@return boolean
function reruns.shows(run, found)
  return lists.find(run.findings, function(own) return finding.are_alike(own, found) end) ~= nil
end

--- Returns the findings of `run` that disappear in `extended`, its repeat with more time. Each is
--- reduced by finding.outline, and crashes are left out.
---@param run sim.Run
---@param extended sim.Run
---@return sim.Finding[]
function reruns.cured(run, extended)
  return lists.map(run.findings, function(found)
    return found.class ~= "crash" and not reruns.shows(extended, found) and finding.outline(found)
      or nil
  end)
end

return reruns
