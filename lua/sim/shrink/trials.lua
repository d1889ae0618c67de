--- Runs the shrinker's candidates, and keeps the latest one that fails with the original bug.
--
-- Its budget counts runs and messages, so the result is the same on every machine.

local deployment = require "sim.nemesis.deployment"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local interrupts = require "sim.base.interrupts"
local printer = require "sim.options.printer"
local scenario = require "sim.shrink.scenario"
local timing = require "sim.record.timing"
local trial = require "sim.shrink.trial"
local verdicts = require "sim.show.verdict"

---@class sim.Trials
---@field best sim.Scenario the smallest failing scenario so far
---@field run sim.Run the run of `best`; its world is closed
---@field bug sim.Finding? the first run's finding; a smaller run must have a similar finding
---@field min_nodes integer
---@field runs integer
---@field is_searched {load: boolean?, faults: boolean?} whether the search for fewer generated
---   operations or faults reached its end; false if the budget ran out, nil if there was no search
---@field private work integer the cost of the runs that count against the current budget
---@field private budget number the work that the current budget allows
---@field on_run fun(self: sim.Trials)
---@field known table<string, boolean> the command lines already tried that did not show the bug;
---   true if the run passed, false if it failed differently
local Trials = {}
Trials.__index = Trials

local trials = {}

local UNKNOWN = 2 -- the exit status

local BUDGET = 400000 -- in the units of sim.Trial's `work`
-- A run that hits one of the simulator's limits may take seconds. So it is charged 1/LIMITED_RUNS
-- of the budget.
local LIMITED_RUNS = 10

--- Returns a shrinker state with a full budget and no best scenario yet.
---@param on_run fun(self: sim.Trials) called after each run
---@return sim.Trials
function trials.new(on_run)
  return setmetatable({ runs = 0, work = 0, budget = BUDGET, on_run = on_run, known = {},
    min_nodes = 1, is_searched = {} }, Trials)
end

--- Whether the work so far is less than `part` times the budget.
---@param part? number default 1
---@return boolean
function Trials:has_budget(part)
  return self.work < self.budget * (part or 1)
end

--- Calls a function with a fresh budget, whose runs do not count against the current budget.
---@param share number the size of the fresh budget, as a multiple of the standard budget
---@param fn function
---@return any # the result of `fn`
function Trials:with_budget(share, fn)
  local work, budget = self.work, self.budget
  self.work, self.budget = 0, BUDGET * share
  local result = fn()
  self.work, self.budget = work, budget
  return result
end

--- Stops counting a fraction of the work so far, so that later passes have that much more budget.
---@param fraction number the fraction to refund; 1 renews the whole budget
function Trials:refund(fraction)
  self.work = math.floor(self.work * (1 - fraction))
end

--- Whether a trial should fail if some kind of operation never succeeds in it. That is so only if
--- the original bug is of this kind or is not known yet, since small runs often lack a success by
--- chance.
---@return boolean
function Trials:needs_success()
  return not self.bug or self.bug.class == "gap"
end

--- Whether a finding is like that of the first run.
---@param found sim.Finding?
---@return boolean
function Trials:is_bug(found)
  return found ~= nil and finding.are_alike(self.bug or found, found)
end

--- Whether a run fails for the same bug as the first one.
---@param run sim.Run
---@return boolean
function Trials:shows_bug(run)
  return self:is_bug(trial.failure_of(run, self:needs_success()))
end

-- Whether a lost update between two nodes is known to cause a run's failure. A smaller run must
-- keep that cause. Otherwise its story might show two handlers of one node, which a lock would fix.
---@param run sim.Run?
---@return boolean
local function has_lost_update(run)
  return run ~= nil and run.overwrites ~= nil and run.overwrites.is_cause == true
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

