-- The checker of workload kafka: histories that are wrong in one way each, and near misses.

local kafka = require "sim.checkers.kafka"
local kafka_history = dofile("tests/sim/units/checkers/kafka_history.lua")

-- Histories that many cases begin with.
local BEGINNINGS = {
  SENT = "n1 send a 1 @0; n2 send a 2 @3; n3 send a 3 @4; n4 send b 1 @0; "
    .. "n9 poll a 0:1 3:2 4:3 b 0:1",
  THREE = "n1 send a 1 @3; n1 send a 2 @5; n1 send a 3 @7",
  COMMITTED = "n1 send a 1 @3; n1 send a 2 @5; n1 send a 3 @7; "
    .. "n2 poll a 3:1 5:2 commit a=5; n2 poll a 7:3 commit a=7",
}

-- The operations of a text with one in each part, see kafka_history.lua.
local function parse(text)
  return kafka_history.parse((text:gsub("%u%u%u+", BEGINNINGS):gsub(";", "\n")))
end

local function check(text)
  return kafka.check(parse(text))
end

-- The kinds of errors and how many of each: "lost-write 1 unseen 2"; or the verdict.
local function faults(text)
  local result = check(text)
  local found = {}
  for i, kind in ipairs(result["error-types"]) do
    found[i] = kind .. " " .. result[kind].count
  end
  return found[1] and table.concat(found, " ") or tostring(result["valid?"])
end

