--- Repeats a run with more patience, and compares the findings of the two.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local runner = require "sim.run.runner"
local system = require "sim.base.system"

--- Bounds a repeat. Events and bytes count, so it ends alike on every machine.
---@class sim.Budget
---@field work number after which the quiet time ends
---@field max_work integer within which the final reads must end too
---@field quiet_time integer? seconds that it has lasted, if it has ended so

local reruns = {}

local TIMES, FLOOR = 2, 50000 -- a budget: this multiple of the first run's work, and at least this

---@param run sim.Run
---@return sim.Budget
function reruns.budget(run)
  local work = math.max(FLOOR, TIMES * run.work)
  return { work = work, max_work = work + math.max(FLOOR, run.work) }
end

--- Closes the world of a run, and repeats the run with other options.
---@param run sim.Run
---@param changes sim.Changes
---@param how? {budget: sim.Budget?, prepare: fun(driver: sim.Driver)?}
---@return sim.Run? other its world is closed too; nil if it could not run to its end
---@return sim.WaitGap? why
function reruns.run(run, changes, how)
  how = how or {}
  do
    local _ <close> = run.world
  end
  local second
  local function on_start(world, _, get_run)
    second = world
    if how.budget then
      world:limit_work(how.budget.max_work)
    end
    world:after(0, function()
      get_run().budget = how.budget
      if how.prepare then
        how.prepare(get_run())
      end
    end)
  end
  local ok, other = pcall(failure.catch, runner.run, description.vary(run.opts, changes), on_start,
    true)
  local _ <close> = second
  if not (ok or system.is_out_of_memory(other)) then
    error(other, 0)
  elseif not machine.wait(0) then
    return nil, "interrupted"
  elseif not (ok and other) then
    return nil, "failed"
  elseif other.interrupted then
    return nil, "bound"
  end
  return other
end

--- Whether a run has a finding like that of another.
---@param run sim.Run
---@param found sim.Finding
---@return boolean
function reruns.shows(run, found)
  return lists.find(run.findings, function(own) return finding.are_alike(own, found) end) ~= nil
end

--- The outlines of the findings that a run has, and the patient one lacks.
---@param run sim.Run
---@param patient sim.Run
---@return sim.Finding[]
function reruns.cured(run, patient)
  return lists.map(run.findings, function(found)
    return found.class ~= "crash" and not reruns.shows(patient, found) and finding.outline(found)
      or nil
  end)
end

return reruns
