-- A durable server whose script does not keep the data of a snapshot.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local journals = require "hearsay.log"
local json = require "hearsay.json"

local commit = bench.commit

-- Starts a server that always saves `state`. Each state has its own script. The host gets `fields`.
-- Unless the options have a version, the script has a higher one than the data.
local function saving(state, earlier, options, fields)
  options = options or {}
  options.durable, options.snapshot = true, options.snapshot or 1
  options.version = options.version == nil and 1 or options.version or nil
  if not options.state then
    options.save = options.save or function() return state end
    options.load = function() end
  end
  return (bench.start(options, { stored = earlier and earlier.disk.stored, before = function(host)
    host.copies, host.script = (earlier or host).copies, json.encode(state, true):sub(1, 80)
    for name, value in pairs(fields or {}) do
      host[name] = value
    end
  end }))
end

local function snapshot_in(text)
  return tonumber((text or ""):match("the data of snapshot (%d+)"))
end

local function reported(host)
  return snapshot_in(host.problems["raft health"])
end

local function noted(host)
  return snapshot_in((host.latest("note") or {}).text)
end

local NEW, OLD = { sum = 1, tips = { 2 } }, { sum = 1 }

local CHANGED = { OLD, { sum = 0, tips = { 2 } }, { sun = 1, tips = { 2 } },
  { sum = 1, tips = { 2 }, fee = 0 } }
local LOSING = { OLD, { sum = 0, tips = { 2 } }, { sun = 1, tips = { 2 } },
  { sum = 1, tips = { 2, 2 } }, { sum = 2, tips = { 1 } }, { sum = 1, fee = 0 } }

-- Deploys a script without a higher version, and waits until it has been checked.
local function deployed(after, before, options)
  local host = saving(after, commit(saving(before), 1), options or { version = false })
  host:run(1.2)
  return host
end

describe("A changed script that does not raise its version", function()
  it("may add defaults, which get a copy and a note", function()
    local before = { rows = { { id = "a b" }, { id = "c", tags = 1 } }, sum = 0.3 }
    local after = { rows = { { id = "c", tags = 1 }, { id = "b a", tags = 0 } }, sum = 0.1 + 0.2,
      closed = false }
    local host = deployed(after, before, { version = 0 })
    assert.same({ 1, before, {} },
      { noted(host), host:copy("snapshot 1"), host.health, host.not_serving })
  end)

  it("may save the time, but lose nothing beside it", function()
    local function with_clock(sum)
      local host
      local function save()
        return { at = host and math.floor(host.node.now()) or 0, sum = sum }
      end
      host = saving({}, commit(saving({ at = -1, sum = 1 }), 1), { version = false, save = save })
      host:run(1.2)
      return host
    end
    assert.equal(2, commit(with_clock(1), 2).server.machine.applied)
    assert.matches('in the field "sum"', with_clock(0).not_serving)
  end)

  it("does not serve if the data differs, and the search for a loss fails", function()
    local saves = 0
    local function save()
      saves = saves + 1
      return assert(saves == 1) and OLD
    end
    assert.matches("changed the data", deployed(OLD, NEW, { version = 0, save = save }).not_serving)
  end)

  it("invariant 14: neither serves nor saves a Raft snapshot whose data it changes", function()
    for _, after in ipairs(LOSING) do
      for _, version in ipairs({ false, 0 }) do
        local host = commit(deployed(after, NEW, { version = version }), 2)
        assert.matches("changed the data of snapshot 1.*raise `version` above 0", host.not_serving)
        assert.equal(1, host:count("warning raft: this node does not serve"))
        assert.equal(1, host.server.log.snapshot.index)
        assert.is_nil(saving(NEW, host).not_serving)
      end
    end
  end)

  it("may round a float in another way", function()
    local host = saving({ sum = 0.1 + 0.2 }, commit(saving({ sum = 0.3 }), 1), { version = false })
    assert.same({ 0 }, { host:count("warning"), host.not_serving })
  end)

  it("gets only a copy and a note if the order of `pairs` may be the cause", function()
    local before = { { 1, "a" }, { 2, "b" } }
    local host = saving({ { 1, "b" }, { 2, "a" } }, commit(saving(before), 1), { version = false })
    assert.same({ 1, before, {} },
      { noted(host), host:copy("snapshot 1"), host.health, host.not_serving })
    local checked = host.server.machine.guards.rescue.checked
    assert.same({}, { checked.altered, checked.defaults })
  end)
end)