-- Histories and their expected verdicts.
local cases = {
  ["a log"] = {
    { "true", "n1 send a 1 @0; n1 send a 2 @1; n1 send b 1 @0; n2 assign a b; "
      .. "n2 poll a 0:1 1:2 b 0:1" },
    { "true", "n1 send a 1 @-5; n1 send a 2 @3; n1 send a 3 @9007199254740993; n2 assign a; "
      .. "n2 poll a -5:1; n2 poll a 3:2 9007199254740993:3" },
    { "unknown", "" }, { "unknown", "n1 poll" }, { "unknown", "n1 send a 1 info" },
    { "unknown", "n1 send a 1 fail" }, { "unknown", "n1 assign a" }, { "unknown", "n1 crash" },
    { "unknown", "n1 send a 1 info; n2 poll a 0:1" },
  },
  ["a message that nobody polled"] = {
    { "lost-write 1 unseen 1", "n1 send a 1 @0; n1 send a 2 @1; n2 poll a 1:2" },
    { "inconsistent-offsets 1 lost-write 1 unseen 1",
      "n1 send a 1 @0; n2 send a 2 @0; n3 poll a 0:2" },
    { "unseen 1", "n1 send a 1 @0; n1 send a 2 @1; n2 poll a 0:1" },
    { "unseen 1", "n1 send a 1 @0; n1 send b 1 @1; n2 poll b 1:1" },
    { "unseen 1", "n1 send a 1 @0; n2 poll info; n3 poll fail" },
    { "true", "n1 send a 1 info; n2 send a 2 @1; n3 poll a 1:2" },
    { "true", "n1 send a 1 fail; n2 send a 2 @1; n3 poll a 1:2" },
    { "true", "n1 send a 1 @0; n1 send a 2 @1; n2 poll a 1:2; n3 poll a 0:1 1:2" },
    -- The polled message 2 is at 1 and at 9. Only messages below 1 are lost.
    { "duplicate 1 unseen 1", "n1 send a 1 @0; n2 send a 2 @1; n3 send a 3 @5; n4 poll a 0:1; "
      .. "n5 poll a 1:2; n6 poll a 9:2" },
  },
  ["a message"] = {
    { "duplicate 1", "n1 send a 1 @0; n2 poll a 0:1; n3 poll a 1:1" },
    { "duplicate 1", "n1 send a 1 @0; n2 poll a 1:1" },
    { "duplicate 1 int-nonmonotonic-poll 1", "n1 send a 1 @0; n2 poll a 0:1 1:1" },
    { "true", "n1 send a 1 @0; n1 send b 1 @1; n2 poll a 0:1 b 1:1" },
    { "true", "n1 send a 1 @0; n2 poll a 0:1; n3 poll a 0:1" },
    { "inconsistent-offsets 1", "n1 send a 1 info; n2 send a 2 @0; n3 poll a 0:2; n4 poll a 0:1" },
    { "G1a 1", "n1 send a 1 @0; n1 send a 2 fail; n2 poll a 0:1 1:2" },
    { "true", "n1 send a 1 @0; n1 send a 2 info; n2 poll a 0:1 1:2" },
    { "true", "n1 send a 1 @0; n1 send b 1 fail; n2 poll a 0:1" },
    { "never-sent 1", "n1 send a 1 @0; n2 poll a 0:1 1:2" },
    { "never-sent 1", "n1 send a 1 @0; n2 poll a 0:1 b 0:1" },
    { "inconsistent-offsets 1 never-sent 1", "n1 send a 1 @0; n2 poll a 0:1; n3 poll a 0:1.0" },
    { "inconsistent-offsets 1 never-sent 1", "n1 send a 1 @0; n2 poll a 0:1; n3 poll a 0:x" },
    { "empty-key 1", "n1 send a 1 @0; n2 poll a 0:1 b; n3 poll b" },
    { "empty-key 1 unseen 1", "n1 send a 1 @0; n1 send b 1 @0; n2 poll a 0:1 b" },
    { "true", "n1 send a 1 @0; n2 poll a 0:1 b; n3 poll b; n1 send b 1 @0; n2 poll b 0:1" },
    { "G1c-realtime 1", "n2 poll a 0:1; n1 send a 1 @0" },
    { "G1c-process 1", "n1 poll a 0:1; n1 send a 1 @0" },
    { "G1c-realtime 1", "10-90 n2 poll a 0:1; 20-30 n3 poll a 0:1; 40-50 n1 send a 1 @0" },
    { "true", "10-40 n1 send a 1 @0; 20-30 n2 poll a 0:1" },
    { "true", "10-40 n2 poll a 0:1; 20-30 n1 send a 1 @0" },
  },
  ["the polls of a process"] = {
    { "true", "SENT; n5 assign a; n5 poll a 0:1; n5 poll a 3:2 4:3; n5 poll; n5 poll" },
    { "poll-skip 1", "SENT; n5 poll a 0:1; n5 poll a 4:3" },
    { "poll-skip 1", "SENT; n5 poll a 0:1; n5 poll; n5 poll b 0:1; n5 poll a 4:3" },
    { "late-poll-skip 1", "SENT; n5 poll a 0:1; n5 poll a; n5 poll a 4:3" },
    { "true", "SENT; n5 poll a 0:1; n5 poll a; n5 poll a 3:2" },
    { "true", "SENT; n5 poll a 3:2; n5 poll a; n5 poll a 0:1" },
    { "true", "n1 send a 1 @0; n2 send a 2 info; n3 send a 3 @2; n5 poll a 0:1; n5 poll a 2:3" },
    { "int-poll-skip 1", "SENT; n5 poll a 0:1 4:3" },
    { "int-poll-skip 2", "SENT; n6 send a 4 @5; n6 send a 5 @6; n7 poll a 5:4 6:5; "
      .. "n5 poll a 0:1 4:3 6:5" },
    { "true", "SENT; n5 poll a 4:3" },
    { "nonmonotonic-poll 1", "SENT; n5 poll a 3:2 4:3; n5 poll a 0:1" },
    { "nonmonotonic-poll 1", "SENT; n5 poll a 0:1; n5 poll a 0:1" },
    { "int-nonmonotonic-poll 1", "SENT; n5 poll a 3:2 0:1" },
    { "int-nonmonotonic-poll 1", "SENT; n5 poll a 3:2 3:2" },
    { "true", "SENT; n5 poll a 0:1 3:2; n5 assign b; n5 assign a; n5 poll a 0:1" },
    { "true", "SENT; n5 poll a 0:1; n5 assign b info; n5 assign a; n5 poll a 4:3" },
    { "nonmonotonic-poll 1", "SENT; n5 poll a 0:1 3:2; n5 assign b a; n5 poll a 0:1" },
    { "poll-skip 1", "SENT; n5 poll a 0:1; n5 assign a; n5 poll a 4:3" },
    { "poll-skip 1", "SENT; n5 poll a 0:1; n5 assign b fail; n5 poll a 4:3" },
    { "true", "SENT; n5 poll a 3:2; n6 poll a 0:1" },
    { "true", "SENT; n5.5 poll a 0:1; n5.15 poll a 4:3" },
    { "true", "SENT; n5 poll a 0:1; n5 poll fail; n5 poll a 3:2" },
  },
  ["the sends of a process"] = {
    { "nonmonotonic-send 1", "n1 send a 1 @5; n1 send a 2 @3; n2 poll a 3:2 5:1" },
    { "true", "n1 send a 1 @3; n1 send a 2 @5; n3 send a 3 @4; n2 poll a 3:1 4:3 5:2" },
    { "true", "n1 send a 1 @5; n3 send a 2 @3; n2 poll a 3:2 5:1" },
    { "true", "n1 send a 1 @5; n1 send b 1 @3; n2 poll a 5:1 b 3:1" },
    { "nonmonotonic-send 1", "n1 send a 1 @5; n1 send a 2 info; n2 poll a 3:2 5:1" },
    { "true", "n1 send a 1 @5; n1 send a 2 info; n2 poll a 5:1" },
    { "true", "n1 send a 1 @5; n1 assign b; n1 send a 2 @3; n2 poll a 3:2 5:1" },
    { "nonmonotonic-send 1", "n1 send a 1 @5; n1 assign a; n1 send a 2 @3; n2 poll a 3:2 5:1" },
  },
  ["committed offsets"] = {
    { "true", "THREE; n2 poll a 3:1 5:2 7:3 commit a=7; n2 assign a list a=7" },
    { "true", "THREE; n2 poll a 3:1 5:2 7:3 commit a=7; n2 assign a list a=8" },
    { "true", "THREE; n2 poll a 3:1 5:2 7:3 commit a=7; n2 assign a; n2 assign a list a=3" },
    { "committed-above 1", "THREE; n2 poll a 3:1 5:2 7:3 commit a=7; n2 assign a list a=9" },
    { "committed-above 1", "THREE; n2 poll a 3:1 5:2 7:3; n2 assign a list a=3" },
    { "true", "THREE; n2 poll a 3:1 5:2 7:3; n2 assign a list a=0; n2 assign a list a=-1" },
    { "committed-backwards 1", "COMMITTED; n2 assign a list a=7; n2 assign a list a=-1" },
    { "committed-above 1", "THREE; n2 assign a list a=3; n2 poll a 3:1 5:2 7:3 commit a=7" },
    { "committed-above 1", "THREE; n2 poll a 3:1 5:2 7:3 commit b=7; n2 assign a list a=3" },
    { "true", "THREE; 50-90 n2 poll a 3:1 5:2 7:3 commit a=7; 60-70 n3 assign a list a=7" },
    { "committed-backwards 1", "COMMITTED; n2 assign a list a=7; n2.12 assign a list a=5" },
    { "committed-backwards 1", "COMMITTED; n2 assign a list a=7; n2.12 assign a" },
    { "committed-backwards 2", "COMMITTED; n2 assign a list a=7; n2 assign a; n2 assign a" },
    { "committed-backwards 1", "COMMITTED; n2 assign a list a=7; n2 assign a list a=5; "
      .. "n3 poll a 3:1 5:2 commit a=5" },
    { "true", "COMMITTED; n2 assign a list a=7; n3 assign a list a=5" },
    { "true", "COMMITTED; 60-90 n2 assign a list a=7; 70-80 n2.12 assign a list a=5" },
    { "true", "COMMITTED; 60-75 n2 assign a list a=7; 70-80 n2.12 assign a list a=5" },
    { "true", "COMMITTED; n3 assign a; n3 poll a 3:1 commit a=3; n2 assign a list a=7; "
      .. "n2 assign a list a=3" },
    { "true", "THREE; 10-60 n2 poll a 3:1 5:2 commit a=5; 50-70 n3 poll a 3:1 5:2 7:3 commit a=7; "
      .. "80-81 n2 assign a list a=7; 90-91 n2 assign a list a=5" },
    { "true", "COMMITTED; n2 assign a list a=7; n2.12 assign a seek; n2.12 poll a 3:1" },
  },
}

