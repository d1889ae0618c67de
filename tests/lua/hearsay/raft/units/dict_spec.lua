-- The methods of a dict. state_spec.lua tests its parts, and ../../dict_spec.lua a dict in a node.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

local calls, shelves, dict

before_each(function()
  local host = bench.host()
  calls, shelves = {}, {}
  host.modules["hearsay.durable.registry"] = { shelves = shelves }
  host.modules["hearsay.durable.dict"] = function(...) return { ... } end
  dict = host:require("hearsay.dict")
end)

local function with_keys(...)
  local map = dict.new()
  for i, key in ipairs({ ... }) do
    map:set(key, i)
  end
  return map
end

local function keys_of(...)
  local keys = {}
  for key in ... do
    table.insert(keys, key)
  end
  return keys
end

describe("a dict", function()
  it("gives the store its form, and tells it of a clear", function()
    local map = with_keys("a")
    local given = map["hearsay.form"](map, "shelf")
    assert.same({ 1, "shelf" }, { given[1]:get("a"), given[2] })
    map:clear()
    shelves[map] = { note_clear = function() table.insert(calls, "clear") end }
    map:clear()
    assert.same({ "clear" }, calls)
  end)

  it("takes a method as a field, but no data", function()
    local map = dict.new()
    map.show = print
    assert.equal(print, map.show)
    assert.error_matches(function() map.milk = 1 end, "a dict has no fields")
  end)

  it("returns each value as it was given", function()
    local map = dict.new()
    for _, value in ipairs({ 2.0, -0.0, 0.1 + 0.2, 5e-324, 2.0 ^ 63, math.mininteger, false,
      json.null, "", '"', "a\0\né", ("é\n"):rep(1000), ("x"):rep(40 << 20) }) do
      map:set("k", value)
      assert.is_true(value == map:get("k"))
      assert.equal(math.type(value) and ("%q"):format(value),
        math.type(value) and ("%q"):format(map:get("k")))
    end
    map:set("k", { list = json.array(), object = { json.raw(" 1 ") } })
    assert.equal('{"list":[],"object":[1]}', json.encode(map:get("k"), true))
  end)

  it("refuses a key or a value that JSON cannot hold, at the caller's line", function()
    local map = dict.new()
    map:_track_checksum()
    assert.error_matches(function() map:set("\255", 1) end, "dict:set: expected a key in UTF%-8")
    assert.error_matches(function() map:set(1, 1) end, "dict:set: expected a key, a string")
    for _, value in ipairs({ "\255", math.huge, 0 / 0, print }) do
      assert.error_matches(function() map:set("k", value) end, "dict:set: expected a value")
    end
    assert.matches("dict_spec.lua:%d+: dict:set: a: cannot encode a function",
      select(2, pcall(function() map:set("k", { a = print }) end)))
    assert.same({ 0, 0 }, { #map, map["hearsay.checksum"] })
  end)

  it("blames the depth of a value on the client only if it is stored", function()
    local map, value = dict.new(), {}
    value[1] = value
    assert.error_matches(function() map:set("k", value) end, "contain itself")
    shelves[map] = true
    assert.equal(12, select(2, pcall(map.set, map, "k", value)).code)
  end)

  it("counts its keys", function()
    local map = with_keys("a", "b", "a", "c")
    map:set("c", nil)
    map:set("d", nil)
    assert.equal(2, #map)
  end)

  it("gives pairs its keys in the order of their bytes", function()
    local map = with_keys("b", "10", "", "9", "a", "é", "a\0", "B")
    assert.same({ "", "10", "9", "B", "a", "a\0", "b", "é" }, keys_of(pairs(map)))
    assert.same({ "", 3 }, { pairs(map)() })
  end)

  it("scans the keys with a prefix, after any key", function()
    local map = with_keys("te", "tea:b", "tea:", "tea:a", "tea:a\0", "teb")
    assert.equal(6, #keys_of(map:scan()))
    for after, keys in pairs({ [false] = { "tea:", "tea:a", "tea:a\0", "tea:b" },
      a = { "tea:", "tea:a", "tea:a\0", "tea:b" }, ["tea:"] = { "tea:a", "tea:a\0", "tea:b" },
      ["tea:a"] = { "tea:a\0", "tea:b" }, ["tea:aa"] = { "tea:b" }, ["tea:b"] = {}, z = {} }) do
      assert.same(keys, keys_of(map:scan("tea:", after or nil)))
    end
    assert.same({ "teb" }, keys_of(map:scan(nil, "tea:b")))
    assert.same({ "teb" }, keys_of(map:scan("teb", require("hearsay.json").null)))
    assert.error_matches(function() map:scan(7) end, "dict:scan: expected a prefix")
    assert.error_matches(function() map:scan("", 7) end, "dict:scan: expected a key")
  end)

  it("does not take an argument of `clear` for a wish to remove all keys", function()
    local map = with_keys("a", "b")
    assert.error_matches(function() map:clear("a") end, "dict:clear: expected no argument")
    assert.equal(2, #map)
  end)

  it("scans the keys as they were, while the loop changes them", function()
    local map, found = with_keys("a", "b", "c"), {}
    for key, value in map:scan() do
      found[key] = value
      map:clear()
      map:set(key .. "x", 0)
      collectgarbage()
    end
    assert.same({ a = 1, b = 2, c = 3 }, found)
    assert.same({ "cx" }, keys_of(pairs(map)))
  end)

  it("survives a finalizer that changes it during a read", function()
    local map, value = dict.new(), { ("x"):rep(300), { 1 }, { 2 }, ("y"):rep(300) }
    local Changer = { __gc = function() map:set("k", value) end }
    map:set("k", value)
    for _ = 1, 2000 do
      setmetatable({}, Changer)
      assert.equal(value[4], map:get("k")[4])
    end
  end)
end)

it("lets its items go back once it is kept", function()
  local map, allowed = bench.host():require("hearsay.dict").new(), 0
  map["hearsay.items"] = { allow_undo = function() allowed = allowed + 1 end }
  map["hearsay.keep"](map)
  assert.equal(1, allowed)
end)