describe("A rollback of a script that has added a default", function()
  local WITH_LIMIT = { sum = 1, limit = 100 }

  -- Runs the newer script until it has written a snapshot with this limit.
  local function with_limit(limit)
    local state = { sum = 1, limit = 100 }
    local host = deployed(state, OLD)
    state.limit = limit
    return commit(host, 2)
  end

  local function restarted(state, earlier)
    local host = saving(state, earlier, { version = false })
    host:run(1.2)
    return host
  end

  it("serves if the default has kept its value", function()
    local host = restarted(OLD, with_limit(100))
    assert.same({ WITH_LIMIT, {} }, { host:copy("snapshot 2"), host.health, host.not_serving })
  end)

  it("is refused if the value has changed, or if it is no rollback", function()
    assert.matches('"limit".*the newer one', restarted(OLD, with_limit(5)).not_serving)
    assert.matches('"limit"', restarted({ sum = 1, fee = 0 }, with_limit(100)).not_serving)
  end)

  it("remembers the default if the older script adds a value of its own", function()
    local OLD_SCRIPT = { script = json.encode(OLD, true) }
    local host = saving({ sum = 1, at = 5 }, with_limit(100), { version = false }, OLD_SCRIPT)
    assert.same({ OLD_SCRIPT.script },
      { host.server.machine.guards.rescue.checked.defaults.script, host.not_serving })
  end)

  it("does not take what the newer script did for its own doing", function()
    assert.is_false(restarted(OLD, deployed(WITH_LIMIT, OLD)).server.machine.guards.rescue
      :is_inexact())
    assert.is_false(saving(NEW, saving(OLD, commit(saving(NEW), 1))).server.machine.guards.rescue
      :has_altered(1))
  end)

  it("lets the newer script return after a refusal, and differ from the others again", function()
    local host = restarted(WITH_LIMIT, restarted({ sum = 1, fee = 0 }, with_limit(100)))
    assert.same({ true }, { host.server.machine.guards.rescue:is_inexact(), host.not_serving })
  end)
end)

