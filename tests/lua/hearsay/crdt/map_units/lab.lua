-- The map of node n0, on Raft's fake node. The test sets its clocks, and plays its peers.

local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local new_host = dofile("tests/lua/hearsay/raft/units/fake_node.lua")

local lab = { TURN = 0.25 } -- seconds; also the period of the disk

local chunks = {}
local environment = setmetatable({}, { __index = _G })

local function load_module(host, name)
  local needs_node = name:find("crdt") or name:find("%.own$") or name == "hearsay.tasks"
    or name == "hearsay.durable.shelf" or name == "hearsay.durable.registry"
  if not host.modules[name] and needs_node then
    chunks[name] = chunks[name]
      or assert(loadfile(package.searchpath(name, "lua/?.lua"), "bt", environment))
    host.modules[name] = chunks[name]()
  end
  return host.modules[name] or require(name)
end

-- A transfer ends at once, unless the test sets `busy`.
local function new_transfers(host, name, receive)
  local transfers = { receive = receive, busy = {} }
  function transfers.is_busy(_, id) return transfers.busy[id] end
  function transfers.cancel(_, id) transfers.busy[id] = nil end
  function transfers.send(_, id, texts)
    host.node.send(id, { type = name, items = json.raw("[" .. table.concat(texts, ",") .. "]") })
  end
  host.transfers[name] = transfers
  return transfers
end

