-- A durable server that starts after a crash of another script, or on another service's data.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local commit, disk_of = bench.commit, bench.disk_of

-- Starts a server with the script `code` on the disk of another. `setup` has options of raft.start,
-- and `count`.
local function start(earlier, code, setup)
  setup = setup or {}
  return (bench.start({ durable = true, version = setup.version, name = setup.name,
    apply = setup.apply }, { count = setup.count, stored = earlier and earlier.disk.stored,
    before = function(host)
      host.script, host.code, host.expects_errors = code, code, true
    end }))
end

local function crashed(setup)
  return commit(start(nil, "old", setup), 2)
end

local function waits(host)
  return host.server.machine:why_unavailable() ~= nil
end

local function heartbeat(host, index, committed)
  return host:append({ prev_index = index, prev_term = 1, commit = committed })
end

describe("invariant 18: a Raft server", function()
  it("waits only with another script, after a crash that has left changes", function()
    assert.is_true(waits(start(crashed(), "new")))
    assert.is_false(waits(start(crashed(), "old")))
    assert.is_false(waits(start(start(nil, "old"), "new")))
    local quiet = crashed()
    quiet:run(3)
    quiet:append({ prev_index = 2, prev_term = 1, entries = { { 1, false, 5 } }, commit = 3 })
    assert.is_false(waits(start(quiet, "new")))
  end)

  it("waits for a single change, also one that it has not applied", function()
    local host = start(nil, "old")
    host:append({ entries = bench.entries(1, 1, 1) })
    assert.is_true(waits(start(host, "new")))
  end)

  it("counts an entry as a change once a scheduled operation is due", function()
    for time_us, is_change in pairs({ [999999] = false, [1000000] = true }) do
      local host
      host = start(nil, "old", { apply = function() host.server:schedule("due", 1, "op") end })
      commit(host, 1):run(3)
      host:append({ prev_index = 1, prev_term = 1, entries = { { 1, false, time_us } } })
      assert.equal(is_change, waits(start(host, "new")))
    end
  end)

  it("trusts a version above the data's, of either script", function()
    assert.is_false(waits(start(crashed(), "new", { version = 1 })))
    assert.is_false(waits(start(crashed({ version = 1 }), "new")))
    local upgraded = start(nil, "old", { version = 1 })
    upgraded:append({ entries = { { 1, false, 0, false, 1 } }, commit = 1 })
    upgraded:append({ prev_index = 1, prev_term = 1, entries = bench.entries(1, 1, 1) })
    assert.matches("above 1,",
      start(upgraded, "new", { version = 1 }).server.machine:why_unavailable())
  end)

  it("replays a log that does not say how its last run ended", function()
    local host = bench.host()
    host:open_log(true):merge(0, bench.entries(1, 1, 2))
    assert.is_false(waits(start(host, "new")))
  end)

  it("neither leads, serves nor writes while it waits", function()
    local earlier = crashed()
    local before, host = disk_of(earlier), start(earlier, "new")
    host:note_stop()
    host:run(5)
    assert.same({ {}, before }, { host:take("raft_vote"), disk_of(host) })
    assert.matches("does not serve until a peer", host.not_serving)
    assert.matches("does not serve until a peer", table.concat(host.lines))
    assert.not_matches("applies entries", table.concat(host.lines))
    assert.is_false(host.server.machine:can_read_state())
    local read = host:call(function() return host.server:read() end)
    host:run(0.5)
    assert.matches("does not serve until a peer", read.err.text)
  end)

  it("does not start if it would wait without peers", function()
    local alone = start(nil, "old", { count = 1 })
    alone:elect()
    alone:call(function() alone.server:change(1) end)
    alone:run(0.1)
    assert.matches("does not start, since it crashed", start(alone, "new", { count = 1 }).errors[1])
  end)

  it("asks for a snapshot once its entries are committed, and serves with that", function()
    local earlier = start(nil, "old")
    earlier:append({ entries = bench.entries(1, 1, 2) })
    local host = start(earlier, "new")
    heartbeat(host, 2, 1)
    assert.equal(2, heartbeat(host, 2, 2).match)
    assert.equal(2, heartbeat(host, 2, 2).snapshot_from)
    local read = host:call(function() return host.server:read() end)
    host:run(0.01)
    host:part(2, bench.snapshot_text({ "theirs" }))
    assert.is_nil(host.not_serving)
    host:run(0.1)
    assert.same({ { "theirs" }, false }, { host.list, waits(host) })
    assert.same({ false, 1 }, { read.is_done == true, #host:take("raft_forward") })
    host:append({ prev_index = 2, prev_term = 1, entries = bench.entries(1, 3, 3) })
    assert.is_false(waits(start(host, "new")))
  end)

  it("does not wait for the commit of entries that a leader has replaced", function()
    local earlier = start(nil, "old")
    earlier:append({ entries = bench.entries(1, 1, 3) })
    local host = start(earlier, "new")
    host:append({ term = 2, prev_index = 1, prev_term = 1, entries = { { 2, false } }, commit = 2 })
    assert.equal(2, host:append({ term = 2, prev_index = 2, prev_term = 2 }).snapshot_from)
  end)

  it("does not wait for the commit of later entries that a leader has kept", function()
    local host = start(crashed(), "new")
    host:append({ prev_index = 2, prev_term = 1, entries = bench.entries(1, 3, 4) })
    host:append({ term = 2, prev_index = 3, prev_term = 1, entries = { { 2, false } }, commit = 2 })
    assert.equal(2, host:append({ term = 2, prev_index = 4, prev_term = 2 }).snapshot_from)
  end)

  it("confirms the entries of a new leader that has yet to commit them", function()
    local host = start(crashed(), "new")
    heartbeat(host, 2, 2)
    local ack = host:append({ term = 2, prev_index = 2, prev_term = 1, commit = 1 })
    assert.same({ 2 }, { ack.match, ack.snapshot_from })
  end)

  it("records no stop while an entry of a crash is unapplied, even one without a change", function()
    local earlier = start(nil, "old")
    earlier:append({ entries = { bench.entry(1, 1), { 1, false } } })
    local host = start(earlier, "old")
    heartbeat(host, 2, 1)
    host:note_stop()
    assert.is_true(waits(start(host, "new")))
  end)

  it("keeps the record of a stop when it installs a snapshot", function()
    local host = crashed()
    host:note_stop()
    host:part(5, bench.snapshot_text({}))
    assert.equal(2, table.remove(host.disk.stored:entries("run"))[2].stopped_at)
  end)

  it("records a stop only once it has applied the entries of a crash", function()
    for applied, is_clean in pairs({ [1] = false, [2] = true }) do
      local host = start(crashed(), "old")
      heartbeat(host, 2, applied)
      host.server.machine.failed_saves = 1 -- so it takes no checkpoint
      host:call(function() host.server.machine.guards:try_checkpoint(true) end)
      assert.equal(not is_clean, waits(start(host, "new")))
    end
  end)

  it("records no stop before its forced checkpoint", function()
    local host = crashed()
    host.server.machine.failed_saves = 1
    host:call(function() host.server.machine.guards:try_checkpoint(false) end)
    assert.is_true(waits(start(host, "new")))
  end)

  it("syncs the record of a stop, which covers a later snapshot but no later change", function()
    for _, has_change in ipairs({ false, true }) do
      local host = crashed()
      host:append({ prev_index = 2, prev_term = 1, entries = bench.entries(1, 3, 3) })
      host:append({ prev_index = 3, prev_term = 1, entries = bench.entries(1, 4, 4) })
      host:note_stop()
      assert.equal(0, host.disk.unsynced)
      host:part(5, bench.snapshot_text({}))
      if has_change then -- the leader may have acknowledged it
        host:append({ prev_index = 5, prev_term = 1, entries = bench.entries(1, 6, 6) })
      end
      assert.equal(has_change, waits(start(host, "new")))
    end
  end)

  it("forgets a stop when it starts again", function()
    local stopped = crashed()
    stopped:note_stop()
    assert.is_true(waits(start(start(stopped, "old"), "new")))
  end)
end)

describe("invariant 19: a Raft server", function()
  local function refusal(earlier, code, name)
    return start(earlier, code, { name = name }).errors[1]
  end

  it("starts on named data only under that name", function()
    local host = start(nil, "old", { name = "a" })
    assert.matches('service "a", and this script is "b"', refusal(host, "old", "b"))
    assert.matches("this script has no name", refusal(host, "old"))
    assert.is_nil(refusal(host, "new", "a"))
  end)

  it("also starts with the script from before the name", function()
    local function used(host)
      host:run(1.1)
      return host
    end
    local named = used(start(used(start(nil, "old")), "new", { name = "a" }))
    assert.truthy(refusal(named, "other"))
    assert.is_nil(refusal(used(start(named, "newer", { name = "a" })), "old"))
  end)
end)

describe("invariant 19: a Raft server with a new disk", function()
  -- Starts a server of the service "a". Its peers answer its survey with a service and a term.
  local function join(theirs, term, setup)
    setup = setup or {}
    local host, server = bench.start({ durable = not setup.has_no_disk, name = "a" },
      bench.NEW_DISK)
    server.log.is_copy = setup.is_copy
    server.rejoin:begin()
    function host.answer(service)
      for _, request in ipairs(host:await("raft_survey")) do
        host:reply(request, { term = term, last = { term = term, index = 0 }, is_whole = true,
          service = service })
      end
    end
    host.answer(theirs)
    return host, server
  end

  local function owner(host)
    return table.remove(host.disk.stored:entries("service"))[2].name
  end

  it("joins peers of its own service, or without a name", function()
    assert.truthy(select(2, join("a", 0)).log.vote_barrier)
    assert.truthy(select(2, join(nil, 0)).log.vote_barrier)
  end)

  it("neither joins nor serves until its peers run its service", function()
    local host, server = join("b", 0)
    assert.is_false(server.log.vote_barrier)
    assert.matches('runs the service "a", but n1 runs "b"', host.not_serving)
    host:run(0.4)
    assert.same({}, host:take("raft_survey")) -- it asks again after an election timeout
    host.answer("a")
    assert.truthy(server.log.vote_barrier)
    assert.is_false(waits(host))
  end)

  it("gives its log to the other service only if that has a leader's entries to send", function()
    assert.equal("b", owner(join("b", 1)))
    assert.equal("a", owner(join("b", 0)))
    assert.equal("a", owner(join("b", 1, { is_copy = true })))
    assert.matches("runs the service", join("b", 1, { has_no_disk = true }).not_serving)
  end)

  it("records that only once", function()
    local host = join("b", 1)
    local before = disk_of(host)
    host.sent = {}
    host.answer("b")
    assert.equal(before, disk_of(host))
  end)
end)
