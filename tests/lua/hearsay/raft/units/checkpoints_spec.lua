-- The snapshots that a durable server takes although its log is short.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local commit = bench.commit

local function start(earlier)
  local host, server = bench.start({ durable = true, election = 1e4 },
    { stored = earlier and earlier.disk.stored })
  return host, server.machine.guards.checkpoints
end

local function saved(host)
  return host.server.log.snapshot.index
end

describe("a Raft server takes a checkpoint", function()
  it("once the changes pause, syncs it, and keeps the entries in memory", function()
    local host = start()
    for last = 1, 3 do
      commit(host, last):run(1)
    end
    assert.equal(0, saved(host))
    host:run(1)
    assert.same({ 3, 0, 0 }, { saved(host), host.disk.unsynced, host.server.log.base })
    assert.same({ 1, 2, 3 }, start(host).list)
  end)

  it("without putting off the next regular snapshot", function()
    local host = commit(bench.start({ durable = true, election = 1e4, snapshot = 3 }), 2)
    host:run(2)
    commit(host, 3)
    assert.same({ 3, 3 }, { saved(host), host.server.log.base })
  end)

  it("only if it has a disk", function()
    local host = commit(bench.start({ election = 1e4 }), 1)
    host:run(3)
    assert.equal(0, saved(host))
  end)

  it("only for a change that its snapshot lacks", function()
    local host, checkpoints = start()
    commit(host, 1):run(2)
    host:append({ prev_index = 1, prev_term = 1, entries = { { 1, false } }, commit = 2 })
    assert.equal(2, host.server.machine.applied)
    assert.is_false(checkpoints:is_needed())
    host.node.spawn = error
    host:run(2)
    assert.equal(1, saved(host))
  end)

  it("not for changes that an older snapshot of the leader has undone", function()
    local host, checkpoints = start(commit(start(), 5))
    host:append({ term = 2, prev_index = 5, prev_term = 1, commit = 5 })
    host:append({ term = 3, prev_index = 2, prev_term = 1, entries = { bench.entry(3, 30) } })
    host:part(2, bench.snapshot_text({ 1, 2 }), 0, nil, 3)
    assert.same({ 5, 2, false }, { checkpoints.changed, saved(host), checkpoints:is_needed() })
  end)

  it("for the entries of a log that does not name its script", function()
    local earlier = bench.host()
    earlier:open_log(true):merge(0, bench.entries(1, 1, 2))
    local host = commit(start(earlier), 2)
    host:run(3)
    assert.equal(2, saved(host))
  end)

  local OBSTACLES = {
    ["a change may be lost"] = function(host)
      host.server.machine.guards.history.doubt = "a test"
    end,
    ["it is outvoted"] = function(host) host.server.machine.guards.verdict.is_outvoted = true end,
    ["the script's init runs"] = function(host) host.startup.unfinished_inits[1] = true end,
    ["its machine has stopped"] = function(host) host.server.machine:halt("stops") end,
    ["snapshots fail"] = function(host) host.server.machine.failed_saves = 1 end,
    ["its disk fails"] = function(host) host.server.log.failure = "full" end,
    ["it runs without its group"] = function(host) host.server.log.membership.left_in = 1 end,
  }
  for what, obstruct in pairs(OBSTACLES) do
    it("not while " .. what, function()
      local host, checkpoints = start()
      obstruct(commit(host, 1))
      assert.is_false(checkpoints:is_needed())
      host:call(checkpoints.take, checkpoints)
      assert.equal(0, saved(host))
    end)
  end

  it("not while another task reads the state", function()
    local host = commit(start(), 1)
    host.server.machine.reader = true
    host:run(3)
    assert.equal(0, saved(host))
  end)

  it("as often as its budget allows, of which idle time saves no more than a minute", function()
    for idle, affordable in pairs({ [0] = 3, [1000] = 4 }) do
      local host = start()
      host.time, host.list = idle, { ("x"):rep(400000) } -- 20 s of the budget
      host:run()
      for last = 1, 5 do
        commit(host, last):run(2)
      end
      assert.equal(affordable, saved(host))
      host:run(15)
      assert.equal(5, saved(host))
    end
  end)
end)