describe("A script that loads its own snapshot after a restart", function()
  local function restarted(state, earlier, script, save)
    local host = saving(state, earlier, { version = false, snapshot = 1000, save = save },
      { script = script or json.encode(NEW, true) })
    host:run(1.2)
    return host
  end

  it("gets a copy and is not healthy if it loses data", function()
    for _, after in ipairs(LOSING) do
      local host = restarted(after, commit(saving(NEW), 1))
      assert.same({ 1, NEW }, { reported(host), host:copy("snapshot 1"), host.not_serving })
      assert.equal(1, reported(restarted(after, host)))
    end
  end)

  it("leaves the snapshot for a corrected script", function()
    local host = commit(restarted(OLD, commit(saving(NEW), 1)), 2)
    host:run(3)
    assert.same({ 2, 1 }, { host.server.machine.applied, host.server.log.snapshot.index })
    assert.is_nil(reported(restarted(NEW, host, "corrected")))
  end)

  it("is left alone if it adds a default, moves values between rows, or saves the time", function()
    local script, calls = { script = "same" }, 0
    local function save()
      calls = calls + 1
      return { at = calls }
    end
    local moved = { { { 1, "a" }, { 2, "b" } }, { { 1, "b" }, { 2, "a" } } }
    for _, case in ipairs({ { OLD, NEW }, moved, { { at = 0 }, {}, save } }) do
      local first = commit(saving(case[1], nil, nil, script), 1)
      local host = restarted(case[2], first, "same", case[3])
      assert.same({ 0, 0, {} }, { #host.copies, host:count("warning"), host.health })
    end
  end)
end)

describe("A script of a higher version that changes the data of its Raft snapshot", function()
  it("serves, and gets a copy and a warning", function()
    for _, after in ipairs(CHANGED) do
      local host = saving(after, commit(saving(NEW), 1))
      assert.same({ 1, NEW }, { reported(host), host:copy("snapshot 1"), host.not_serving })
      assert.equal(1, host:count("warning raft: a script changed"))
    end
    assert.equal(1, reported(saving(OLD, commit(saving({ sum = 1, rooms = { a = {} } }), 1))))
  end)

  it("takes no checkpoint, so that a rollback finds the data", function()
    local host = commit(saving(OLD, commit(saving(NEW), 1), { snapshot = 1000 }), 2)
    host:run(3)
    assert.same({ 2, 1 }, { host.server.machine.applied, host.server.log.snapshot.index })
  end)

  it("is unhealthy, also after a later change", function()
    local host = saving(OLD, commit(saving(NEW), 1))
    assert.same({ 1 }, { reported(host), noted(host) })
    host = saving({}, commit(host, 2))
    assert.same({ 1, OLD }, { reported(host, "raft health"), host:copy("snapshot 2") })
  end)

  it("is told which field it has dropped, changed or added", function()
    for field, after in pairs({ tips = OLD, sum = { sum = 0, tips = { 2 } },
      total = { sum = 1, tips = { 2 }, empty = {}, total = 0 } }) do
      assert.matches(('in the field "%s"'):format(field),
        saving(after, commit(saving(NEW), 1)).problems["raft health"])
    end
  end)

  it("is told of no field in a list", function()
    assert.not_matches("in the field",
      saving({ 2 }, commit(saving({ 1 }), 1)).problems["raft health"])
  end)

  it("is told of no field if the search for it fails", function()
    local saves = 0
    local function save()
      saves = saves + 1
      return assert(saves == 1) and OLD
    end
    local host = saving(OLD, commit(saving(NEW), 1), { save = save })
    assert.matches("when it loaded it%. ", host.problems["raft health"])
  end)

  it("may reorder rows, and add an empty table", function()
    local host = saving({ rows = { 2, 1 }, more = {} }, commit(saving({ rows = { 1, 2 } }), 1))
    assert.same({ 0 }, { #host.copies, reported(host) })
  end)

  it("may split its parts in another way", function()
    local function in_parts(parts, earlier)
      return saving(parts, earlier, { state = { clear = type, add = type, parts = function()
        local left = { table.unpack(parts) }
        return function() return table.remove(left) end
      end } })
    end
    local first = commit(in_parts({ { a = 1 }, { b = 2 } }), 1)
    assert.is_nil(reported(in_parts({ { a = 1, b = 2 } }, first)))
    assert.equal(1, reported(in_parts({ { a = 1 } }, first)))
    assert.not_matches("in the field", in_parts({ { a = 3 } }, first).problems["raft health"])
  end)

  it("is checked once for each script", function()
    local host, saves = commit(saving(NEW), 1), 0
    local function save()
      saves = saves + 1
      return NEW
    end
    for i, script in ipairs({ NEW, OLD, OLD }) do
      host = saving(script, host, { save = save })
      assert.equal(math.min(i, 2), saves)
    end
  end)

  it("is reported for a large snapshot of the leader", function()
    local host, large = saving(OLD), { ("x"):rep(600000) }
    host:part(7, bench.snapshot_text(large))
    host:run(0.1)
    assert.same({ 7, large }, { reported(host), host:copy("snapshot 7") })
  end)

  it("is not checked against a snapshot that the leader wrote with the same script", function()
    local saves = 0
    local function save()
      saves = saves + 1
      return OLD
    end
    local host = saving(OLD, nil, { save = save }, { script = "same" })
    host:part(7, '{"sessions":[],"script":"same"}\n[1]\n')
    assert.same({ 7, 0 }, { host.server.machine.applied, saves })
  end)

  it("is not checked by a load that a later one has replaced", function()
    local host = saving(OLD)
    host:part(7, bench.snapshot_text({ ("x"):rep(600000) }))
    host:run(0.0015)
    host:part(8, bench.snapshot_text(OLD))
    host:run(0.1)
    assert.same({ 0, 0 }, { #host.copies, host:count("warning") })
  end)

  it("is reported until a script keeps that same snapshot", function()
    local host = saving(NEW, saving(OLD, commit(saving(NEW), 1)))
    assert.is_nil(reported(host))
    assert.equal(1, reported(saving(OLD, commit(saving(OLD, host), 2))))
  end)

  it("is accepted once the copy is removed, but a further change is not", function()
    local host = saving(OLD, saving(OLD, commit(saving(NEW), 1)), nil, { copies = journals.new() })
    assert.same({}, { reported(host), reported(saving(OLD, host)) })
    assert.equal(1, reported(saving({}, host)))
  end)

  it("keeps the first copy, the two latest, and keys of another form", function()
    local host, keys = saving({ 0 }), {}
    for _, key in ipairs({ "5", "migrated", "snapshot 1", "snapshot 99" }) do
      host.copies:append(key, "part")
    end
    host.copies:commit("upgrade 2", host.copies:append("upgrade 2", "whole"))
    for i = 1, 11 do
      host = saving({ i }, commit(host, i))
    end
    for _, key in ipairs(host.copies:keys()) do
      if host.copies:count(key) > 0 then
        table.insert(keys, key)
      end
    end
    assert.same({ "5", "migrated", "snapshot 1", "snapshot 10", "snapshot 11", "upgrade 2" }, keys)
    assert.same({ 1, 1 }, { host.copies:count("snapshot 1"), reported(host) })
  end)

  it("starts if the copy or the check fails, says so, and tries again at a restart", function()
    local host = saving(OLD, commit(saving(NEW), 1), { save = error })
    assert.equal(1, host:count("warning raft: cannot check"))
    host = saving(OLD, host, nil, { is_full = true })
    assert.matches("It has no copy: .*full", host.problems["raft health"])
    assert.matches("has a copy", saving(OLD, host).problems["raft health"])
  end)

  it("is reported before its copy is synced, and says if that fails", function()
    local host = saving(OLD)
    function host.sync_copies() return host.node.sleep(0.1), "no sync" end
    host:part(7, bench.snapshot_text(NEW))
    assert.equal(7, reported(host))
    host:run(0.2)
    assert.matches("no copy: .*no sync", host.problems["raft health"])
    assert.is_true(host.has_abandoned)
    host:part(8, bench.snapshot_text(OLD))
    host:run(0.2)
    assert.equal(1, host:count("a script changed"))
    assert.is_nil(reported(saving(OLD, host)))
  end)

  it("is checked for each snapshot, and copied once", function()
    local host = saving(OLD)
    host:part(7, bench.snapshot_text(OLD))
    host:part(8, bench.snapshot_text(NEW))
    assert.equal(8, reported(saving(OLD, host, nil, { is_full = true })))
    assert.equal(0, saving({}, host).copies:last("snapshot 8"))
  end)

  it("is not checked when it reloads the snapshot of its state", function()
    local host = commit(saving(NEW), 1)
    host:call(host.server.machine.load, host.server.machine)
    assert.is_nil(host.server.machine.guards.rescue.checked.index)
  end)

  it("is checked at the snapshot's time, also while it writes a snapshot of its own", function()
    local host
    host = saving(OLD, nil, { save = function() return { host.server:time() } end })
    host.server.machine.reader = true
    host:part(7, bench.snapshot_text({ 7 }))
    assert.same({ 7 }, { host.server.machine.guards.rescue.checked.index, reported(host) })
  end)

  it("is not checked after a `load` that was abandoned", function()
    local host = saving(OLD)
    function host.server.options.load() host.server.machine:halt("stops") end
    host:part(7, bench.snapshot_text(NEW))
    assert.equal(0, host.server:time())
  end)
end)
