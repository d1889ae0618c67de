--- Runs the candidates of a shrinker, and keeps the last one that failed in the same way.
--
-- Its budget counts runs and messages, so the result is the same on every machine.

local failure = require "sim.base.failure"
local finding = require "sim.diagnosis.finding"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"
local repetition = require "sim.run.repetition"
local runner = require "sim.run.runner"
local scenario = require "sim.explore.scenario"
local workloads = require "sim.workloads"

---@class sim.Trials
---@field best sim.Scenario the smallest that fails
---@field run sim.Run its run; the world is closed
---@field rule string? what it breaks, see sim.diagnosis.finding
---@field symptoms string[] of the first run; a smaller one must share one
---@field min_nodes integer
---@field runs integer
---@field work integer
---@field on_run fun(self: sim.Trials)
---@field known table<string, string|false> by command line, the rule that a run broke
local Trials = {}
Trials.__index = Trials

local trials = {}

local UNKNOWN = 2 -- the exit status

-- Work is counted in messages of a script. Starting a node costs about as much as this many.
local START = 60
local BUDGET = 400000
local LIMITED_RUNS = 10 -- that end at a limit of ours use it up, since each may take seconds

--- Starts without a run.
---@param on_run fun(self: sim.Trials) called after each run
---@return sim.Trials
function trials.new(on_run)
  return setmetatable({ runs = 0, work = 0, on_run = on_run, known = {}, min_nodes = 1 }, Trials)
end

--- Whether less than a part of the budget is used.
---@param part? number default 1
---@return boolean
function Trials:has_budget(part)
  return self.work < BUDGET * (part or 1)
end

-- What exactly went wrong, where one rule covers several things.
---@param run sim.Run
---@return string[]
local function symptoms_of(run)
  local problem, symptoms = run.problems[1], workloads.get(run.workload).symptoms
  if problem then
    local is_error = problem.rule == nil or problem.rule == "script errors"
    return { is_error and problem.text:match("[%w_.-]+%.%a+:%d+") or nil }
  end
  return symptoms and not run.results.workload.error and symptoms(run.results.workload) or {}
end

-- Whether two lists of symptoms may be those of one bug.
---@param first string[]
---@param other string[]
---@return boolean
local function are_alike(first, other)
  return not (first[1] and other[1])
    or lists.filter(other, function(name) return lists.contains(first, name) end)[1] ~= nil
end

-- Leaves out the faults and operations that come after the end of a run.
local function trimmed(candidate, run)
  local end_us = scenario.end_us(run) or math.huge
  local function before(list, key)
    local kept = {}
    for _, item in ipairs(list) do
      kept[#kept + 1] = item[key] <= end_us and item or nil
    end
    return kept
  end
  return scenario.with(candidate, {
    faults = candidate.faults and before(candidate.faults, "from_us"),
    load = candidate.load and before(candidate.load, "time_us"),
  })
end

--- Runs a scenario, and keeps it if it breaks the same rule. Raises a failure at an interrupt.
---@param candidate sim.Scenario
---@return boolean is_kept
---@return boolean has_passed it broke no rule at all
function Trials:try(candidate)
  local opts = scenario.describe(candidate)
  local line = table.concat(printer.words(opts), "\0")
  if self.known[line] ~= nil and self.known[line] ~= self.rule then
    return false, not self.known[line]
  end
  local run, message = runner.run(opts, repetition.record, false,
    self.rule ~= nil and self.rule ~= "stats")
  local _ <close> = run and run.world
  failure.need(machine.wait(0), "interrupted", failure.INTERRUPTED)
  if not run then -- such as too few nodes for those that --faults names
    failure.need(self.run, message)
    return false, false
  end
  if run.results["cannot-judge"] then
    failure.need(self.run, "cannot judge, because of a limit of ours. "
      .. run.results["cannot-judge"], UNKNOWN)
    self.work = self.work + BUDGET // LIMITED_RUNS
    return false, false
  end
  local rule = finding.kind(run)
  if self.rule and self.rule ~= "stats" and rule == "stats" then
    rule = nil -- too few operations for one of each kind to succeed
  end
  if rule and rule == self.rule and not are_alike(self.symptoms, symptoms_of(run)) then
    rule = "another bug"
  end
  self.runs, self.known[line] = self.runs + 1, rule or false
  local counts = run.world:counts()
  self.work = self.work + (counts.clients.sent + counts.servers.sent + START * #run.opts.nodes)
    * opts.engine.cost
  local is_kept = rule ~= nil and rule == (self.rule or rule)
  if is_kept then
    self.symptoms = self.rule and self.symptoms or symptoms_of(run)
    self.best, self.run, self.rule = trimmed(candidate, run), run, rule
  end
  self:on_run()
  return is_kept, not rule
end

-- A scenario with its own seed for 0, and with the others from 1 up.
local function with_seed(candidate, i)
  local own = candidate.opts.seed
  local seed = i == 0 and own or i < own and i or i + 1
  return scenario.with_options(candidate, { seed = seed })
end

--- Tries a scenario with its own seed, and then with others.
---@param candidate sim.Scenario
---@param count integer seeds in all
---@return boolean is_kept
---@return boolean has_passed with every seed
function Trials:try_seeds(candidate, count)
  local have_passed = true
  for i = 0, count - 1 do
    local is_kept, has_passed = self:try(with_seed(candidate, i))
    if is_kept then
      return true, false
    end
    have_passed = have_passed and has_passed
  end
  return false, have_passed
end

--- Counts the seeds with which a scenario breaks the rule, and keeps the best one as it is.
---@param candidate sim.Scenario
---@param count integer seeds in all, beginning with its own
---@return integer
function Trials:count_failing(candidate, count)
  local best, run = self.best, self.run
  local failing = candidate == best and 1 or 0
  for i = failing, count - 1 do
    failing = failing + (self:try(with_seed(candidate, i)) and 1 or 0)
    self.best, self.run = best, run
  end
  return failing
end

return trials
