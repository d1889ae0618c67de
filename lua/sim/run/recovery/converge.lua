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

local converge = {}

local LIMIT = 1e6 -- seconds; each request has a time-out of its own

-- Asks a node for its data, one operation after the other. Fills `found`, and then calls done().
-- Retries a failed operation, since a node may refuse one at any time, or still be catching up.
---@param run sim.Driver
---@param found sim.Contents
---@param seconds number how long each operation is retried
---@param reads sim.ContentRead[] gets each successful read
---@param done fun()
local function ask_node(run, found, seconds, reads, done)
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
        table.insert(reads, op)
      end
      ask(generate(op))
    end)
  end
  ask(generate())
end

--- Asks all live nodes at once. Concurrent requests can starve a correct node, as with competing
--- proposers in Paxos, so a node that fails is asked again alone.
---@param run sim.Driver
---@param seconds number how long each operation is retried
---@return sim.Contents[] # the data of the nodes that have to answer
---@return sim.ContentRead[]
function converge.read(run, seconds)
  local reads = {}
  local all = lists.map(ending.live_nodes(run), function(id)
    return { node = id, values = json.array({}) }
  end)
  run:await(LIMIT, function(done)
    requests.all(all, function(found, finish)
      ask_node(run, found, seconds, reads, finish)
    end, done)
  end)
  for _, found in ipairs(all) do
    if found.error and all[2] then
      found.error, found.values = nil, json.array({})
      run:await(LIMIT, function(done) ask_node(run, found, seconds, reads, done) end)
    end
  end
  if not readiness.has_majority(run) then
    all = lists.filter(all, function(found) return not found.error end)
  end
  return all, reads
end

--- Waits for the quiet time and reads the nodes' data, if the run has --converge.
---@param run sim.Driver
---@return sim.Contents[]?
---@return sim.ContentRead[]?
function converge.check(run)
  if not (run.opts.converge and run.rules.contents) then
    return nil
  end
  run:wait(timing.QUIET)
  local all, reads = converge.read(run, run.opts.engine.is_virtual and timing.grace(run) or 5)
  if not all[1] then
    warnings.add(run.warnings, "checks off", "--converge", nil, readiness.why_no_majority(run))
    return nil
  end
  return all, reads
end

return converge
