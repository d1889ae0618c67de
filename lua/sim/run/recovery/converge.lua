--- Implements --converge: asks each node for its data, which sim.checkers.convergence then
--- compares.
---
--- The history of the load proves little here. A client that always talks to one node never learns
--- that there are others, so nodes that replicate nothing still satisfy weak consistency models. So
--- each node is asked once more, some time after the run. These operations are not in the history,
--- and messages are counted before them.
---
--- The workload says what to ask for, see `contents` in sim.workloads.

local ending = require "sim.diagnosis.ending"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local readiness = require "sim.run.recovery.readiness"
local requests = require "sim.run.requests"
local timing = require "sim.record.timing"
local warnings = require "sim.base.warnings"

---@class sim.Contents
---@field node string
---@field values any[][] the node's data, as {name, value} pairs
---@field error string? the error that kept the node from returning all its data

--- One successful read of --converge. A story shows it like an operation of the history.
---@class sim.ContentRead: sim.Operation
---@field shown any[][] the data that the read returned, as {name, value} pairs

local LIMIT = 1e6 -- seconds; each request has a time-out of its own

-- Asks a node for its data, one operation after the other. Fills `found`, and then calls done().
-- Retries a failed operation, since a node may refuse one at any time, or still be catching up.
---@param run sim.Driver
---@param found sim.Contents
---@param seconds number how long each operation is retried
---@param done fun()
local function ask_node(run, found, seconds, done)
  local asked, client, process = run.rules.contents, run.cluster:client(), {}
  local generate = asked.operations(run.history, run.workload_opts)
  local function ask(f, v)
    if not f then
      client:close()
      return done()
    end
    local op = { f = f, value = v, node = found.node,
      process = run:worker_at(found.node).index }
    local has_result = false
    local function question(finish)
      op.invoke_us = run:time_us()
      requests.perform(run, client, op, process, function(result, err)
        op.result, op.complete_us, has_result = result, run:time_us(), not err
        finish(f, err)
      end)
    end
    requests.until_answered(run, requests.backoff(run, seconds), question, function(err)
      if err then
        found.error = tostring(err)
        return ask()
      end
      if has_result then
        op.outcome, op.final, op.shown = "ok", true, asked.shown(op)
        lists.append(found.values, op.shown)
        table.insert(run.content_reads, op)
      end
      ask(generate(op))
    end)
  end
  ask(generate())
end

-- Asks all live nodes at once. Concurrent requests can starve a correct node, as with competing
-- proposers in Paxos, so a node that fails is asked again alone.
---@param run sim.Driver
---@param seconds number
---@return sim.Contents[]
local function ask_all(run, seconds)
  local all = lists.map(ending.live_nodes(run), function(id)
    return { node = id, values = json.array({}) }
  end)
  run:await(LIMIT, function(done)
    requests.all(all, function(found, finish) ask_node(run, found, seconds, finish) end, done)
  end)
  for _, found in ipairs(all) do
    if found.error and all[2] then
      found.error, found.values = nil, json.array({})
      run:await(LIMIT, function(done) ask_node(run, found, seconds, done) end)
    end
  end
  return all
end

--- Returns the data of the nodes that have to answer, and sets `run.content_reads`.
---@param run sim.Driver
---@param seconds number how long each operation is retried
---@return sim.Contents[]
local function read(run, seconds)
  run.content_reads = {}
  local all = ask_all(run, seconds)
  if not readiness.has_majority(run) then
    return lists.filter(all, function(found) return not found.error end)
  end
  return all
end

---@param run sim.Driver
---@param progress sim.Progress
---@return boolean
local function attempt(run, progress)
  run:wait(timing.QUIET)
  local all = read(run, progress.seconds)
  if all[1] then
    run.contents = all
  else
    warnings.add(run.warnings, "checks off", "--converge", nil, readiness.why_no_majority(run))
  end
  return true
end

return { attempt = attempt, read = read }
