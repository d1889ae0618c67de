-- A server whose disk is from a later backup than its leader's.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local function start(earlier, snapshot)
  return bench.start({ durable = true, snapshot = snapshot },
    { stored = earlier and earlier.disk.stored })
end

-- It has applied five entries of term 1. The leader of term 3 has only two of them.
local function restored(snapshot)
  return start(bench.commit(start(nil, snapshot), 5))
end

-- As `restored`, but a leader of term 2 has had it apply them again.
local function replayed(snapshot)
  local host = restored(snapshot)
  host:append({ term = 2, prev_index = 5, prev_term = 1, commit = 5 })
  return host
end

local function applied_after_restart(host)
  return start(host).server.machine.guards.history.applied
end

local HEARTBEAT = { term = 3, prev_index = 2, prev_term = 1 }
local ENTRY = { term = 3, prev_index = 2, prev_term = 1, entries = { bench.entry(3, 30) },
  commit = 3 }

describe("a restored Raft follower", function()
  it("invariant 16: acks only what it has compared", function()
    assert.equal(2, restored():append(HEARTBEAT).match)
    assert.equal(2, replayed():append(HEARTBEAT).match)
    local ack = restored(5):append(HEARTBEAT)
    assert.same({ nil, 6 }, { ack.match, ack.conflict })
  end)

  it("replaces entries that an earlier run has applied, and forgets that it has", function()
    local host = restored()
    assert.equal(3, host:append(ENTRY).match)
    assert.equal(1, host:count("replaces entries 3 to 5"))
    host:append({ term = 3, prev_index = 3, prev_term = 3, entries = bench.entries(3, 40, 41) })
    assert.equal(3, applied_after_restart(host))
  end)

  for what, snapshot in pairs({ replay = 1000, snapshot = 5 }) do
    it("takes the state of a leader that contradicts its " .. what, function()
      local host = replayed(snapshot)
      for _, append in ipairs({ ENTRY, ENTRY, HEARTBEAT }) do
        local ack = host:append(append)
        assert.same({ true }, { ack.needs_snapshot, ack.match })
      end
      host:run(20)
      assert.matches("the leader contradicts", host:read().err.text)
      assert.same({ 1, {} }, { host:count("takes the leader's state"), host.sent })
      assert.equal(2, host:part(2, bench.snapshot_text({ 1, 2 }), 0, nil, 3).match)
      assert.equal(3, host:append(ENTRY).match)
      assert.same({ { 1, 2, 30 } }, { host.list, host.server.machine:why_unavailable() })
      host:append({ term = 3, prev_index = 3, prev_term = 3, entries = bench.entries(3, 40, 41) })
      assert.equal(3, applied_after_restart(host))
    end)
  end

  it("tells two entries of one term apart by their times", function()
    local host = start()
    host:append({ entries = { bench.entry(1, 1, "old", 100) }, commit = 1 })
    host = start(host)
    assert.equal(1, host:append({ prev_index = 1, prev_term = 1, prev_time_us = 200 }).conflict)
    host:append({ entries = { bench.entry(1, 1, "new", 200) }, commit = 1 })
    assert.same({ "new" }, host.list)
  end)

  it("compares the last entry of its snapshot, and keeps no match below it", function()
    local host = start()
    host:part(5, bench.snapshot_text({ 1 }))
    assert.is_true(start(host):append({ prev_index = 5, prev_term = 1, prev_time_us = 9 })
      .needs_snapshot)
    host = replayed()
    assert.equal(2, host:append(HEARTBEAT).match)
    host.server.machine:want_snapshot()
    host.server.machine:advance()
    host:run()
    assert.equal(6, host:append(HEARTBEAT).conflict)
  end)

  it("goes on comparing after a first match", function()
    local host = replayed()
    host:append(HEARTBEAT)
    assert.is_true(host:append(ENTRY).needs_snapshot)
  end)

  it("acks no replacement of a committed entry by a second leader of its term", function()
    local host = start()
    host:append({ entries = { bench.entry(1, 1, "old", 100) }, commit = 1 })
    host.expects_errors = true
    assert.is_nil((host:append({ entries = { bench.entry(1, 1, "new", 200) } })))
  end)

  it("takes an unknown time for equal", function()
    local host = start()
    host:append({ entries = { bench.entry(1, 1, "old", 100) }, commit = 1 })
    assert.is_true(host.server.log:has(1, 1, 0))
  end)

  it("answers no read from a state that it has not compared", function()
    local host = restored(5)
    host:append(HEARTBEAT)
    local read = host:read()
    host:append({ term = 3, prev_index = 2, prev_term = 1, commit = 5,
      reads = { { host.server.requests.session, 1 } } })
    assert.is_nil(read.is_done)
  end)

  it("does not rely on the commit index of a restored leader once that is gone", function()
    local host = start()
    host:append({ term = 2, entries = bench.entries(1, 1, 1), commit = 9 })
    host:append({ term = 3, entries = bench.entries(1, 1, 2) })
    assert.same({ 1 }, host.list)
    assert.is_true(host:append({ term = 4, entries = bench.entries(4, 1, 1) }).needs_snapshot)
  end)

  it("forgets what it had applied as soon as it takes an older snapshot", function()
    local host = restored(5)
    host:append(ENTRY)
    host:part(2, bench.snapshot_text({ 1, 2 }), 0, nil, 3)
    assert.same({ 2, 1 },
      { host.server.machine.guards.history.applied, host.disk.stored:count("scripts") })
    host = restored()
    host:append({ term = 3, prev_index = 2, prev_term = 1, entries = ENTRY.entries })
    assert.equal(2, host.server.machine.guards.history.applied)
  end)

  it("keeps waiting if it cannot store a snapshot with the index of its own", function()
    local host = restored(5)
    host:append(ENTRY)
    host.expects_errors, host.disk.failures.append = true, "full"
    host:part(5, bench.snapshot_text({ 9 }), 0, nil, 3)
    assert.is_false(host.server.machine:is_usable())
  end)

  it("gets the time of the previous entry from a durable leader", function()
    local host, server = bench.leader({ durable = true })
    assert.equal(server.log:time_at(1), host:await("raft_append")[1].prev_time_us)
  end)

  it("gets a snapshot from a leader that had none", function()
    local host = bench.leader()
    for _ = 1, 2 do
      host:serve(1.1, "n1", "n2")
      host:run(0.1)
      host:ack("n2", { match = false, needs_snapshot = true })
    end
    local append, peer = host:last_append("n2"), host.server.replication.peers[2]
    assert.same({ 0, 0 }, { append.part.offset, peer.match })
    host:ack(append, { match = false, conflict = 9 }) -- it has a later snapshot after all
    assert.is_nil(peer.snapshot)
  end)
end)
