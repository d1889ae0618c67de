-- What a dict checks, and what it tells the host and the store. state_spec.lua tests its parts.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

local calls, intake, shelves, dict

-- Returns a function that notes its calls, as a name with those arguments that are not tables.
local function noting(name, result)
  return function(...)
    local words = { name }
    for _, argument in ipairs({ ... }) do
      if type(argument) ~= "table" then
        table.insert(words, argument)
      end
    end
    table.insert(calls, table.concat(words, " "))
    return result
  end
end

local function calls_of(fn, ...)
  calls = {}
  fn(...)
  return calls
end

before_each(function()
  local host = bench.host()
  local form = { note_key = noting("key"), note_removal = noting("removal"),
    note_clear = noting("clear") }
  calls, shelves = {}, {}
  intake = { check_memory = noting("memory"), note_effect = noting("effect"),
    check_depth = noting("depth") }
  host.modules["hearsay.internal.intake"] = intake
  host.modules["hearsay.durable.registry"] = { shelves = shelves,
    note_change = noting("change", form) }
  host.modules["hearsay.durable.dict"] = function(...) return { ... } end
  dict = host:require("hearsay.dict")
end)

describe("a dict", function()
  it("gives the store its form", function()
    local map = dict.new()
    local given = map["hearsay.form"](map, "shelf")
    assert.equal(map, given[1])
    assert.equal("shelf", given[2])
  end)

  it("takes a method as a field, but no data", function()
    local map = dict.new()
    map.show = print
    assert.equal(print, map.show)
    assert.error_matches(function() map.milk = 1 end, "a dict has no fields")
  end)

  it("refuses a key or a value that JSON cannot hold", function()
    local map = dict.new()
    assert.error_matches(function() map:set("\255", 1) end, "a key in UTF%-8")
    for _, value in ipairs({ "\255", math.huge, 0 / 0, print }) do
      assert.error_matches(function() map:set("k", value) end, "expected a value")
    end
    assert.same({}, { map:parts()() })
  end)

  it("has no value for a key that is no string, also once it is split", function()
    local map = dict.new()
    map["hearsay.room"] = 0
    map:set("a", 1)
    assert.same({ 1 }, { map:get("a"), map:get({}) })
  end)

  it("gives pairs the keys of all its parts", function()
    local map, big, found = dict.new(), ("x"):rep(128 << 10), {}
    map:add({ a = big, b = big, c = false })
    for key, value in pairs(map) do
      found[key] = value
    end
    assert.same({ a = big, b = big, c = false }, found)
  end)

  it("asks for memory only if it gets a value", function()
    local map = dict.new()
    assert.same({ "memory" }, calls_of(map.set, map, "k", { 1 }))
    assert.same({ "effect" }, calls_of(map.set, map, "k", nil))
    assert.same({ "effect" }, calls_of(map.clear, map))
  end)

  it("tells its store of each change, and of the bytes that a removal frees", function()
    local map = dict.new()
    shelves[map] = true
    assert.same({ "memory", "change", "key k" }, calls_of(map.set, map, "k", 1))
    assert.same({ "memory", "change", "key k" }, calls_of(map.set, map, "k", 123))
    assert.same({ "effect", "change", "key k", "removal 4" }, calls_of(map.set, map, "k", nil))
    assert.same({ "effect", "change", "key k" }, calls_of(map.set, map, "k", nil))
    assert.same({ "change", "clear", "effect" }, calls_of(map.clear, map))
  end)

  it("checks the depth of a stored value, unless that comes from the disk", function()
    local map = dict.new()
    shelves[map] = true
    assert.equal("depth", calls_of(map.set, map, "k", json.array())[2])
    intake.is_loading = true
    assert.equal("change", calls_of(map.set, map, "k", json.array())[2])
  end)
end)
