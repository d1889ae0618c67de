-- #slow
-- A server whose disk was replaced, and a group that starts for the first time.

local lab = dofile("tests/lua/hearsay/raft/raft_lab.lua")
local testing = require "hearsay.testing"

local DURABLE = { "durable=true" }

local function has(text, part)
  assert(text:find(part, 1, true), text)
end

describe("a server with an empty disk", function()
  local function start(count)
    return lab.start(count, DURABLE, { has_new_disk = true })
  end

  -- Peers answer its questions for a while. `logs` has for each id: its term, and the term and the
  -- index of its last entry.
  local function answer(one, logs, times)
    for _ = 1, times or 4 do
      one:run(0.11)
      for _, asked in ipairs(one:take("raft_survey")) do
        local log = logs[asked.to]
        if log then
          one:tell(asked.to, "raft_surveyed", { in_reply_to = asked.msg_id, term = log[1],
            last = { term = log[2], index = log[3] }, is_whole = not log.is_new })
        end
      end
    end
  end

  local function votes(one, term, last_index, last_term)
    one:tell("n1", "raft_vote",
      { term = term, last_index = last_index, last_term = last_term, is_trial = false })
    one:run(0.11)
    return one:take_last("raft_voted").is_granted
  end

  it("invariant 9: neither votes nor stands until all have answered, even restarted", function()
    local one, log = start(5), { 3, 3, 7 }
    one:append("n1", 3, 0, 0, lab.entries({ 3, false }))
    one:restart()
    answer(one, { n1 = log, n2 = log, n3 = log }, 30)
    assert.is_false(votes(one, 4, 7, 3))
    assert.same({}, one:take("raft_vote"))
    has(one.nodes:log("n0"), "cannot vote until it has heard from n4")
    answer(one, { n1 = log, n2 = log, n3 = log, n4 = log })
    assert.is_true(votes(one, 5, 7, 3))
  end)

  it("gives no vote in a term that any server had begun, and refuses older leaders", function()
    local one = start(3)
    answer(one, { n1 = { 3, 3, 7 }, n2 = { 5, 3, 7 } })
    one:restart()
    assert.is_nil(one:append("n1", 4, 0, 0).match)
    assert.is_false(votes(one, 5, 7, 3))
    assert.is_true(votes(one, 6, 7, 3))
  end)

  it("invariant 9: elects nobody who lacks an entry that it may have acked, nor itself", function()
    local one = start(3)
    answer(one, { n1 = { 3, 3, 5 }, n2 = { 3, 3, 7 } })
    one:restart()
    one:run(3)
    assert.same({}, one:take("raft_vote"))
    assert.is_false(votes(one, 4, 6, 3))
    assert.is_true(votes(one, 5, 7, 3))
  end)

  it("asks twice, since an entry may be committed between the first answers", function()
    local one = start(3)
    answer(one, { n1 = { 3, 3, 5 }, n2 = { 3, 3, 5 } }, 1)
    answer(one, { n1 = { 3, 3, 5 }, n2 = { 3, 3, 6 } })
    assert.is_false(votes(one, 4, 5, 3))
    assert.is_true(votes(one, 5, 6, 3))
  end)

  it("tells the leader not to count it until then", function()
    local one = start(3)
    assert.is_true(one:append("n1", 1, 0, 0, lab.entries({ 1, false })).is_joining)
    answer(one, { n1 = { 1, 1, 1 }, n2 = { 1, 1, 1 } })
    assert.is_nil(one:append("n1", 1, 1, 1).is_joining)
  end)

  it("invariant 9: does not count for a leader's commits, nor for its reads", function()
    local one = lab.leader(3)
    one:confirm("n2")
    local change, read = one:ask({ type = "change", value = "a" }), one:ask({ type = "read" })
    one:answer(one:take_last("raft_append", "n1"), { term = 1, match = 2, is_joining = true })
    assert.same({ {}, {} }, { change, read })
    one:run(0.11)
    one:confirm("n1", 2)
    assert(change.reply and read.reply)
  end)

  it("does not count because a late answer of its earlier disk has come", function()
    local one = lab.leader(3)
    one:confirm("n1")
    one:run(0.11)
    local before = one:take_last("raft_append", "n1")
    local change = one:ask({ type = "change", value = "a" })
    one:answer(one:take_last("raft_append", "n1"), { term = 1, match = 2, is_joining = true })
    one:answer(before, { term = 1, match = 1 })
    assert.same({ {}, 1 }, { change, one:look().commit })
  end)

  it("counts only for what it confirms once it has joined", function()
    local one = lab.leader(3)
    one:confirm("n1")
    local change = one:ask({ type = "change", value = "a" })
    local before = one:take_last("raft_append", "n1")
    one:run(0.11)
    one:answer(one:take_last("raft_append", "n1"), { term = 1, match = 1, is_joining = true })
    one:answer(before, { term = 1, match = 2 })
    one:run(0.11)
    one:confirm("n1", 1)
    assert.same({}, change)
  end)
end)