-- Runs a candidate. If it shows the bug after a short wait, the whole wait must confirm that.
---@param opts sim.Description
---@param max_wait integer? see sim.RunHow
---@return sim.Trial
---@private
function Trials:run_candidate(opts, max_wait)
  local brief = trial.run(opts, self:needs_success(), max_wait)
  if not (brief.work and assert(brief.run).was_hurried and self:is_bug(brief.found)) then
    return brief
  end
  local whole = trial.run(opts, self:needs_success())
  whole.work = whole.work and brief.work
  return whole
end

-- Returns how long a candidate may wait for its outcome, or nil if it needs the whole wait.
---@param best sim.Run
---@return integer?
local function max_wait_after(best)
  if best.lateness then
    return nil
  end
  return best.settling_seconds and 2 * best.settling_seconds + timing.QUIET or 0
end

--- Runs a scenario, and makes it the best one if it shows the original bug. Raises a failure after
--- an interrupt.
---
--- A run may wait long for its outcome, but a candidate only has to fail about as soon as the best
--- run did.
---@param candidate sim.Scenario
---@param needs_proof boolean? true if a pass will count as proof, and so needs the whole wait
---@return boolean is_kept
---@return boolean has_passed # true if the run showed no bug at all
function Trials:try(candidate, needs_proof)
  local opts = scenario.describe(candidate)
  if opts.from and not deployment.is_listed(opts.faults)
    and deployment.is_listed(self.best and self.best.faults or {}) then
    return false, false -- without any step it would get a whole rollout, and be no smaller
  end
  local max_wait = not needs_proof and self.run and max_wait_after(self.run) or nil
  local line = table.concat(printer.words(opts), "\0")
  local brief_line = line .. "\0brief"
  if self.known[line] ~= nil then
    return false, self.known[line]
  elseif max_wait and self.known[brief_line] ~= nil then
    return false, self.known[brief_line]
  end
  local tried = self:run_candidate(opts, max_wait)
  interrupts.raise_if_pending()
  if tried.problem then -- such as too few nodes for those that --faults names
    failure.need(self.run, tried.problem)
    return false, false
  elseif not tried.work then
    failure.need(self.run, verdicts.of(assert(tried.run)).headline, UNKNOWN)
    self.work = self.work + BUDGET // LIMITED_RUNS
    return false, false
  end
  self.runs, self.work = self.runs + 1, self.work + tried.work
  local is_kept = self:is_bug(tried.found)
    and (has_lost_update(tried.run) or not has_lost_update(self.run))
  if is_kept then
    local run = assert(tried.run)
    self.best, self.run, self.bug = trimmed(candidate, run), run, self.bug or tried.found
  else
    self.known[assert(tried.run).was_hurried and brief_line or line] = not tried.found
  end
  self:on_run()
  return is_kept, not tried.found
end

-- Returns the scenario with its i-th seed. Seed number 0 is the scenario's own; the rest are 1, 2,
-- 3 and so on, skipping its own.
local function with_seed(candidate, i)
  local own = candidate.opts.seed
  local seed = i == 0 and own or i < own and i or i + 1
  return scenario.with_options(candidate, { seed = seed })
end

--- Tries a scenario with its own seed and then with others, until one shows the bug.
---@param candidate sim.Scenario
---@param count integer the maximum number of seeds, including its own
---@param needs_proof boolean? as for `try`
---@return boolean is_kept
---@return boolean has_passed # true if the scenario passed with every seed
function Trials:try_seeds(candidate, count, needs_proof)
  local have_passed = true
  for i = 0, count - 1 do
    local is_kept, has_passed = self:try(with_seed(candidate, i), needs_proof)
    if is_kept then
      return true, false
    end
    have_passed = have_passed and has_passed
  end
  return false, have_passed
end

--- Counts the seeds with which a scenario shows the bug. It does not change the best scenario.
---@param candidate sim.Scenario
---@param count integer the number of seeds to try, including the scenario's own
---@return integer
function Trials:count_failing(candidate, count)
  local best, run = self.best, self.run
  local failing = candidate == best and 1 or 0
  for i = failing, count - 1 do
    failing = failing + (self:try(with_seed(candidate, i), true) and 1 or 0)
    self.best, self.run = best, run
  end
  return failing
end

return trials
