local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local seen = require "hearsay.seen"

local entries, entry = bench.entries, bench.entry

-- Appends entries to the log of a follower, and commits them.
local function commit(host, list)
  local log = host.server.log
  host:append({ prev_index = log:last(), prev_term = log:term_at(log:last()), entries = list,
    commit = log:last() + #list })
end

-- A follower whose `apply` first calls a function with the host and the operation.
local function with_apply(fn, options, setup)
  local host, server
  options = options or {}
  function options.apply(operation)
    local result, err = fn(host, operation)
    table.insert(host.list, operation)
    return result, err
  end
  host, server = bench.follower(options, setup)
  return host, server
end

local function short_at(number)
  return function(host, operation)
    if operation == number and not host.has_room then
      host.shortages = host.shortages + 1
      error("not enough memory", 0)
    end
  end
end

-- A state of parts, each of which takes a step of a snapshot.
local function large_state(count)
  local state = { added = 0, part = ("x"):rep(520 << 10) }
  function state.parts()
    local left = count
    return function()
      left = left - 1
      return left >= 0 and state.part or nil
    end
  end
  function state.clear() state.added = 0 end
  function state.add() state.added = state.added + 1 end
  return state
end

describe("Raft's state machine", function()
  it("invariant 7: applies a command once, also across a snapshot and a restart", function()
    local host = bench.follower({ durable = true, snapshot = 2 })
    commit(host, { entry(1, 1), entry(1, 1), entry(1, 2, 2, 3000000) })
    local again, server = bench.start({ durable = true }, { stored = host.disk.stored })
    assert.same({ 3, 3, 3 }, { server.commit, server.machine.applied, server:time() })
    commit(again, { entry(1, 2), entry(1, 3), { 1, { "n9", 5, 5, 5, 5 } }, entry(1, 4) })
    assert.same({ 1, 2, 3, 5 }, again.list)
  end)

  it("gives `apply` a copy of the operation", function()
    local host, server = with_apply(function(_, operation) table.insert(operation.list, 1) end)
    commit(host, { entry(1, 1, { list = json.array() }) })
    assert.matches('{"list":[]}', json.encode(server.log:entry_at(1)), 1, true)
    assert.same({ { list = { 1 } } }, host.list)
  end)

  it("returns what `apply` returns or raises, true for nothing, and error 13 for a bug", function()
    local abort = errors.new("abort", "no")
    local actions = { function() end, function() return false end,
      function() return nil, abort end, function() error(abort) end, function() error("bug") end }
    local host = with_apply(function(_, number) return actions[number]() end)
    local calls = {}
    for number = 1, #actions do
      calls[number] = host:change(number)
      commit(host, { host:own_entry(1, number, number) })
    end
    assert.same({ true, false, abort, abort, 13 },
      { calls[1].result, calls[2].result, calls[3].err, calls[4].err, calls[5].err.code })
    assert.same({ nil, nil, 1 }, { calls[3].result, calls[4].result, host:count("not be applied") })
  end)

  it("states equal hashes exactly for equal results, schedules and maps", function()
    local function sums(fn, has_map)
      local host, server
      host, server = bench.follower({ apply = function() return fn(server) end },
        { before = function(...)
          bench.CHECKED.before(...)
          return has_map and bench.MAP.before(...)
        end })
      commit(host, entries(1, 1, 1))
      return host.replicas[has_map and #host.replicas or 1].hash
    end
    local function of(...)
      local results = table.pack(...)
      return sums(function() return table.unpack(results, 1, results.n) end)
    end
    assert.same(of({ 1 }), of(json.raw("[1]")))
    local raw, set = json.raw('{"b": 1.50, "a":2}'), seen.new()
    set:add(raw)
    assert.same(of({ { a = 2, b = 1.5 } }), of({ raw }))
    assert.same(of({ raw }), of(set))
    assert.same(of({ 1 }, errors.new("abort", "a")), of(nil, errors.new("abort", "b")))
    assert.same(of(print), of({ print }))
    assert.are_not.same(of(1), of(2))
    assert.are_not.same(of(), sums(function(server) server:schedule("a", 1, 1) end))
    assert.are_not.same(sums(function() end, true),
      sums(function(server) server.options.state:set("a", 1) end, true))
  end)

  it("keeps no checksum on a real node", function()
    local host, server
    host, server = with_apply(function() server:schedule("a", 1, 1) end, {}, bench.MAP)
    commit(host, entries(1, 1, 1))
    server.options.state:clear()
    server.options.state:set("a", 1)
    assert.same({ false }, { server.options.state["hearsay.checksum"],
      server.machine.schedule.checksum })
    local own = large_state(0)
    own["hearsay.checksum"] = 5
    bench.follower({ state = own })
    assert.equal(5, own["hearsay.checksum"])
  end)

  it("fires the timers of one change by name, or by call in a log that names no rule", function()
    local function set(host, operation)
      for _, name in ipairs(({ { "z", "y" }, { "b", "a" } })[operation] or {}) do
        host.server:schedule(name, 1, name)
      end
    end
    for expected, ties in pairs({ ["12yzab"] = "keep", ["12zyba"] = true }) do
      local host = with_apply(set, { durable = true, snapshot = 2 })
      commit(host, { { 1, false, 0, ties }, entry(1, 1) })
      host = with_apply(set, { durable = true }, { stored = host.disk.stored })
      commit(host, { entry(1, 2), { 1, false, 1000000, "name" } })
      assert.equal(expected, table.concat(host.list))
      host:part(9, bench.snapshot_text({}))
      assert.equal("call", host.server.machine.schedule.ties)
    end
  end)

  it("reports at the first change that the state cannot be saved", function()
    local host = with_apply(function(own) own.list.stray = true end)
    commit(host, entries(1, 1, 3))
    assert.equal(1, host:count("cannot save the state", host.reported))
    host = bench.follower({ save = function() return print end })
    commit(host, entries(1, 1, 1))
    assert.same({}, host.reported)
  end)

  it("applies many entries in steps, with one timer, and resumes after its loss", function()
    local host, server = bench.follower()
    local machine = server.machine
    machine.step = 1
    commit(host, entries(1, 1, 20))
    assert.equal(1, #host.list)
    machine:advance()
    host:run(0.0015)
    assert.equal(3, #host.list)
    machine.timer:cancel()
    host:run(1.03)
    assert.same({ 20, false }, { #host.list, machine.timer })
  end)

  it("applies at most 1,000 due operations before a change, and counts them in a step", function()
    local host, server = with_apply(function(own, operation)
      for i = 1, operation == 1 and 1001 or 0 do
        own.server:schedule("n" .. i, 1, "due")
      end
    end)
    commit(host, { entry(1, 1, 1, 0) })
    server.machine.step = 500
    commit(host, { entry(1, 2, 2, 1000000), entry(1, 3) })
    assert.same({ 1002, 2, 1 }, { #host.list, host.list[1002], server:time() })
    host:run(0.001)
    assert.same({ "due", 3 }, { host.list[1003], host.list[1004] })
    assert.has_error(function() server:cancel("n1") end)
  end)

  it("restarts the watchdog for each change, load and batch of records", function()
    local host, slices = bench.follower({ durable = true }), 0
    local function slices_of(fn, ...)
      slices = 0
      fn(...)
      return slices
    end
    commit(host, entries(1, 1, 1))
    function host.calls.next_slice() slices = slices + 1 end
    assert.equal(3, slices_of(commit, host, entries(1, 2, 4)))
    assert.equal(3, slices_of(host.open_log, host, true))
    local check = 11 -- reads the snapshot again, saves the state, and hashes both twice
    assert.equal(3 + check, slices_of(host.part, host, 5, bench.snapshot_text({})))
    assert.equal(3, slices_of(host.part, host, 6, '{"origins":{},"state":[]}\n'))
  end)

  it("applies nothing for a timer that is not due yet", function()
    local calls = 0
    local host, server = with_apply(function() calls = calls + 1 end)
    server.machine.schedule:set("later", 1000000, "1")
    commit(host, entries(1, 1, 1))
    assert.equal(1, calls)
  end)

  it("gives the reason for a halt as it is, and promises no retry", function()
    local _, server = bench.follower()
    server.machine:halt("has stopped for a test")
    assert.equal("has stopped for a test", server.machine:why_unavailable())
  end)

  it("also pauses between entries without a change", function()
    local host, server = bench.follower()
    server.machine.step = 1
    commit(host, { { 1, false }, { 1, false } })
    assert.equal(1, server.machine.applied)
  end)
end)

describe("a Raft machine that runs out of memory", function()
  it("invariant 12: stops, and retries ever later from its first state", function()
    local host, server = with_apply(short_at(2), { election = 100 })
    local machine = server.machine
    commit(host, entries(1, 1, 3))
    assert.equal("this node cannot apply entry 2: not enough memory (the limit is set by "
      .. "--max-memory); it tries again", host:read().err.text)
    commit(host, entries(1, 4, 4))
    host:run(7.5)
    assert.same({ 4, { 1 } }, { host.shortages, host.list })
    host.has_room = true
    host:run(4)
    assert.same({ 1, 2, 3, 4 }, host.list)
    assert.is_nil(machine:why_unavailable())
    assert.equal(0.5, machine.retry_after)
  end)

  it("invariant 12: serves nobody until it has passed the entry that failed", function()
    local host, server = with_apply(short_at(3))
    commit(host, entries(1, 1, 3))
    server.machine.step, host.has_room = 1, true
    host:run(1.0015)
    assert.same({ { 1, 2 }, true }, { host.list, server.machine:why_unavailable() ~= nil })
  end)

  it("retries from its snapshot, or asks for a restart if it has nothing to load", function()
    local host, server = with_apply(short_at(3), { snapshot = 2 })
    commit(host, entries(1, 1, 2))
    assert.is_false(server.machine.first_state)
    commit(host, entries(1, 3, 3))
    host.has_room = true
    host:run(1)
    assert.same({ 1, 2, 3 }, host.list)
    host, server = with_apply(short_at(1), { save = function() return print end })
    commit(host, entries(1, 1, 1))
    host:run(1)
    assert.same({ 1, "restart the node" },
      { host.shortages, server.machine:why_unavailable():match("; (.*)") })
  end)

  it("invariant 12: also stops if `save` or a pcall in `apply` has met the shortage", function()
    local host, server = with_apply(function(own) own.shortages = 1 end)
    commit(host, entries(1, 1, 1))
    assert.matches("which a pcall has hidden", server.machine:why_unavailable())
    host, server = bench.follower({ save = function() host.shortages = host.shortages + 1 end })
    commit(host, entries(1, 1, 1))
    assert.same({ "stopped", {} }, { server.machine.phase, host.list })
  end)

  it("goes on if the library has worked around a shortage", function()
    local host, server = bench.follower()
    function server.machine.state.copy() host.shortages = host.shortages + 1 end
    commit(host, entries(1, 1, 1))
    assert.same({ 1 }, host.list)
  end)

  it("needs no saved state to retry before its first change", function()
    local host, server = bench.follower()
    server.machine:stop("a test", 0)
    host:run(1)
    assert.is_true(server.machine:is_usable())
  end)

  it("invariant 12: stays stopped when an earlier load ends", function()
    local host, server
    host, server = bench.follower({ load = function() host.node.sleep(0.1) end })
    host:part(5, bench.snapshot_text({ "a" }))
    server.machine:stop("a test", 5)
    host:run(0.1)
    assert.is_false(server.machine:is_usable())
  end)

  it("invariant 12: stops after a failed load, and loads again", function()
    local host, server
    host, server = bench.follower({ load = function(saved)
      host.list = assert(host.has_room and saved, "no room")
    end })
    host.expects_errors = true
    host:part(5, bench.snapshot_text({ "a" }))
    assert.matches("entry 5: .*no room", server.machine:why_unavailable())
    host.has_room = true
    host:run(1)
    assert.same({ { "a" }, false, false },
      { host.list, server.machine.failure, server.machine.first_state })
  end)

  it("invariant 12: still waits for the entry that failed if a retry fails earlier", function()
    for _, case in ipairs({ { "apply", short_at(1) }, { "load", function() error("no room") end },
      { "apply", function(host) host.node.sleep(9) end } }) do
      local host, server = with_apply(short_at(3), { election = 100 })
      commit(host, entries(1, 1, 3))
      server.options[case[1]] = function(...) case[2](host, ...) end
      host.expects_errors = true
      host:run(5.5)
      assert.matches("cannot apply entry 3", server.machine:why_unavailable())
    end
  end)

  it("invariant 12: stops if it cannot decode a part of a snapshot", function()
    local host, server = bench.follower()
    host.expects_errors = true
    host:part(5, '{"sessions":[]}\n[1,\n')
    assert.is_false(server.machine:is_usable())
  end)

  it("stops in the simulator, rather than state a hash that a shortage has spoilt", function()
    local host, server = bench.follower({ apply = function() return {} end }, bench.CHECKED)
    host:require("hearsay.raft.machine.hashes").exact = function() host.shortages = 1 end
    commit(host, entries(1, 1, 1))
    assert.same({ "stopped", {} }, { server.machine.phase, host.replicas })
  end)
end)

describe("a Raft machine whose `apply` waits", function()
  local function start(seconds)
    local has_waited = false
    return with_apply(function(host, operation)
      if operation == 1 and not has_waited then
        has_waited = true
        host.node.sleep(seconds)
      end
    end, { election = 100 })
  end

  it("stops after some polls, and drops the step that then ends", function()
    local host, server = start(4.2)
    host:run(5.5)
    commit(host, entries(1, 1, 2))
    host:run(3.4)
    assert.is_nil(server.machine:why_unavailable())
    host:run(0.2)
    assert.matches("entry 1: it did not come to an end", server.machine:why_unavailable())
    assert.has_error(function() server:cancel("a") end)
    host:run(0.7)
    assert.same({ 0, "stopped" }, { server.machine.applied, server.machine.phase })
  end)

  it("drops that step if a snapshot has come meanwhile", function()
    local host, server = start(0.1)
    commit(host, entries(1, 1, 2))
    host:part(5, bench.snapshot_text({ "a" }))
    server.machine.phase = "applying" -- as in a later step that waits too
    host:run(0.1)
    assert.equal(5, server.machine.applied)
  end)
end)

describe("a Raft machine's snapshots", function()
  it("come after enough entries or bytes, and for a large state after its size", function()
    local host, server = bench.follower({ snapshot = 3 })
    local function index_after(number, operation)
      commit(host, { entry(1, number, operation) })
      return server.log.snapshot.index
    end
    local big = ("x"):rep(70000)
    assert.same({ 0, 0, 3, 3 }, { index_after(1), index_after(2), index_after(3), index_after(4) })
    assert.same({ 5, 5, 5, 5 },
      { index_after(5, big), index_after(6), index_after(7), index_after(8) })
    assert.same({ 9, 9 }, { index_after(9, big), server.log.base })
  end)

  it("count from a snapshot that was installed", function()
    local host, server = bench.follower({ snapshot = 3 })
    commit(host, { entry(1, 1, ("x"):rep(2700)) })
    host:part(5, bench.snapshot_text({ "a" }))
    commit(host, entries(1, 2, 2))
    assert.equal(5, server.log.snapshot.index)
  end)

  local function saving(state)
    local host, server = bench.follower({ snapshot = 1, durable = true, state = state,
      apply = function() end })
    commit(host, { { 1, false } })
    return host, server
  end

  it("are written one at a time and in steps, and read in steps", function()
    local state = large_state(2)
    local host, server = saving(state)
    local draft = server.machine.draft
    commit(host, entries(1, 1, 1))
    assert.same({ 0, false }, { server.log.snapshot.index, server.machine.first_state })
    assert.equal(draft, server.log.snapshots.draft)
    host:run(0.01)
    assert.equal(1, server.log.snapshot.index)
    server.options.snapshot = 1000
    server.machine:begin_load()
    assert.is_false(server.machine:is_usable())
    host:run()
    assert.equal(1, state.added)
    server.machine:begin_load()
    host:run(0.01)
    assert.same({ 2, true }, { state.added, server.machine:is_usable() })
    server.machine:begin_load()
    host:run()
    server.machine:stop("a test", 1)
    host:run(0.01)
    assert.same({ 1, false }, { state.added, server.machine:is_usable() })
  end)

  it("need no task before they are due", function()
    local host, server = bench.follower()
    host.node.spawn = error
    assert.has_no.errors(function() server.machine:advance() end)
  end)

  it("are read with a pause after every 512 KiB, for as long as that takes", function()
    local state = large_state(0)
    local host, server = bench.follower({ state = state })
    local large = json.encode(state.part) .. "\n"
    host:part(5, '{"sessions":[]}\n' .. large .. large .. "1\n2\n")
    for _ = 1, 2 do
      for _ = 1, 3 do
        server.machine:poll()
      end
      host:run(0.0011)
    end
    assert.same({ 4, true }, { state.added, server.machine:is_usable() })
  end)

  it("invariant 10: add nothing to the leader's snapshot that interrupts them", function()
    local state = large_state(1)
    state.part = state.part:rep(2)
    local host = saving(state)
    local text = bench.snapshot_text({ "a" })
    host:part(5, text, 0, 4)
    host:run(0.01)
    assert.equal(5, host:part(5, text, 4).match)
  end)

  it("give way to a stop", function()
    local host, server = saving(large_state(1))
    server.machine:stop("a test", 1)
    host:run(0.01)
    assert.equal(0, server.log.snapshot.index)
  end)

  it("are tried again after a failure, and are a problem until one succeeds", function()
    local host, server = bench.follower({ snapshot = 1, election = 100 })
    host.list, host.expects_errors = { print }, true
    commit(host, { { 1, false } })
    host:run(9.5)
    assert.same({ 1, 1 }, { #host.errors, #host.health })
    host:run(19)
    assert.same({ 2, 1 }, { #host.errors, #host.health, host.not_serving })
    assert.matches("^raft: snapshots fail.*cannot save the state", host.health[1])
    assert.not_matches("max%-memory", host.health[1])
    host.list = {}
    host:run(4)
    assert.same({ 1, "healthy" }, { server.log.snapshot.index, host.health[2] })
    assert.is_false(server.machine:is_snapshot_due())
  end)

  it("of a large state are due once the entries take a sixteenth of the memory", function()
    local _, server = bench.follower({ snapshot = 1 },
      { before = function(host) host.calls.max_memory = 16 << 20 end })
    local machine = server.machine
    server.log.snapshot.size = 4 << 20
    machine.applied_bytes = (1 << 20) - 1
    assert.is_false(machine:is_snapshot_due())
    machine.applied_bytes = (1 << 20) + 1
    assert.is_true(machine:is_snapshot_due())
  end)

  it("leave the draft of the leader's snapshot alone", function()
    local host, server = bench.follower({ state = large_state(0) })
    local text = bench.snapshot_text({ "a" })
    host:part(5, text, 0, 4)
    commit(host, { { 1, false, 0, true } })
    server.machine:stop("a test", 1)
    assert.equal(5, host:part(5, text, 4).match)
  end)

  it("are not begun if the state has changed hands since they were due", function()
    for _, interrupt in ipairs({ function(server) server.machine:stop("a test", 1) end,
      function(server) server.log.snapshot.index = 1 end }) do
      local host, server = bench.follower({ snapshot = 1 })
      host:append({ entries = entries(1, 1, 1) })
      server:commit_to(1)
      interrupt(server)
      host:run()
      assert.is_nil(server.log.snapshots.draft)
    end
  end)

  it("of version 2 give the state and the applied requests", function()
    local old = '{"origins":{"n9":{"floor":1,"applied":{"1":true}}},"state":{"k":"v"}}\n'
    local host, loaded = bench.follower({ load = function() end }), {}
    host.server.options.load = function(saved) table.insert(loaded, saved or "nil") end
    host:part(5, old)
    commit(host, { { 1, { "n9", 1, 1, "again" } }, { 1, { "n9", 2, 1, "new" } } })
    assert.same({ { { k = "v" } }, { "new" } }, { loaded, host.list })
  end)

  it("give the state each part once, if two loads begin in one turn", function()
    local state = large_state(2)
    local host, server = saving(state)
    host:run(0.01)
    server.machine:begin_load()
    server.machine:begin_load()
    host:run(0.01)
    assert.same({ 2, true }, { state.added, server.machine:is_usable() })
  end)

  it("invariant 12: leave the state unusable if a load ends while the next is due", function()
    local host, server = bench.follower()
    host:part(5, bench.snapshot_text({ "a" }))
    function server.options.load() server.machine:begin_load() end
    server.machine:load()
    assert.is_false(server.machine:is_usable())
  end)

  it("replace the state also if `save` has returned nothing", function()
    local host = bench.follower()
    host:part(5, '{"sessions":[]}\n')
    assert.is_nil(host.list)
  end)
end)

it("a Raft machine tries a failed snapshot again once its log has doubled", function()
  local host, server = bench.follower({ snapshot = 2 })
  host.expects_errors = true
  bench.commit(host, 2).list = { print }
  bench.commit(host, 4).list = {}
  server.options.snapshot = 100
  local indexes = {}
  for i = 1, 3 do
    bench.commit(host, 4 + i):run(0.01)
    indexes[i] = server.log.snapshot.index
  end
  assert.same({ 2, 6, 6 }, indexes)
end)
