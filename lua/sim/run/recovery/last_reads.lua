--- Repeats the workload's final operations after the probes of --recovery, so that the workload's
--- checker can judge the probes too. For example, a last read shows whether a value that a probe
--- added was lost. Values get as much time to arrive as they did after the load.

local histories = require "sim.record.history"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local requests = require "sim.run.requests"
local warnings = require "sim.base.warnings"

local LIMIT = 1e6 -- seconds; each request has a time-out of its own

---@param run sim.Driver
---@return sim.Operation[]
local function all_operations(run)
  return lists.append(lists.append({}, run.history), run.probes)
end

-- Performs the final operations at each serving node, and returns whether all of them answered.
---@param run sim.Driver
---@param seconds number how long each node is retried
---@return boolean
local function read_everywhere(run, seconds)
  local generate = run.rules.final(run.workload_opts, all_operations(run),
    randoms.stream(run.opts.seed, "final probes"))
  local is_answered = true
  local function read_at(id, finish)
    local client, retries = run.cluster:client(), requests.backoff(run, seconds)
    local function read_next(failure)
      local f, value = generate(run:worker_at(id))
      if failure or not f then
        is_answered = is_answered and not failure
        client:close()
        return finish()
      end
      requests.until_answered(run, retries, function(answer)
        requests.perform(run, client, { f = f, value = value, node = id, final = true }, {},
          function(_, err) answer(f, err) end)
      end, read_next)
    end
    read_next()
  end
  local ids = lists.filter(run.serving, function(id) return run:worker_at(id).node == id end)
  run:await(LIMIT, function(done) requests.all(ids, read_at, done) end)
  return is_answered and ids[1] ~= nil
end

---@param run sim.Driver
---@param progress sim.Progress
---@return boolean
local function attempt(run, progress)
  if not run.rules.final then
    run.has_whole_probes = true
    return true
  end
  local first_index = run.last_index
  run.round = (run.round or 1) + 1
  local is_answered = read_everywhere(run, progress.seconds)
  -- An earlier probe may still be retrying. If it succeeded during these reads, they may miss it.
  local is_disturbed = lists.find(run.probes, function(op)
    return not op.final and op.outcome == "ok" and op.complete_index > first_index
  end)
  run.has_whole_probes = is_answered and not is_disturbed
  local is_behind = run.rules.is_behind
    and run.rules.is_behind(histories.for_checker(all_operations(run)))
  return is_answered and not (is_disturbed or is_behind)
end

---@param run sim.Driver
local function finish(run)
  if not run.has_whole_probes then
    warnings.add(run.warnings, "checks off", "the requests of --recovery", nil,
      "not every node answered a read after them")
  end
end

return { attempt = attempt, finish = finish }
