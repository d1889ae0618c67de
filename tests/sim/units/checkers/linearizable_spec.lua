-- sim.checkers.linearizable: histories of registers that are linearizable, and near misses.

local history = dofile("tests/sim/units/checkers/history.lua")
local linearizable = require "sim.checkers.linearizable"
local value = require "sim.base.value"

-- Makes operations on key 0, each by a node of its own, with the times at which they begin and end
-- in milliseconds: w1 writes 1, r1 reads 1, r reads null, and c1>2 sets 2 in place of 1. After "?"
-- the outcome is unknown; after "!" the operation failed.
local function parse(text)
  local ops = {}
  for f, v, new, from, to, fate in text:gmatch("(%l)(%d?)>?(%d?) (%d+)%-(%d+)([?!]?)") do
    v = math.tointeger(v)
    local i = #ops + 1
    ops[i] = {
      process = i, node = "n" .. i, invoke_us = 1000 * from, complete_us = 1000 * to,
      f = f == "w" and "write" or f == "r" and "read" or "cas",
      value = { key = 0, value = f == "w" and v or nil, from = f == "c" and v or nil,
        to = math.tointeger(new) },
      outcome = fate == "?" and "info" or fate == "!" and "fail" or "ok",
      result = f == "r" and fate == "" and v or nil,
    }
  end
  return history.number(ops)
end

local function check(text, options)
  return linearizable.check(parse(text), options)
end