describe("a group", function()
  local function start(count, args)
    local nodes = testing.start(lab.SCRIPT,
      { nodes = count, latency = 5, strict = true, args = { "durable=true", args } })
    nodes:run(1)
    return nodes
  end

  local function change(nodes, id, value)
    return nodes:ask(id, { type = "change", value = value })
  end

  local function replace(nodes, id, bytes)
    nodes:kill(id)
    nodes:file(id, "raft.log", bytes or false)
    nodes:start(id)
  end

  local function list_at(nodes, id)
    return assert(nodes:ask(id, { type = "read" })).list
  end

  it("keeps its data while each disk is replaced in turn", function()
    for _, count in ipairs({ 2, 3, 5 }) do
      local nodes, list = start(count, "snapshot=3"), {}
      for _, id in ipairs(nodes.ids) do
        for _ = 1, 2 do
          table.insert(list, #list)
          assert.equal(#list, change(nodes, id, list[#list]).place)
        end
        replace(nodes, id)
        nodes:run(3)
        assert.same(list, list_at(nodes, id))
        has(nodes:log(id), "joins the group")
      end
    end
  end)

  it("waits for the only server that still has a committed entry", function()
    local nodes = start(3)
    nodes:isolate("n2")
    assert(change(nodes, "n0", "a"))
    nodes:heal()
    nodes:isolate("n0")
    replace(nodes, "n1")
    nodes:run(5)
    assert.equal(11, select(2, nodes:ask("n2", { type = "read" })).code)
    nodes:heal()
    nodes:run(3)
    assert.same({ "a" }, list_at(nodes, "n2"))
  end)

  it("takes a server with an older backup back, and says so", function()
    local nodes = start(3)
    assert(change(nodes, "n2", "a"))
    local backup = nodes:file("n2", "raft.log")
    assert(change(nodes, "n2", "b"))
    nodes:run(0.1)
    replace(nodes, "n2", backup)
    nodes:run(1)
    assert.equal(3, change(nodes, "n2", "c").place)
    has(nodes:log("n2"), "It has lost data")
    has(nodes:log("n2"), "joins the group")
  end)

  it("stops when a majority has lost its disks, until the operator copies a log", function()
    local nodes = start(3)
    assert(change(nodes, "n0", "a"))
    replace(nodes, "n1")
    replace(nodes, "n2")
    nodes:run(10)
    assert.equal(11, select(2, change(nodes, "n1", "b")).code)
    has(nodes:log("n1"), "n1, n2 have lost their data")
    has(nodes:log("n1"), "copy the raft.log of n0")
    nodes:kill(nodes.ids)
    for _, id in ipairs({ "n1", "n2" }) do
      nodes:file(id, "raft.log", nodes:file("n0", "raft.log"))
    end
    nodes:start(nodes.ids)
    nodes:run(2)
    assert(change(nodes, "n2", "c"))
    assert.same({ "a", "c" }, list_at(nodes, "n1"))
  end)

  it("that is new starts once each server has run, and names the one that it waits for", function()
    local nodes = testing.start(lab.SCRIPT, { nodes = 3, latency = 5, args = DURABLE })
    nodes:kill("n2")
    nodes:run(5)
    assert.equal(11, select(2, change(nodes, "n0", "a")).code)
    has(nodes:log("n1"), "until it has heard from n2")
    nodes:start("n2")
    nodes:run(1)
    nodes:kill("n2")
    nodes:run(2)
    assert.equal(1, change(nodes, "n0", "b").place)
  end)
end)

describe("a server that draws the same random numbers at each start, as with --seed", function()
  it("takes no change of an earlier run for a new one", function()
    local nodes = testing.start("tests/lua/fixtures/raft_seeded.lua", { strict = true })
    for place = 1, 3 do
      assert.equal(place, assert(nodes:ask("n0", { type = "change" })).place)
      nodes:restart("n0")
    end
  end)
end)
