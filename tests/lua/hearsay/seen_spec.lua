-- #host
local json = require "hearsay.json"
local seen = require "hearsay.seen"

local function filled(...)
  local set = seen.new()
  set:merge({ ... })
  return set
end

describe("seen", function()
  it("says of each value whether it is new", function()
    local set = seen.new()
    assert.is_true(set:add(7))
    assert.is_false(set:add(7))
    assert.is_true(set:add("7"))
    assert.is_true(set:has(7))
    assert.is_false(set:has(8))
    assert.equal(2, #set)
    assert.equal("seen: 2 values", tostring(set))
  end)

  it("tells values apart as JSON does", function()
    local values = {
      1, 1.0, "1", 0, -0.0, true, false, "true", json.null, "null", "", json.array(), {},
      { 1 }, { 1.0 }, { a = 1 }, { a = 1, b = 2 }, { { 1 } }, math.maxinteger, math.mininteger,
      2.0 ^ 63, "é", "a\0b", "a",
    }
    local set = seen.new()
    for i, value in ipairs(values) do
      assert.is_false(set:has(value), "value " .. i)
      assert.is_true(set:add(value), "value " .. i)
    end
    for i, value in ipairs(values) do
      assert.is_true(set:has(value), "value " .. i)
      assert.is_false(set:add(value), "value " .. i)
    end
    assert.equal(#values, #set)
  end)

  it("takes objects with other order of keys, and values as JSON text, for the same", function()
    local set = seen.new()
    assert.is_true(set:add(json.decode('{"a":1,"b":[2]}')))
    assert.is_false(set:add(json.decode('{"b":[2],"a":1}')))
    assert.is_false(set:add(json.raw('{"a":1,"b":[2]}')))
    assert.is_true(set:add(5))
    assert.is_false(set:add(json.raw("5")))
  end)

  it("has what was added after a version, for a body and as a table", function()
    local set = filled(5, "a", { x = 1 })
    local array, count = set:since(1)
    assert.same({ '["a",{"x":1}]', 2 }, { json.encode(array), count })
    array, count = set:since()
    assert.same({ '[5,"a",{"x":1}]', 3 }, { json.encode(array), count })
    array, count = set:since(3)
    assert.same({ "[]", 0 }, { json.encode(array), count })
    local numbers = seen.new({ 10, 11, 12, 13 })
    for bytes, fit in pairs({ [0] = 1, [4] = 1, [5] = 2, [8] = 3, [math.huge] = 3 }) do
      array, count = numbers:since(1, bytes)
      assert.same({ fit, 10 + fit }, { count, array[#array] })
    end
    array, count = set:since(99)
    assert.same({ "[]", 0 }, { json.encode(array), count })
    assert.same({ "a", { x = 1 } }, set:values(1))
    assert.same({ 5, "a", { x = 1 } }, set:values())
    assert.same({}, set:values(99))
    assert.is_true(json.is_array(set:values(99)))
  end)

  it("merges arrays and says how many values were new", function()
    local set = filled(1, 2)
    assert.equal(2, set:merge({ 2, 3, "x", 3 }))
    assert.equal(0, set:merge({}))
    assert.equal(0, set:merge(json.decode("[1,2,3]")))
    assert.same({ 1, 2, 3, "x" }, set:values())
  end)

  it("keeps what came before a value that has no JSON text", function()
    local set = seen.new()
    local ok, message = pcall(set.merge, set, { 1, print, 2 })
    assert.is_false(ok)
    assert.matches("cannot be in the set: cannot encode a function", message)
    assert.same({ 1 }, set:values())
    for _, value in ipairs({ print, 0 / 0, "\xff", { [true] = 1 } }) do
      ok, message = pcall(set.add, set, value)
      assert.is_false(ok)
      assert.matches("cannot be in the set", message)
      assert.is_false((pcall(set.has, set, value)))
    end
    assert.is_false((pcall(set.add, set)))
    assert.error_matches(function() set:add(nil) end, "cannot add nil to a set$")
    assert.equal(1, #set)
  end)

  it("refuses arguments of the wrong kind", function()
    local set = filled(1)
    for _, case in ipairs({
      { set.since, set, -1, "expected a version, from 0" },
      { set.since, set, "x", "number expected" },
      { set.values, set, -1, "expected a version, from 0" },
      { set.digest, set, 3, "expected a power of two, from 1 to 256" },
      { set.digest, set, 0, "expected a power of two" },
      { set.digest, set, 512, "expected a power of two" },
      { set.difference, set, { 1, 2, 3 }, "expected a power of two" },
      { set.difference, set, {}, "expected a power of two" },
      { set.difference, set, { 1.5 }, "expected an array of integers" },
      { set.merge, set, 5, "table expected" },
      { set.add, {}, 5, "hearsay.seen expected" },
    }) do
      local ok, message = pcall(table.unpack(case, 1, 3))
      assert.is_false(ok)
      assert.matches(case[4], message)
    end
  end)

  it("survives the garbage collector with deltas in use", function()
    local delta
    do
      local set = seen.new()
      for i = 1, 1000 do
        set:add("value " .. i)
      end
      delta = set:since(998)
    end
    collectgarbage()
    collectgarbage()
    assert.equal('["value 999","value 1000"]', json.encode(delta))
  end)

  it("is no set any more for a finalizer that runs after its own", function()
    local message
    do
      local set = seen.new()
      setmetatable({ set }, { __gc = function(self)
        debug.getmetatable(self[1]).__gc(self[1])
        message = select(2, pcall(self[1].add, self[1], 1))
      end })
    end
    collectgarbage()
    collectgarbage()
    assert.matches("the set was collected", message)
  end)
end)
