--- Takes a workload's census: sends one request to all nodes at regular intervals, and turns their
--- replies into measures. For example, the `membership` workload asks each node which peers it
--- suspects. These requests are not operations, so they are not in the history.

local format = require "sim.base.format"
local topology_setup = require "sim.run.topology_setup"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local requests = require "sim.run.requests"
local sorted = require "hearsay.sorted"
local spans = require "sim.nemesis.spans"
local warnings = require "sim.base.warnings"

--- The field `census` of a workload.
---@class sim.Census
---@field every number the interval between two rounds of requests, in seconds
---@field request table the body that each node gets
---@field measure fun(replies: table<string, table>, moment: sim.Moment): table<string, any>?
---@field begin? fun(memory: table): sim.Views returns a table that the run keeps as `views`, and
---   passes to its checker
---@field settling? fun(memory: table): sim.Settling decides whether the run may end
---@field finish? fun(memory: table): table<string, any> returns the last measures of the run

--- Whether the nodes' latest replies allow the run to end. "wrong" means that some are wrong,
--- "unproven" that they became right too recently, and "settled" that they have stayed right.
---@alias sim.Settling "wrong"|"unproven"|"settled"

---@class sim.Moment
---@field time_us integer the time of this round's requests, since the load began
---@field nodes string[] the ids of all nodes
---@field answered string[] the nodes that replied, in the order of `nodes`
---@field down table<string, integer> for each node that is down, the time at which it went down
---@field faults sim.FaultSpans the faults that have taken effect so far
---@field memory table the workload's own state, which is kept between rounds and is new in each run

local census = {}

local TIMEOUT = 1 -- seconds
local SHORTEST = 0.001
local GRACE = 5 -- seconds for wrong replies to become right, without --recovery

--- Returns an error message if the field `census` of a workload is malformed.
---@param given any
---@return string?
function census.why_not(given)
  if given == nil then
    return nil
  elseif type(given) ~= "table" or type(given.measure) ~= "function" then
    return "expected a table with every, request and the function measure"
  elseif type(given.every) ~= "number" or not (given.every >= SHORTEST and given.every <= 1e7) then
    return "every: expected seconds, from 0.001 to 10000000"
  elseif type(given.request) ~= "table" or type(given.request.type) ~= "string" then
    return 'request: expected the body of a message, such as { type = "view" }'
  end
  return nil
end

-- Adds `found`, the named numbers that the workload has computed from one round of replies, to
-- `run.census`. A malformed result becomes a warning.
---@param run sim.Driver
---@param by_name table<string, sim.Series>
---@param found any
---@param time_us integer the time of the round, on the world's clock
local function record(run, by_name, found, time_us)
  local function refuse(text)
    warnings.add(run.warnings, "census", run.workload, time_us - run.start_us, text)
  end
  local named = {}
  for name, v in pairs(type(found) == "table" and found or { found }) do
    if type(name) ~= "string" then
      refuse("expected measure to return a table of names to numbers")
      return
    end
    named[name] = v
  end
  for _, name in ipairs(sorted.keys(named)) do
    local v = named[name]
    local values = measures.numbers_of(v)
    if values and not by_name[name] then
      by_name[name] = { name = name, values = {}, times = {} }
      table.insert(run.census, by_name[name])
    elseif not values and not (type(v) == "table" and next(v) == nil) then
      refuse(format.cut(name, 40) .. ": expected a finite number, or a list of them")
    end
    for _, x in ipairs(values or {}) do
      table.insert(by_name[name].values, x)
      table.insert(by_name[name].times, time_us)
    end
  end
end

-- Sends the request to every running node, and calls `done` with the replies by node id. A failed
-- request is not retried, since the next round follows soon.
---@param run sim.Driver
---@param clients table<string, table> the client for each node id; missing clients are added
---@param done fun(replies: table<string, table>)
local function ask_all(run, clients, done)
  local replies = {}
  local function ask(id, finish)
    local body = {}
    for key, field in pairs(run.rules.census.request) do
      body[key] = field
    end
    clients[id] = clients[id] or run.cluster:client()
    clients[id]:request(id, body, TIMEOUT, function(reply, err)
      if err and err.name == "not_supported" then
        warnings.add(run.warnings, "census", id, run:time_us(), tostring(err))
      end
      replies[id] = reply
      finish()
    end)
  end
  local running = lists.filter(run.opts.client_nodes, function(id)
    return run.world:is_running(id)
  end)
  requests.all(running, ask, function() done(replies) end)
end

-- Makes the network fast, and continues the run until the replies are right and stable, or are
-- still wrong at the deadline.
---@param run sim.Driver
---@param state fun(): sim.Settling
local function await_agreement(run, state)
  if state() == "settled" then
    return
  end
  topology_setup.make_fast(run)
  local limit_us = run:time_us() + (run.opts.recovery or GRACE) * 1e6
  while state() == "unproven" or state() == "wrong" and run:time_us() < limit_us do
    run:wait(run.rules.census.every)
  end
end

--- Starts the census, if the workload has one. The runner calls this when the load begins.
---@param run sim.Driver
---@return fun() # a function that ends the census, perhaps after waiting for the replies to become
---   right. It raises a failure if the run ends during that wait
function census.start(run)
  local given, world, ids = run.rules.census, run.world, run.opts.client_nodes
  local clients, by_name, memory, is_over = {}, {}, {}, false
  local function take()
    if is_over then
      return
    end
    local began_us, faults = world:now_us(), spans.of(run.faults, run.opts.nodes)
    local moment = { time_us = began_us - run.start_us, nodes = ids, answered = {},
      faults = faults, down = faults:down_at(began_us - run.start_us), memory = memory }
    ask_all(run, clients, function(replies)
      if is_over and given.settling then -- the checker judges the replies that ended the run
        return
      end
      for _, id in ipairs(ids) do
        if replies[id] then
          table.insert(moment.answered, id)
        end
      end
      local is_done, found = pcall(given.measure, replies, moment)
      if not is_done then
        is_over = true
        return incidents.add(run, { kind = "census failed", name = "census", node = run.workload,
          time = moment.time_us * 1000, summary = "the workload's census raised an error",
          text = "its function measure failed, which ends the census: " .. tostring(found) })
      end
      record(run, by_name, found, began_us)
      world:after(math.max(0, given.every - (world:now_us() - began_us) / 1e6), take)
    end)
  end
  if given then
    run.census, run.views = {}, given.begin and given.begin(memory)
    world:after(0, take)
  end
  return function()
    if given and given.settling then
      await_agreement(run, function() return is_over and "settled" or given.settling(memory) end)
    end
    if given and given.finish then
      record(run, by_name, given.finish(memory), world:now_us())
    end
    is_over = true
  end
end

return census
