-- sim.checkers.set_full: what became of each element of a set, and how long that took.

local history = dofile("tests/sim/units/checkers/history.lua")
local randoms = require "hearsay.random"
local set_full = require "sim.checkers.set_full"
local value = require "sim.base.value"

local null = require("hearsay.json").null

local function array(list)
  return value.array(list)
end

-- A history of operations that begin every 10 ms and take 1 ms: "a1" adds 1, and "r12" reads 1 and
-- 2. After "?" the outcome is unknown, after "!" it failed, and after "~" it was never answered.
local function parse(text)
  local h = history.new()
  for f, digits, fate in text:gmatch("([ar])(%d*)([?!~]?)") do
    local ms, shown = 10 * #h.ops + 10, {}
    for digit in digits:gmatch("%d") do
      shown[#shown + 1] = math.tointeger(digit)
    end
    local op = h:invoke(ms, "n1", f == "a" and "add" or "read", f == "a" and shown[1] or nil)
    if fate ~= "~" then
      local finish = fate == "?" and h.info or fate == "!" and h.fail or h.ok
      finish(h, op, ms + 1, fate == "" and f == "r" and shown or nil)
    end
  end
  return h.ops
end

describe("set-full", function()
  local h
  before_each(function()
    h = history.new()
  end)

  local function check()
    return set_full.check(h.ops)
  end

  -- The verdict, and the elements of each kind that is odd.
  for text, expected in pairs({
    ["a1 r1 a2 r21"] = "true",
    ["a1 a2 r1"] = "false, lost 2", ["a1 r1 r"] = "false, lost 1",
    -- Reads that failed or were never answered decide nothing, nor does a malformed reply.
    ["a1 r1 r! r? r~"] = "true", ["a1 r!"] = "unknown, never-read 1",
    ["a1"] = "unknown, never-read 1", [""] = "unknown",
    -- Nobody looked for it since; or it was neither acknowledged nor shown, and missed.
    ["a0 r0 a1"] = "true, never-read 1", ["a0 a1? a2! a3~ r0 r0"] = "true, never-read 1 2 3",
    ["a1? r1"] = "true", ["a1? r1 r"] = "false, lost 1",
    -- Jepsen lets elements pass that one read shows twice, or that nobody added.
    ["a1 a2 r121 r1121 r112"] = "true, duplicated 1",
    ["a1 r199"] = "true, duplicated 9, unexpected 9",
    ["a1 r19 r195"] = "true, unexpected 5 9",
    -- It is read before its add begins, which counts for nothing.
    ["a0 r01 a1"] = "true, never-read 1",
    -- An element that is added twice is one.
    ["a1 r1 a1 r1"] = "true", ["a1 r1 a1 r"] = "false, lost 1",
    ["a1 r r1"] = "true, stale 1",
  }) do
    it(("finds in %q: %s"):format(text, expected), function()
      local result = set_full.check(parse(text))
      local said = { tostring(result["valid?"]) }
      for _, kind in ipairs({ "lost", "never-read", "stale", "duplicated", "unexpected" }) do
        local found = {}
        for i, v in pairs(result[kind]) do
          found[#found + 1] = kind == "duplicated" and i or v
        end
        assert.equal(#found, result[kind .. "-count"])
        said[#said + 1] = found[1] and kind .. " " .. table.concat(found, " ")
      end
      assert.equal(expected, table.concat(said, ", "))
    end)
  end

  it("has Jepsen's keys and units", function()
    local result, details = set_full.check(parse("a1 r1 a2 r21"))
    assert.same({
      ["valid?"] = true, ["attempt-count"] = 2, ["acknowledged-count"] = 2, ["stable-count"] = 2,
      ["lost-count"] = 0, lost = array({}), ["worst-lost"] = array({}),
      ["never-read-count"] = 0, ["never-read"] = array({}),
      ["stale-count"] = 0, stale = array({}), ["worst-stale"] = array({}),
      ["duplicated-count"] = 0, duplicated = {}, ["worst-duplicated"] = array({}),
      ["unexpected-count"] = 0, unexpected = array({}),
      ["stable-latencies"] = { ["0"] = 0, ["0.5"] = 0, ["0.95"] = 0, ["0.99"] = 0, ["1"] = 0 },
    }, result)
    assert.same({ stable_latencies = { 0, 0 }, known_us = { 11000, 31000 }, lacking = {},
      refused = {} }, details)
    result = set_full.check(parse("a0 a1? a2! a3~ r0"))
    assert.same({ 4, 1 }, { result["attempt-count"], result["acknowledged-count"] })
    assert.is_nil(set_full.check({})["stable-latencies"])
  end)

  it("describes what was lost, stale and shown twice", function()
    local function event(index, ms, f, kind)
      return { process = 1, node = "n1", f = f or "read", type = kind or "invoke", index = index,
        time = ms * 1000000 }
    end
    local lost = set_full.check(parse("a1 r1 r"))
    assert.same({ ["0"] = 9, ["0.5"] = 9, ["0.95"] = 9, ["0.99"] = 9, ["1"] = 9 },
      lost["lost-latencies"])
    assert.same({ element = 1, outcome = "lost", ["lost-latency"] = 9,
      known = event(2, 11, "add", "ok"), ["last-present"] = event(3, 20),
      ["last-absent"] = event(5, 30) }, lost["worst-lost"][1])
    assert.same({ element = 1, outcome = "stable", ["stable-latency"] = 19,
      known = event(2, 11, "add", "ok"), ["last-absent"] = event(5, 30),
      ["last-present"] = event(7, 40) }, set_full.check(parse("a1 r r r1"))["worst-stale"][1])
    assert.same({ element = 1, count = 3, read = event(6, 31, "read", "ok") },
      set_full.check(parse("a1 r11 r111 r11"))["worst-duplicated"][1])
  end)

  it("lists the first elements to be known first, eight of them", function()
    for v = 1, 12 do
      h:did(10 * v, "n1", "add", 100 - v)
    end
    h:did(200, "n2", "read", nil, {})
    local result = check()
    assert.equal(8, #result["worst-lost"])
    assert.same({ 99, 92 }, { result["worst-lost"][1].element, result["worst-lost"][8].element })
    assert.same({ 12, 88, 99 }, { #result.lost, result.lost[1], result.lost[12] })
  end)

  it("finds a miss that began in the microsecond in which the add was acknowledged", function()
    h:did(1, "n1", "add", 0)
    h:ok(h:invoke(10, "n1", "add", 1), 11)
    h:ok(h:invoke(11, "n2", "read"), 11, { 0 })
    assert.same(array({ 1 }), check().lost)
  end)

  describe("stable latency", function()
    it("is rounded down to milliseconds, and below one is not stale", function()
      for began, expected in pairs({ [11.9] = 0, [12.999] = 1 }) do
        h = history.new()
        h:ok(h:invoke(10, "n1", "add", 1), 11)
        h:ok(h:invoke(began, "n2", "read"), 13, {})
        h:did(20, "n2", "read", nil, { 1 })
        local result, details = check()
        assert.same({ expected, expected },
          { result["stale-count"], details.stable_latencies[1] })
      end
    end)

    it("is reported at Jepsen's points, the worst first", function()
      for v = 1, 10 do
        h:did(v, "n1", "add", v)
      end
      for v = 1, 10 do
        local shown = {}
        for known = 1, v - 1 do
          shown[known] = known
        end
        h:did(100 * v, "n2", "read", nil, shown)
      end
      h:did(2000, "n2", "read", nil, { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 })
      local result = check() -- element v is missed until 100 v, known at v + 1
      assert.same({ ["0"] = 98, ["0.5"] = 593, ["0.95"] = 989, ["0.99"] = 989, ["1"] = 989 },
        result["stable-latencies"])
      assert.same({ 8, 10, 989, 3 }, { #result["worst-stale"], result["worst-stale"][1].element,
        result["worst-stale"][1]["stable-latency"], result["worst-stale"][8].element })
    end)
  end)

  it("tells JSON values apart and takes any of them", function()
    local values = { 1, 1.0, "1", true, false, "true", null, "null", 1.5, { a = 1, b = 2 },
      array({ 1, 2 }), array({}), {}, "[]", { { a = 1 } } }
    for i, v in ipairs(values) do
      h:did(i, "n1", "add", v)
    end
    for missing = 1, #values do
      local shown = {}
      for i, v in ipairs(values) do
        if i ~= missing then
          shown[#shown + 1] = type(v) == "table" and next(v) and { a = v.a, b = v.b,
            table.unpack(v) } or v
        end
      end
      h.ops[#values + 1] = nil
      h:did(100, "n1", "read", nil, shown)
      local result = check()
      assert.same({ 1, 0, 0 }, { result["lost-count"], result["unexpected-count"],
        result["duplicated-count"] }, value.text(values[missing]))
      assert.equal(value.text(values[missing]), value.text(result.lost[1]))
    end
  end)

  it("knows an element that is added twice from the first acknowledgement", function()
    local slow = h:invoke(10, "n1", "add", 1)
    h:did(11, "n2", "add", 1)
    h:did(20, "n3", "read", nil, {})
    h:did(30, "n3", "read", nil, { 1 })
    h:ok(slow, 50)
    local _, details = check()
    assert.same({ 8 }, details.stable_latencies)
  end)

  it("judges broadcasts as adds", function()
    h:did(10, "n1", "broadcast", 1)
    h:did(20, "n1", "read", nil, {})
    assert.same(array({ 1 }), check().lost)
  end)

  -- The definition, as it reads: every element meets every read.
  local function plain_check(ops)
    local outcome = { lost = {}, never = {}, latencies = {}, is_duplicated = false }
    for _, add in ipairs(ops) do
      local known, present, absent = add.outcome == "ok" and add or nil, nil, nil
      for _, read in ipairs(add.f == "add" and ops or {}) do
        if read.f == "read" and read.outcome == "ok"
          and read.complete_index > add.invoke_index then
          local times = 0
          for _, v in ipairs(read.result) do
            times = times + (v == add.value and 1 or 0)
          end
          if times == 0 then
            absent = read -- the last one to begin
          else
            present = read
            known = known and known.complete_index < read.complete_index and known or read
          end
          outcome.is_duplicated = outcome.is_duplicated or times > 1
        end
      end
      if present and (not absent or absent.invoke_index < present.invoke_index) then
        table.insert(outcome.latencies,
          absent and math.max(0, (absent.invoke_us - known.complete_us) // 1000) or 0)
      elseif add.f == "add" then
        local is_lost = known and absent and known.complete_index < absent.invoke_index
        table.insert(is_lost and outcome.lost or outcome.never, add.value)
      end
    end
    return outcome
  end

  -- Four clients that add 1, 2, .. and read all that was added, with a few gaps and repetitions.
  local function random_history(random)
    local now, running, next_value = 0, {}, 1
    for _ = 1, 40 do
      now = now + random:upto(3) - 1
      local node = "n" .. random:upto(4)
      local op = running[node]
      if not op then
        local is_add = random:upto(2) == 1
        running[node] = h:invoke(now, node, is_add and "add" or "read", is_add and next_value)
        next_value = next_value + (is_add and 1 or 0)
      else
        running[node] = nil
        local shown = {}
        for v = 1, next_value do -- the last one is not added yet
          local is_twice = v < next_value and random:upto(30) == 1
          for _ = 1, random:upto(12) == 1 and 0 or is_twice and 2 or 1 do
            shown[#shown + 1] = v
          end
        end
        local finish = ({ h.info, h.fail })[random:upto(8)] or h.ok
        finish(h, op, now, finish == h.ok and op.f == "read" and shown or nil)
      end
    end
  end

  it("agrees with the plain definition on random histories", function()
    for seed = 1, 300 do
      h = history.new()
      random_history(randoms.stream(seed, "set-full"))
      local result, details = check()
      assert.same(plain_check(h.ops), {
        lost = table.move(result.lost, 1, #result.lost, 1, {}),
        never = table.move(result["never-read"], 1, #result["never-read"], 1, {}),
        latencies = details.stable_latencies, is_duplicated = result["duplicated-count"] > 0,
      }, "seed " .. seed)
    end
  end)
end)