for _, what in ipairs(require("hearsay.sorted").keys(cases)) do
  describe("the checker of kafka judges " .. what .. ":", function()
    for _, case in ipairs(cases[what]) do
      it(case[1] .. " for " .. case[2], function()
        assert.equal(case[1], faults(case[2]))
      end)
    end
  end)
end

describe("the checker of kafka", function()
  it("takes some errors for warnings, and some for crashes of Maelstrom's checker", function()
    for text, expected in pairs({
      ["SENT; n5 poll a 0:1; n5 poll a 4:3"] = { false, 1 },
      ["n1 send a 1 @0"] = { false, 1 },
      ["SENT; n5 poll a 0:1; n5 poll a; n5 poll a 4:3"] = { true, 0 },
      ["THREE; n2 poll a 3:1 5:2 7:3; n2 assign a list a=3"] = { true, 0 },
      ["COMMITTED; n2 assign a list a=7; n2 assign a"] = { true, 0 },
      ["n1 send a 1 @0; n2 poll a 0:1 1:2"] = { "unknown", 1 },
      ["n1 send a 1 @0; n2 poll a 0:1 b"] = { "unknown", 1 },
    }) do
      local result = check(text)
      assert.same(expected, { result["valid?"], #result["bad-error-types"] }, text)
    end
  end)

  it("counts messages, keys and commits", function()
    local result = check("n1 send a 1 @0; n1 send b 1 @0; n1 send b 2 info; "
      .. "n2 poll a 0:1 b 0:1 1:2 commit a=0 b=1; n2 assign a b list a=0 b=1")
    assert.same({ 2, 3, 2 }, { result["acknowledged-count"], result["polled-count"],
      result["key-count"] })
    assert.same({ ["commit-count"] = 2, ["list-count"] = 2 }, result["committed-offsets"])
  end)

  it("names the errors that left sends and polls unknown", function()
    local ops = parse("n1 send a 1 @0; n2 poll a 0:1; n3 send a 2 info; n4 poll info; n5 crash")
    ops[4].error.name, ops[5].error.name = "crash", "planned"
    assert.same({ "crash", "timeout" }, kafka.check(ops)["info-txn-causes"])
  end)

  -- The first error of a kind, with only the fields that are expected.
  local function describes(kind, text, expected)
    local err, got = check(text)[kind].errs[1], {}
    for name in pairs(expected) do
      local field = err[name]
      if type(field) == "table" then
        field = field.node and field.node .. " " .. field.time // 1000000 or field
      end
      got[name] = field
    end
    assert.same(expected, got)
  end

  it("describes errors", function()
    describes("lost-write", "n1 send a 1 @0; n1 send a 2 @4; n2 poll a 4:2", { key = "a", value = 1,
      offset = 0, writer = "n1 10", ["max-read-offset"] = 4, ["max-read"] = "n2 30" })
    describes("duplicate", "n1 send a 1 @7; n2 poll a 3:1; n3 poll a 5:1",
      { value = 1, offsets = { 3, 5, 7 } })
    describes("inconsistent-offsets", "n1 send a 1 @0; n2 send a 2 @0; n3 poll a 0:2; "
      .. "n4 poll a 0:1; n5 send a 3 @0", { offset = 0, values = { 1, 2, 3 } })
    describes("poll-skip", "SENT; n5 poll a 0:1; n5 poll a 4:3",
      { delta = 2, values = { 1, 3 }, skipped = { 2 } })
    describes("nonmonotonic-poll", "SENT; n5 poll a 4:3; n5 poll a 0:1", { delta = -2 })
    describes("committed-above", "THREE; n2 poll a 3:1 5:2 7:3 commit a=7; n2 assign a list a=9",
      { offset = 9, committed = 7, op = "n2 50" })
    describes("committed-backwards", "COMMITTED; n2 assign a list a=7; n2.12 assign a list a=5",
      { before = 7, offset = 5 })
  end)

  it("accepts offsets from commits that may have come at any time", function()
    local ops = parse("THREE; n3 poll info; n2 poll a 3:1 5:2 7:3 commit a=7; "
      .. "n2 assign a list a=7; n2 assign a list a=3")
    assert.equal(1, kafka.check(ops)["committed-backwards"].count)
    ops[4].commit = { a = 3 }
    assert.is_nil(kafka.check(ops)["committed-backwards"])
  end)

  it("describes the gravest eight errors of a kind, and names 32 unseen messages", function()
    local lines = {}
    for i = 1, 30 do
      lines[i] = ("n1 send a %d @%d; n9 poll a %d:%d"):format(i, i, i, i)
    end
    for i = 1, 12 do
      lines[#lines + 1] = ("n2.%d poll a 1:1 %d:%d"):format(100 + i, 2 + i, 2 + i)
    end
    for i = 1, 40 do
      lines[#lines + 1] = ("n1 send b %d @%d"):format(i, i)
    end
    local result = check(table.concat(lines, ";"))
    local skips, unseen = result["int-poll-skip"], result.unseen
    assert.same({ 12, 8 }, { skips.count, #skips.errs })
    for i, err in ipairs(skips.errs) do
      assert.equal(14 - i, err.delta)
    end
    assert.same({ 40, 40, 32, 1 }, { unseen.count, unseen.unseen.b, #unseen.messages.b,
      unseen.messages.b[1] })
  end)
end)

describe("a message at two offsets", function()
  local TWICE = "n1 send a 5 @0; n1 send a 6 @1; n1 send a 7 @3; n2 poll a 0:5 1:6 2:6 3:7"

  local function headline(result)
    local wrong = {}
    require("sim.workloads.kafka").words.bad(result, wrong)
    return table.concat(wrong, ", ")
  end

  it("keeps Jepsen's errors of order in the results, but not in the headline", function()
    assert.equal("duplicate 1 int-nonmonotonic-poll 1 int-poll-skip 1", faults(TWICE))
    assert.equal("1 message at several offsets", headline(check(TWICE)))
  end)

  it("does not hide a true gap", function()
    assert.equal("1 message at several offsets, 1 gap within polls",
      headline(check(TWICE .. "; n3 poll a 0:5 3:7")))
  end)
end)
