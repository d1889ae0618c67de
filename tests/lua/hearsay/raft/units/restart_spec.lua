-- A durable server that restarts with another script, or with other ids.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local errors = require "hearsay.errors"
local json = require "hearsay.json"

-- Starts a server on the disk of another. Its `apply` raises for the operations in `setup.unknown`.
local function start(earlier, setup)
  setup = setup or {}
  return bench.start({ durable = true, snapshot = setup.snapshot }, { count = setup.count,
    stored = earlier and earlier.disk.stored, before = function(host, options)
      host.expects_errors, host.unknown = true, setup.unknown or {}
      host.node.id, host.dispatch.keeps_disks = setup.id or "n0", not setup.is_new
      host.dispatch.earlier_count = setup.earlier_count
      function options.apply(value)
        if host.unknown[value] then
          error(host.unknown[value], 0)
        end
        table.insert(host.list, value)
      end
    end })
end

local function commit(host, last)
  host:append({ entries = bench.entries(1, 1, last), commit = last })
  return host
end

local function disk_of(host)
  local stored, all = host.disk.stored, {}
  for _, key in ipairs(stored:keys()) do
    all[key] = { stored:entries(key), stored:committed(key) }
  end
  return json.encode(all, true)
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
    local fixed = start(commit(start(nil, NO_2), 3))
    fixed:run(1.1)
    fixed:run(1.1)
    assert.equal(2, fixed.disk.stored:count("applied"))
    assert.same({}, fixed:require("hearsay.raft.history").read(fixed.disk, 3).errors)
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
    assert.matches("^true raft: entry 2 was applied without an error", host.health[1])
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

  it("follows a `load` that waits", function()
    for last = 3, 4 do
      local first = commit(commit(start(nil, { snapshot = 3 }), 3), last)
      local host, server = bench.start({ durable = true }, { stored = first.disk.stored,
        before = function(new, options)
          function options.load() new.node.sleep(0.1) end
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
    host.dispatch.next_slice = count
    server.log.history:note(9, 1, "bad")
    server.log.history:save(3)
    server.machine.applied = 0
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
    host.server.log.history:drop_to(3)
    assert.same({ [4] = 1 }, host.server.log.history.errors)
    host = start(host, setup)
    assert.same({ { [4] = 1 }, {} }, { host.server.log.history.errors, host.errors })
  end)
end)

describe("A script that drops data of its Raft snapshot", function()
  -- Starts a server that always saves `state`. `host.copies` is its raft.rescue.
  local function saving(state, earlier, options)
    options = options or {}
    options.durable, options.snapshot = true, options.snapshot or 1
    if not options.state then
      options.save, options.load = options.save or function() return state end, function() end
    end
    return (bench.start(options, { stored = earlier and earlier.disk.stored, before = function(host)
      local logs = host.modules["hearsay.log"]
      host.copies, host.expects_errors = earlier and earlier.copies or logs.new(), options.apply
      function logs.open(name)
        if name == "raft.log" then
          return host.disk
        end
        return not (earlier and earlier.is_full) and setmetatable({}, { __close = function() end,
          __index = function(_, method)
            return function(_, ...) return host.copies[method](host.copies, ...) end
          end }) or nil, "the disk is full"
      end
    end }))
  end

  local function paths_at(host)
    return (host.health[#host.health] or ""):match("dropped data of snapshot %d+ %((.-)%)")
  end

  local function dropped(before, after)
    return paths_at(saving(after, commit(saving(before), 1)))
  end

  local NEW, OLD = { sum = 1, tips = { 2 } }, { sum = 1 }

  it("is reported at any depth", function()
    assert.equal("state.fee, state.tips", dropped({ sum = 1, tips = { 2 }, fee = 1 }, OLD))
    assert.equal("state.a.b.tips", dropped({ a = { b = NEW } }, { a = { b = OLD } }))
    assert.equal("state[].tips", dropped({ NEW, OLD, NEW }, { OLD, OLD, OLD }))
    assert.equal("state[][]", dropped({ { "a", 1, false } }, { { "a", 1 } }))
    assert.equal("state.tips", dropped(json.encode(NEW), json.encode(OLD)))
    assert.equal("state.total", dropped({ total = 5 }, { sum = 0 }))
    assert.equal("state.rooms", dropped({ sum = 1, rooms = { a = {} } }, OLD))
    assert.equal("state.a, state.b, state.c", dropped({ a = 1, b = json.null, c = 3, d = 4 }, {}))
  end)

  it("is not reported for data that is new, renamed, converted, reordered or empty", function()
    for _, after in ipairs({ NEW, { sum = 1, tips = { 2 }, fee = 0 }, { version = 2, till = NEW },
      { total = 1, extras = { 2 } }, { sum = 100, tips = { 200 } } }) do
      assert.is_nil(dropped(NEW, after))
    end
    assert.is_nil(dropped({ NEW, OLD }, { OLD, NEW, OLD }))
    assert.is_nil(dropped({ sum = 1, tips = {} }, OLD))
  end)

  it("is reported for a state in parts, however they are split", function()
    local function in_parts(earlier, ...)
      local parts = { ... }
      return saving(nil, earlier, { state = { clear = function() end, add = function() end,
        parts = function()
          local rest = { table.unpack(parts) }
          return function() return table.remove(rest) end
        end } })
    end
    local first = commit(in_parts(nil, { all = { a = 1 } }, { all = { b = 2 } }), 1)
    assert.is_nil(paths_at(in_parts(first, { all = { a = 1, b = 2, c = 3 } })))
    assert.equal("state.all.b", paths_at(in_parts(first, { all = { a = 1 } })))
  end)

  it("is reported by its size if the snapshot is large #slow", function()
    local text = ("x"):rep(1 << 20)
    local host = commit(saving({ text, NEW }), 1)
    host:run(0.1)
    for _, state in ipairs({ { text, NEW, OLD }, { text, OLD } }) do
      host = saving(state, host)
      host:run(0.1)
      assert.equal(not state[3] and "it saves fewer bytes" or nil, paths_at(host))
    end
  end)

  it("is reported for a snapshot of the leader", function()
    local host = saving(OLD)
    host:part(5, bench.snapshot_text(NEW))
    assert.equal("state.tips", paths_at(host))
  end)

  it("is not reported if `save` depends on the group's time", function()
    local host
    host = saving(nil, nil, { save = function()
      return host and host.server.machine.time_us > 0 and NEW or OLD
    end })
    host:part(5, bench.snapshot_text(NEW))
    assert.same({ 5, {} }, { host.server.machine.applied, host.health })
  end)

  it("leaves a copy and a report that outlast later snapshots and scripts", function()
    local host = saving(NEW, commit(saving(OLD, commit(saving(NEW), 1)), 2))
    assert.same({ 2, "state.tips" }, { host.server.log.snapshot.index, paths_at(host) })
    assert.same(NEW, json.decode(host.copies:entries("1")[1][2]:match("\n(.*)")))
  end)

  it("is forgotten if a script loads all of the same snapshot", function()
    local host = saving(NEW, saving(OLD, commit(saving(NEW), 1)))
    assert.is_nil(paths_at(host))
    assert.same({}, saving(NEW, commit(host, 2)).health)
  end)

  it("is accepted once the copy is deleted, but a further loss is not", function()
    local host = saving(OLD, commit(saving(NEW), 1))
    host.copies = nil
    host = saving(OLD, host)
    assert.is_nil(paths_at(host))
    assert.same({ {}, 0 }, { saving(OLD, host).health, #host.copies })
    assert.equal("state.sum, state.tips", paths_at(saving({}, host)))
  end)

  it("gets at most four copies", function()
    local host
    for index = 1, 7 do
      host = commit(saving({ ["field" .. index] = index }, host), index)
    end
    assert.same({ "1", "2", "3", "4" }, host.copies:keys())
    assert.equal(1, host:count("raft.rescue has 4 already"))
  end)

  it("still starts if the copy or the check fails, and says so", function()
    local first = commit(saving(NEW), 1)
    first.is_full = true
    local host = saving(OLD, first)
    host:run(1.1)
    assert.matches("It has no copy: .*the disk is full", host.health[#host.health])
    assert.equal(1, #saving(OLD, host).copies)
    host = saving(nil, host, { save = error })
    assert.same({ 1, true }, { host:count("cannot check"), host.server.machine:is_usable() })
  end)

  it("writes nothing if the replay refuses the start", function()
    local first = commit(commit(saving(NEW, nil, { snapshot = 2 }), 2), 3)
    local before, host = disk_of(first), saving(OLD, first, { apply = error })
    assert.matches("does not start", host.errors[1])
    assert.same({ before, 0 }, { disk_of(host), #host.copies })
    assert.equal(1, #saving(OLD, host).copies)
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
    assert.matches("^true raft: .*%(n1 n2 n0%)", host.health[1])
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

  it("takes the group from the host if its log is of 0.11.0, and only then", function()
    local old = bench.host()
    local log = old:require("hearsay.raft.log").open(true)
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
