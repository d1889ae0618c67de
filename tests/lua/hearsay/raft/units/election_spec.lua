local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local function vote(host, id, term, last_index, last_term, is_trial)
  return host:deliver(id, "raft_vote", { term = term, last_index = last_index or 0,
    last_term = last_term or 0, is_trial = is_trial or false }).result.is_granted
end

local function candidate(options, setup)
  local host, server = bench.start(options, setup)
  host:grant(host:await("raft_vote")[1])
  return host, server, host:take("raft_vote")
end

describe("a Raft server's election timer", function()
  it("fires at once only at the first server of a new group, once all have started", function()
    local function first(host)
      host.node.ids, host.has_started = { "n0", "n1", "n2" }, false
    end
    local host = bench.start({ durable = true }, { before = first })
    host:run(0.1)
    assert.same({}, host.sent)
    host.has_started = true
    host:run(0.03)
    assert.equal(2, #host:take("raft_vote"))
    host:append({})
    host = bench.start({ durable = true }, { before = first, stored = host.disk.stored })
    host:run(0.6)
    assert.same({}, host.sent)
    host:run(0.03)
    assert.equal(2, #host:take("raft_vote"))
    local _, single = bench.start({}, { count = 1,
      before = function(alone) alone.has_started = false end })
    assert.is_true(single:is_leader())
  end)

  it("fires a timeout after the last append, forgets the leader, and fires again", function()
    local host, server = bench.start()
    host:run(0.6)
    host:append({})
    host:run(0.6)
    assert.same({}, host.sent)
    host:run(0.03)
    assert.same({ 2, 1 }, { #host:take("raft_vote"), server.term })
    assert.is_nil(server:leader_id())
    host:run(0.18)
    assert.equal(2, #host:take("raft_vote"))
  end)

  it("is delayed, and never advanced, by a granted pre-vote or vote", function()
    local host = bench.start()
    vote(host, "n1", 1, 0, 0, true)
    assert.equal(0.625, host.server.election.deadline)
    host:run(0.6)
    vote(host, "n1", 1, 0, 0, true)
    host:run(0.1)
    vote(host, "n1", 1)
    host:run(0.6)
    assert.same({}, host.sent)
  end)

  it("is not delayed by a refused pre-vote", function()
    local host = bench.start()
    host:run(0.6)
    assert.is_false(vote(host, "n1", 0, 0, 0, true))
    host:run(0.03)
    assert.equal(2, #host:take("raft_vote"))
  end)

  it("leaves a candidate some round trips for its votes", function()
    local host, server = bench.start()
    server.timing:set_quorum_rtt(0.1)
    server.timing.sample = function() end
    host:grant(host:await("raft_vote")[1])
    host.sent = {}
    host:run(0.45)
    assert.same({}, host.sent)
  end)

  it("outlasts an error, and logs it", function()
    local host = bench.start()
    local random = host.node.random
    function host.node.random() error("no memory", 0) end
    host:run(0.63)
    assert.equal(1, host:count("cannot stand for election: no memory"))
    host.node.random = random
    assert.equal(2, #host:await("raft_vote"))
  end)

  it("does not depose a new leader before its first round", function()
    local host, server = bench.start()
    host.time = server.election.deadline
    server:lead()
    host:run()
    assert.is_true(server:is_leader())
  end)
end)

describe("a Raft candidate", function()
  it("invariant 1: leads only with the votes of a majority", function()
    local host, server = bench.start({}, { count = 5 })
    local asked = host:await("raft_vote")
    host:grant(asked[1])
    host:reply(asked[2], { term = 0, is_granted = false })
    assert.equal(0, server.term)
    host:grant(asked[3])
    assert.same({ 1, "n0" }, { server.term, server.vote })
    asked = host:take("raft_vote")
    host:grant(asked[1])
    assert.same({ false, 0 }, { server:is_leader(), host:count("the vote of", host.facts) })
    host:grant(asked[2])
    assert.same({ true, 1 }, { server:is_leader(), host:count("the vote of", host.facts) })
  end)

  it("gives up as soon as a majority has refused, or not answered", function()
    local host, server = bench.start({ election = 100 })
    local call = host:call(server.election.wins, server.election, 1, false)
    for _, request in ipairs(host:take("raft_vote")) do
      host:reply(request, { term = 0, is_granted = false })
    end
    assert.same({ false, 0 }, { call.result, #host.facts })
    server.timing.rpc_timeout = function() return 1 end
    call = host:call(server.election.wins, server.election, 1, false)
    host:run(1.1)
    assert.is_false(call.result)
    host.expects_errors, host.node.rpc = true, error
    call = host:call(server.election.wins, server.election, 1, false)
    host:run(2.1)
    assert.is_false(call.result)
  end)

  it("invariant 1: does not lead with votes of a term that has ended or has a leader", function()
    for _, interrupt in ipairs({ function(host) vote(host, "n2", 2) end,
      function(host) host:append({}) end }) do
      local host, server, asked = candidate()
      interrupt(host)
      host:grant(asked[1])
      assert.is_false(server:is_leader())
    end
  end)

  it("invariant 1: begins no term in which it has voted since its pre-vote", function()
    local host, server = bench.start()
    local asked = host:await("raft_vote")
    vote(host, "n2", 1)
    host:grant(asked[1])
    assert.equal("n2", server.vote)
  end)

  it("invariant 12: does not stand with a stopped machine", function()
    local host, server = bench.start()
    server.machine:stop("no memory", 1)
    host:run(0.9)
    assert.same({}, host.sent)
  end)

  it("invariant 2: syncs its term and its own vote before it asks for votes", function()
    local host, _, asked = candidate({ durable = true })
    assert.same({ false, 0 }, { asked[1].is_trial, host.disk.unsynced })
  end)

  it("wins with the last vote, unless a refusal has shown a newer term", function()
    for term = 1, 2 do
      local host, server, asked = candidate()
      host:reply(asked[1], { term = term, is_granted = false })
      host:grant(asked[2])
      assert.same({ term, term == 1 }, { server.term, server:is_leader() })
    end
  end)
end)

describe("a Raft voter", function()
  it("invariant 1: votes for one candidate in a term, and in no earlier term", function()
    local host = bench.start({ durable = true })
    assert.same({ true, false, true, true }, { vote(host, "n1", 2), vote(host, "n2", 2),
      vote(host, "n1", 2), vote(host, "n2", 3) })
    assert.equal(0, host.disk.unsynced)
    host:append({ term = 4 })
    assert.is_false(vote(host, "n1", 3))
    assert.equal(3, host:count("the vote of", host.facts))
  end)

  it("invariant 4: refuses a candidate whose log ends earlier", function()
    local host = bench.start()
    host:append({ term = 2, entries = bench.entries(2, 1, 2) })
    assert.same({ false, false, true, true }, { vote(host, "n2", 3, 1, 2),
      vote(host, "n2", 4, 9, 1), vote(host, "n2", 5, 2, 2), vote(host, "n2", 6, 1, 3) })
  end)

  it("grants a pre-vote only without an active leader, and changes nothing for it", function()
    local host, server = bench.follower()
    assert.same({ false, true },
      { vote(host, "n2", 2, 0, 0, true), vote(host, "n1", 2, 0, 0, true) })
    host:run(0.5)
    assert.is_true(vote(host, "n2", 2, 0, 0, true))
    assert.same({ 1, false, 0 }, { server.term, server.vote, host:count("the vote", host.facts) })
  end)
end)

describe("a Raft server with a new disk", function()
  local function start(setup)
    local host, server = bench.start({ durable = true }, setup or bench.NEW_DISK)
    server.rejoin:begin()
    host:run()
    return host, server
  end

  -- Each answer is {term, last index, is_whole}; the last entry has that term.
  local function answer(host, ...)
    local asked = host:await("raft_survey")
    for i, given in ipairs({ ... }) do
      host:reply(asked[i], { term = given[1], last = { term = given[1], index = given[2] },
        is_whole = given[3] ~= false })
    end
    return asked
  end

  it("joins a new group after one survey, and keeps its vote", function()
    local host, server = start()
    answer(host, { 0, 0, false }, { 0, 0, false })
    assert.same({ { term = 0, index = 0 }, false }, { server.log.vote_barrier, server.vote })
    assert.same({ 0, 0 }, { #host.sent, host.disk.unsynced })
    host:append({})
    assert.same({}, host.sent)
  end)

  it("invariant 9: asks twice, and then votes as if it had the latest log", function()
    local host, server = start()
    answer(host, { 2, 3 }, { 2, 3 })
    assert.is_true(host:append({ term = 2 }).is_joining)
    answer(host, { 3, 5 }, { 2, 9 })
    assert.same({ 3, "n0" }, { server.term, server.vote })
    assert.same({ false, true }, { vote(host, "n1", 4, 4, 3), vote(host, "n1", 5, 5, 3) })
    assert.is_false(host:deliver("n1", "raft_survey", {}).result.is_whole)
    host:run(1)
    assert.same({}, host:take("raft_vote"))
  end)

  it("invariant 9: does not go back to the term of its survey", function()
    local host, server = start()
    answer(host, { 2, 3 }, { 2, 3 })
    host:append({ term = 4 })
    answer(host, { 2, 3 }, { 2, 3 })
    assert.same({ 4, false }, { server.term, server.vote })
  end)

  it("invariant 9: lets a candidate wait briefly for its survey, and then refuses", function()
    local host = start()
    local body = { term = 1, last_index = 0, last_term = 0, is_trial = true }
    local call = host:deliver("n1", "raft_vote", body)
    host:run(0.1)
    assert.is_false(call.result.is_granted)
    call = host:deliver("n1", "raft_vote", body)
    answer(host, { 0, 0 }, { 0, 0 })
    assert.is_true(call.result.is_granted)
  end)

  it("invariant 9: waits for every server, counts each once, and names the missing", function()
    local host, server = start({ count = 4, before = bench.NEW_DISK.before })
    host:run(0.1)
    local reply = { term = 0, last = { term = 0, index = 0 }, is_whole = true }
    for _, request in ipairs(host:take("raft_survey", "n1")) do
      host:reply(request, reply)
    end
    host.sent = {}
    host:run(1.8)
    assert.same({ 0, 0 }, { #host:take("raft_survey", "n1"), host:count("this disk is new") })
    host:run(1.2)
    assert.equal(1, host:count("until it has heard from n2, n3"))
    assert.matches("no leader; this disk is new", host.not_serving)
    host:run(8)
    host:reply(table.remove(host:take("raft_survey", "n2")), reply)
    assert.same({ false, 0 }, { server.log.vote_barrier, #host:take("raft_survey", "n2") })
    host:reply(table.remove(host:take("raft_survey", "n3")), reply)
    assert.truthy(server.log.vote_barrier)
    assert.is_nil(server.rejoin.waits_for)
  end)

  it("tells the host which servers it still needs, until all have answered", function()
    local host = start()
    local reply = { term = 0, last = { term = 0, index = 0 }, is_whole = true }
    assert.same({ "n1", "n2" }, host.latest("wait").ids)
    host:reply(host:take("raft_survey", "n1")[1], reply)
    host:run(0.3)
    assert.same({ "n2" }, host.latest("wait").ids)
    host:reply(table.remove(host:take("raft_survey", "n2")), reply)
    assert.is_nil(host.latest("wait").ids)
  end)

  it("does not count its log as lost if that is a copy", function()
    local host, server = start()
    server.log.is_copy = true
    for _ = 1, 2 do
      answer(host, { 2, 3 }, { 2, 1, false })
    end
    assert.same({ term = 2, index = 3 }, server.log.vote_barrier)
  end)

  it("hears from a server that has never lost data that its log is whole", function()
    assert.is_true(bench.follower():deliver("n2", "raft_survey", {}).result.is_whole)
  end)

  it("is told of no file if its log is only in memory", function()
    local host, server = bench.start({}, bench.NEW_DISK)
    server.rejoin:begin()
    host:run(2.2)
    assert.equal(1, host:count("the log is only in memory, so this node cannot vote"))
    for _ = 1, 2 do
      host.sent = {}
      answer(host, { 2, 3 }, { 2, 1, false })
    end
    assert.same({ 1, 0 }, { host:count("To begin again with an empty"), host:count("raft.log") })
  end)

  it("invariant 9: waits while a majority has lost data, and names the best log once", function()
    local host, server = start({ count = 6, before = bench.NEW_DISK.before })
    local lost = { 2, 9, false }
    for i = 1, 8 do
      answer(host, { 2, 3 }, { 2, 5 }, lost, lost, lost)
      assert.equal(i < 6 and 0 or 1, host:count("n0, n3, n4, n5 have lost their data"))
    end
    assert.equal(1, host:count("the raft.log of n2"))
    assert.matches("n5 have lost their data", host.not_serving)
    answer(host, { 2, 3 }, { 2, 5 }, { 2, 4 }, lost, lost)
    assert.same({ term = 2, index = 9 }, server.log.vote_barrier)
  end)

  it("needs no task while it asks, and does not ask once it has joined", function()
    local host, server = start()
    local spawn = host.node.spawn
    host.node.spawn = error
    server.rejoin:begin()
    answer(host, { 0, 0 }, { 0, 0 })
    server.rejoin:begin()
    host.node.spawn = spawn
    server.log:set_vote_barrier(false)
    server.rejoin:begin()
    server.log:set_vote_barrier({ term = 0, index = 0 }) -- before that task runs
    host:run()
    assert.same({}, host.sent)
  end)

  it("runs one survey at a time, and another after an error", function()
    local host, server = bench.start({ durable = true }, bench.NEW_DISK)
    server.rejoin:begin()
    server.rejoin:begin()
    host:run()
    host.expects_errors, host.disk.failures.append = true, "full"
    assert.equal(2, #answer(host, { 0, 0 }, { 0, 0 }))
    host.disk.failures.append = nil
    server.rejoin:begin()
    answer(host, { 0, 0 }, { 0, 0 })
    assert.truthy(server.log.vote_barrier)
  end)

  it("invariant 9: is also one whose log lacks what the leader says it has acked", function()
    local host, server = bench.follower({ durable = true })
    assert.is_nil(host:append({ stamp = 1, stored = 0 }).is_joining)
    assert.is_true(host:append({ stamp = 2, stored = 1 }).is_joining)
    answer(host, { 1, 1 }, { 1, 1 })
    answer(host, { 1, 1 }, { 1, 1 })
    assert.is_nil(host:append({ stamp = 3, stored = 1 }).is_joining)
    assert.same({ term = 1, index = 1 }, server.log.vote_barrier)
    assert.equal(0, host:count("joins the group"))
    bench.commit(host, 1):run(1.1)
    assert.same({ 1, 1 }, { host:count("It has lost data"), host:count("and votes again") })
  end)

  it("begins its survey at its election timeout, or at a message of another server", function()
    for _, prompt in ipairs({ function(host) host:run(0.63) end,
      function(host) host:deliver("n1", "raft_survey", {}) end,
      function(host) host:append({ stamp = 1 }) end }) do
      local host = bench.start({ durable = true }, bench.NEW_DISK)
      prompt(host)
      assert.equal(2, #host:take("raft_survey"))
    end
  end)
end)

describe("a Raft server that answers a survey", function()
  it("invariant 9: first syncs the term and the entries that it names", function()
    local host = bench.follower({ durable = true })
    host:append({ term = 2, entries = bench.entries(2, 1, 1), msg_id = false })
    host.disk.sync_seconds = 0.05
    local call = host:deliver("n2", "raft_survey", {})
    assert.same({ true }, { host.disk.unsynced > 0, call.is_done })
    host:run(0.05)
    assert.same({ 0, { term = 2, index = 1 } }, { host.disk.unsynced, call.result.last })
  end)
end)

describe("the group's time in an election", function()
  local function start()
    local host, server = bench.follower()
    host:append({ entries = { bench.entry(1, 1, 1, 500) } })
    return host, server
  end

  it("goes to a candidate whose last entry the voter has", function()
    local host = start()
    local function time_for(last_term)
      return host:deliver("n2", "raft_vote",
        { term = 3, is_trial = true, last_index = 1, last_term = last_term }).result.time_us
    end
    assert.same({ 500 }, { time_for(1), time_for(2) })
  end)

  it("invariant 11: is taken from a voter, unless the log has changed meanwhile", function()
    for i, append in ipairs({ {}, { entries = bench.entries(1, 1, 2) },
      { term = 2, entries = bench.entries(2, 1, 1) } }) do
      local host, server = start()
      local request = host:await("raft_vote")[1]
      host:append(append)
      host:reply(request, { term = 1, time_us = 9000000 })
      assert.equal(i == 1, server.log.clock:now_us() == 9000000)
    end
  end)
end)
