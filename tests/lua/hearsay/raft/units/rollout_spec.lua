-- A leader during a deployment. On the fake node, a fingerprint is a letter.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local scripts = dofile("tests/lua/hearsay/raft/units/scripts.lua")

local entry, names, rules = bench.entry, scripts.names, scripts.rules

-- The acks of followers.
local OLD, READY = { fingerprint = "a" }, { fingerprint = "b", lacks = "switch", applied = 1 }
local BLOCKED = { fingerprint = "b", lacks = "state", applied = 1 }
local OTHER = { fingerprint = "c", lacks = "switch", applied = 1 }
local STOPPING = { fingerprint = "a", is_stopping = true }

-- A leader of term 2, which has got these entries in term 1.
local function leader(name, entries, setup)
  setup = setup or {}
  setup.election = 0.5
  local host = scripts.start(name, setup)
  scripts.send(host, entries or { names("a") }, { commit = setup.commit })
  host.server.machine.guards.deployment.helpful_until = math.huge
  host:elect()
  return host
end

-- Lets time pass while n1, n2 and so on ack with these fields. A follower without any is silent.
-- Returns the last append to each.
local function serve(host, seconds, ...)
  local last = {}
  for _ = 1, seconds // 0.02 + 1 do
    for i = 1, select("#", ...) do
      for _, append in ipairs(host:take("raft_append", "n" .. i)) do
        if select(i, ...) and host.repliers[append] then
          last[i] = host:ack(append, (select(i, ...)))
        end
      end
    end
    host:run(0.02)
  end
  return last
end

-- The scripts that the leader's entries name, with "-" for an entry that names none.
local function logged(host)
  local log, list = host.server.log, {}
  for index = math.max(host.server.replication.first, log.base + 1), log:last() do
    table.insert(list, (log:entry_at(index)[6] or { script = "-" }).script)
  end
  return table.concat(list, " ")
end

local function successor(host)
  return (host:take("raft_take_over")[1] or {}).to
end

describe("the first leader of a Raft group", function()
  it("names its script in its first entry, unless a peer runs release 0.19.0", function()
    for ability, expected in pairs({ [{}] = "a.lua", [false] = "-" }) do
      local host = bench.start({ durable = true }, bench.NEW_DISK)
      for i, survey in ipairs(host:await("raft_survey")) do
        host:reply(survey, { term = 0, last = { term = 0, index = 0 },
          ability = i == 2 and {} or ability or nil })
      end
      host:elect()
      assert.equal(expected, logged(host))
    end
  end)
end)

