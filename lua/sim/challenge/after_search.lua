--- Grades a program as `challenge` does, after `explore --challenge` has found no failure. That way
--- a search never passes a program that fails the challenge itself. The grading comes last because
--- the challenge's runs are large.

local challenge_runs = require "sim.options.challenge_runs"
local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local from = require "sim.options.from"
local grade = require "sim.challenge"
local lists = require "sim.base.lists"
local sources = require "sim.nemesis.sources"
local sweep = require "sim.batch.sweep"

-- Returns the options of the search with the challenge's own rate, time limit and faults. Any of
-- these that the user has set keeps the user's value.
---@param task table the challenge, from sim.options.challenges
---@param opts sim.Description the options of the search, which generates its own load and faults
---@param without string[] the faults that --without excludes
---@return sim.Description
local function describe(task, opts, without)
  local asked = challenges.describe(task)
  local faults = lists.filter(asked.nemesis, function(name)
    return not lists.contains(without, name)
  end)
  local changes = { rate = asked.rate, ["time-limit"] = asked.time_limit,
    nemesis = faults[1] and faults }
  for name in pairs(opts.given) do
    changes[name] = nil
  end
  return description.vary(opts, changes)
end

-- Returns the challenge to grade against. Its limits on messages and latency are removed if the run
-- has faults, or differs from the challenge in conditions such as the node count or the rate.
---@param task table
---@param opts sim.Description
---@return table task
local function task_for(task, opts)
  if not task.limits
    or challenges.find(opts.workload, opts) and not (sources.names(opts)[1] or opts.given.loss) then
    return task
  end
  return setmetatable({ limits = false }, { __index = task })
end

---@param task table
---@param line sim.CommandLine the command line of the search
---@param range sim.Range the search's seed count, threads and deadline, which also bound these runs
---@param tick fun()
---@return sim.Grade? # nil if the first runs did not finish before the deadline
return function(task, line, range, tick)
  local searched = line.run
  if searched.from then -- a challenge has no deployment, nor the disk that a deployment implies
    searched = description.vary(from.new_alone(searched), { disk = line.asked.disk ~= nil })
  end
  local opts, faulty = table.unpack(
    challenge_runs.list(task, describe(task, searched, line.without)))
  local state = { opts = opts, faulty_opts = faulty, attempts = {},
    entry = { task = task_for(task, opts), bin = opts.given.bin, args = opts.args, flags = {} } }
  local function run(of, first, last)
    local attempts, problem = {}, nil
    sweep.run({ task = "sim.challenge.task", runs = { of }, seeds = last },
      { first = first, count = last - first + 1, threads = range.threads,
        deadline = range.deadline, is_eager = true, keeps_ended = true },
      function(_, outcome)
        problem = problem or outcome.problem
        lists.append(attempts, { outcome.account and grade.attempt_for(state.entry.task, outcome) })
      end, tick)
    failure.need(not problem, problem)
    return attempts
  end
  state.attempts = run(opts, 1, 1)
  if not state.attempts[1] then
    return nil
  elseif state.attempts[1].passes ~= true then
    return grade.of(state)
  end
  if faulty and not lists.contains(line.without, task.also.fault) then
    state.faulty = run(faulty, 1, 1)[1]
    if not state.faulty then
      return nil
    end
  end
  local seeds = math.min(range.count, grade.seeds(state, false))
  lists.append(state.attempts, seeds > 1 and run(opts, 2, seeds) or {})
  return grade.of(state)
end