describe("linearizability", function()
  for _, case in ipairs({
    { true, "w1 10-11 w2 20-25 r1 21-30", "a read of the old value during a write" },
    { false, "w1 10-11 w2 20-21 r1 30-31", "a read of the old value after it" },
    { false, "w1 10-11 w2 20-50 r2 30-31 r1 40-41", "the new value, and then the old one" },
    { true, "w1 10-11 w2 20-50 r2 30-32 r1 31-33", "both at the same time" },
    { false, "w1 10-11 c1>2 20-30 c1>3 21-31", "two compare-and-sets of one value" },
    { true, "w1 10-11 c1>2 20-30 c1>3 21-31! r2 40-41", ".. of which one failed" },
    { true, "w1 10-11 c1>2 20-30 c1>3 21-31 w1 22-32", ".. with a write between them" },
    { false, "w1 10-11 r2 20-21 w2 30-31", "a read before the write began" },
    { false, "w1 10-11 w2 20-21! r2 30-31", "a read of a write that failed" },
    { false, "w1 10-11 w2 20-21 c1>3 30-31", "a compare-and-set of an old value" },
    { false, "w1 10-11 r1 20-60 w2 30-31 r1 40-41 w1 50-51", "an old value beside a slow read" },
    { true, "w1 10-11 r1 20-60 r1 21-40 w2 30-31 w3 50-51", "two reads that began in time" },
    { false, "w1 10-50 w2 11-51 r1 20-21 r2 30-31 r1 40-41", "two writes in two orders" },
    { true, "w1 10-11 w2 20-25? r1 30-31 r2 40-41 w3 50-51 r3 60-61", "an unknown write, late" },
    { false, "w1 10-11 r2 15-16 w2 20-25?", ".. before it began" },
    { false, "w1 10-11 w2 20-25? r2 30-31 r1 40-41", ".. that is undone" },
    { false, "w1 10-11 w2 20-25? r2 30-31 w3 40-41 r2 50-51", ".. that happens twice" },
    { true, "w1 10-11 w2 20-25? w2 21-26? r2 30-31 w3 40-41 r2 50-51", "two of them" },
    { true, "w1 10-11 c5>2 20-25? w5 30-31 r2 40-41", "an unknown compare-and-set, late" },
    { false, "w1 10-11 c5>2 20-25? r2 40-41", ".. that never found its value" },
    { true, "w1 10-11 r7 20-25? r1 40-41", "an unknown read" },
    { true, "w1 10-11 r 20-21 r1 30-31", "a read of null, which is any value" },
  }) do
    it(("is %s for %s: %s"):format(case[1], case[3], case[2]), function()
      assert.equal(case[1], check(case[2])["valid?"])
      local keyless = parse(case[2])
      for _, op in ipairs(keyless) do
        op.value.key = nil
      end
      assert.equal(case[1], linearizable.check(keyless)["valid?"], "without a key")
    end)
  end

  it("is there when all comes one after the other", function()
    assert.same({
      ["valid?"] = true, ["key-count"] = 1, ["search-budget"] = linearizable.budget,
      results = { ["0"] = { ["valid?"] = true, ["op-count"] = 4, configurations = 2 } },
      failures = value.array({}), ["given-up"] = value.array({}),
      ["worst-failures"] = value.array({}), ["null-read-count"] = 0,
      contradictions = value.array({}), ["contradiction-count"] = 0,
    }, check("w1 10-11 r1 20-21 c1>2 30-31 r2 40-41"))
  end)

  it("is there if a write was never answered and takes effect late", function()
    local h = history.new()
    h:invoke(20, "n1", "write", { key = 0, value = 2 })
    h:did(30, "n2", "write", { key = 0, value = 3 })
    h:did(40, "n2", "read", { key = 0 }, 2)
    assert.is_true(linearizable.check(h.ops)["valid?"])
  end)

  it("is found in one search if it also explains the reads of null", function()
    local search = spy.on(require "sim.checkers.register_search", "run")
    finally(function() search:revert() end)
    local result = check("r 10-11 w1 20-21 r1 30-31")
    assert.same({ true, 0 }, { result["valid?"], result["contradiction-count"] })
    assert.spy(search).called(1)
  end)

  it("counts all keys with a contradiction, and describes the first eight", function()
    local h = history.new()
    for key = 1, 10 do
      h:did(20 * key, "n1", "write", { key = key, value = 1 })
      h:did(20 * key + 10, "n1", "read", { key = key }, require("hearsay.json").null)
    end
    local result = linearizable.check(h.ops)
    assert.same({ true, 10, 8 },
      { result["valid?"], result["contradiction-count"], #result.contradictions })
  end)

  it("counts reads of null as odd when the key has a value", function()
    local result = check("r 10-11 w1 20-21 r 30-31 r 40-41")
    assert.same({ true, 2 }, { result["valid?"], result["null-read-count"] })
    assert.same({ "n3", "n2" }, { result["null-read"].op.node,
      result["null-read"]["given-by"].node })
    assert.equal(0, check("r 10-11 w1 20-21")["null-read-count"])
  end)

  describe("is judged", function()
    local h
    before_each(function()
      h = history.new()
    end)

    it("key by key", function()
      for i, case in ipairs({ { "a", 1 }, { "a", 2 }, { "b", 1 } }) do
        h:did(10 * i, "n1", "write", { key = case[1], value = case[2] })
      end
      h:did(40, "n2", "read", { key = "b" }, 1)
      h:did(50, "n2", "read", { key = "a" }, 1)
      local result = linearizable.check(h.ops)
      assert.same({ false, value.array({ "a" }), 2 },
        { result["valid?"], result.failures, result["key-count"] })
      assert.same({ false, 3, true, 2 }, { result.results['"a"']["valid?"],
        result.results['"a"']["op-count"], result.results['"b"']["valid?"],
        result.results['"b"']["op-count"] })
    end)

    it("with keys and values apart that differ in JSON, and together that do not", function()
      for i, key in ipairs({ 1, 1.0, "1", { 1 }, { a = 1, b = 2 } }) do
        h:did(10 * i, "n1", "write", { key = key, value = i })
      end
      for i, key in ipairs({ 1, 1.0, "1", { 1 }, { b = 2, a = 1 } }) do
        h:did(100 + 10 * i, "n1", "read", { key = key }, i)
      end
      local result = linearizable.check(h.ops)
      assert.same({ true, 5 }, { result["valid?"], result["key-count"] })
      h:did(200, "n1", "read", { key = 1 }, 1.0)
      assert.is_false(linearizable.check(h.ops)["valid?"])
    end)

    it("with values of any kind", function()
      h:did(10, "n1", "write", { key = 0, value = { list = { 1, 2 }, text = "x" } })
      h:did(20, "n2", "read", { key = 0 }, { text = "x", list = { 1, 2 } })
      h:did(30, "n2", "cas", { key = 0, from = { text = "x", list = { 1, 2 } }, to = false })
      h:did(40, "n2", "read", { key = 0 }, false)
      assert.is_true(linearizable.check(h.ops)["valid?"])
      h:did(50, "n2", "read", { key = 0 }, 7)
      assert.equal("false", linearizable.check(h.ops)["worst-failures"][1].possible[1].value)
    end)

    it("unknown when the search is given up, but false when another key is wrong", function()
      for i = 1, 10 do
        h:did(10 * i, "n1", "write", { key = 0, value = i })
        h:did(10 * i + 5, "n1", "read", { key = 0 }, i)
      end
      local result = linearizable.check(h.ops, { search_budget = 5 })
      assert.same({ "unknown", value.array({ 0 }) }, { result["valid?"], result["given-up"] })
      assert.same({ ["valid?"] = "unknown", ["op-count"] = 20, configurations = 5 },
        result.results["0"])
      h:did(200, "n1", "read", { key = 1 }, 1)
      assert.is_false(linearizable.check(h.ops, { search_budget = 5 })["valid?"])
    end)
  end)

  it("tells what does not fit, what could have been there, and what else was under way", function()
    local result = check("w1 10-11 w2 20-21 w3 22-40 c2>4 23-28? c7>8 24-28? r1 30-31 "
      .. "r3 50-51 w1 60-61?") -- what comes after it does not matter
    assert.equal(1, #result["worst-failures"])
    local function op(i, f, v, from, to, expected)
      return { process = i, node = "n" .. i, f = f, value = v, type = to and "ok" or "info",
        from = expected, ["invoke-time"] = from * 1000000,
        ["complete-time"] = to and to * 1000000 }
    end
    local second, third = op(2, "write", 2, 20, 21), op(3, "write", 3, 22, 40)
    local unknown, useless = op(4, "cas", 4, 23, nil, 2), op(5, "cas", 8, 24, nil, 7)
    assert.equal(5, #result["worst-failures"][1].witness)
    result["worst-failures"][1].witness = nil
    assert.same({
      key = 0, expected = "1", ["ever-given?"] = true, op = op(6, "read", 1, 30, 31),
      possible = value.array({
        { value = "2", ["given-by"] = second }, { value = "3", ["given-by"] = third },
        { value = "4", ["given-by"] = unknown },
      }),
      open = value.array({ third, unknown, useless }),
      ["given-by"] = op(1, "write", 1, 10, 11), ["overwritten-by"] = second,
    }, result["worst-failures"][1])
  end)

  it("says where the expected value came from, if that is certain", function()
    for text, expected in pairs({
      ["w1 10-11 c4>2 20-21"] = { "4", false }, -- nobody ever gave the key that value
      ["w2 10-11 w1 20-21 c1>3 30-40 c1>4 31-41"] = { "1", true }, -- it was the last for sure
    }) do
      local failure = check(text)["worst-failures"][1]
      assert.same(expected, { failure.expected, failure["ever-given?"] })
      assert.is_nil(failure["given-by"] or failure["overwritten-by"])
    end
    assert.same(value.array({ { value = "null" } }),
      check("r3 10-11")["worst-failures"][1].possible)
  end)

  it("describes eight keys, and lists all that are wrong", function()
    local h = history.new()
    for key = 1, 10 do
      h:did(10 * key, "n1", "read", { key = key }, 5)
    end
    local result = linearizable.check(h.ops)
    assert.same({ 10, 8 }, { #result.failures, #result["worst-failures"] })
    assert.same({ 1, 8 }, { result["worst-failures"][1].key, result["worst-failures"][8].key })
  end)
end)

describe("the words on lin-kv", function()
  local function say(...)
    return history.say("lin-kv", check(...))
  end

  it("praise", function()
    assert.equal("2 operations on 1 key, linearizable",
      require("sim.diagnosis.words")["lin-kv"].good(check("w1 10-11 r1 20-21")))
  end)

  it("tell of a stale read what was overwritten by what", function()
    assert.equal("1 key is not linearizable\n"
      .. "Key 0: n3 read the value 1 (0.030 to 0.031 s), but no valid order of the operations on "
      .. "this key gives that result. When the read ended, the key must have held 2, set by n2's "
      .. "write of 2 (0.020 to 0.021 s).\n"
      .. ": The value 1 came from n1's write of 1 (0.010 to 0.011 s), but "
      .. "n2's write of 2 (0.020 to 0.021 s) overwrote it.", say("w1 10-11 w2 20-21 r1 30-31"))
  end)

  it("give one time for an operation that begins and ends in the same millisecond", function()
    assert.matches("n2 read the value 2 at 0.030 s, but .* write of 1 %(at 0.010 s%)",
      say("w1 10-10 r2 30-30"))
  end)

  it("tell of a value from nowhere", function()
    assert.equal("1 key is not linearizable\n"
      .. "Key 0: No valid order of the operations on this key gives the result of n1's cas from 4 "
      .. "to 5 (0.010 to 0.011 s). When the cas ended, the key must have held no value.\n"
      .. ": Nobody ever set the key to 4.",
      say("c4>5 10-11"))
  end)

  it("name the write of a value that is taken twice", function()
    assert.equal("1 key is not linearizable\n"
      .. "Key 0: No valid order of the operations on this key gives the result of n3's cas from 1 "
      .. "to 3 (0.021 to 0.031 s). When the cas ended, the key must have held 2, set by n2's cas "
      .. "from 1 to 2 (0.020 to 0.030 s).\n"
      .. ": Other operations that lead to this contradiction: n1's write of 1 (0.010 to 0.011 s).",
      say("w1 10-11 c1>2 20-30 c1>3 21-31"))
  end)

  it("name what was under way, or of unknown outcome", function()
    assert.matches("\n: In progress then, or with an unknown outcome: "
      .. "n2's write of 2 (0.020 to 0.040 s); "
      .. "n3's cas from 2 to 3 (0.021 s onwards, outcome unknown).",
      say("w1 10-11 w2 20-40 c2>3 21-22? r7 30-31"), 1, true)
  end)

  it("explain three keys and name the others", function()
    local h = history.new()
    for key = 1, 5 do
      h:did(10 * key, "n1", "read", { key = key }, 9)
    end
    local said = history.say("lin-kv", linearizable.check(h.ops))
    assert.matches("^5 keys are not linearizable\nKey 1: .*\nKey 3: .*"
      .. "\n: Not linearizable either: 4, 5.$", said)
  end)

  it("say where the search was given up", function()
    assert.equal("\nNote: the checker gave up after 5 states on key 0.",
      say(("w1 10-11 r1 20-21 "):rep(10), { search_budget = 5 }))
  end)
end)
