-- #slow
-- The map against a model, and at large sizes. map_units has its rules one by one, and
-- crdt_map_cluster_spec.lua has nodes.

local json = require "hearsay.json"
local map = require "hearsay.crdt.map"
local map_delta = require "hearsay.crdt.map.delta"
local randoms = require "hearsay.random"

local function copy(value)
  return assert(json.decode(json.encode(value)))
end

local function text_of(object)
  return json.encode(object:state(), true)
end

-- A map with a clock that the test sets.
local function new(name, clock)
  local object = map.new({ replica = name })
  if clock then
    object.node = { now = function() return clock.now end, log = function() end,
      wall_time = function() return clock.now end, every = function() end }
  end
  return object
end

-- The model keeps every write for ever, and a tombstone for each that was replaced or removed.
local Model = {}
Model.__index = Model

local RANKS = { put = 1, increment = 2, add = 3 }

function Model:live(key)
  local found, rank = {}, 0
  for id, write in pairs(self.writes) do
    if write.key == key and not self.dead[id] and write.expires_at > self.clock.now then
      found[id], rank = write, math.max(rank, RANKS[write.verb])
    end
  end
  return found, rank
end

-- Returns false for a change of the wrong kind.
function Model:change(id, verb, key, value, ttl)
  local live, rank = self:live(key)
  local own_rank = RANKS[verb == "discard" and "add" or verb]
  if own_rank and rank > 0 and rank ~= own_rank then
    return false
  end
  for other_id, other in pairs(live) do
    local is_share = verb == "increment" and other.verb == verb and other.life == self.life
    if verb == "remove" or verb == "put" or RANKS[other.verb] < rank or is_share
      or own_rank == RANKS.add and other.value == value then
      self.dead[other_id] = true
      value = is_share and value + other.value or value
    end
  end
  if RANKS[verb] then
    self.writes[id] = { verb = verb, key = key, value = value, life = self.life, id = id,
      expires_at = self.clock.now + (ttl or math.huge) }
  end
  return true
end

function Model:get(key)
  local live, rank = self:live(key)
  local latest, sum, elements, has = nil, 0, {}, {}
  for _, write in pairs(live) do
    if RANKS[write.verb] == rank then
      latest = latest and latest.id > write.id and latest or write
      sum = sum + write.value
      if not has[write.value] then
        has[write.value] = true
        table.insert(elements, write.value)
      end
    end
  end
  table.sort(elements)
  return ({ latest and latest.value, sum, elements })[rank]
end

function Model:merge(other)
  for id, write in pairs(other.writes) do
    self.writes[id], self.dead[id] = write, self.dead[id] or other.dead[id]
  end
  return self
end

local function new_model(life, clock)
  return setmetatable({ life = life, clock = clock, writes = {}, dead = {} }, Model)
end

local KEYS, VERBS = { "a", "b", "c" }, { "put", "increment", "add", "add", "discard", "remove" }

