--- Helpers for requests outside the load: they ask several nodes at once, and retry until a node
--- answers.

local answers = require "sim.record.answers"
local workloads = require "sim.workloads"

--- A retry policy. Retries update this table, so requests that share it also share its limits.
---@class sim.Retries
---@field pause number seconds before the next attempt
---@field max_pause number? the pause doubles up to this many seconds; by default it is constant
---@field left integer? the number of retries that remain; default: no limit
---@field until_us number? the latest time for an attempt, on the world's clock
---@field hurry_us number? the time, on the world's clock, from which pauses are short for a few
---   seconds

--- A function that makes one attempt at a request. It calls `finish` with the name of the attempt's
--- last operation, and that operation's error.
---@alias sim.Question fun(finish: fun(f: string, err: table?))

local requests = {}

-- The pause doubles, so that a cluster that is only behind can catch up.
local FIRST_PAUSE, MAX_PAUSE = 0.25, 8 -- seconds
local HURRY, SHORT_PAUSE = 5, 0.1 -- seconds

--- Returns a retry policy with exponential back-off.
---@param run sim.Driver
---@param seconds number? how long to keep retrying; by default there is no limit
---@return sim.Retries
function requests.backoff(run, seconds)
  return { pause = FIRST_PAUSE, max_pause = MAX_PAUSE,
    until_us = seconds and run.world:now_us() + seconds * 1e6 }
end

--- Returns the retry policy for a probe that decides whether a node is stuck. A node that sheds
--- most of its load may refuse a dozen requests by chance, so the retries become frequent in the
--- last seconds before the deadline.
---@param run sim.Driver
---@param seconds number the time until the deadline
---@return sim.Retries
function requests.until_deadline(run, seconds)
  local retries = requests.backoff(run)
  retries.hurry_us = run.opts.engine.is_virtual
    and run.world:now_us() + (seconds - math.min(HURRY, seconds / 4)) * 1e6 or nil
  return retries
end

--- Calls `question`, which makes one attempt at a request, until the node answers or the retries
--- run out.
---@param run sim.Driver
---@param retries sim.Retries
---@param question sim.Question
---@param done fun(err: table?) gets the last error if there was no answer
function requests.until_answered(run, retries, question, done)
  question(function(f, err)
    if answers.of(run, f, err) == "done" then
      return done(nil)
    end
    local pause = retries.pause
    if retries.hurry_us and run.world:now_us() < retries.hurry_us + HURRY * 1e6 then
      pause = math.min(pause, math.max(SHORT_PAUSE, (retries.hurry_us - run.world:now_us()) / 1e6))
    end
    if retries.left == 0 or run.world:now_us() + pause * 1e6 > (retries.until_us or math.huge) then
      return done(err)
    end
    retries.left = retries.left and retries.left - 1
    retries.pause = math.min(2 * retries.pause, retries.max_pause or retries.pause)
    run.world:after(pause, function() requests.until_answered(run, retries, question, done) end)
  end)
end

--- Performs a probe: an operation that is not part of the history. If the run has a list `probes`
--- for its checker, the operation is added to it.
---@param run sim.Driver
---@param client table see sim.run.client
---@param op {f: string, value: any, node: string}
---@param process table the state of the client, see sim.workloads
---@param done fun(result: any, err: table?)
function requests.perform(run, client, op, process, done)
  local complete = run.probes and run:begin_probe(op, client.id)
  workloads.perform(run.rules, op, function(body, answer)
    client:request(op.node, body, run.timeout, answer)
  end, function(result, err)
    if complete then
      complete(result, err)
    end
    done(result, err)
  end, process)
end

--- Calls `ask` for all items at once, such as nodes or workers, and calls `done` when all have
--- finished.
---@generic T
---@param list T[]
---@param ask fun(item: T, finish: fun()) calls `finish` once
---@param done fun() called when all have finished
function requests.all(list, ask, done)
  local open = #list + 1
  local function finish()
    open = open - 1
    if open == 0 then
      done()
    end
  end
  for _, item in ipairs(list) do
    ask(item, finish)
  end
  finish()
end

return requests
