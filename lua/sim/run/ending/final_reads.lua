--- Performs the final operations of a workload, such as a last read at each node, as a round. This
--- is the only module that calls the workload's `final`.

local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local final_lists = require "sim.run.recovery.final_lists"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local mistakes = require "sim.workloads.mistakes"
local randoms = require "hearsay.random"
local readiness = require "sim.run.recovery.readiness"
local requests = require "sim.run.requests"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"
local warnings = require "sim.base.warnings"

local final_reads = {}

local FINAL_LIMIT = 10 -- seconds in which final operations may begin
-- more final operations than this at one instant mean that `final` never ends
local MAX_AT_ONCE = 100000

-- Performs the final operations once, and appends them to a round whose history is its own.
---@param run sim.Driver
---@param round sim.EndRound
---@param workers table[]
---@param generator function? default: the workload's `final`
local function perform(run, round, workers, generator)
  local world = run.world
  local generate
  generate, run.observe = mistakes.call_generator(run.rules, "final", generator or run.rules.final,
    run.workload_opts, round.history, randoms.stream(run.opts.seed, "final"))
  local limit_us = world:now_us() + FINAL_LIMIT * 1e6
  local finishes = {} -- by worker
  local instant_us, at_once = -1, 0
  run.when_free = function(worker)
    local f, value, wait = generate(worker)
    instant_us, at_once = world:now_us(), world:now_us() == instant_us and at_once + 1 or 1
    if f and at_once > MAX_AT_ONCE + #run.workers then
      mistakes.raise(run.rules, "final never returns nil, so the run does not end")
    elseif wait and not tonumber(wait) then
      mistakes.raise(run.rules, "the third result of final is not the seconds to wait")
    end
    local function act()
      if f and world:now_us() < limit_us then
        run:invoke(worker, f, value, round)
      else
        finishes[worker]()
      end
    end
    if wait then
      world:after(wait, act)
    else
      act()
    end
  end
  run:await(FINAL_LIMIT + run:longest_operation(), function(done)
    requests.all(workers, function(worker, finish)
      finishes[worker] = finish
      run.when_free(worker)
    end, done)
  end)
end

-- Returns the first worker of each of these nodes.
---@param run sim.Driver
---@param nodes string[]
---@return table[]
local function workers_at(run, nodes)
  return lists.filter(run.workers, function(worker)
    return worker == run:worker_at(worker.node) and lists.contains(nodes, worker.node)
  end)
end

-- Returns the live nodes that have failed their reads in a round. With --may-refuse, a single
-- success is enough for all.
---@param run sim.Driver
---@param round sim.EndRound
---@return string[]
local function unanswered(run, round)
  if run.opts.may_refuse and lists.find(round.reads, function(op) return op.outcome == "ok" end)
  then
    return {}
  end
  local failed = ending.unchecked(setmetatable({ history = round.reads }, { __index = run }))
  return lists.map(failed, function(op) return op.node end)
end

-- Retries the reads of a round at the nodes that have not answered.
---@param run sim.Driver
---@param round sim.EndRound
---@param seconds number
local function retry_unanswered(run, round, seconds)
  loop.until_good(run, { follows = round, seconds = seconds, pause = 1, increase = 1,
    look = function(_, previous)
      if previous then
        perform(run, round, workers_at(run, unanswered(run, round)))
      end
      return not unanswered(run, round)[1]
    end })
end

--- Returns the answer of the workload's `is_behind` for a round, or nil if it has no such function.
---@param run sim.Driver
---@param round sim.EndRound
---@return boolean?
function final_reads.are_behind(run, round)
  local is_behind = run.rules.is_behind
  return is_behind and (is_behind(histories.for_checker(round.history)) or false)
end

--- Returns for how long the reads after the load may be repeated. Maelstrom reads only once.
---@param run sim.Driver
---@return number seconds
function final_reads.grace(run)
  local engine = run.opts.engine
  local may_be_late = engine.server ~= nil
    or engine.is_virtual and run.opts.recovery ~= nil and not run.is_maelstroms
  return may_be_late and readiness.has_majority(run) and timing.grace(run) or 0
end

