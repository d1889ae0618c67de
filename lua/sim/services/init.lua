--- Maelstrom's services, which nodes reach under fixed ids.
-- @module sim.services

local json = require "hearsay.json"
local kv = require "sim.services.kv"
local lists = require "sim.base.lists"
local overwrites = require "sim.services.overwrites"
local randoms = require "hearsay.random"
local retries = require "sim.services.retries"
local sorted = require "hearsay.sorted"
local stale = require "sim.services.stale"
local value = require "sim.base.value"

local services = {
  --- The node ids of all services.
  names = { "lin-kv", "seq-kv", "lww-kv", "lin-tso" },
}

--- The names of Maelstrom's services, and of those that a run's workload or spec has declared.
-- @tparam table owner a run or a cluster
-- @treturn {string,...}
function services.names_in(owner)
  return lists.append(lists.append({}, services.names), sorted.keys(owner.services or {}))
end

local STATES = 32 -- that seq-kv keeps

-- Replicas of a key-value store that never hear of each other. A random one handles each request.
local function replicas(count, random)
  local cells = {} -- by replica and key
  for i = 1, count do
    cells[i] = {}
  end
  return function(request)
    local mine = cells[random:upto(count)]
    local reply, cell = kv.apply(request, mine[request.key])
    mine[request.key] = cell or mine[request.key]
    return reply
  end
end

-- The key-value stores. Each is a function of a request, see sim.services.kv, and of the node that
-- sent it.
local stores = {}

-- A linearizable store: it does one request after the other.
stores["lin-kv"] = function(random)
  return replicas(1, random)
end

-- After one write, half of the reads find nothing, and a cas can succeed at both replicas.
-- Maelstrom merges the replicas and then discards the merged state, so they never converge. It also
-- ignores create_if_not_exists here.
stores["lww-kv"] = function(random)
  local handle = replicas(2, random)
  return function(request)
    request.create = nil
    return handle(request)
  end
end

-- A sequentially consistent store, whose clients may see old states.
--
-- The store numbers its states, and remembers the last one that each client saw. It first tries a
-- request on a random state between that one and the newest. If the request changes nothing there,
-- the store replies from that state. So reads and failed cas may be stale. If the request changes
-- something, the store applies it to the newest state instead, which creates a new one.
--
-- So all operations have one order, and each client moves forward in it. To read the newest state,
-- write a value that nobody wrote before, and then read.
--
-- Maelstrom keeps the last 32 states, and has one flaw, which this store repeats: in place of an
-- older state it uses the one 32, 64, .. states later. So a client that is more than 32 states
-- behind can see time go backwards.
stores["seq-kv"] = function(random, watch)
  local newest = 0 -- number of the newest state
  local versions = {} -- by key: its cells, each with the number of the state that it came with
  local seen = {} -- by client: the number of the state that it saw last

  local function find(key, state)
    local list = versions[key] or {}
    for i = #list, 1, -1 do
      if list[i].state <= state then
        return list[i].cell
      end
    end
  end

  return function(request, src)
    local last = seen[src] or 0
    local state = last + random:upto(newest - last + 1) - 1
    local before = find(request.key, newest - (newest - state) % STATES)
    local reply, cell = kv.apply(request, before)
    local current = find(request.key, newest)
    if cell and not (before and before.text == cell.text) then
      before = current
      reply, cell = kv.apply(request, current)
      newest = newest + 1
      state = newest
      if cell then
        local list = versions[request.key] or {}
        versions[request.key] = list
        list[#list + 1] = { state = newest, cell = cell }
        while list[2] and list[2].state <= newest - STATES + 1 do
          table.remove(list, 1) -- no state that is kept has it
        end
      end
    end
    seen[src] = state
    if watch then
      watch(src, request, before, current)
    end
    return reply
  end
end

--- Makes a service.
-- @tparam string name one of services.names
-- @param random stream of random numbers, see hearsay.random
-- @tparam[opt] function watch for seq-kv, see sim.services.stale
-- @tparam[opt] function watch_access for the stores, see sim.services.overwrites
-- @treturn function that takes the body of a request and the id of the node that sent it, and
--   returns the reply's body, without in_reply_to; or nil when it knows no request of that type. It
--   does not copy bodies, so do not change them
function services.new(name, random, watch, watch_access)
  if name == "lin-tso" then -- a timestamp oracle: 0, 1, 2, .., each once
    local next_ts = -1
    return function(body)
      next_ts = body.type == "ts" and next_ts + 1 or next_ts
      return body.type == "ts" and { type = "ts_ok", ts = next_ts } or nil
    end
  end
  local handle = stores[name](random, watch)
  return function(body, src)
    local request = kv.parse(body)
    local reply = request and handle(request, src)
    if reply and watch_access then
      watch_access(name, src, request, reply)
    end
    return reply
  end
end

--- Adds all services to a world.
-- @tparam world world
-- @tparam integer seed of their random streams, one for each
-- @tparam function note gets an incident (see sim.record.incidents) when a request is of an
--   unknown type. As in Maelstrom, it gets no reply. See also sim.services.retries
-- @treturn table what the stores record during the run: `stale_answers` (see sim.services.stale)
--   and `overwrites` (see sim.services.overwrites)
function services.add_all(world, seed, note)
  local function now_us() return world:now_us() end
  local watch, stale_answers = stale.recorder(now_us)
  local watch_access, overwritten = overwrites.recorder(now_us)
  local delay_of = retries.watch(world, note)
  for _, name in ipairs(services.names) do
    local answer = services.new(name, randoms.stream(seed, "service " .. name), watch, watch_access)
    world:add(name, "service", function(body, src)
      local reply = answer(body, src)
      if not reply then
        local text = "%s has no request of type %s, and does not answer it"
        return note({ kind = "unknown request", node = src,
          text = text:format(name, value.text(body.type)) })
      end
      reply.in_reply_to = body.msg_id or json.null
      local delay = reply.type == "error" and delay_of(name, src, body, reply)
      if delay then
        return world:after(delay, function() world:send(name, src, reply) end)
      end
      world:send(name, src, reply)
    end)
  end
  return { stale_answers = stale_answers, overwrites = overwritten }
end

return services
