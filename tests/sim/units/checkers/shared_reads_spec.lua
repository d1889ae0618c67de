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
