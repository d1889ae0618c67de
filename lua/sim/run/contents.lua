--- For --converge: asks each node for its data after the run. sim.checkers.convergence judges them.
---
--- The history of the load proves little here. A client that always talks to one node never learns
--- that there are others, so nodes that replicate nothing still satisfy weak consistency models. So
--- each node is asked once more, some time after the run. These operations are not in the history,
--- and messages are counted before them.
---
--- The workload says what to ask for, see `contents` in sim.workloads.

local asking = require "sim.run.asking"
local ending = require "sim.diagnosis.ending"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local warnings = require "sim.base.warnings"

---@class sim.Contents
---@field node string
---@field values any[][] pairs of a name and a value
---@field error string? why it did not show all its data

local contents = {}

local QUIET = 10 -- seconds before nodes are asked
local CATCH_UP, CATCH_UP_IN_REAL_TIME = 60, 5 -- seconds in which an operation is retried
local LIMIT = 1e6 -- seconds; each request has a time-out of its own

-- Asks a node for its data, one operation after the other. Fills `found`, and then calls done().
-- Retries a failed operation, since a node may refuse one at any time, or still be catching up.
local function ask_node(run, found, done)
  local asked, client, process = run.rules.contents, run.cluster:client(), {}
  local generate = asked.operations(run.history, run.workload_opts)
  local seconds = run.opts.engine.is_virtual and CATCH_UP or CATCH_UP_IN_REAL_TIME
  local function ask(f, v)
    if not f then
      client:close()
      return done()
    end
    local op, has_result = { f = f, value = v, node = found.node }, false
    local function question(finish)
      asking.perform(run, client, op, process, function(result, err)
        op.result, has_result = result, not err
        finish(f, err)
      end)
    end
    asking.until_answered(run, asking.backoff(run, seconds), question, function(err)
      if err then
        found.error = tostring(err)
        return ask()
      end
      lists.append(found.values, has_result and asked.shown(op) or {})
      ask(generate(op))
    end)
  end
  ask(generate())
end

-- The questions of the others can starve a correct node, as among competing proposers in Paxos.
---@param run sim.Run
---@param all sim.Contents[]
local function ask_again_alone(run, all)
  for _, found in ipairs(all) do
    if found.error and all[2] then
      found.error, found.values = nil, json.array({})
      asking.await(run, LIMIT, function(done) ask_node(run, found, done) end)
    end
  end
end

--- Waits, and then asks all nodes that are up at once. Raises a failure if the run ends meanwhile.
---@param run sim.Run with all faults healed
---@return sim.Contents[]? all in the order of the nodes; nil if none answers, and none has to
function contents.ask(run)
  local all = lists.map(ending.live_nodes(run), function(id)
    return { node = id, values = json.array({}) }
  end)
  run:wait(QUIET)
  asking.await(run, LIMIT, function(done)
    asking.all(all, function(found, finish) ask_node(run, found, finish) end, done)
  end)
  ask_again_alone(run, all)
  if ending.has_majority(run) then
    return all
  end
  all = json.array(lists.filter(all, function(found) return not found.error end))
  if not all[1] then
    warnings.add(run.warnings, "checks off", "--converge", nil, ending.NO_MAJORITY)
  end
  return all[1] and all or nil
end

return contents
