-- #slow
-- What a Raft server knows after a kill, snapshots, and the versions of its state.

local json = require "hearsay.json"
local lab = dofile("tests/lua/hearsay/raft/raft_lab.lua")
local testing = require "hearsay.testing"

local command, entries = lab.command, lab.entries
local DURABLE = { "durable=true" }

describe("a server that was killed", function()
  it("knows its vote", function()
    local one = lab.start(3, DURABLE)
    assert.is_true(one:vote("n1", 3, 0, 0).is_granted)
    one:restart()
    assert.same({ 3, "n1" }, { one:look().term, one:look().vote })
    assert.is_false(one:vote("n2", 3, 0, 0).is_granted)
  end)

  it("invariant 2: knows its own vote before it asks for others", function()
    local one = lab.start(3, DURABLE, { sync_time = 30 })
    one:run(0.035)
    one:answer(one:take("raft_vote")[1], { term = 0, is_granted = true })
    one:run(0.02)
    assert.same({}, one:take("raft_vote"))
    one:run(0.02)
    assert.is_false(one:take("raft_vote")[1].is_trial)
    one:restart()
    assert.equal("n0", one:look().vote)
  end)

  it("knows the entries that it has confirmed", function()
    for seed = 1, 10 do
      local one = lab.start(3, DURABLE, { seed = seed })
      one:append("n1", 1, 0, 0, entries({ 1, false }, { 1, command(1, "a") }))
      assert(one:append("n2", 2, 1, 1, entries({ 2, command(2, "b") }, { 2, false })).match)
      one:restart()
      one:append("n2", 2, 3, 2, nil, 3)
      assert.same({ "b" }, one:look().list)
    end
  end)

  it("invariant 2: confirms nothing before it is synced", function()
    local one = lab.start(3, DURABLE, { sync_time = 50 })
    assert.is_nil(one:append("n1", 1, 0, 0, entries({ 1, false })))
    assert.is_nil(one:vote("n2", 2, 9, 1))
    one:run(0.2)
    assert(one:take_last("raft_appended") and one:take_last("raft_voted"))
  end)

  it("does not count its own log before it is synced", function()
    local one = lab.leader(3, DURABLE, { sync_time = 30 })
    one:confirm("n1")
    assert.equal(0, one:look().commit)
    one:run(0.06)
    assert.equal(1, one:look().commit)
  end)

  it("takes no earlier request for a new one, though its disk is new", function()
    local nodes = testing.start(lab.SCRIPT, { nodes = 3, latency = 5, args = DURABLE })
    nodes:run(1)
    for i = 1, 5 do
      assert(nodes:ask("n2", { type = "change", value = i }))
    end
    nodes:kill("n2")
    nodes:file("n2", "raft.log", false)
    nodes:restart("n0")
    nodes:run(3)
    nodes:start("n2")
    assert.equal(6, nodes:ask("n2", { type = "change", value = "new" }).place)
    assert.equal("new", nodes:ask("n0", { type = "read" }).list[6])
  end)
end)

describe("an operation that `apply` keeps and changes", function()
  it("reaches a late server as it was", function()
    local nodes = testing.start([[
      local node, list = require "hearsay", nil
      local group = require("hearsay.raft").start {
        apply = function(op) list = op.list or list table.insert(list, op.item) end,
        save = function() return list end, load = function(saved) list = saved end }
      node.on("change", function(msg) return group:change(msg.body.op) and { type = "ok" } end)
      node.on("read", function() return group:read() and { type = "ok", list = list } end)
    ]], { nodes = 3, strict = true })
    nodes:run(1)
    nodes:isolate("n2")
    assert(nodes:ask("n0", { type = "change", op = { list = { "a" }, item = "b" } }))
    assert(nodes:ask("n0", { type = "change", op = { item = "c" } }))
    nodes:heal()
    nodes:run(1)
    assert.same({ "a", "b", "c" }, nodes:ask("n2", { type = "read" }).list)
  end)
end)

