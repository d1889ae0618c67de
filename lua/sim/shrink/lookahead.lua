--- Runs a shrinker's next candidates on other threads, while it runs the present one.
--
-- Most candidates lose the bug. So this replays the passes with the answers that they got so far,
-- answers "it passes" from there on, and notes what they ask for. The results wait in a cache. The
-- shrinker takes the same steps with and without it: threads and clocks only change its speed.

local build = require "sim.program.build"
local json = require "hearsay.json"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"
local scenario = require "sim.shrink.scenario"
local trial = require "sim.shrink.trial"

--- What one call of Trials:try returned, and the state that it left.
---@class sim.TrialStep
---@field is_kept boolean
---@field has_passed boolean
---@field best sim.Scenario
---@field run sim.Run
---@field runs integer
---@field work integer

---@class sim.Lookahead
---@field trials sim.Trials
---@field start sim.Trials a copy from before the passes
---@field passes fun(trials: sim.Trials) they must depend on nothing but the trials
---@field threads integer
---@field steps sim.TrialStep[]
---@field results table<string, sim.Trial> from other threads, by command line
---@field run_seconds number the duration of this thread's last run
---@field credit number seconds that it may still spend on replaying and on waiting for threads
local Lookahead = {}
Lookahead.__index = Lookahead

local lookahead = {}

local MIN_SECONDS = 0.05 -- a shorter run ends before another thread has loaded the simulator
local FIRST_CREDIT = 1
local ALLOWANCE = 0.05 -- the share of each run's time that is added to the credit

--- Call it just before the passes begin.
---@param trials sim.Trials
---@param passes fun(trials: sim.Trials)
---@param threads integer from 2
---@return sim.Lookahead
function lookahead.new(trials, passes, threads)
  return setmetatable({ trials = trials, start = scenario.with(trials, {}), passes = passes,
    threads = threads, steps = {}, results = {}, run_seconds = 0, credit = FIRST_CREDIT },
    Lookahead)
end

--- Whether other threads are likely to save time now.
---@param self sim.Lookahead
---@return boolean
function lookahead.saves_time(self)
  return self.run_seconds >= MIN_SECONDS and self.credit > 0
end

--- Notes the answer of Trials:try.
---@param is_kept boolean
---@param has_passed boolean
function Lookahead:note(is_kept, has_passed)
  local now = self.trials
  table.insert(self.steps, { is_kept = is_kept, has_passed = has_passed, best = now.best,
    run = now.run, runs = now.runs, work = now.work })
end

-- Iterates over the present candidate, and those that follow if none is kept.
---@return fun(): sim.Scenario?
function Lookahead:candidates()
  local copy, count = setmetatable(scenario.with(self.start, {}), getmetatable(self.trials)), 0
  rawset(copy, "try", function(_, candidate)
    count = count + 1
    local step = self.steps[count]
    if not step then
      coroutine.yield(candidate)
      return false, true
    end
    copy.best, copy.run, copy.runs, copy.work = step.best, step.run, step.runs, step.work
    return step.is_kept, step.has_passed
  end)
  return coroutine.wrap(function() self.passes(copy) end)
end

-- The words of a new candidate for each other thread.
---@param own string the command line that this thread runs
---@return string[][]
function Lookahead:predict(own)
  local lines, is_taken = {}, { [own] = true }
  for candidate in self:candidates() do
    local words = printer.words(scenario.describe(candidate))
    local line = table.concat(words, "\0")
    if not (is_taken[line] or self.results[line]) and self.trials.known[line] == nil then
      table.insert(lines, words)
      is_taken[line] = true
    end
    if #lines == self.threads - 1 then
      break
    end
  end
  return lines
end

---@param opts sim.Description
---@return sim.Trial
function Lookahead:run_here(opts)
  local start = machine.now()
  local tried = trial.run(opts, self.trials:needs_success())
  self.run_seconds = machine.now() - start
  return tried
end

-- Runs a test here, and others on a thread each. If this one shows the bug, it ends the others.
---@param opts sim.Description
---@param lines string[][]
---@return sim.Trial? tried nil after an interrupt
function Lookahead:run_beside(opts, lines)
  local tried
  machine.sweep({ -- number 0 has no line, so it returns at once and this thread can begin
    module = "sim.shrink.lookahead_worker", first = 0, count = #lines + 1, threads = #lines,
    argument = json.encode({ lines = lines, built = build.built,
      needs_success = self.trials:needs_success() }),
    is_eager = true,
  }, function(number, text)
    if lines[number] then
      self.results[table.concat(lines[number], "\0")] = json.decode(text)
    end
    tried = tried or self:run_here(opts)
    return self.trials:is_bug(tried.found)
  end)
  return tried
end

--- As trial.run. A test that shows the bug always runs here, since the shrinker needs its record.
---@param opts sim.Description
---@param line string its command line
---@return sim.Trial
function Lookahead:run(opts, line)
  local ready = self.results[line]
  if ready and ready.work and not self.trials:is_bug(ready.found) then
    self.credit = self.credit + self.run_seconds
    return ready
  end
  local start = machine.now()
  local lines = not ready and lookahead.saves_time(self) and self:predict(line) or {}
  local tried = lines[1] and self:run_beside(opts, lines) or self:run_here(opts)
  local overhead = machine.now() - start - self.run_seconds
  self.credit = self.credit + ALLOWANCE * self.run_seconds - overhead
  return tried
end

return lookahead
