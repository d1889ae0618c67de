--- The census of a workload: at intervals it asks all nodes at once, and turns their replies into
--- measures. These requests are no operations, so the history does not have them.

local format = require "sim.base.format"
local topology_setup = require "sim.run.topology_setup"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local requests = require "sim.run.requests"
local sorted = require "hearsay.sorted"
local strikes = require "sim.nemesis.strikes"
local warnings = require "sim.base.warnings"

--- The field `census` of a workload.
---@class sim.Census
---@field every number seconds
---@field request table the body that each node gets
---@field measure fun(replies: table<string, table>, moment: sim.Moment): table<string, any>?
---@field begin? fun(memory: table): sim.Views the run keeps these, and its checker gets them
---@field settling? fun(memory: table): sim.Settling whether the run may end
---@field finish? fun(memory: table): table<string, any> the last measures

--- Whether the replies are as they must be in the end, and have been so for long enough.
---@alias sim.Settling "wrong"|"unproven"|"settled"

---@class sim.Moment
---@field time_us integer when the requests were sent, since the load began
---@field nodes string[] the ids of all nodes
---@field answered string[] those with a reply, in the same order
---@field down table<string, integer> see Strikes:down_at
---@field faults sim.Strikes so far
---@field memory table stays from one census to the next, and is new in each run

local census = {}

local TIMEOUT = 1 -- seconds
local SHORTEST = 0.001
local GRACE = 5 -- seconds for wrong replies to become right, without --recovery

--- Says what is wrong with the census of a workload, if anything is.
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

-- Adds what `measure` has returned to `run.census`.
---@param run sim.Driver
---@param by_name table<string, sim.Series>
---@param found any
---@param time_us integer by the clock of the world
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

-- Asks the nodes that run, and calls `done` with the replies by id. The next census is the retry.
---@param run sim.Driver
---@param clients table<string, table> by the id of the node that each one asks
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

-- Lets a run go on, with a fast network, until the replies have settled or their time is over.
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

--- Begins the census of a run whose load begins, if its workload has one.
---@param run sim.Driver
---@return fun() stop may let time pass first; raises a failure if the run ends meanwhile
function census.start(run)
  local given, world, ids = run.rules.census, run.world, run.opts.client_nodes
  local clients, by_name, memory, is_over = {}, {}, {}, false
  local function take()
    if is_over then
      return
    end
    local began_us, faults = world:now_us(), strikes.of(run.faults, run.opts.nodes)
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