-- Stands for the node's store and its gate, which commit and sync once a turn. The records go into
-- `host.disk`, one in each entry. tests/lua/hearsay/durable has the real store.
local function store_map(host)
  local disk, gate, has_news = host.disk, {}, false
  local store = { file = { logs = disk } }
  function gate.news() has_news = true end
  function gate.can_compact() return true end
  function store.note_sizes() end
  function store.expect() end
  gate.change, gate.remove = gate.news, gate.news
  host.modules["hearsay.gate"], host.modules["hearsay.durable.store"] = gate, store
  local shelf = environment.require("hearsay.durable.shelf").new("map")
  local form = host.map["hearsay.form"](host.map, shelf)
  form.chunks_key, shelf.form = "cells", form
  environment.require("hearsay.durable.registry").assign(host.map, shelf)

  function store.file.next_offset(_, key) return (disk:last(key) or -1) + 1 end
  function store.commit()
    has_news = false
    form:collect()
    local first = store.file:next_offset("data")
    for _, piece in ipairs(shelf.queue) do
      assert(disk:append("data", { 0, #piece, piece }))
    end
    if shelf.is_replacing then
      disk:retain("data", first)
    end
    shelf.queue, shelf.is_replacing = {}, false
  end

  host.node.on_init(function()
    local entries, place = disk:entries("data"), 0
    local source = { name = "map.log", logs = disk, chunks = "cells" }
    function source.pieces()
      place = place + 1
      return entries[place] and entries[place][2][3]
    end
    form:load(source)
    host.is_cut_short = source.is_cut_short
    host.node.every(lab.TURN, function() return has_news and store.commit() end)
  end)
  return { save = function() assert(form:sync()) end }
end

-- The memory is full while `host.is_memory_full` is set. `host.effects` counts the changes,
-- which may be undone while `host.needs_notes` is set.
local function new_intake(host)
  host.effects = 0
  host.modules["hearsay.internal.undo"] = setmetatable({
    note_change = function()
      host.effects = host.effects + 1
      return host.needs_notes
    end,
  }, { __index = require "hearsay.internal.undo" })
  return setmetatable({
    check_memory = function() assert(not host.is_memory_full, "the memory is full") end,
  }, { __index = intake })
end

local function add_fakes(host, seed)
  local node, disk = host.node, host.disk
  function node.wall_time() return host.wall + host.time end
  function node.on_init(fn) table.insert(host.inits, fn) end
  function node.random()
    seed = seed + 1
    return seed
  end
  function node.every(seconds, fn)
    local timer
    local function tick()
      timer = node.after(seconds, tick)
      fn()
    end
    timer = node.after(seconds, tick)
    return { cancel = function() timer:cancel() end }
  end
  function disk.read(_, ...) return disk.stored:read(...) end
  function disk.start(_, key) return disk.stored:start(key) end
  function host.cluster.note_all_started() end
  host.modules["hearsay.internal.intake"] = new_intake(host)
  host.modules["hearsay.flow"] = { limit = function() return 64 << 10 end }
  host.modules["hearsay.internal.transfer"] =
    { start = function(...) return new_transfers(host, ...) end }
end

-- Makes a node, before its init. Options: `nodes` shares the map among so many; `is_durable` stores
-- it; `stored` is a log to start from; `wall` is the wall clock at time 0.
function lab.prepare(options)
  local ids, stored = {}, options.stored
  for i = 1, options.nodes or 1 do
    ids[i] = "n" .. i - 1
  end
  local host = new_host(ids, stored)
  host.wall, host.inits, host.transfers, host.tokens = options.wall or 1000, {}, {}, {}
  add_fakes(host, stored and 100 * ((stored:last("data") or 0) + 1) or 0)
  environment.package = { loaded = host.modules }
  function environment.require(name) return load_module(host, name) end
  host.map, host.life = lab.module("map").new(), lab.module("replica").life()
  if options.is_durable or stored then
    host.replica = store_map(host)
  end
  if options.nodes then
    lab.module("map.sync").start(host.map, "map", lab.TURN)
  end
  return host
end

function lab.init(host)
  for _, fn in ipairs(host.inits) do
    fn()
  end
  return host
end

function lab.start(options)
  return lab.init(lab.prepare(options or {}))
end

-- A module of hearsay.crdt, on the newest node.
function lab.module(name)
  return environment.require("hearsay.crdt." .. name)
end

-- Further maps on the clocks of the newest node, one for each name of a life.
function lab.replicas(name, ...)
  if name then
    return lab.module("map").new({ replica = name }), lab.replicas(...)
  end
end

function lab.copy(value)
  return assert(json.decode(json.encode(value)))
end

-- What a map has beyond a vector.
function lab.delta(map, vector)
  return lab.copy(lab.module("map.delta").make(map.store, vector or {}, 0))
end

-- Puts the keys "k1" to "k<count>".
function lab.fill(map, count, value, options)
  for i = 1, count do
    map:put("k" .. i, value or i, options)
  end
end

-- Returns a list that gets each call of on_change as a line.
function lab.watch(map)
  local calls = {}
  map:on_change(function(key, value, old)
    table.insert(calls, ("%s: %s -> %s"):format(key, old, value))
  end)
  return calls
end

-- Calls a method of a map, and lets memory run out after it has changed some cells.
function lab.interrupt(map, cells, method, ...)
  function map.store.before_change()
    cells = cells - 1
    assert(cells >= 0, "not enough memory")
  end
  assert(not pcall(map[method], map, ...) and map.pending)
  map.store.before_change = nil
end

-- Raises if a function takes more instructions than that.
function lab.within(instructions, fn)
  local task = coroutine.create(fn)
  debug.sethook(task, function() error("too many instructions") end, "", instructions)
  assert(coroutine.resume(task))
end

-- An offer of a peer, by default one that has the same map. A field that is false is left out.
function lab.offer(host, id, fields)
  local body = { token = 7, life = id .. "@1", digest = host.map.store:digest(), at = host.time,
    owners = host.map.store:owners() }
  for name, value in pairs(fields or {}) do
    body[name] = value or nil
  end
  return host:deliver(id, "map_offer", body)
end

-- Hands the node a whole transfer of one list.
function lab.transfer(host, name, id, list, stamp)
  host.transfers[name].receive(id, { lab.copy(list) }, 0, true, stamp or host.time)
end

-- A pull of a peer. `fields` replaces items of its list, by place.
function lab.pull(host, id, vector, fields)
  local list = { 7, id .. "@1", host.map.store.checksum >> 11, vector, host.map.store:owners() }
  for place, value in pairs(fields or {}) do
    list[place] = value or nil
  end
  lab.transfer(host, "map_pull", id, list)
end

-- Lets time pass, by default one turn. Returns what the node has sent meanwhile to one peer or all,
-- such as "n1 map, n2 map_offer", and those messages. `host.tokens` follows its tokens.
function lab.run(host, seconds, id)
  local names, bodies = {}, {}
  host.sent = {}
  host:run(seconds or lab.TURN)
  assert(not host.reported[1], host.reported[1])
  for _, body in ipairs(host.sent) do
    host.tokens[body.to] = body.token or host.tokens[body.to]
    if body.to == (id or body.to) then
      table.insert(names, body.to .. " " .. body.type)
      table.insert(bodies, body)
    end
  end
  return table.concat(names, ", "), bodies
end

-- Starts a node, and has each peer answer its first offer.
function lab.connected(options)
  local host = lab.start(options)
  lab.run(host)
  for _, id in ipairs(host.node.peers) do
    lab.offer(host, id, { is_reply = true })
  end
  lab.run(host)
  return host
end

-- A delta of a peer, under the tokens that both sides have.
function lab.push(host, id, delta, needs, stamp)
  lab.transfer(host, "map", id, { host.tokens[id], 7, delta, needs }, stamp)
end

-- Returns the map of a new life, which has put its name as a key.
function lab.writer(name, options)
  local map = lab.replicas(name)
  map:put(name, 1, options)
  return map
end

return lab