-- Waits for the quiet time, and reads. The reads of earlier rounds stay in the round's history.
---@param run sim.Driver
---@param round sim.EndRound
local function read_when_quiet(run, round)
  local opts = run.opts
  if not opts.engine.is_virtual then
    run.world:pipe_time(0) -- without load Maelstrom's pipes are about as quick as the real ones
  end
  local quiet = opts.quiet_time or timing.QUIET
  if final_lists.applies(run) then
    run:wait(math.max(0, quiet - final_lists.SECONDS))
    final_lists.check(run, math.min(quiet, final_lists.SECONDS))
  else
    run:wait(quiet)
  end
  round.read_us, round.history = run:time_us(), lists.append({}, round.history)
  if opts.recovery and run.rules.before_final and not round.load_count then
    perform(run, round, workers_at(run, opts.client_nodes), run.rules.before_final)
  end
  round.load_count = round.load_count or #round.history
  perform(run, round, run.workers)
  -- A load with --idle may end while a node runs a slow job and refuses requests. Without a retry,
  -- a read from the middle of the load would count as that node's last read.
  if opts.idle and opts.recovery and not opts.engine.server and readiness.has_majority(run) then
    retry_unanswered(run, round, opts.recovery)
  end
end

--- Makes the first final reads. Within the run's grace, it repeats them while they lack values, and
--- after a fault also until every node has answered.
---@param run sim.Driver
---@param reads_once boolean? see sim.RunHow
function final_reads.after_load(run, reads_once)
  local seconds = final_reads.grace(run)
  loop.until_good(run, { role = "grace", seconds = seconds, pause = 1,
    look = function(round, previous)
      if previous and previous.is_behind then
        round.number = (round.number or 1) + 1
      end
      read_when_quiet(run, round)
      round.is_behind = seconds > 0 and not reads_once and final_reads.are_behind(run, round)
      round.lacks_values = round.is_behind
      local needs_answers = timeline.effective(run)[1] or round.number
      return not (round.is_behind or needs_answers and unanswered(run, round)[1])
    end })
end

--- Repeats the final operations. In the round's history they replace the earlier ones, unless those
--- are the user's and may have changed something, as when they empty a queue. The operations of
--- `before_final` always stay, since they show what the others then overwrite.
---@param run sim.Driver
---@param round sim.EndRound
function final_reads.again(run, round)
  local history, count = round.history, assert(round.load_count)
  local is_own = extension.is_file(run.workload)
  local may_have_written = is_own and lists.find(table.move(history, count + 1, #history, 1, {}),
    function(op) return not run.rules.operations[op.f].is_read end)
  round.history = table.move(history, 1, may_have_written and #history or count, 1, {})
  round.number = is_own and (round.number or 1) + 1 or nil
  perform(run, round, run.workers)
end

--- Reads after the probes of --recovery, so that the workload's checker can judge the probes too.
--- For example, a last read shows whether a value that a probe added was lost. Values get as much
--- time to arrive as they did after the load.
---@param run sim.Driver
---@param serving string[] the nodes to ask
---@param counted sim.EndRound? the round with which the history ends
---@return boolean is_whole # true if the checker can judge the probes
function final_reads.after_probes(run, serving, counted)
  if not run.rules.final then
    return true
  end
  local workers, seconds, is_whole = workers_at(run, serving), timing.grace(run), false
  loop.until_good(run, { role = "probe", follows = counted, seconds = seconds, pause = 4,
    look = function(round)
      local first_index = run.last_index
      round.history = lists.append(lists.append({}, run.history), run.probes)
      round.number = (round.number or 1) + 1
      perform(run, round, workers)
      retry_unanswered(run, round, seconds)
      -- An earlier probe may still be retrying. If it succeeded meanwhile, the reads may miss it.
      local is_disturbed = lists.find(run.probes, function(op)
        return not op.final and op.outcome == "ok" and op.complete_index > first_index
      end)
      is_whole = workers[1] ~= nil and not (is_disturbed or unanswered(run, round)[1])
      return is_whole and not final_reads.are_behind(run, round)
    end })
  if not is_whole then
    warnings.add(run.warnings, "checks off", "the requests of --recovery", nil,
      "not every node answered a read after them")
  end
  return is_whole
end

return final_reads