describe("a durable Raft server that is about to stop", function()
  -- A follower without a budget for checkpoints. It has stored some entries, and applied the first.
  local function follower(last)
    local host, checkpoints = start()
    host:append({ entries = bench.entries(1, 1, last), commit = 1 })
    checkpoints.paid_at = math.huge
    return host, checkpoints
  end

  -- Keeps the server from ending until the result is called.
  local function keep_busy(host)
    local pending = 100
    function host.calls.pending() return pending end
    return function() pending = 0 end
  end

  local function stop(host)
    host:deliver("live", "live_stop", {})
  end

  -- Returns the index of the snapshot after a moment, and whether the server has agreed to stop.
  local function outcome(host)
    host:run(0.01)
    return { saved(host), host:take("live_stop_ok")[1] ~= nil }
  end

  it("saves every entry that it has acked whatever that costs, and acks no more", function()
    local host = follower(2)
    stop(host)
    assert.same({ 0, false }, outcome(host))
    assert.equal(2, host:append({ entries = bench.entries(1, 1, 3), commit = 3 }).match)
    assert.same({ 2, true }, outcome(host))
  end)

  it("still takes entries while a request of its own is open", function()
    local host = follower(2)
    host:change("own")
    stop(host)
    assert.equal(3, host:append({ entries = bench.entries(1, 1, 3) }).match)
  end)

  it("saves again if its log has grown while the script was busy", function()
    local host = follower(2)
    local finish = keep_busy(host)
    stop(host)
    host:append({ entries = bench.entries(1, 1, 3), commit = 2 })
    assert.same({ 2, false }, outcome(host))
    assert.same({ 2, false }, outcome(commit(host, 3)))
    finish()
    assert.same({ 3, true }, outcome(host))
  end)

  it("goes on saving meanwhile as far as its budget allows", function()
    local host, checkpoints = follower(1)
    keep_busy(host)
    stop(host)
    assert.same({ 1, false }, outcome(host))
    checkpoints.paid_at = 0
    assert.same({ 2, false }, outcome(commit(host, 2)))
  end)

  it("waits for a task that reads the state", function()
    local host = follower(1)
    host.server.machine.reader = true
    stop(host)
    assert.same({ 0, false }, outcome(host))
    host.server.machine.reader = false
    assert.same({ 1, true }, outcome(host))
  end)

  it("does not wait for entries that it cannot expect to apply", function()
    local host = follower(3)
    host.server:see_term(2)
    stop(host)
    assert.same({ 1, false }, outcome(host))

    host = follower(3)
    host.server.machine:halt("stops")
    stop(host)
    assert.same({ 0, true }, outcome(host))

    host = follower(3)
    keep_busy(host)
    stop(host)
    host:append({ term = 2, prev_index = 1, prev_term = 1, entries = { bench.entry(2, 30) },
      commit = 2 })
    assert.same({ 2, false }, outcome(host))
  end)

  it("stamps its log at once, so that a backup of a moment ago is known as a copy", function()
    local host = follower(1)
    host:run(0.01)
    host:append({ prev_index = 1, prev_term = 1, entries = { { 1, false } }, commit = 2 })
    local before = host.stamp_file:committed("stamp")
    stop(host)
    assert.same({ 2, true }, outcome(host))
    assert.same({ before + 1, 0 }, { host.stamp_file:committed("stamp"), host.disk.unsynced })
  end)

  it("saves although `load` has lost data, since a corrected script needs the state", function()
    local host, checkpoints = follower(1)
    host.server.machine.guards.rescue.checked.altered = 0
    assert.is_false(checkpoints:is_needed())
    stop(host)
    assert.same({ 1, true }, outcome(host))
  end)

  it("saves if it is alone, too", function()
    local host = bench.leader({ durable = true }, { count = 1 })
    host:change("a")
    host:run(0.1)
    local pending = 6
    function host.calls.pending() return pending end
    stop(host)
    assert.same({ host.server.log:last(), false }, outcome(host))
    pending = 5 -- only the timer of its rounds is left
    assert.same({ host.server.log:last(), true }, outcome(host))
  end)

  it("differs from one without a disk, which agrees at once and takes further entries", function()
    local host = bench.follower()
    host:append({ entries = bench.entries(1, 1, 1) })
    stop(host)
    assert.equal(1, #host:take("live_stop_ok"))
    assert.equal(2, host:append({ entries = bench.entries(1, 1, 2) }).match)
  end)
end)
