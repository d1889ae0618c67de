-- What the key-value services record about lost updates.

local kv = require "sim.services.kv"
local lists = require "sim.base.lists"
local overwrites = require "sim.services.overwrites"

describe("the record of lost updates", function()
  -- Each step is a node, the type of its request, and the value that it reads or stores.
  local function found_in(steps, service)
    local watch, found = overwrites.recorder(function() return 0 end)
    for _, step in ipairs(steps) do
      local node, kind, value = table.unpack(step)
      watch(service or "lin-kv", node, kv.parse({ type = kind, key = step.key or "k",
        value = value, to = value }),
        { type = kind .. "_ok", value = kind == "read" and value or nil })
    end
    return found
  end

  local function record(steps, service)
    local found = found_in(steps, service)
    local key = found.keys[1]
    return found.count, key and table.concat(lists.map(key.steps, function(step)
      return ("%s %s %s"):format(step.node, step.verb, step.value)
    end), "; ")
  end

  local RACE = { { "n1", "read" }, { "n0", "read" }, { "n0", "write", 1 }, { "n1", "write", 2 } }

  it("has both reads and both writes, in the order of the service", function()
    assert.same({ 1, "n1 reads nothing; n0 reads nothing; n0 writes 1; n1 writes 2" },
      { record(RACE) })
  end)

  it("leaves out lww-kv, where a write need not replace another", function()
    assert.same({ 0 }, { record(RACE, "lww-kv") })
  end)

  it("leaves out writes in turn, a cas, and a node's own value", function()
    assert.same({ 0 }, { record({ { "n0", "read", 0 }, { "n0", "write", 1 }, { "n1", "read", 1 },
      { "n1", "write", 2 }, { "n1", "write", 3 }, { "n0", "cas", 4 } }) })
  end)

  it("leaves out a write that replaces the value which its node has read", function()
    assert.same({ 0 }, { record({ { "n0", "read", 5 }, { "n1", "read", 5 }, { "n0", "write", 5 },
      { "n1", "write", 6 } }) })
  end)

  it("takes no example from a write after a stale read", function()
    assert.same({ 1 }, { record({ { "n0", "read", 0 }, { "n0", "write", 1 }, { "n1", "read", 0 },
      { "n1", "write", 2 } }) })
  end)

  -- Two nodes race for the key "sync", and then for the key "k".
  local function blame(workload, result, first, second, history, named)
    local steps = lists.map(RACE, function(step) return { key = "sync", table.unpack(step) } end)
    return overwrites.blame(found_in(lists.append(steps, { { "n1", "read" }, { "n0", "read" },
      { "n0", "write", first }, { "n1", "write", second } })),
      { workload = workload, results = { workload = result }, history = history or {},
        start_us = 0 }, function() return named or {} end)
  end

  local function blamed(...)
    local found = blame(...)
    return { found.key, found.is_cause }
  end

  -- All accesses happen at the time 0.
  local function send(node, key, offset, invoke_us)
    return { f = "send", outcome = "ok", node = node, value = { key = key, msg = node },
      result = offset, invoke_us = invoke_us or 0, complete_us = 9 }
  end

  it("blames a race after which both nodes give out the same offset", function()
    local function shared(other)
      return blame("kafka", {}, 1, 1, { send("n0", "a", 7), other }).shared
    end
    assert.same({ time_us = 9, result = "7" }, shared(send("n1", "a", 7)))
    assert.is_nil(shared(send("n1", "a", 8)))
    assert.is_nil(shared(send("n1", "b", 7)))
    assert.is_nil(shared(send("n1", "a", 7, 1))) -- it began after the race
  end)

  it("ties a race to the failure only through an operation that a writer was handling", function()
    local function is_tied(op, is_named, result)
      return blame("kafka", result or {}, 1, 1, { op }, { is_named and op or nil }).is_tied
    end
    assert.is_true(is_tied(send("n0", "a", 7), true))
    assert.is_true(is_tied(send("n0", "a", 7), false, { unseen = { messages = { a = { "n0" } } } }))
    assert.is_nil(is_tied(send("n0", "a", 7), false))
    assert.is_nil(is_tied(send("n2", "a", 7), true))
    assert.is_nil(is_tied(send("n0", "a", 7, 1), true))
  end)

  it("ties a race to the failure if it has removed a field named like a missing value", function()
    assert.is_true(blame("g-set", { lost = { 3 } }, { ["3"] = true }, { ["4"] = true }).is_tied)
    assert.is_nil(blame("g-set", { lost = { 4 } }, { ["3"] = true }, { ["4"] = true }).is_tied)
  end)

  it("blames the key whose lost increments a counter lacks", function()
    local function result(read, sum)
      return { errors = { { value = read } }, acceptable = { { sum, sum } } }
    end
    assert.same({ '"k"', true }, blamed("g-counter", result(5, 9), 4, 5))
    assert.same({ '"k"' }, blamed("g-counter", result(5, 10), 4, 5)) -- the example, but no cause
    assert.same({ '"sync"' }, blamed("g-counter", result(6, 9), 4, 5))
  end)

  it("counts the increments that a node loses by overwriting its own value", function()
    local found = found_in(lists.append({ table.unpack(RACE) },
      { { "n1", "read", 1 }, { "n1", "write", 4 } }))
    assert.equal(2, found.keys[1].lost_sum)
  end)

  it("blames the list that has lost a missing value", function()
    local unseen = { unseen = { messages = { a = { 1 } } } }
    assert.same({ '"k"', true }, blamed("kafka", unseen, { 1 }, { 2 }))
    assert.same({ '"k"', true }, blamed("g-set", { lost = { 1 } }, { 1 }, { 2 }))
    assert.same({ '"sync"' }, blamed("kafka", unseen, { 2 }, { 1 }))
    assert.same({ '"sync"' }, blamed("kafka", unseen, 1, 2))
  end)

  it("shows the ends of long values", function()
    local long = ("x"):rep(50)
    assert.same({ 1, "n0 reads ..,1]; n1 reads ..,1]; n0 writes ..,1,2]; n1 writes ..,1,3]" },
      { record({ { "n0", "read", { long, 1 } }, { "n1", "read", { long, 1 } },
        { "n0", "write", { long, 1, 2 } }, { "n1", "write", { long, 1, 3 } } }) })
  end)
end)
