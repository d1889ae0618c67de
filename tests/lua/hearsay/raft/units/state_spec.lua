-- The parts of Raft's replicated state: sessions, schedule, map, and their text and hashes.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

local function module(name)
  return bench.host():require("hearsay.raft." .. name)
end

local function new_dict()
  return bench.host():require("hearsay.dict").new()
end

describe("Raft's sessions", function()
  local function apply(all, term, session, number, floor)
    return all:apply(term, "n1", session, number, floor or 1)
  end

  it("invariant 7: take a request once, and none below the floor, also after a save", function()
    local sessions = module("machine.sessions")
    local all = sessions.new()
    assert.same({ true, false, true, false, true }, { apply(all, 2, 7, 1), apply(all, 2, 7, 1),
      apply(all, 2, 7, 4, 3), apply(all, 2, 7, 2), apply(all, 2, 8, 1) })
    local rows = all:save()
    assert.same({ { "n1", 7, 2, 3, { 4 } }, { "n1", 8, 2, 1, { 1 } } }, rows)
    assert.same(rows, sessions.new(rows):save())
  end)

  it("save the numbers of a session in order", function()
    local all = module("machine.sessions").new()
    for _, number in ipairs({ 900, 2, 70, 5000, 1, 4, 31, 444 }) do
      apply(all, 1, 7, number)
    end
    assert.same({ 1, 2, 4, 31, 70, 444, 900, 5000 }, all:save()[1][5])
  end)

  it("keep a session until a later one has an entry in a term that is over", function()
    local all = module("machine.sessions").new()
    apply(all, 1, 7, 1)
    apply(all, 2, 8, 1)
    apply(all, 2, 8, 2)
    assert.equal(2, #all:save())
    apply(all, 3, 9, 1)
    assert.same({ 2, 8 }, { #all:save(), all:save()[1][2] })
  end)

  it("drop the marks below the floor now and then, and no others", function()
    local session = module("machine.sessions").new():get("n1", 1, 5)
    for number = 1, 15 do
      session:mark(number, true)
    end
    assert.is_true(session.marks[1])
    session:mark(16, false)
    assert.same({ nil, true, false, 28 },
      { session.marks[4], session.marks[5], session.marks[16], session.until_sweep })
  end)

  it("drop the same ended sessions, whatever the order of their names", function()
    for first = 1, 2 do
      local all = module("machine.sessions").new()
      apply(all, 1, first, 1)
      apply(all, 2, 3 - first, 1)
      apply(all, 3, 3, 1)
      assert.equal(2, #all:save())
    end
  end)
end)

describe("Raft's schedule", function()
  it("gives operations in the order of their times, and then of their changes", function()
    local schedule = module("machine.schedule")
    local own, expected, seed = schedule.new(), {}, 1
    for serial = 1, 300 do
      seed = (seed * 75 + 74) % 65537
      local name, due = "n" .. seed % 41, seed // 41 % 9
      if seed // 400 % 4 == 0 then
        assert.equal(expected[name] ~= nil, own:cancel(name))
        expected[name] = nil
      else
        own:begin_change()
        own:set(name, due, tostring(serial))
        expected[name] = 1000 * due + serial
      end
      own = serial % 70 == 0 and schedule.new(own:save()) or own
      if serial % 10 == 0 then
        local keys, copy = {}, schedule.new(own:save())
        for _, key in pairs(expected) do
          table.insert(keys, key)
        end
        table.sort(keys)
        for _, key in ipairs(keys) do
          assert(copy:take(key // 1000 - 1) == nil and copy:take(key // 1000) == key % 1000)
        end
        assert.is_nil(copy:take(9))
      end
    end
  end)

  it("has a checksum of what is scheduled, and describes the last call", function()
    local own = module("machine.schedule").new()
    own.checksum = 0
    own:set("a", 1000000, "1")
    own:set("b", 1000000, "1")
    assert.equal('schedules 1 as "b" at 1.000000', own:describe_last())
    own:cancel("b")
    assert.are_not.equal(0, own.checksum)
    own:cancel("a")
    assert.same({ 0, 'cancels "a"' }, { own.checksum, own:describe_last() })
  end)

  it("orders a new operation after all saved ones of its time", function()
    local own = module("machine.schedule").new({ { "b", 1, 9, "1" }, { "c", 2, 1, "3" } })
    own:begin_change()
    own:set("a", 1, "2")
    assert.same({ 1, 2, 3 }, { own:take(2), own:take(2), own:take(2) })
  end)

  it("keeps an operation that it cannot decode, and raises", function()
    local own = module("machine.schedule").new()
    own:set("a", 1, "[")
    assert.has_error(function() own:take(1) end)
    assert.equal(1, own:next_us())
  end)
end)

describe("Raft's map", function()
  local function contents(next_part)
    local all, count = {}, 0
    for part in next_part do
      count = count + 1
      for key, value in pairs(part) do
        all[key] = value
      end
    end
    return all, count
  end

  it("gives its parts as they were, while it is changed", function()
    local map = new_dict()
    map:add({ a = 1, b = 2, c = 3 })
    map:_track_checksum()
    local parts = map:parts()
    map:set("a", nil)
    map:set("b", false)
    assert.same({ nil, false, 3 }, { map:get("a"), map:get("b"), map:get("c") })
    assert.same({ a = 1, b = 2, c = 3 }, (contents(parts)))
    assert.same({ b = false, c = 3 }, (contents(map:parts())))
    map:set("b", nil)
    assert.are_not.equal(0, map["hearsay.checksum"])
    map:set("c", nil)
    assert.equal(0, map["hearsay.checksum"])
    assert.error_matches(function() map:set(1, 1) end, "expected a key")
  end)

  it("gives each of several iterators the map as it was at its own start", function()
    local map, readers = new_dict(), {}
    for i = 1, 3 do
      map:add({ a = 0, ["k" .. i] = true })
      map:set("a", i)
      readers[i] = map:parts()
      assert.equal(i, contents(map:parts()).a)
      collectgarbage()
    end
    map:set("k1", nil)
    map:clear()
    map:set("k2", false)
    assert.same({ a = 2, k1 = true, k2 = true }, (contents(readers[2])))
    assert.same({ a = 3, k1 = true, k2 = true, k3 = true }, (contents(readers[3])))
    assert.same({ a = 1, k1 = true }, (contents(readers[1])))
  end)

  it("keeps and returns copies, and its checksum covers the values themselves", function()
    local map, value = new_dict(), { list = { 1 } }
    local set = require("hearsay.seen").new()
    set:add(1)
    map:add({ a = value, set = set })
    value.list[1], map:get("a").list[1] = 2, 3
    set:add(2)
    assert.same({ { list = { 1 } }, { 1 } }, { map:get("a"), map:get("set") })
    local function checksum(item)
      local other = new_dict()
      other:_track_checksum()
      other:set("a", item)
      return other["hearsay.checksum"]
    end
    assert.equal(checksum(5), checksum(json.raw("5")))
  end)

  it("has parts of a bounded size, and can be cleared", function()
    local map, big = new_dict(), ("x"):rep(128 << 10)
    map:add({ a = big, b = big })
    map:_track_checksum()
    assert.equal(2, select(2, contents(map:parts())))
    map:clear()
    assert.same({ nil, 0 }, { map:get("a"), map["hearsay.checksum"] })
  end)

  it("keeps the changes that were made during an abandoned snapshot", function()
    local map = new_dict()
    map:parts()
    map:set("a", 1)
    assert.same({ a = 1 }, (contents(map:parts())))
  end)
end)

describe("the text of Raft's state", function()
  it("has values that are too long for one call of json.encode", function()
    local host = bench.host()
    host.modules["hearsay.json"] = { encode = function(value, ...)
      local text = json.encode(value, ...)
      return assert(#text < 9 and text, "too long")
    end }
    local long_json = host:require("hearsay.internal.long_json")
    local value = { list = { 1000, 2000, 3000 }, b = { c = "text", d = 1 } }
    assert.equal(json.encode(value, true) .. "\n", long_json(value))
    assert.error_matches(function() long_json({ "a long text" }) end, "too long$")
    host.modules["hearsay.json"].encode = function() error("not enough memory") end
    assert.error_matches(function() long_json({}) end, "not enough memory$")
  end)

  it("names the key that JSON cannot have", function()
    local long_json, cycle = bench.host():require("hearsay.internal.long_json"), {}
    cycle[1] = cycle
    for expected, value in pairs({ ["key 7, a number"] = { 1, 2, [7] = 3 },
      ["key true, a boolean"] = { a = { b = 1, [true] = 1 } }, ["key 1, a"] = { 1, a = 1 },
      ["key 0, a"] = { [0] = 1 }, ["key 3, a"] = { 1, nil, 3, a = 1 },
      ["cannot save the state"] = cycle }) do
      assert.error_matches(function() long_json(value) end, expected)
    end
  end)

  it("is copied up to a limit, and restored, also if `save` returns nothing", function()
    local saved, loaded = { 1 }, {}
    local state = module("machine.state").new({ save = function() return saved end,
      load = function(value) table.insert(loaded, value or "nil") end })
    assert.is_nil(state:copy(3))
    state:restore(state:copy(4))
    saved = nil
    state:restore(state:copy(4))
    assert.same({ { 1 }, "nil" }, loaded)
  end)

  it("has an exact hash of the tables that `save` passes on, down to some depth", function()
    local function digest(save)
      return { module("machine.state").new({ save = save, load = print }):exact_digest({ "[]" }) }
    end
    local a, b = { 1, 2 }, { 2, 1 }
    local function wrapped(list) return digest(function() return { n = 1, x = list } end) end
    assert.equal(wrapped(a)[1], wrapped(b)[1])
    assert.are_not.equal(wrapped(a)[2], wrapped(b)[2])
    assert.is_nil(digest(function() return { a } end)[1])
    assert.is_nil(digest(function() return { a = { b = { c = { d = a } } } } end)[1])
    for first = 0, 1 do
      local calls = first
      assert.is_nil(digest(function()
        calls = calls + 1
        return calls % 2 == 0 and { x = a } or 5
      end)[1])
    end
  end)

  it("has an exact hash of a map of one small part, and none of other states", function()
    local host = bench.host()
    local states = host:require("hearsay.raft.machine.state")
    local state = states.new({ state = host:require("hearsay.dict").new() })
    assert.equal(0, (state:exact_digest({ "{}" })))
    for _, lines in ipairs({ {}, { "{}", "{}" }, { (" "):rep(64 << 10) } }) do
      assert.is_nil(state:exact_digest(lines))
    end
    state = states.new({ state = { clear = function() end, add = error } })
    assert.is_nil(state:exact_digest({ "{}" }))
    state:restore({})
  end)

  it("of a map is read back from a snapshot of today, or of version 2", function()
    for _, text in ipairs({ '{"sessions":[]}\n{"k":1}\n', '{"origins":{},"state":{"k":1}}' }) do
      local host, server = bench.follower({}, bench.MAP)
      host:part(5, text)
      assert.equal(1, server.options.state:get("k"))
    end
  end)
end)

describe("Raft's hashes", function()
  it("of a saved state ignore order, and nothing else", function()
    local saved, seen = require("hearsay.digest").unordered, {}
    assert.are_not.equal(saved("null"), saved("[]"))
    assert.equal(saved('[1,"a b"]'), saved('["b a",1.0]'))
    for _, text in ipairs({ "[1]", "[2]", "[1.5]", '["a"]', '["b"]', "[null]", "[true]", "[false]",
      "[]", '{"a":1}', '{"b":1}', "[9007199254740992]", "[9007199254740993]", "[1,1]", "[[1]]",
      '["1"]', '["a "]', "[[1,2],[3,4]]", "[[1,4],[3,2]]", '{"a":1,"b":2}', '{"a":2,"b":1}',
      '"[1"', '"[1]"', "[1e300]" }) do
      assert.is_nil(seen[saved(text)])
      seen[saved(text)] = true
    end
  end)

  it("are the same in all releases, since servers compare them", function()
    assert.equal(0x43664e871837e039,
      module("machine.state").new({}):hash('{"a b":[1,1.5,null,true,false,"c d",{"e":"[2]"}]}'))
  end)

  it("of a pair mix all bits", function()
    assert.equal(0xe17515278a88dfaa, module("machine.hashes").pair(1, 2))
  end)

  it("of parts add up, however a state is split", function()
    local host = bench.host()
    local states = host:require("hearsay.raft.machine.state")
    local own = states.new({ state = {} })
    assert.equal(own:hash('[["a","b"],[1,2]]'), own:hash('[["b"],[2]]') + own:hash('[["a"],[1]]'))
    for _, options in ipairs({ {}, { state = host:require("hearsay.dict").new() } }) do
      own = states.new(options)
      assert.equal(own:hash('{"a":[1],"b":2}'), own:hash('{"b":2}') + own:hash('{"a":[1]}'))
      assert.are_not.equal(own:hash("[[1,2],[3,4]]"), own:hash("[[1,4],[3,2]]"))
      assert.equal(own.is_map, own:hash('{"c":{}}') ~= own:hash("{}"))
    end
  end)

  it("refuse a text that is not JSON", function()
    for _, text in ipairs({ "", "{a", "[1,", '"a', "nul", "1 2", "-", ("["):rep(5000) }) do
      local state = module("machine.state").new({})
      assert.error_matches(function() state:hash(text) end, "cannot hash")
    end
  end)

  it("of a map's value are those of what a snapshot gives back", function()
    local stored = module("machine.hashes").stored
    assert.equal(stored(5), stored(json.raw("5")))
    assert.equal(stored('{"a":1,"b":2}'), stored('{"b":2, "a":1}'))
    local space = (" "):rep(64 << 10) -- so long a string is not decoded
    for a, b in pairs({ ["[1,2]"] = "[2,1]", ['"a"'] = '"\\u0061"', ["[a"] = "[b", [1] = 2,
      [true] = false, [1.5] = 2.5, [1 << 53] = (1 << 53) + 1,
      ['["a"]' .. space] = '["\\u0061"]' .. space }) do
      assert.are_not.equal(stored(a), stored(b))
    end
    assert.equal("integer", math.type(stored({})))
    assert.is_nil(module("machine.hashes").exact("{"))
    assert.same({ stored({ 1 }), stored({ 1 }) }, { stored({ print }), stored(io.stdout) })
  end)
end)
