--- Performs the final operations of a workload, such as a last read at each node. Maelstrom
--- performs them once, and so do we in any run that Maelstrom supports. For real servers, and in
--- other runs with --recovery, we repeat them while a value is missing. After a fault we also
--- repeat them until every node has answered.

local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local final_lists = require "sim.run.recovery.final_lists"
local format = require "sim.base.format"
local histories = require "sim.record.history"
local late_pass = require "sim.run.settling.late_pass"
local lists = require "sim.base.lists"
local mistakes = require "sim.workloads.mistakes"
local randoms = require "hearsay.random"
local readiness = require "sim.run.recovery.readiness"
local requests = require "sim.run.requests"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"

local FINAL_LIMIT = 10 -- seconds in which final operations may begin
-- more final operations than this at one instant mean that `final` never ends
local MAX_AT_ONCE = 100000

--- Performs the final operations once, and appends them to the history.
---@param run sim.Driver
---@param workers table[]
---@param generator function? default: the workload's `final`
local function perform(run, workers, generator)
  local world = run.world
  local generate
  generate, run.observe = mistakes.call_generator(run.rules, "final", generator or run.rules.final,
    run.workload_opts, run.history, randoms.stream(run.opts.seed, "final"))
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
        run:invoke(worker, f, value, true)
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

-- Whether each live node has answered a final operation. With --may-refuse, a single success is
-- enough; the search for it starts at `run.history[first]`.
---@param run sim.Driver
---@param first integer
---@return boolean
local function are_answered(run, first)
  for at = first, run.opts.may_refuse and #run.history or 0 do
    if run.history[at].outcome == "ok" then
      return true
    end
  end
  return not ending.unchecked(run)[1]
end

-- Retries the final operations at nodes that have not answered. A load with --idle may end while a
-- node runs a slow job and refuses requests. Without a retry, a read from the middle of the load
-- would count as that node's last read.
---@param run sim.Driver
---@param first integer the place in the history of the first final operation
local function retry_unanswered(run, first)
  local began_us = run:time_us()
  local deadline_us, pause = began_us + run.opts.recovery * 1e6, 0
  while not are_answered(run, first) and run:time_us() < deadline_us do
    pause = pause + 1
    run:wait(pause)
    local nodes = lists.map(ending.unchecked(run), function(op) return op.node end)
    perform(run, lists.filter(run.workers, function(worker)
      return worker == run:worker_at(worker.node) and lists.contains(nodes, worker.node)
    end))
    run:note_wait(began_us)
  end
end

---@param run sim.Driver
---@param progress sim.Progress
---@return boolean
local function attempt(run, progress)
  local opts, first = run.opts, #run.history + 1
  if progress.is_behind then
    run.round = (run.round or 1) + 1
  end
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
  if opts.recovery and run.rules.before_final and not progress.has_read then
    perform(run, lists.filter(run.workers, function(worker)
      return worker == run:worker_at(worker.node)
    end), run.rules.before_final)
  end
  progress.has_read = true
  run.before_final_count = run.before_final_count or #run.history
  perform(run, run.workers)
  if opts.idle and opts.recovery and not opts.engine.server and readiness.has_majority(run) then
    retry_unanswered(run, first)
  end
  progress.is_behind = progress.seconds > 0 and not run.reads_once and run.rules.is_behind
    and run.rules.is_behind(histories.for_checker(run.history))
  if progress.is_behind and not run.round then
    progress.history, progress.duration_us = lists.append({}, run.history), run:time_us()
  end
  local needs_answers = timeline.effective(run)[1] or run.round
  return not progress.is_behind and (not needs_answers or are_answered(run, first))
end

---@param run sim.Driver
---@param progress sim.Progress
---@param has_passed boolean
local function finish(run, progress, has_passed)
  if has_passed and run.round then
    late_pass.note(run, { history = progress.history, duration_us = progress.duration_us,
      seconds = run:time_us() / 1e6 - run.opts.time_limit, was_behind = true,
      warning = ("they showed all values only %s after the load"):format(
        format.seconds((run:time_us() - progress.began_us) * 1000)) })
  end
end

--- Returns the part of a history that stays when its final operations are repeated. The repeat
--- replaces them, unless they are the user's and may have changed something, as when they empty a
--- queue. Those of `before_final` always stay, since they show what the others then overwrite.
---@param run sim.Driver
---@param history sim.Operation[]
---@return sim.Operation[] # a new list
local function kept(run, history)
  local count = run.before_final_count or #history
  local finals = table.move(history, count + 1, #history, 1, {})
  local may_have_written = extension.is_file(run.workload) and lists.find(finals, function(op)
    return not run.rules.operations[op.f].is_read
  end)
  return table.move(history, 1, may_have_written and #history or count, 1, {})
end

return { attempt = attempt, finish = finish, kept = kept, perform = perform }
