-- When the servers vote on their states, and what a ballot says.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local votes = dofile("tests/lua/hearsay/raft/units/votes.lua")

local SAME = votes.SAME
local follower, outvote, repair = votes.follower, votes.outvote, votes.repair

describe("the ballot of a Raft server", function()
  it("has a vote that ignores the order of rows and the last digits of floats", function()
    local function vote(list)
      local host = follower()
      host.list = list
      return votes.hold(host).vote
    end
    local first = vote({ { 1, "a" }, { 2, 0.3 } })
    assert.equal(first, vote({ { 2, "a" }, { 1, 0.1 + 0.2 } }))
    assert.not_equal(first, vote({ { 1, "a" }, { 2, 0.4 } }))
  end)

  it("names the script in a vote, and always if the server is durable", function()
    assert.same({ "first", "first" }, { votes.hold(follower()).script,
      votes.compare(follower(true)).script, votes.compare(follower()).script })
  end)

  it("is withdrawn when a leader's snapshot replaces the state", function()
    local host = follower()
    votes.hold(host)
    host:part(3, bench.snapshot_text({ 7 }))
    votes.cast(host, "n1", { 5 })
    votes.cast(host, "n2", { 5 })
    assert.is_nil(host.not_serving)
  end)
end)

describe("a Raft follower asks for a vote", function()
  local function asks(host)
    return host:append({}).wants_vote == true
  end

  it("after a restart, until it has taken part in a comparison", function()
    local first = follower(true)
    assert.is_false(asks(first))
    local host = follower(true, { stored = first.disk.stored })
    assert.is_true(asks(host))
    votes.compare(host)
    assert.is_false(asks(host))
  end)

  it("after a leader's snapshot if it is durable", function()
    for _, is_durable in ipairs({ false, true }) do
      local host = follower(is_durable)
      host:part(3, bench.snapshot_text({ 7 }))
      assert.equal(is_durable, asks(host))
    end
  end)

  it("while it is outvoted, and after its first repair only", function()
    local host = outvote(follower())
    assert.same({ true, true }, { asks(host), asks(repair(host)) })
    host = repair(outvote(follower(true)))
    assert.is_false(asks(repair(outvote(host))))
  end)
end)

describe("a Raft leader begins a vote", function()
  local function leader()
    local host = bench.leader()
    host:serve(0.02, "n1", "n2")
    return host
  end

  -- Returns the announcement of a comparison that begins some seconds after the last one.
  local function after(host, seconds)
    local comparison = host.server.machine.guards.comparison
    comparison.began = host.time - seconds
    host:call(comparison.poll, comparison)
    return host:take("raft_compare")[1]
  end

  it("at once after a whole comparison has found a difference, but not after a vote", function()
    local host = leader()
    votes.compare(host, { { SAME }, { SAME } })
    assert.is_nil(after(host, 0))
    votes.compare(host, { { 5 } })
    assert.is_nil(after(host, 0))
    votes.cast(host, "n2", { SAME })
    local announcement = after(host, 0)
    assert.same({ true }, { announcement.is_vote, announcement.script })
    votes.hold(host, { { 5 }, { SAME } })
    assert.is_nil(after(host, 0))
  end)

  it("for a follower that asks and still answers", function()
    local host = leader()
    host:ack(table.remove(host:await("raft_append")), { wants_vote = true })
    assert.is_true(after(host, 1).is_vote)
    host.server.replication.peers[2].active_at = -100
    assert.is_nil(after(host, 1))
  end)

  it("for itself, as soon as the size of its state and of its snapshot allows", function()
    for _, sizes in ipairs({ { 300000, 0 }, { 0, 300000 } }) do
      local host = leader()
      local comparison = host.server.machine.guards.comparison
      comparison.is_untested = true
      comparison.bytes, host.server.log.snapshot.size = table.unpack(sizes)
      assert.is_nil(after(host, 2.9))
      assert.is_true(after(host, 3.1).is_vote)
    end
  end)
end)