-- Changes, merges and restarts three replicas at random, and compares each step with the model.
-- A merge takes the whole state or the delta of any earlier moment. Returns those states.
local function run(seed, has_ttl)
  local random, clock = randoms.stream(seed, "map"), { now = 0 }
  local function pick(list) return list[random:upto(#list)] end
  local replicas, past = {}, {}
  local function restart(i, step)
    local life = ("n%d@%d"):format(i, step)
    replicas[i] = { map = new(life, clock), model = new_model(life, clock) }
  end
  for i = 1, 3 do
    restart(i, 0)
  end
  for step = 1, 120 do
    clock.now = step
    local i, choice = random:upto(3), random:upto(20)
    local where = ("seed %d, step %d"):format(seed, step)
    if choice == 1 then
      restart(i, step)
    elseif choice <= 4 and past[1] then
      local old = pick(past)
      assert.is_not_nil(replicas[i].map:apply(copy(old.state), old.at))
      replicas[i].model:merge(old.model)
    elseif choice <= 9 then
      local from, to = pick(replicas), replicas[i]
      local delta = copy(map_delta.make(from.map.store, to.map.store:vector(), 0))
      assert(map_delta.check(delta) and map_delta.fits(to.map.store, delta), where)
      to.map:apply(delta, 0)
      to.model:merge(from.model)
    else
      local object, verb, key = replicas[i].map, pick(VERBS), pick(KEYS)
      local value = verb ~= "remove" and random:upto(4) or nil
      local ttl = has_ttl and RANKS[verb] and verb ~= "increment" and pick({ 2.5, 9.5, false })
      local ok = pcall(object[verb], object, key, value, ttl and { ttl = ttl } or nil)
      assert.equal(replicas[i].model:change(step, verb, key, value, ttl), ok, where)
    end
    for _, key in ipairs(KEYS) do
      assert.same(replicas[i].model:get(key), replicas[i].map:get(key), where)
    end
    table.insert(past, { state = copy(replicas[i].map:state()), at = step,
      model = new_model("", clock):merge(replicas[i].model) })
  end
  return past, random
end

describe("a map", function()
  it("agrees with a model after each change, merge, expiry and restart", function()
    for seed = 1, 12 do
      run(seed, seed % 2 == 0)
    end
  end)

  it("leaves the field `name` to the script", function()
    local a, b = new("a"), new("b")
    a.name, b.name = "shop", "shop"
    a:put("x", 1)
    b:put("y", 2)
    a:merge(b:state())
    assert.same({ 1, 2 }, { a:get("x"), a:get("y") })
  end)

  it("merges in any order and grouping, and again without a change", function()
    local function merged(...)
      local object = new("reader")
      for _, state in ipairs({ ... }) do
        local before = text_of(object)
        assert.equal(object:merge(copy(state)), before ~= text_of(object))
        assert.is_false(object:merge(copy(state)))
      end
      return object:state()
    end
    for seed = 1, 5 do
      local past, random = run(seed)
      for _ = 1, 20 do
        local a, b, c = past[random:upto(#past)].state, past[random:upto(#past)].state,
          past[random:upto(#past)].state
        assert.same(merged(a, b), merged(b, a), "seed " .. seed)
        assert.same(merged(merged(a, b), c), merged(a, merged(b, c)), "seed " .. seed)
      end
    end
  end)

  it("repairs a replica that has missed more removals than are kept", function()
    local a, b = new("a"), new("b")
    for i = 1, 1000 do
      a:put("k" .. i, i)
    end
    b:merge(a:state())
    b:put("k2", "concurrent")
    for i = 1, 1000 do
      if i % 10 ~= 0 then
        a:remove("k" .. i)
      end
    end
    local delta = map_delta.make(a.store, b.store:vector(), 0)
    assert.is_true(delta[1])
    b:apply(delta, 0)
    assert.equal(101, #b:keys())
    assert.same({ "concurrent", 10 }, { b:get("k2"), b:get("k10") })
  end)

  local function kilobytes()
    collectgarbage()
    collectgarbage() -- what the first one has finalized
    return collectgarbage("count")
  end

  it("invariant 10: frees a set that is nearly emptied, and expired entries #slow", function()
    local clock = { now = 0 }
    local held = { new("a", clock) }
    for i = 1, 10000 do
      held[1]:add("set", i)
      held[1]:put("k" .. i, i, { ttl = 10 })
    end
    for i = 2, 10000 do
      clock.now = i / 100
      held[1]:discard("set", i)
    end
    assert.same({ set = { 1 } }, held[1]:value())
    local with_map = kilobytes()
    held[1] = nil
    assert.is_true(with_map - kilobytes() < 30) -- most of it is the latest removals
  end)

  for _, removals in ipairs({ 10, 2500 }) do
    it(("invariant 1: takes chunks, and %d removals made meanwhile #slow"):format(removals),
      function()
        local a, b, chunks = new("a"), new("b"), {}
        for i = 1, 3000 do
          a:put("k" .. i, i)
        end
        local chunked = map_delta.chunk(a.store, {}, 0, function(text)
          table.insert(chunks, (json.decode(text)))
          for i = 1, removals do
            a:remove("k" .. i)
          end
          a:add("k1", #chunks)
        end)
        assert.is_true(#chunks > 1)
        b:apply(copy(map_delta.make(a.store, {}, 0, false, chunked)), 0,
          function(place) return chunks[place] end)
        assert.equal(text_of(a), text_of(b))
      end)
  end

  it("invariant 10: needs no more memory after many removals", function()
    local function memory_after(rounds)
      local held = { new("a") }
      for round = 1, rounds do
        for i = 1, 1000 do
          held[1]:remove("k" .. i)
          held[1]:put("k" .. i, round, i % 2 == 0 and { ttl = 1000 } or nil)
        end
      end
      local with_map = kilobytes()
      held[1] = nil
      return with_map - kilobytes()
    end
    assert.is_true(memory_after(20) < 2 * memory_after(1))
  end)
end)