describe("a Raft leader logs its rules", function()
  it("once all running followers have them, and then serves", function()
    local host = leader("b")
    assert.is_true(serve(host, 0.3, READY, OTHER)[1].waits)
    assert.equal("a.lua", logged(host))
    assert.is_nil(serve(host, 0.4, READY, READY)[1].waits)
    assert.same({ "keep", false, rules("b") }, { table.unpack(host.server.log:entry_at(3), 4) })
  end)

  it("without a follower that is silent or stops, but only for a majority", function()
    local host = leader("b")
    serve(host, 0.4, READY)
    assert.equal("a.lua", logged(host))
    serve(host, 0.4, READY)
    assert.equal("a.lua b.lua", logged(host))
    host = leader("b")
    serve(host, 0.2, READY, STOPPING)
    assert.equal("a.lua b.lua", logged(host))
    host = leader("b")
    serve(host, 3, STOPPING, STOPPING)
    assert.equal("a.lua", logged(host))
    assert.matches("a majority, have the same script", host.not_serving)
  end)

  it("by the newest ack of each follower", function()
    local host = leader("b")
    host:run(0.25)
    local appends = host:take("raft_append", "n1")
    host:ack(appends[#appends], READY)
    host:ack(appends[1], OLD)
    assert.equal("b", host.server.replication.peers[1].fingerprint)
  end)

  it("although its script has the name of the one in force", function()
    local host = leader("b", nil, { label = "a.lua" })
    serve(host, 0.3, READY, READY)
    assert.equal("a.lua a.lua", logged(host))
  end)

  it("invariant 17: with its version, if that is higher", function()
    local host = leader("b", nil, { version = 2 })
    serve(host, 0.3, READY, READY)
    assert.same({ "upgrade" }, host.list)
  end)

  it("not before it has applied its whole log, or while its setup runs", function()
    local host = leader("b", { names("a"), entry(1, 1) })
    serve(host, 0.3, BLOCKED, BLOCKED)
    assert.same({ "a.lua" }, { logged(host), successor(host) })
    host = leader("b")
    host.startup.unfinished_inits[coroutine.create(print)] = true
    serve(host, 0.3, READY, READY)
    assert.equal("a.lua", logged(host))
    host.startup.unfinished_inits, host.server.machine.phase = {}, "loading"
    serve(host, 0.3, READY, READY)
    assert.equal("a.lua", logged(host))
  end)

  it("once, even while that entry is not committed", function()
    for name, label in pairs({ b = "b.lua", a = "edited.lua" }) do
      local host, ack = leader(name, nil, { label = label }), { fingerprint = name, match = 2 }
      serve(host, 0.1, ack, ack)
      host.server.replication.is_giving_up = true
      serve(host, 0.4, ack, ack)
      assert.matches("^%S+ " .. label .. "$", logged(host))
    end
  end)

  it("after an edit that leaves `apply` unchanged, also under load", function()
    local host = leader("a", nil, { label = "edited.lua" })
    serve(host, 0, OLD, OLD)
    host:forward(1, "change")
    serve(host, 0.3, OLD, OLD)
    assert.equal("- - edited.lua", logged(host))
    host = leader("a")
    serve(host, 0.3, OLD, OLD)
    assert.equal("-", logged(host))
  end)

  it("not before it knows the rules at the end of its log", function()
    local host = leader("a", { names("a"), names("b") }, { label = "edited.lua", commit = 1 })
    local ack = { fingerprint = "a", match = 2 }
    serve(host, 0.3, ack, ack)
    assert.equal("-", logged(host))
  end)

  it("in a log that names none only once all followers have them", function()
    for ack, expected in pairs({ [OLD] = "- a.lua", [{}] = "-", [false] = "-" }) do
      local host = leader("a", { entry(1, 1) })
      serve(host, 0.8, OLD, ack)
      assert.equal(expected, logged(host))
    end
  end)
end)

describe("a waiting Raft leader", function()
  it("begins by repeating the last rules of its log", function()
    assert.equal("c.lua", logged(leader("b", { names("a"), names("c"), { 1, false } },
      { commit = 1 })))
    assert.equal("c.lua", logged(leader("b", { names("a"), { 1, false }, names("c") },
      { commit = 1 })))
  end)

  it("appends no change and lets no time pass, but confirms reads", function()
    local host = leader("b")
    host.server.machine.schedule:set("due", 0, "7")
    host.server.machine.schedule.ties = "call"
    host:forward(1, "change")
    host:forward(2)
    assert.equal(1, host.server.replication.intake.last_read)
    serve(host, 0.3, STOPPING, STOPPING)
    assert.same({ "a.lua", {} }, { logged(host), host:take("raft_refused") })
  end)

  it("hands over to the follower that is closest to serving, if that is closer", function()
    local blocked = { names("a"), entry(1, 1) }
    for _, case in ipairs({ { "n2", nil, READY, OLD }, { "n2", blocked, READY, OLD },
      { "n1", nil, OLD, READY }, { "n2", blocked, BLOCKED, READY },
      { "n2", blocked, STOPPING, READY },
      { nil, blocked, BLOCKED, STOPPING }, { nil, nil, READY, OTHER } }) do
      local host = leader("b", case[2])
      serve(host, 0.3, case[3], case[4])
      assert.equal(case[1], successor(host))
    end
  end)

  it("asks an unwilling follower again after one election timeout", function()
    local host = leader("b")
    serve(host, 0.2, READY, OLD)
    host:reply(host:take("raft_take_over")[1], {})
    serve(host, 0.4, READY, OLD)
    assert.is_nil(successor(host))
    serve(host, 0.2, READY, OLD)
    assert.equal("n2", successor(host))
  end)

  it("keeps a state that other rules have computed to itself", function()
    for _, stops in ipairs({ false, true }) do
      local host = leader("b", { { 1, false }, names("a") })
      local ack = { fingerprint = "a", lacks = "state", applied = 1 }
      if stops then
        host:deliver("live", "live_stop", {})
      end
      serve(host, 0.2, ack, ack)
      assert.equal(0, host.server.machine.wanted)
    end
  end)

  it("hands over to any follower when it stops, and offers no state", function()
    local host = leader("b", { names("a"), entry(1, 1) })
    serve(host, 0.1, BLOCKED, BLOCKED)
    host:deliver("live", "live_stop", {})
    assert.is_nil(serve(host, 0.2, BLOCKED, BLOCKED)[1].offer)
    assert.equal("n1", successor(host))
  end)
end)

describe("a Raft leader that serves", function()
  local function busy()
    return leader("a", { names("a"), entry(1, 1), entry(1, 2) })
  end

  local function offers(host, ...)
    local last = serve(host, 0.4, ...)
    return { (last[1] or {}).offer or false, (last[2] or {}).offer or false }
  end

  it("invariant 18: refuses for good the change of a server with another script", function()
    local host = busy()
    for _, print in ipairs({ "b", "a" }) do
      host:deliver("n1", "raft_forward", { term = 2, session = 1, floor = 1, fingerprint = print,
        requests = { { 1, 1e12, "first" }, print == "a" and { 2, 1e12, "second" } or nil } })
    end
    serve(host, 0.1, OLD, OLD)
    assert.same({ { 1, 2, "second" }, 2 }, { host.list, #host:take("raft_refused") })
  end)

  it("offers one waiting follower at a time the snapshot that has shortened its log", function()
    local host = busy()
    assert.same({ false, false }, offers(host, BLOCKED, READY))
    host.server.machine:want_snapshot()
    host.server.machine:advance()
    assert.same({ 4, false }, offers(host, BLOCKED, READY))
    assert.same({ false, 4 }, offers(host, { lacks = "state", applied = 4 }, READY))
    host.server.replication.peers[1].snapshot = host.server.log.snapshot
    assert.same({ false, false }, offers(host, { match = false, received = 0 }, READY))
    serve(host, 0.3, false, READY)
    local silent = host.server.replication.peers[1]
    silent.lacks, silent.applied = "state", 1
    assert.same({ false, 4 }, offers(host, false, READY))
  end)

  it("gives its state to a follower that has the script in force, and lacks only that", function()
    local host = leader("b", { names("a"), names("b"), entry(1, 1) })
    assert.same({ false, false }, offers(host, READY, { lacks = "state", applied = 1 }))
    assert.same({ false, false }, offers(host, { fingerprint = "a", lacks = "state", applied = 1 }))
    host.server.machine.reader = true
    assert.same({ false, false }, offers(host, READY, BLOCKED))
    assert.equal(0, host.server.machine.wanted)
    host.server.machine.reader = false
    assert.same({ false, 4 }, offers(host, { fingerprint = "b" }, BLOCKED))
  end)

  it("gives its state to all before it stops as the last, and only then hands over", function()
    local host, whole = busy(), { fingerprint = "b", lacks = "switch", applied = 1 }
    serve(host, 0.1, BLOCKED, BLOCKED)
    host.server.machine.schedule:set("due", 0, "7")
    host:deliver("live", "live_stop", {})
    assert.same({ 4, 4 }, { serve(host, 0.2, BLOCKED, BLOCKED)[1].offer,
      host.server.replication.peers[2].offer })
    assert.same({ { false, 4 }, "-" },
      { offers(host, whole, BLOCKED), logged(host), successor(host) })
    serve(host, 0.1, BLOCKED, whole)
    assert.is_nil(successor(host))
    serve(host, 0.2, whole, whole)
    assert.equal("n1", successor(host))
  end)

  it("gives the state of a snapshot that it has loaded", function()
    local earlier = scripts.start("b")
    scripts.install(earlier, 5, "b")
    local host = leader("b", {}, { earlier = earlier })
    assert.equal(5, host.server.machine.guards.deployment.since)
    assert.same({ 5, false }, offers(host, BLOCKED, BLOCKED))
  end)

  it("gives that up after a second if it has a disk, and stops without a successor", function()
    for has_no_disk, expected in pairs({ [false] = 1, [true] = 0 }) do
      local host = leader("a", { names("a"), entry(1, 1) }, { has_no_disk = has_no_disk })
      serve(host, 0.1, BLOCKED, BLOCKED)
      host:deliver("live", "live_stop", {})
      serve(host, 0.9, BLOCKED, BLOCKED)
      assert.is_true(host.server:is_leader())
      serve(host, 0.3, BLOCKED, BLOCKED)
      assert.same({ expected }, { #host:take("live_stop_ok"), successor(host) })
    end
  end)

  it("then hands over instead if a follower has the state, or its script is still busy", function()
    for pending, first in pairs({ [0] = READY, [100] = BLOCKED }) do
      local host = busy()
      function host.calls.pending() return pending end
      serve(host, 0.1, BLOCKED, BLOCKED)
      host:deliver("live", "live_stop", {})
      serve(host, 1.2, first, BLOCKED)
      assert.equal("n1", successor(host))
    end
  end)

  it("hands over to a follower that serves, and otherwise only when it stops", function()
    local host = busy()
    serve(host, 0.1, BLOCKED, OLD)
    host:deliver("live", "live_stop", {})
    assert.same({ { false, false }, "n2" }, { offers(host, BLOCKED, OLD), successor(host) })
    host = busy()
    host.server.machine.guards.verdict.is_outvoted = true
    serve(host, 0.3, READY, READY)
    assert.is_nil(successor(host))
    serve(host, 2.2, READY, OLD)
    assert.equal("n2", successor(host))
  end)

  it("leaves waiting followers out of a comparison", function()
    local host = busy()
    serve(host, 1.2, { fingerprint = "a", wants_vote = true }, READY)
    assert.same({ "n0", "n1" }, host:take("raft_compare")[1].ids)
  end)
end)

describe("a Raft server that stops after it has lost its majority", function()
  local function stopped(prepare)
    local host = leader("a", { names("a"), entry(1, 1) }, { commit = 1 })
    prepare(host)
    host:forward(1, "uncommitted")
    host:deliver("live", "live_stop", {})
    host:run(0.3)
    assert.equal(4, host.server.log:last())
    return host
  end

  it("drops the entries of its term that it could not commit, from its disk too", function()
    for last, prepare in pairs({ [2] = type, [3] = function(host) serve(host, 0, OLD) end }) do
      local host = stopped(prepare)
      host:run(1)
      assert.same({ last, 0 },
        { scripts.start("a", { earlier = host }).server.log:last(), host.disk.unsynced })
    end
  end)

  it("also does so after an election that nobody has won", function()
    local host = stopped(type)
    host.server:see_term(3)
    host:run(0.1)
    assert.equal(2, host.server.log:last())
  end)

  it("keeps the entries that it has confirmed to a later leader", function()
    local host = stopped(type)
    function host.calls.pending() return 100 end
    scripts.send(host, {}, { term = 3, commit = 1 })
    host:run(0.1)
    assert.equal(4, host.server.log:last())
  end)
end)
