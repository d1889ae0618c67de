-- Plays the other servers in a comparison of the states.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local votes = { SAME = "the hash of n0" }

-- Sends a server's ballot for the newest comparison. Its first item is the hash and the vote, which
-- may be votes.SAME. The script is that of n0, unless the ballot has another one or false.
function votes.cast(host, id, ballot)
  local name = host.server.machine.guards.comparison.name
  local own = host.own_ballot or {}
  local is_same = ballot[1] == votes.SAME
  local body = { term = name.term, number = name.number, index = name.index, ids = name.ids,
    is_vote = name.is_vote, script = "first", hash = is_same and own.hash or ballot[1] }
  if name.is_vote then
    body.vote = is_same and own.vote or ballot[1]
  end
  for field, value in pairs(ballot) do
    if field ~= 1 then
      body[field] = value or nil
    end
  end
  host:deliver(id, "raft_compare", body)
end

-- Runs a comparison at the last applied entry, in which n1, n2 and so on cast these ballots.
-- Returns the ballot of n0.
function votes.compare(host, ballots, is_vote)
  local machine = host.server.machine
  host:deliver("n1", "raft_compare", { term = host.server.term, index = machine.applied,
    number = machine.guards.comparison.name.number + 1, ids = host.node.ids, is_vote = is_vote })
  host.own_ballot = host:take("raft_compare")[1]
  for i, ballot in ipairs(ballots or {}) do
    votes.cast(host, "n" .. i, ballot)
  end
  return host.own_ballot
end

function votes.hold(host, ballots)
  return votes.compare(host, ballots, true)
end

-- Both other servers of a group of three agree on another state. Returns the host.
function votes.outvote(host, script)
  votes.hold(host, { { 5, script = script }, { 5, script = script } })
  return host
end

-- A follower that has applied two entries. `setup` is that of bench.start.
function votes.follower(is_durable, setup)
  return bench.commit(bench.start({ durable = is_durable, election = 100 }, setup), 2)
end

-- Returns the ack of a heartbeat that follows those entries.
function votes.heartbeat(host, from, term)
  return (host:append({ from = from, term = term, prev_index = 2, prev_term = 1, commit = 2 }))
end

-- Gives an outvoted follower the leader's state. Returns the host.
function votes.repair(host)
  votes.heartbeat(host) -- a durable server first backs its state up
  host:part(2, bench.snapshot_text({ 7, 8 }))
  return host
end

return votes
