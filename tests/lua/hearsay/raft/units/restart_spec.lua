-- A durable server that restarts with another script, or with other ids.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local errors = require "hearsay.errors"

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
      host.script, host.is_setting_up = setup.script or "script " .. scripts, setup.is_setting_up
      host.code = setup.code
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
  it("invariant 14: refuses a new error, and neither writes nor sends", function()
    local first = commit(start(), 3)
    local before = disk_of(first)
    local host = start(first, NO_2)
    host:run(5)
    assert.matches("does not start.*entry 2 .*till.lua:9: no refunds. Run the script that wrote it",
      host.errors[1])
    assert.same({ before, {}, { 1 } }, { disk_of(host), host.sent, host.list })
    host = start(host)
    assert.same({ { 1, 2, 3 }, {} }, { host.list, host.errors })
  end)

  it("checks the entries after a large snapshot before it waits", function()
    local first = start(nil, { snapshot = 1 })
    first:append({ entries = { bench.entry(1, 1, ("x"):rep(600000)) }, commit = 1 })
    first:run(0.1)
    assert.equal(1, commit(first, 2).server.log.snapshot.index)
    assert.matches("entry 2 ", start(first, NO_2).errors[1])
  end)

  it("accepts an error that the entry has always raised", function()
    local host = start(commit(start(nil, NO_2), 3), NO_2)
    host:run(1.1)
    assert.same({ { 1, 3 }, {}, {} }, { host.list, host.errors, host.health })
    assert.equal(1, host.disk.stored:count("applied"))
  end)

  it("takes a refusal for no Lua error", function()
    local first = commit(start(nil, { unknown = { [2] = errors.new("abort", "no") } }), 3)
    assert.matches("entry 2 ", start(first, NO_2).errors[1])
  end)

  it("refuses an old error once a better script has applied the entry", function()
    local faulty = commit(start(nil, NO_2), 3)
    faulty:note_stop()
    local fixed = start(faulty, { code = "fixed" })
    fixed:run(1.1)
    fixed:run(1.1)
    assert.equal(2, fixed.disk.stored:count("applied"))
    assert.same({}, fixed:require("hearsay.raft.guards.history").read(fixed.disk, 3).errors)
    assert.matches("entry 2 ", start(fixed, NO_2).errors[1])
  end)

  it("accepts an old error if another script has only refused the entry", function()
    local strict = start(commit(start(nil, NO_2), 3), { unknown = { [2] = errors.new("abort") } })
    strict:run(1.1)
    assert.same({}, start(strict, NO_2).errors)
  end)

  it("only reports an error in an entry of which it has no record", function()
    local first = start()
    first:append({ entries = bench.entries(1, 1, 2) })
    local host = commit(start(first, { unknown = { [2] = "old", [3] = "new" } }), 4)
    assert.same({ { 1, 4 }, {} }, { host.list, host.errors })
    assert.same({ 1, 1 }, { host:count("entry 2 raises"), host:count("no record") })
  end)

  it("does not record an entry as applied while it cannot record its error", function()
    local host = start(nil, NO_2)
    host:append({ entries = bench.entries(1, 1, 3) })
    host.disk.failures.append = "full"
    assert.is_nil(commit(host, 3).disk.stored:committed("applied"))
    host.disk.failures.append = nil
    host:run(1.1)
    host = start(host, NO_2)
    assert.same({ { 1, 3 }, {} }, { host.list, host.errors })
  end)

  it("only reports a new error while the server runs", function()
    local host = commit(start(), 3)
    host.unknown = NO_2.unknown
    host.server.machine:stop("not enough memory", 3)
    host:run(2.1)
    assert.is_true(host.server.machine:is_usable())
    assert.equal(1, host:count("warning raft: entry 2 was applied without an error"))
  end)

  it("never refuses the script that has applied the entry, even after another has run", function()
    for others = 0, 1 do
      local host = commit(start(nil, { script = "a" }), 3)
      if others > 0 then
        commit(start(host), 4)
      end
      host = commit(start(host, { script = "a", unknown = NO_2.unknown }), 4)
      host:run(1.1)
      assert.same({ { 1, 3, 4 }, {}, {} }, { host.list, host.errors, host.health })
      assert.same({ "till.lua:9: no refunds" }, host.reported)
    end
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

  it("remembers exactly how far each script has come", function()
    local a = { script = "a", unknown = { [3] = "bad" } }
    local host = commit(start(nil, { script = "a" }), 3)
    host = commit(start(host, { script = "b", is_setting_up = true }), 1)
    local history = host.server.machine.guards.history
    history:save(1)
    assert.equal("a", history.scripts.current)
    assert.is_false(history:is_new_to_script(4))
    commit(host, 3)
    assert.same({ current = "b", earlier = { a = 3 }, shift = 0 }, history.scripts)
    host.unknown = { [4] = "bad" }
    commit(host, 4)
    host.unknown = {}
    host.server.machine:stop("not enough memory", 4)
    host:run(1.1) -- until the retry, but not until the checkpoint
    assert.same({ 1, 2 }, { host.disk.stored:last("scripts"), host.disk.stored:count("applied") })
    history:drop_to(2)
    assert.same({ a = 3 }, history.scripts.earlier)
    history:drop_to(3)
    assert.same({}, history.scripts.earlier)
    assert.same({}, start(host, a).errors)
  end)

  it("refuses an earlier script for an entry that only a later one could apply", function()
    local old = { script = "a", unknown = NO_2.unknown }
    for last = 1, 2 do
      local host = commit(start(commit(start(nil, old), last)), 3)
      assert.matches("does not start.*entry 2 ", start(host, old).errors[1])
    end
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

  it("waits for a leader if the script is unchanged, or still sets itself up", function()
    for _, setup in ipairs({ { script = "a" }, { is_setting_up = true } }) do
      local host = start(commit(start(nil, { script = "a" }), 3), setup)
      host:append({})
      assert.same({}, host.list)
      assert.same({ 1, 2, 3 }, commit(host, 3).list)
    end
  end)

  it("invariant 14: stops after a late replay, and lets no snapshot hide the entry", function()
    for _, has_commit in ipairs({ true, false }) do
      local host = start(commit(start(), 3), { is_setting_up = true, unknown = NO_2.unknown })
      if has_commit then
        commit(host, 3)
      end
      assert.is_nil((host:part(9, bench.snapshot_text({ 9 }))))
      host:run(20)
      assert.matches("would lose a change: entry 2 ", host.not_serving)
      assert.is_false(host.server.machine.guards.history:lacks(1))
      assert.same({ { 1 }, {} }, { host.list, host.sent })
      assert.same({ 1, 2, 3 }, start(host).list)
    end
  end)

  it("invariant 14: takes no snapshot while a timer may explain the error", function()
    for _, is_setup in ipairs({ true, false }) do
      local host = start(commit(start(), 3), { is_setting_up = true, unknown = NO_2.unknown })
      function host.calls.pending() return 5 end
      assert.is_nil((host:part(9, bench.snapshot_text({ 9 }))))
      host.unknown = is_setup and {} or host.unknown
      for _ = 1, 150 do
        host:run(0.1)
        host:part(9, bench.snapshot_text({ 9 }))
      end
      assert.same(is_setup and { 9 } or { 1 }, host.list)
      assert.equal(is_setup, not host.server.machine.guards.history.refusal)
    end
  end)

  it("starts if memory runs out, and applies the rest later", function()
    local host = bench.start({ durable = true }, { stored = commit(start(), 3).disk.stored,
      before = function(new, options)
        function options.apply(value)
          table.insert(new.list, value)
          if value == 2 and new.shortages == 0 then
            new.shortages = 1
            error("not enough memory")
          end
        end
      end })
    assert.is_false(host.server.machine:is_usable())
    commit(host, 3):run(2.1)
    assert.same({ 1, 2, 3 }, host.list)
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

  it("follows a `load` that waits", function()
    for last = 3, 4 do
      local first = commit(commit(start(nil, { snapshot = 3 }), 3), last)
      local host, server = bench.start({ durable = true }, { stored = first.disk.stored,
        before = function(new, options)
          function options.load(saved)
            new.node.sleep(0.1)
            new.list = saved
          end
        end })
      assert.equal(last == 3, server.follower ~= nil)
      host:run(0.2)
      assert.equal(last, server.machine.applied)
    end
  end)

  it("ends with the log", function()
    local first = commit(start(), 3)
    first.disk.stored:commit("applied", 9)
    assert.equal(3, start(first).server.commit)
  end)

  it("restarts the watchdog for each entry and record", function()
    local first, slices = start(), 0
    local function count() slices = slices + 1 end
    first:append({ entries = { { 1, false }, { 1, false }, { 1, false } }, commit = 3 })
    local host, server = start(first, { count = 1 })
    host.calls.next_slice = count
    server.machine.guards.history:note(9, 1, "bad")
    server.machine.guards.history:save(3)
    server.commit, server.machine.applied, server.machine.guards.history.script = 0, 0, "another"
    server.machine:replay()
    server.log:append({ 2, false }, 1)
    server.log:is_final()
    assert.equal(1 + 3 + 1, slices)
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
    assert.same({ 3, 2, {}, {} }, { server.log:last(), server.commit, host.errors, host.health })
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
