-- A durable server that restarts with another script, or with other ids.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local commit, disk_of = bench.commit, bench.disk_of

local scripts = 0

-- Starts a server on the disk of another. Its `apply` raises for the operations in `setup.unknown`.
-- Its script is a new one, unless `setup.script` names it.
local function start(earlier, setup)
  setup = setup or {}
  return bench.start({ durable = true, snapshot = setup.snapshot }, { count = setup.count,
    stored = earlier and earlier.disk.stored, before = function(host, options)
      host.expects_errors, host.unknown = true, setup.unknown or {}
      host.node.id, host.cluster.is_first_start = setup.id or "n0", not setup.is_new
      scripts = scripts + 1
      host.script = setup.script or "script " .. scripts
      host.cluster.earlier_count = setup.earlier_count
      function options.apply(value)
        if host.unknown[value] then
          error(host.unknown[value], 0)
        end
        table.insert(host.list, value)
      end
    end })
end

local NO_2 = { unknown = { [2] = "till.lua:9: no refunds" } }

describe("Raft's replay", function()
  it("accepts an error that the entry has always raised", function()
    local host = commit(start(commit(start(nil, NO_2), 3), NO_2), 3)
    host:run(1.1)
    assert.same({ { 1, 3 }, {}, {} }, { host.list, host.errors, host.health })
    assert.equal(1, host.disk.stored:count("applied"))
  end)

  it("does not record an entry as applied while it cannot record its error", function()
    local host = start(nil, NO_2)
    host:append({ entries = bench.entries(1, 1, 3) })
    host.disk.failures.append = "full"
    assert.is_nil(commit(host, 3).disk.stored:committed("applied"))
    host.disk.failures.append = nil
    host:run(1.1)
    host = commit(start(host, NO_2), 3)
    assert.same({ { 1, 3 }, 0 }, { host.list, host:count("warning") })
  end)

  it("only reports a new error while the server runs", function()
    local host = commit(start(), 3)
    host.unknown = NO_2.unknown
    host.server.machine:stop("not enough memory", 3)
    host:run(2.1)
    assert.is_true(host.server.machine:is_usable())
    assert.equal(1, host:count("warning raft: entry 2 was applied without an error"))
  end)

  it("stops at a new error during on_init, and is not healthy if it stays", function()
    local host = commit(start(nil, { script = "a" }), 3)
    for _ = 1, 2 do
      host = start(host, { script = "a", unknown = NO_2.unknown })
      host.startup.unfinished_inits = { task = true }
      commit(host, 3):run(1.1)
      assert.matches("entry 2: .*setup may not have ended", host.server.machine:why_unavailable())
      host.startup.unfinished_inits = {}
      host:run(2)
      assert.matches("entry 2 .*may lack changes", host.health[1])
    end
  end)

  it("is not healthy after a new error of another script, and only warns for the same", function()
    for script, problems in pairs({ a = 0, b = 1 }) do
      local host = start(commit(start(nil, { script = "a" }), 3),
        { script = script, unknown = NO_2.unknown })
      commit(commit(host, 1), 3):run(1.1)
      assert.same({ problems, 1 }, { #host.health, host:count("warning raft: entry 2 was") })
      assert.same({ current = script, earlier = {}, shift = 0 },
        table.remove(host.disk.stored:entries("scripts"))[2])
    end
  end)

  it("takes an error in an entry that it has never applied for that entry's result", function()
    local host = commit(start(commit(start(), 1), NO_2), 2)
    host:run(1.1)
    assert.same({ {}, 0 }, { host.health, host:count("warning") })
  end)

  it("forgets an error once the entry has been applied without one", function()
    local host = commit(start(commit(start(nil, NO_2), 3)), 3)
    assert.same({ 0, {} }, { host:count("warning"),
      host:require("hearsay.raft.guards.history").read(host.disk, 3).errors })
  end)

  it("warns of a new error in the last entry that it has applied", function()
    local host = commit(start(commit(start(), 2), NO_2), 2)
    assert.equal(1, host:count("warning raft: entry 2 was applied without an error"))
  end)

  it("records its script and each error once", function()
    local host = commit(commit(start(nil, NO_2), 2), 3)
    assert.same({ 0, 0 }, { host.disk.stored:last("scripts"), host.disk.stored:last("applied") })
  end)

  it("restarts the watchdog for each record", function()
    local host, slices = start(), 0
    local history = host.server.machine.guards.history
    function host.calls.next_slice() slices = slices + 1 end
    history:note(9, 1, "bad")
    history:save(0)
    history:drop_to(0)
    assert.equal(2, slices)
  end)

  it("starts, but is not healthy, if a log does not name its script", function()
    local first = start()
    first:append({ entries = bench.entries(1, 1, 3) })
    first.disk.stored:commit("applied", 3)
    local host = commit(start(first, NO_2), 3)
    host:run(1.1)
    assert.same({ 1, 3 }, host.list)
    assert.matches("entry 2 .*If you have changed the script", host.health[1])
  end)

  it("stays failed up to the same entry, if a retry fails earlier", function()
    local host, server = start()
    local machine = server.machine
    machine.failed_at, machine.apply = 9, error
    commit(host, 1)
    assert.same({ "stopped", 9 }, { machine.phase, machine.failed_at })
    machine.phase, machine.idle_polls = "applying", 99
    machine:poll()
    assert.same({ "stopped", 9 }, { machine.phase, machine.failed_at })
  end)

  it("ends with the log", function()
    local first = commit(start(), 3)
    first.disk.stored:commit("applied", 9)
    assert.equal(3, start(first).server.machine.guards.history.applied)
  end)

  it("leaves the syncs of snapshots and after failures in place", function()
    local host, server = start()
    commit(host, 1)
    server.log.snapshots:begin(1, 1, 0)
    server.log.snapshots:add("piece")
    assert.equal(0, commit(host, 1).disk.unsynced)
    server.log.failure = "full"
    assert.is_false(commit(host, 1).server.log.failure)
  end)

  it("needs no sync of its own", function()
    local host = start()
    host:append({ entries = bench.entries(1, 1, 3) })
    host.disk.sync_seconds = 1
    assert.equal(3, host:append({ commit = 3 }).match)
    assert.equal(3, host.disk.stored:committed("applied"))
  end)

  it("forgets the errors that a snapshot covers, and keeps the later ones", function()
    local setup = { snapshot = 3, unknown = { [1] = "bad", [3] = "bad", [4] = "bad" } }
    local host = commit(commit(start(nil, setup), 3), 4)
    host.server.machine.guards.history:drop_to(3)
    assert.same({ [4] = 1 }, host.server.machine.guards.history.errors)
    host = start(host, setup)
    assert.same({ { [4] = 1 }, {} }, { host.server.machine.guards.history.errors, host.errors })
  end)
end)

describe("Raft's memory of its group", function()
  local function alone(earlier, snapshot)
    local host = start(earlier, { count = 1, snapshot = snapshot })
    host:run(1.1)
    return host
  end

  local function write(host)
    local call = host:change(9)
    host:run(0.1)
    assert.is_true(call.result)
    return host
  end

  it("warns at each start without a majority of the ids", function()
    local host = alone(alone(commit(start(), 2)))
    assert.equal(1, host:count("warning raft: this node runs without a majority of its group"))
    assert.matches("^raft: .*%(n1 n2 n0%)", host.health[1])
    assert.equal(1, #start(start(nil, { count = 4 }), { count = 2 }).health)
  end)

  it("records how far it has applied its log alone, once it has taken a write", function()
    local machine = write(alone(commit(start(), 2))).server.machine
    assert.equal(machine.applied, machine.guards.history.applied)
  end)

  it("invariant 15: refuses to return after a write, also one in a snapshot", function()
    for _, snapshot in ipairs({ 1, 1000 }) do
      local apart = alone(write(alone(commit(start(), 2), snapshot)))
      assert.equal(snapshot == 1, apart.server.log.snapshot.index > 0)
      local before = disk_of(apart)
      local host = start(apart)
      assert.matches("n0 took writes.*Either discard.*Or discard", host.errors[1])
      assert.equal(before, disk_of(host))
    end
  end)

  it("invariant 15: drops its own entries and commits when it returns without a write", function()
    local first = start()
    first:append({ entries = bench.entries(1, 1, 3), commit = 2 })
    local host, server = start(alone(alone(first, 1), 1))
    assert.same({ 3, 2, {}, {} },
      { server.log:last(), server.machine.guards.history.applied, host.errors, host.health })
    assert.is_true(server.rejoin:has_recovered())
    host:append({ term = 5, prev_index = 3, prev_term = 1, entries = bench.entries(5, 4, 4) })
    assert.same({}, start(host).errors)
  end)

  it("takes the group from the host if its log names none, and only then", function()
    local old = bench.host()
    local log = old:open_log(true)
    log:set_term(1, false)
    log:merge(0, bench.entries(1, 1, 2))
    local host = start(old, { count = 1, earlier_count = 3 })
    host:run(1.1)
    assert.matches("without a majority of its group %(n0 n1 n2%)", host.health[1])
    assert.matches("n0 took writes", start(write(host)).errors[1])
    assert.same({}, start(alone(), { count = 1, earlier_count = 3 }).health)
  end)

  it("still has to join if it had not before it ran alone", function()
    local new = start(nil, { is_new = true })
    assert.is_false(start(alone(alone(new))).server.log.vote_barrier)
  end)

  it("accepts the log of another server that took writes", function()
    local host = start(write(alone(commit(start(), 2))), { id = "n1" })
    local last = host.server.log:last()
    host:append({ from = "n2", term = 9, prev_index = last, commit = last,
      prev_term = host.server.log:term_at(last) })
    assert.same({ { 1, 2, 9 }, {}, {} }, { host.list, host.errors, host.health })
  end)

  it("takes more ids for the new group", function()
    local host = start(commit(start(), 2), { count = 5 })
    assert.same({ {}, {} }, { host.errors, host.health })
    assert.equal(1, #start(host, { count = 2 }).health)
    assert.equal(1, host.disk.stored:count("group"))
    assert.equal(disk_of(host), disk_of(start(host, { count = 2 })))
  end)
end)
