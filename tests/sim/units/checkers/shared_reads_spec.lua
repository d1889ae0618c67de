-- Reads that share a list get the same verdict from set-full as reads with lists of their own.

local history = dofile("tests/sim/units/checkers/history.lua")
local json = require "hearsay.json"
local randoms = require "hearsay.random"
local read_texts = require "sim.store.read_texts"
local reads = require "sim.base.reads"
local set_full = require "sim.checkers.set_full"

-- A history in which each node shows a growing list. Some values never arrive, arrive twice or
-- before their add, or were never added. Reads overlap, and may show an earlier state.
local function make(seed, is_shared)
  local random, h = randoms.stream(seed, "reads"), history.new()
  local shown, open, next_value = { n0 = {}, n1 = {} }, {}, 1
  for ms = 1, 120 do
    local node, dice = "n" .. (random:upto(2) - 1), random:upto(100)
    local list = shown[node]
    if dice <= 25 then
      table.insert(open, h:invoke(ms, node, "add", next_value))
      next_value = next_value + 1
    elseif dice <= 55 then
      table.insert(open, h:invoke(ms, node, "read"))
    elseif dice == 56 then
      table.insert(list, random:upto(next_value + 3))
    elseif open[1] then
      local op = table.remove(open, random:upto(#open))
      local own = shown[op.node]
      local count = math.max(0, #own + 1 - random:upto(2))
      h:ok(op, ms, op.f == "read" and json.array(table.move(own, 1, count, 1, {})) or nil)
      if op.f == "add" then
        table.insert(shown.n0, op.value)
        shown.n1[#shown.n1 + 1] = dice > 60 and op.value or nil
      elseif is_shared and count > 0 then
        reads.share(op, own, count)
      end
    end
  end
  return h.ops
end

-- Shuffles the results of the reads, and gives them to `keep` in the order in which they ended.
local function shuffled(seed, keep)
  local random, ops = randoms.stream(seed, "order"), make(seed, false)
  local done = {}
  for _, op in ipairs(ops) do
    if op.f == "read" and op.outcome == "ok" then
      for i = #op.result, 2, -1 do
        local other = random:upto(i)
        op.result[i], op.result[other] = op.result[other], op.result[i]
      end
      table.insert(done, op)
    end
  end
  table.sort(done, function(a, b) return a.complete_index < b.complete_index end)
  for _, op in ipairs(done) do
    keep(op)
  end
  return ops
end

describe("long reads that list their values in any order", function()
  local LONG = reads.LONG
  setup(function() reads.LONG = 3 end)
  teardown(function() reads.LONG = LONG end)

  it("get the verdict and the stored text of plain lists", function()
    for seed = 1, 30 do
      local plain, kept = shuffled(seed, function() end), shuffled(seed, reads.keeper())
      assert.same({ set_full.check(plain) }, { set_full.check(kept) }, "seed " .. seed)
      local text_of = read_texts.new()
      for i, op in ipairs(plain) do
        assert.equal(op.result and op.result[1] and json.encode(op.result), text_of(kept[i]))
      end
    end
  end)

  it("are not decoded again for the checker or the store", function()
    local h, keep, shown = history.new(), reads.keeper(), {}
    for i = 1, 20 do
      h:did(10 * i, "n0", "add", i)
      table.insert(shown, 1, i)
      keep(h:did(10 * i + 5, "n0", "read", nil, table.move(shown, 1, i, 1, {})))
    end
    local decode, text_of = spy.on(json, "decode"), read_texts.new()
    finally(function() decode:revert() end)
    assert.is_true(set_full.check(h.ops)["valid?"])
    assert.equal(json.encode(shown), text_of(h.ops[#h.ops]))
    assert.spy(decode).called(0)
  end)

  it("share no list if they lack or repeat a value, or have a float", function()
    for _, text in ipairs({ "[5,3,2,1]", "[3,2,4]", "[4,3,3,1]", "[4,3,2,1.0]",
      "[5,5,4,3,2,1]" }) do
      local keep, op = reads.keeper(), nil
      for _, result in ipairs({ "[1,2,3]", "[2,1,3]", "[4,3,2,1]", text }) do
        op = { f = "read", outcome = "ok", node = "n0", result = json.decode(result) }
        keep(op)
      end
      assert.equal(text, json.encode((reads.values(op))))
    end
  end)
end)

describe("reads that share a list", function()
  it("get the verdict of separate lists", function()
    local seen = {}
    for seed = 1, 60 do
      local expected = { set_full.check(make(seed, false)) }
      assert.same(expected, { set_full.check(make(seed, true)) }, "seed " .. seed)
      for _, kind in ipairs({ "lost", "stale", "duplicated", "unexpected" }) do
        seen[kind] = seen[kind] or expected[1][kind .. "-count"] > 0
      end
    end
    assert.same({ lost = true, stale = true, duplicated = true, unexpected = true }, seen)
  end)

  it("are stored as the same text", function()
    for seed = 1, 10 do
      local text_of = read_texts.new()
      for _, op in ipairs(make(seed, true)) do
        assert.equal(op.result and op.result[1] and json.encode(op.result), text_of(op))
      end
    end
  end)
end)
