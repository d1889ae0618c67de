-- A server whose `apply` is not the one in force. On the fake node, a fingerprint is a letter.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local scripts = dofile("tests/lua/hearsay/raft/units/scripts.lua")
local votes = dofile("tests/lua/hearsay/raft/units/votes.lua")

local entry, start, send, names, snapshot =
  bench.entry, scripts.start, scripts.send, scripts.names, scripts.snapshot

local function heartbeat(host, fields)
  return send(host, {}, fields)
end

-- A follower with the script "b", in a group whose `apply` is "a".
local function waiting(entries, setup)
  local host = start("b", setup)
  send(host, { names("a"), table.unpack(entries or {}) })
  return host
end

describe("invariant 18: a Raft follower with another `apply`", function()
  it("stores a change, but does not apply it", function()
    local host = waiting()
    assert.same({ "switch", 1 }, { heartbeat(host).lacks, heartbeat(host).applied })
    local ack = send(host, { { 1, false }, entry(1, 1), { 1, false } })
    assert.same({ 4, "state", 2, "b" }, { ack.match, ack.lacks, ack.applied, ack.fingerprint })
    assert.same({ {}, false }, { host.list, host.server.machine.timer })
  end)

  it("applies the changes after the switch to its script, and none after the next", function()
    local host = waiting({ names("b"), entry(1, 1) })
    local ack = heartbeat(host)
    assert.same({ { 1 } }, { host.list, ack.lacks, ack.applied, host.latest("wait").ids })
    assert.same({ 1, 1, 2 }, { host:count("node waits until"), host:count("and serves"),
      #host.declared.wait })
    send(host, { names("a"), entry(1, 2), names("b"), entry(1, 3) })
    assert.same({ { 1 }, host.node.ids }, { host.list, host.latest("wait").ids })
  end)

  it("leaves the `upgrade` of another script to that script, even if it has served", function()
    local host = start("a", { version = 2 })
    send(host, { names("a"), names("b", 1) })
    assert.same({ {}, "state" }, { host.list, heartbeat(host).lacks })
  end)

  it("is blocked once a scheduled operation is due, unless the entry names rules", function()
    local host = start("b")
    scripts.install(host, 1, "a", '"schedule":[["due",50,1,"7"]]')
    send(host, { { 1, false, 49, "keep" }, names("a", nil, 50) })
    assert.equal("switch", heartbeat(host).lacks)
    assert.equal("state", send(host, { { 1, false, 50, "keep" } }).lacks)

    host = start("b")
    scripts.install(host, 1, "a", '"schedule":[["due",50,1,"7"]]')
    send(host, { names("b", nil, 60) })
    assert.same({}, host.list)
    send(host, { { 1, false, 60, "keep" } })
    assert.same({ 7 }, host.list)
  end)

  it("runs no other script's `upgrade`", function()
    for _, upgrade in ipairs({ names("c", 1), { 1, false, 0, "keep", 1 } }) do
      local host = waiting({ upgrade }, { version = 1 })
      assert.same({ "state", {} }, { heartbeat(host).lacks, host.list })
    end
    local host = start("a", { version = 1 })
    send(host, { names("a"), names("c", 1) })
    assert.matches("that of c.lua", host:read().err.text)
  end)

  it("runs a corrected `upgrade` only where the first has failed", function()
    local failed = waiting({ names("b", 1) }, { version = 1, upgrade = error })
    assert.matches("`upgrade` failed", failed.not_serving)
    local host = start("c", { version = 1, earlier = failed })
    assert.same({ "switch", { "upgrade" } },
      { heartbeat(host) and heartbeat(host).lacks, host.list })
  end)

  it("takes no snapshot, unless it has applied changes since the last", function()
    local host = waiting({ { 1, false }, { 1, false } }, { snapshot = 1 })
    host:run(3)
    assert.equal(0, host.server.log.snapshot.index)
    host = start("a")
    send(host, { names("a"), entry(1, 1), names("b"), entry(1, 2) })
    host:run(3)
    host = start("b", { earlier = host })
    heartbeat(host)
    assert.same({ 1, 2 }, host.list)
  end)

  it("waits from its start, even without a snapshot", function()
    assert.is_true(start("b", { earlier = waiting() }).server.machine.guards:is_waiting())
  end)

  it("takes no part in comparisons, and asks for none", function()
    local host = start("b", { earlier = waiting() })
    assert.same({}, { heartbeat(host).wants_vote, votes.hold(host) })
  end)

  it("names its script only after its setup", function()
    local host = waiting()
    host.startup.unfinished_inits[coroutine.create(print)] = true
    assert.is_nil(heartbeat(host).fingerprint)
  end)

  it("refuses rules that are malformed", function()
    for _, rules in ipairs({ 5, { script = "a" }, { fingerprint = "a" } }) do
      local _, call = start("a"):append({ entries = { { 1, false, 0, "keep", false, rules } } })
      assert.equal(12, call.err.code)
    end
  end)

  it("stops without waiting for entries that it cannot apply", function()
    local host = waiting({ entry(1, 1) })
    host:deliver("live", "live_stop", {})
    assert.same({ 1, true }, { #host:await("live_stop_ok"), heartbeat(host).is_stopping })
  end)
end)

describe("a Raft server without a leader", function()
  it("stops at once only if it cannot serve anyway", function()
    local halted = start("a")
    halted.server.machine:halt("has stopped")
    halted:deliver("live", "live_stop", {})
    assert.equal(1, #halted:await("live_stop_ok"))
    for name, replies in pairs({ a = 0, b = 1 }) do
      local host = start(name, { earlier = waiting() })
      host:deliver("live", "live_stop", {})
      host:run(0.1)
      assert.equal(replies, #host:take("live_stop_ok"))
    end
  end)
end)

describe("a request at a waiting Raft server", function()
  it("tells a real client why, but not the script's name", function()
    local host = waiting()
    host.calls.is_live = true
    assert.matches("^this node waits for a deployment;", host:change(1).err.text)
  end)

  it("is refused at once while the leader serves", function()
    local err = waiting():change(1).err
    assert.equal(11, err.code)
    assert.matches("waits until all running nodes have its script.*that of a.lua$", err.text)
    assert.matches("waits until all running nodes have", waiting({ entry(1, 1) }):read().err.text)
  end)

  it("waits for the switch while the leader waits too, but not beyond a deadline", function()
    local host = waiting()
    heartbeat(host, { waits = true })
    heartbeat(host, { stamp = false })
    local late = host:read()
    host:run(0.8)
    local change = host:change(1)
    assert.is_nil(late.is_done)
    host:run(0.15)
    assert.matches("have the same script. No node serves", late.err.text)
    send(host, { names("b") }, { waits = true })
    host:run(0.02)
    assert.same({ "b" }, { host:take("raft_forward")[1].fingerprint, change.is_done })
  end)

  it("waits however long it takes if on_init has sent it, which then delays no switch", function()
    local host = waiting()
    local read = host:call(function()
      host.startup.unfinished_inits[coroutine.running()] = true
      return host.server:read()
    end)
    host:run(2)
    assert.same({ "b" }, { heartbeat(host).fingerprint, read.is_done })
  end)
end)

describe("the status of a waiting Raft server", function()
  local function after(host, seconds, fields)
    for _ = 1, seconds do
      heartbeat(host, fields)
      host:run(1)
    end
    return host
  end

  it("has a note and no problem, and leaves the clients to the others", function()
    local host = start("b", { election = 1.5 })
    send(host, { names("b"), entry(1, 1) })
    assert.is_false(host.latest("lag").is_behind)
    send(host, { names("a"), entry(1, 2) })
    host.shortages = 1
    after(host, 12)
    assert.matches("^raft: this node waits until all", host.latest("note").text)
    assert.same({ true, {}, 0 },
      { host.latest("lag").is_behind, host.problems, host:count("lags"), host.not_serving })
    assert.same({}, after(waiting({ entry(1, 1) }), 1).problems)
  end)

  it("notes the last rules of its log, or that it lacks only the state", function()
    for name, note in pairs({ c = "that of c.lua$", b = "leader's state.* changes of a.lua$" }) do
      assert.matches(note, after(waiting({ entry(1, 1), names(name) }), 1).latest("note").text)
    end
    local host = after(waiting(), 1)
    host.server.machine:halt("has stopped")
    assert.is_nil(after(host, 1).latest("note").text)
  end)

  it("names the script that it needs if no node serves", function()
    local host = after(waiting({ entry(1, 1) }, { election = 1.5 }), 8, { waits = true })
    assert.matches("^raft: this node has entries.*Run a.lua on this node", host.not_serving)
    assert.matches("Run a.lua", scripts.refusal(host))
  end)

  it("blames no script if it lacks only a leader, or can serve", function()
    local host = waiting(nil, { election = 0.5 })
    host:run(4)
    assert.matches("no majority answers", host.not_serving)
    assert.matches("waits until all running nodes have", scripts.refusal(host))
    host = start("a", { election = 1.5 })
    assert.is_nil(after(host, 8, { waits = true }).not_serving)
  end)
end)

describe("the offer of a snapshot", function()
  it("stays wanted while the follower's own snapshot is no newer", function()
    local host = waiting({ names("b"), entry(1, 1), entry(1, 2), names("a") })
    host:call(function() host.server.machine:write_snapshot(false) end)
    host:run(0.1)
    host.server.follower.snapshot_from = 5
    assert.equal(5, heartbeat(host, {}).snapshot_from)
  end)

  it("lapses once the follower has a newer snapshot of its own", function()
    local host = waiting({ names("b"), entry(1, 1), entry(1, 2), names("a") })
    host.server.follower.snapshot_from = 3
    host:call(function() host.server.machine:write_snapshot(false) end)
    host:run(0.1)
    scripts.install(host, 4, "b", nil, { 1, 2 })
    assert.same({ 5, 5 }, { host.server.log.snapshot.index, host.server.log:last() })
  end)

  it("commits the entries that the snapshot covers", function()
    local host = waiting()
    send(host, { entry(1, 1), entry(1, 2), entry(1, 3) }, { commit = 1 })
    heartbeat(host, { commit = 1, offer = 3 })
    scripts.install(host, 3, "a")
    assert.same({ 3, 4 }, { host.server.commit, host.server.log:last() })
  end)

  it("is taken by a waiting follower, which keeps its later entries and its commit", function()
    local host = waiting({ entry(1, 1), entry(1, 2), names("b"), entry(1, 3) })
    assert.is_nil(heartbeat(host, { offer = 1 }).snapshot_from)
    assert.equal(3, heartbeat(host, { offer = 3 }).snapshot_from)
    host.server.machine.guards.history.applied = 5
    host:append({ prev_index = 3, prev_term = 1, part = snapshot("a", nil, { 1, 2 }) })
    assert.same({ { 1, 2, 3 }, 3, 0 }, { host.list, host.server.log.base, host:count("warning") })
  end)

  it("is ignored by a follower that serves, or that is loading one", function()
    local host = start("a")
    assert.is_nil(send(host, { names("a") }, { offer = 9 }).snapshot_from)
    host = start("b")
    scripts.install(host, 5, "a", nil, { ("x"):rep(600000) })
    local ack = heartbeat(host, { offer = 9 })
    assert.same({ "state", 5 }, { ack.lacks, ack.applied, ack.snapshot_from })
  end)
end)

describe("a Raft server that cannot apply its whole log", function()
  -- It has applied entry 1, and entry 2 is a change of "a" that may not be committed.
  local function candidate(last)
    local host = waiting(nil, { election = 0.5 })
    send(host, { entry(1, 1), last }, { commit = 1 })
    return host
  end

  local function stands(host, ability)
    host:reply(host:await("raft_survey")[1], { ability = ability })
    host:run(0.3)
    return host:take("raft_vote")[1] ~= nil
  end

  it("stands for election only for a peer that can", function()
    assert.is_true(stands(candidate(), { fingerprint = "a", applied = 0 }))
    assert.is_true(stands(candidate(), { fingerprint = "b", applied = 2 }))
    assert.is_false(stands(candidate(), { fingerprint = "b", applied = 1 }))
    assert.is_false(stands(candidate(), nil))
    assert.is_false(stands(candidate({ 1, false, 9 }),
      { fingerprint = "b", applied = 2, due_us = 9 }))
  end)

  it("asks again after an election timeout, and ignores a peer that is silent", function()
    local host = candidate()
    assert.is_true(stands(host, { fingerprint = "a", applied = 0 }))
    host:run(0.3)
    host:take("raft_vote")
    host:run(2)
    assert.same({}, host:take("raft_vote"))
  end)

  it("follows the rules in the entries that it has not applied", function()
    local host = start("a", { election = 0.5 })
    send(host, { names("a"), names("b"), entry(1, 1) }, { commit = 1 })
    assert.is_false(stands(host, { fingerprint = "a", applied = 1 }))
    assert.is_true(stands(host, { fingerprint = "b", applied = 1 }))
  end)

  it("tells its peers what it can apply", function()
    local host = start("b")
    scripts.install(host, 4, "a", '"schedule":[["due",50,1,"7"]]')
    assert.same({ fingerprint = "b", applied = 4, due_us = 50 },
      host:deliver("n1", "raft_survey", {}).result.ability)
  end)
end)

describe("a Raft log in which release 0.19.0 has crashed", function()
  local function crashed(run, setup, entries)
    local old = start("a")
    scripts.install(old, 1, nil, '"schedule":[["due",50,1,"7"]]')
    send(old, entries or { entry(1, 1) }, { commit = 1 })
    old.disk.stored:append("run", run)
    setup = setup or {}
    setup.earlier, setup.election = old, 0.5
    return start("a", setup)
  end

  local function waits(host)
    return host.server.machine.guards:is_waiting()
  end

  local OTHER = { code = "other", version = 0 }

  it("is held back only from another script of the data's version, and for a change", function()
    assert.is_true(waits(crashed(OTHER)))
    assert.is_true(waits(crashed({ code = "other", version = 0, stopped_at = 0 })))
    assert.is_true(waits(crashed(OTHER, nil, { { 1, false, 50 } })))
    assert.is_false(waits(crashed(OTHER, nil, { { 1, false, 49 } })))
    assert.is_false(waits(crashed(OTHER, { version = 1 })))
    for _, run in ipairs({ { code = "code", version = 0 }, { code = "other", version = 1 },
      { code = "other", version = 0, stopped_at = 2 } }) do
      local host = crashed(run)
      host:append({ prev_index = 2, prev_term = 1, entries = { entry(1, 2) } })
      local again = start("a", { earlier = host })
      assert.same({ false, false, 1 }, { waits(host), waits(again), host.disk.stored:last("run") })
    end
  end)

  it("keeps the server from leading, also after a restart", function()
    local host = start("a", { earlier = crashed(OTHER), election = 0.5 })
    host:run(4)
    assert.same({ {}, 1 }, { host:take("raft_vote"), host:count("waits for the leader's state") })
    assert.matches("Run the script that crashed under release 0.19.0", host.not_serving)
    send(host, {})
    assert.same({ {}, true }, { host.list, waits(host) })
  end)

  it("gives way to the state of a leader that has committed an entry of its own", function()
    local host = crashed(OTHER)
    send(host, {}, { term = 2, commit = 2 })
    host.server.machine:advance()
    assert.same({ {} }, { host.list, heartbeat(host, { term = 2 }).snapshot_from })
    send(host, { { 2, false } }, { term = 2 })
    host.server.follower.leader_commit = 2
    assert.is_nil(heartbeat(host, { term = 2 }).snapshot_from)
    assert.equal(3, heartbeat(host, { term = 2 }).snapshot_from)
    host:append({ term = 2, prev_index = 3, prev_term = 2, part = snapshot(nil, nil, { 5 }) })
    assert.same({ { 5 }, false, 1 }, { host.list, waits(host), host.disk.stored:last("run") })
  end)
end)
