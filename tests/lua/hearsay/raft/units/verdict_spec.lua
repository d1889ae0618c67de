-- A server whose state differs from the majority's.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local votes = dofile("tests/lua/hearsay/raft/units/votes.lua")

local SAME = votes.SAME
local follower, heartbeat, outvote, repair =
  votes.follower, votes.heartbeat, votes.outvote, votes.repair

local function standing(host)
  return host.server.machine.guards.verdict.standing or "undisputed"
end

local function restarted(host, count)
  return (bench.start({ durable = true }, { stored = host.disk.stored, count = count }))
end

describe("a Raft server in a vote", function()
  local function after(ballots, host)
    host = host or follower()
    votes.hold(host, ballots)
    return standing(host)
  end

  it("invariant 13: is outvoted only by a majority that agrees", function()
    assert.equal("outvoted", after({ { 5 }, { 5 } }))
    for _, ballots in ipairs({ { { 5 } }, { { 5 }, { 6 } }, { { 5 }, { SAME } },
      { { 5 }, { 5, vote = false } } }) do
      assert.equal("undisputed", after(ballots))
    end
  end)

  it("invariant 13: is not outvoted by a ballot that does not count", function()
    for _, ballot in ipairs({ { 5, script = false }, { 5, standing = "outvoted" },
      { 5, standing = "unconfirmed" } }) do
      assert.equal("undisputed", after({ { 5 }, ballot }))
    end
  end)

  it("does not count as repaired if it gets a snapshot only because it lags", function()
    local host = follower()
    host:part(9, bench.snapshot_text({ 7 }))
    assert.same({ { 7 }, false }, { host.list, host.server.machine.guards.verdict.was_repaired })
  end)

  it("wants no other state if it is in the majority", function()
    local host = follower()
    local verdict = host.server.machine.guards.verdict
    votes.hold(host, { { SAME }, { 5 } })
    assert.same({ false }, { verdict:wants_state_of("n1"), verdict:why_unavailable() })
  end)

  it("is not outvoted in a plain comparison, or without a vote of its own", function()
    local host = follower()
    votes.compare(host, { { 5 }, { 5 } })
    assert.equal("undisputed", standing(host))
    host.server.machine.reader = true
    assert.equal("undisputed", after({ { 5 }, { 5 } }, host))
  end)

  it("is outvoted only with its own script's help if that script adds defaults", function()
    local function inexact(ballots)
      local host = follower(true, { count = #ballots + 1 })
      host.server.machine.guards.rescue.checked.is_inexact = true
      return after(ballots, host)
    end
    local OTHER = { 5, script = "other" }
    assert.equal("undisputed", inexact({ OTHER, OTHER }))
    assert.equal("undisputed", inexact({ OTHER, OTHER, OTHER, { 6 } }))
    assert.equal("outvoted", inexact({ OTHER, { 5 } }))
    assert.equal("outvoted", after({ OTHER, OTHER }, follower(true)))
    assert.equal("outvoted", after({ OTHER, OTHER }))
  end)

  it("serves again once it agrees with a majority or with all, or all are outvoted", function()
    local COPY, LOSER = { SAME, standing = "unconfirmed" }, { 5, standing = "outvoted" }
    for _, ballots in ipairs({ { { SAME }, { SAME } }, { COPY, COPY }, { LOSER, LOSER } }) do
      local host = outvote(follower())
      assert.equal("undisputed", after(ballots, host))
      assert.same({ 1 }, { host:count("stops serving"), host.not_serving })
    end
    local host = outvote(follower(false, { count = 3 }))
    assert.equal("outvoted", after({ { SAME }, LOSER }, host))
  end)

  it("counts again once a majority has confirmed the state of a leader's snapshot", function()
    local host = follower(false, { count = 5 })
    host:append({ prev_index = 2, prev_term = 1 })
    host:part(3, bench.snapshot_text({ 7 }))
    assert.equal("unconfirmed", votes.hold(host, { { SAME }, { SAME } }).standing)
    assert.equal("unconfirmed", standing(host))
    votes.cast(host, "n3", { SAME })
    assert.equal("undisputed", standing(host))
  end)
end)

describe("an outvoted Raft server", function()
  it("says so once and at once, and has that on its disk", function()
    local host = outvote(follower(true))
    assert.matches("another state than the majority, and waits", host.not_serving)
    assert.equal(0, host.disk.unsynced)
    outvote(host)
    assert.same({ 1, 1, 0 }, { host:count("stops serving"), host.disk.stored:count("standing"),
      host.disk.stored:last("standing") })
    assert.equal("outvoted", standing(restarted(host)))
    assert.equal("undisputed", standing(restarted(host, 1)))
    host = restarted(host)
    votes.hold(bench.commit(host, 2), { { SAME }, { SAME } })
    assert.equal("undisputed", standing(restarted(host)))
  end)

  it("invariant 13: answers no request that was open", function()
    local host = follower()
    local read, change = host:read(), host:change("own")
    host:run(0.05)
    outvote(host).server.machine.guards.verdict.sources = {}
    host:append({ prev_index = 2, prev_term = 1, entries = { host:own_entry(1, 2, "own") },
      commit = 3, reads = { { host.server.requests.session, 1 } } })
    host:run(0.3)
    assert.is_nil(read.is_done)
    assert.matches("result may be wrong", change.err.text)
  end)

  it("invariant 13: refuses a request after half of its time, unless it is repaired", function()
    local host = outvote(follower())
    local read, half = host:read(), host.server.timing.request_timeout / 2
    host:run(half - 0.01)
    assert.is_nil(read.is_done)
    host:run(0.02)
    assert.matches("another state than the majority", read.err.text)
    read = host:read()
    repair(host):run(0.05)
    assert.same({ 1 }, { #host:take("raft_forward"), read.is_done })
  end)

  it("tells a real client nothing about the cause", function()
    local host = outvote(follower())
    host.calls.is_live = true
    local read = host:read()
    host:run(1)
    assert.equal("this node does not serve; see its log", read.err.text)
  end)

  it("declines to take over", function()
    local host = outvote(follower())
    assert.is_false(host:deliver("n1", "raft_take_over", { term = 1 }).result.is_willing)
  end)
end)

describe("the repair of an outvoted Raft server", function()
  it("takes no entries, and only a snapshot that covers its commit index", function()
    local host, text = outvote(follower()), bench.snapshot_text({ 7, 8 })
    local ack = host:append({ entries = bench.entries(1, 1, 3), commit = 2 })
    assert.same({ true, 2, 2 }, { ack.needs_snapshot, ack.snapshot_from, host.server.log:last() })
    assert.same({ 2, { 1, 2 } }, { host:part(1, text).snapshot_from, host.list })
    assert.equal(5, host:part(2, text, 0, 5).received)
    assert.equal(2, host:part(2, text, 5).match)
    assert.same({ { 7, 8 }, "unconfirmed", 0 },
      { host.list, standing(host), #host.copies, host.not_serving })
  end)

  it("needs a snapshot even if no entry is committed", function()
    assert.equal(1, outvote((bench.follower())):append({}).snapshot_from)
  end)

  it("keeps the server outvoted until the snapshot is stored", function()
    local host = outvote(follower(true))
    heartbeat(host)
    host.expects_errors, host.server.log.compact = true, error
    assert.equal("outvoted", standing(repair(host)))
  end)

  it("first backs up the state of a durable server, once for each verdict", function()
    local host = outvote(follower(true))
    local machine = host.server.machine
    machine.reader = true
    assert.same({ 2, 2, 0 }, { heartbeat(host).match, heartbeat(host).match, #host.copies })
    machine.reader = false
    host:call(function()
      machine.guards.verdict:wants_state_of("n1")
      machine.guards.verdict:wants_state_of("n1")
    end)
    assert.same({ { 1, 2 }, 1, 0 }, { host:copy("outvoted 2"),
      host:count('has the outvoted state, as "outvoted 2"'), host:count("cannot copy") })
    assert.is_true(heartbeat(host).needs_snapshot)
    assert.equal(2, heartbeat(outvote(repair(host))).match)
    assert.equal(2, host:count("has the outvoted state"))
  end)

  it("backs up no state that is no longer outvoted", function()
    local host = outvote(follower(true))
    local verdict = host.server.machine.guards.verdict
    host:call(function()
      verdict:wants_state_of("n1")
      verdict:after_install()
    end)
    assert.equal(0, #host.copies)
  end)

  it("tells the host that it retries a backup for which memory is lacking", function()
    local host, is_retried = outvote(follower(true)), false
    function host.calls.will_retry() is_retried = true end
    local verdict = host.server.machine.guards.verdict
    host:call(verdict.wants_state_of, verdict, "n1")
    assert.is_true(is_retried)
  end)

  it("goes on with a warning if the backup fails", function()
    local host = outvote(follower(true))
    host.is_full = true
    assert.same({ { 7, 8 }, 1, 0 }, { repair(host).list,
      host:count("cannot copy the outvoted state"), host:count("has the outvoted state") })
  end)

  it("takes the state only from a server of the majority", function()
    local host = follower(false, { count = 5 })
    votes.hold(host, { { 5 }, { 5 }, { 5 }, { 6 } })
    assert.is_true(heartbeat(host).needs_snapshot)
    assert.equal(2, heartbeat(host, "n4", 2).match)
    votes.compare(host, { { 6 }, { 6 }, { 6 }, { 6 } })
    assert.is_true(heartbeat(host, "n2", 3).needs_snapshot)
  end)

  it("takes it from any server that serves and votes if the majority has fallen apart", function()
    for ballot, is_source in pairs({ [{ 6 }] = true, [{ 6, standing = "unconfirmed" }] = true,
      [{ 6, standing = "outvoted" }] = false, [{ 6, vote = false }] = false }) do
      local host = outvote(follower())
      votes.hold(host, { ballot, { 5 } })
      assert.equal(is_source, heartbeat(host).needs_snapshot == true)
    end
  end)

  it("is repeated after a further verdict", function()
    local host = repair(outvote(follower()))
    votes.hold(host, { { 5 }, { 5, script = "other" } })
    assert.is_true(heartbeat(host).needs_snapshot)
  end)
end)

describe("a Raft leader", function()
  it("hands over if it is outvoted", function()
    local host = bench.leader()
    host:serve(0.3, "n1", "n2")
    assert.same({}, host:take("raft_take_over"))
    outvote(host):serve(0.3, "n1", "n2")
    assert.truthy(host:take("raft_take_over")[1])
  end)

  -- A leader with a snapshot at entry 2, and with a third entry. n2 asks for a snapshot.
  local function asked(snapshot_from, prepare)
    local host, server = bench.leader({ snapshot = 2 })
    for number = 1, 2 do
      host:forward(number, "change")
      host:serve(0.1, "n1", "n2")
    end
    assert.same({ 2, 3 }, { server.log.snapshot.index, server.machine.applied })
    if prepare then
      prepare(host)
    end
    host:ack(table.remove(host:await("raft_append")),
      { match = false, needs_snapshot = true, snapshot_from = snapshot_from })
    return host
  end

  it("sends an outvoted follower a snapshot that is new enough", function()
    assert.equal(2, asked(2):last_append("n2").prev_index)
    local server = asked(3).server
    assert.same({ 3 }, { server.log.snapshot.index, server.replication.peers[2].snapshot })
  end)

  it("gives up the transfer of a snapshot that is too old for it", function()
    local host = asked(2)
    for _ = 1, 2 do
      host:run(0.15)
      host:ack("n2", { match = false, needs_snapshot = true, snapshot_from = 3 })
    end
    assert.equal(3, host.server.replication.peers[2].snapshot.index)
  end)

  it("sends entries, but no part of its snapshot, while it is outvoted", function()
    local host = asked(2, function(own)
      own.server.machine.guards.verdict.is_outvoted = true
      own.server.replication.is_giving_up = true
    end)
    host:forward(3, "change")
    host:run(0.05)
    assert.equal(1, #host:last_append("n1").entries)
    assert.equal("", host:last_append("n2").part.text)
  end)
end)