describe("the sessions of a server", function()
  it("are kept for as long as a retry of theirs can follow", function()
    local all = require("hearsay.raft.machine.sessions").new()
    local function apply(term, session)
      return all:apply(term, "n1", session, 1, 1)
    end
    assert.same({ true, true, false }, { apply(1, 70), apply(2, 60), apply(2, 70) })
    assert.same({ false, false }, { apply(3, 60), apply(3, 70) })
    for term = 4, 20 do
      assert.is_true(apply(term, term))
    end
    assert.equal(2, #all:save())
  end)
end)

describe("a snapshot", function()
  it("leaves the vote and the later entries on the disk", function()
    local one, list = lab.start(3, { "durable=true", "snapshot=10" }), json.array()
    for i = 1, 12 do
      list[i] = json.array({ 1, command(i, i) })
    end
    one:vote("n1", 1, 0, 0)
    assert.equal(12, one:append("n1", 1, 0, 0, list, 10).match)
    one:append("n1", 1, 12, 1) -- whose sync covers the snapshot
    one:restart()
    local look = one:look()
    assert.same({ 10, 10, 12, "n1" }, { #look.list, look.base, look.last, look.vote })
    one:append("n1", 1, 12, 1, entries({ 1, command(3, 3) }), 13) -- a duplicate
    assert.equal(12, #one:look().list)
  end)

  it("invariant 10: comes in parts, and replaces the state only when it is whole", function()
    local one = lab.start(3, DURABLE)
    one:append("n1", 1, 0, 0, entries({ 1, command(1, "x") }))
    local text = '{"sessions":[]}\n["a","b"]\n'
    local function part(first, last, term)
      one:tell("n2", "raft_append", { term = term or 3, prev_index = 9, prev_term = 2, commit = 9,
        entries = json.array(),
        part = { offset = first - 1, total = #text, text = text:sub(first, last) } })
      return one:take_last("raft_appended")
    end
    assert.equal(10, part(1, 10, 2).received)
    assert.equal(0, part(11, 12).received) -- from another leader
    assert.equal(12, part(1, 10).received)
    assert.equal(12, part(1, 10).received)
    assert.equal(12, part(15, #text).received)
    assert.same({}, one:look().list)
    assert.equal(9, part(9, 16).match)
    assert.equal(9, part(11, #text).match)
    one:restart()
    assert.same({ "a", "b" }, one:look().list)
  end)

  it("that is older than the state is ignored", function()
    local one = lab.start(3)
    one:append("n1", 1, 0, 0, entries({ 1, command(1, "a") }, { 1, command(2, "b") }), 2)
    one:tell("n1", "raft_append", { term = 1, prev_index = 1, prev_term = 1, commit = 1,
      entries = json.array(), part = { offset = 0, total = 21, text = '{"sessions":[]}\n["a"]' } })
    assert.same({ { "a", "b" }, 2 }, { one:look().list, one:look().commit })
  end)

  it("reaches a server that was away, in short messages, though some are lost", function()
    for seed = 1, 5 do
      local nodes = testing.start(lab.SCRIPT, { nodes = 3, seed = seed, latency = 5, strict = true,
        latency_dist = "exponential", args = { "snapshot=20", "limit=101", "durable=true" } })
      nodes:run(2)
      nodes:isolate("n2")
      for i = 1, 70 do
        assert(nodes:ask("n" .. i % 2, { type = "change", value = "€€€" .. i }))
      end
      nodes:heal()
      for _, fault in ipairs({ "loss", "duplicate", "reorder" }) do
        nodes.world:fault(fault, 0.1)
      end
      nodes:eventually(5, function() return #nodes:ask("n2", { type = "look" }).list == 70 end)
      assert.same(nodes:ask("n0", { type = "look" }).list, nodes:ask("n2", { type = "look" }).list)
      for _, message in ipairs(nodes:sent()) do
        assert(#json.encode(message.body) < 400)
      end
    end
  end)
end)

describe("stored state", function()
  -- A group whose nodes find these records in their journals.
  local function start_from(records, count, args, script, strict)
    local writer = testing.start([[
      local node, log = require "hearsay", require "hearsay.log"
      node.on("write", function(msg)
        local journal <close> = assert(log.open("raft.log"))
        for _, record in ipairs(msg.body.records) do
          assert(journal:append("raft", record))
        end
        assert(journal:sync())
        return { type = "write_ok" }
      end)
    ]])
    assert(writer:ask("n0", { type = "write", records = records }))
    local nodes = testing.start(script or lab.SCRIPT, { nodes = count, init = false,
      args = { "durable=true", args }, strict = strict })
    for _, id in ipairs(nodes.ids) do
      nodes:kill(id)
      nodes:file(id, "raft.log", writer:file("n0", "raft.log"))
      nodes:start(id)
    end
    return nodes
  end

  local function old(session, number, floor, value)
    return { 2, { "n1", session, number, floor, value } }
  end

  local VERSION_1 = {
    { "snapshot", 4, 2, json.encode({ state = { "a" }, sessions = {
      n1 = { session = 1, floor = 1, done = { { 1, { type = "change_ok" } } } } } }) },
    { "start", 1 },
    { "term", 2, json.null },
    { "entries", 5, { old(1, 1, 1, "a"), old(1, 3, 1, "b"), old(1, 9, 1, "overwritten") } },
    { "entries", 7, { old(1, 3, 3, "b"), old(1, 2, 1, "c"), { 2, false } } },
    { "start", 2 },
    { "entries", 10, { old(2, 1, 1, "d"), old(1, 4, 1, "of an ended session") } },
  }

  it("of version 1 gives the same list, through changes, restarts and snapshots", function()
    local nodes, list = start_from(VERSION_1, 3, "snapshot=12"), { "a", "b", "c", "d" }
    for i = 1, 8 do
      nodes:run(2)
      assert.same(list, nodes:ask("n2", { type = "read" }).list)
      assert(nodes:ask("n1", { type = "change", value = i }))
      table.insert(list, i)
      for _, id in ipairs(nodes.ids) do
        nodes:restart(id)
      end
    end
    assert(nodes:ask("n0", { type = "look" }).base > 4)
  end)

  it("of version 2 opens without its version record", function()
    local nodes = start_from({ { "term", 1, "n0" },
      { "entries", 1, { { 1, { "n0", 5, 5, "a" } } } } }, 1)
    nodes:run(1)
    assert.same({ "a" }, nodes:ask("n0", { type = "read" }).list)
  end)

  it("of version 2 knows the requests that its snapshot has applied", function()
    local text = json.encode({ state = { "a" },
      origins = { n0 = { floor = 5, applied = { ["6"] = true } } } }, true)
    local nodes = start_from({ { "version", 2 }, { "snapshot", 1, 1, text }, { "term", 1, "n0" },
      { "entries", 2, { { 1, { "n0", 6, 5, "a" } }, { 1, { "n0", 5, 5, "b" } } } } }, 1)
    for _ = 1, 2 do
      nodes:run(1)
      assert.same({ "a", "b" }, nodes:ask("n0", { type = "read" }).list)
      nodes:restart("n0")
    end
  end)

  it("of version 2 gives a large map its keys in several parts", function()
    local state = {}
    for i = 1, 6000 do
      state[tostring(i)] = i % 3 == 0 and { a = i, b = { 'x,"y":', i } } or (i .. ',"'):rep(9)
    end
    local text = json.encode({ state = state, origins = { n0 = { floor = 5, applied = {} } } },
      true)
    local nodes = start_from({ { "version", 2 }, { "snapshot", 1, 1, text }, { "term", 1, "n0" } },
      1, nil, "tests/lua/fixtures/raft_map.lua")
    nodes:run(1)
    local reply = assert(nodes:ask("n0", { type = "look" }))
    assert.equal(json.encode(state, true), json.encode(reply.state, true))
    assert(reply.parts > 3)
  end)

  it("of a newer version is refused", function()
    local nodes = start_from({ { "version", 4 } }, 1, nil, nil, false)
    assert.truthy(nodes:log("n0"):find("raft.log has state of version 4", 1, true))
  end)
end)
