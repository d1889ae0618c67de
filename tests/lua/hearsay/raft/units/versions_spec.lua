-- A script that declares its version.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local errors = require "hearsay.errors"

-- Its `upgrade` adds the two versions to the list, and after the first calls `more`.
local function start(version, earlier, more)
  return (bench.start({ durable = true, version = version }, {
    stored = earlier and earlier.disk.stored, before = function(host, options)
      host.script, host.copies = tostring(version), (earlier or host).copies
      host.version, host.expects_errors = host:require("hearsay.raft").version, earlier ~= nil
      options.upgrade = version and function(from, to)
        table.insert(host.list, from .. ">" .. to)
        return (from > 0 and more or type)(host)
      end
    end }))
end

local LOG = { { 1, false, 0, "keep", 1 }, bench.entry(1, 1), { 1, false, 0, "keep", 3 },
  bench.entry(1, 2) }
local UPGRADED = { "0>1", 1, "1>3", 2 }

local function commit(host, last)
  host:append({ entries = LOG, commit = last or #LOG })
  host:run(0.1)
  return host
end

describe("a Raft server with a version", function()
  it("upgrades a new group at its first entry", function()
    local host = start(4.0)
    host:elect()
    host:ack("n1")
    assert.same({ { "0>4" }, 4, 0 }, { host.list, host.version(), #host.copies })
  end)

  it("tells the simulator its version and the data's, which decide about a rollback", function()
    local host = start(4)
    host:append({ entries = { { 1, false }, { 1, false, 0, "keep", 3 } }, commit = 2 })
    host:run(0.1)
    assert.same({ 4, 3 },
      { host.latest("script version"), host.latest("converted data") })
  end)

  it("names its version once on_init has ended, or has had its time", function()
    local host = start(4)
    assert.equal(4, host:append({}).script_version)
    host.startup.unfinished_inits[coroutine.create(print)] = true
    assert.is_nil(host:append({}).script_version)
    for _ = 1, 101 do
      host:run(0.1)
      host:append({})
    end
    assert.equal(4, host:append({}).script_version)
  end)

  it("copies its state, upgrades at the entry, and does not do so again", function()
    local host = commit(start(4), 2)
    assert.same({ 1, 0 }, { host.version(), #host.copies })
    commit(host):run(1)
    assert.same({ UPGRADED, { "0>1", 1 } }, { host.list, host:copy("upgrade 3") })
    assert.same({ 3, 4 }, { host.measures["raft version"], host.measures["raft script version"] })
    host = commit(start(3, host, error))
    assert.same({ UPGRADED, 3, {} }, { host.list, host.version(), host.reported })
  end)

  it("needs no disk and no `upgrade`, and ignores the results of one that works", function()
    for _, options in ipairs({ {}, { upgrade = function() end },
      { upgrade = function() return "text", 2 end } }) do
      options.version = 3
      local host = commit((bench.start(options)))
      assert.same({ { 1, 2 }, 1 }, { host.list, host:count("from version 1 to 3, at entry 3") })
    end
  end)

  it("has version 0 before it starts, and no such measure unless it declares one", function()
    local raft = bench.host():require("hearsay.raft")
    assert.equal(0, raft.version())
    raft.start({ apply = type, save = type, load = type })
    assert.equal(0, raft.version())
    local host = start()
    host:run(1.1)
    assert.is_nil(host.measures["raft version"])
  end)

  it("lets the simulator compare the state after an upgrade, unless that has failed", function()
    for count, upgrade in pairs({ [0] = error, [1] = type }) do
      local host = commit(bench.start({ version = 1, upgrade = upgrade }, bench.CHECKED), 1)
      assert.equal(count, host.server.machine.guards.agreement.entries)
    end
  end)

  it("waits for its one copy to be synced", function()
    local host = start(3)
    function host.sync_copies() return host.node.sleep(0.2) or true end
    assert.equal(1, commit(host).version())
    host:run(0.5)
    assert.same({ 3, 1 }, { host.version(), host:count('as "upgrade 3"') })
  end)

  it("copies only the state right before the entry, and only once", function()
    local host = commit(start(3), 2)
    local versions = host.server.machine.guards.versions
    for _, index in ipairs({ 4, 3, 3 }) do
      versions:prepare(index, 3)
    end
    host:run()
    assert.same({ 1, { "upgrade 3" } }, { host:count("has the state"), host.copies:keys() })
  end)

  it("restarts the watchdog for `upgrade`, each stored entry and each piece of a copy", function()
    local host, slices = commit(start(3), 1), {}
    local machine, pieces = commit(host, 2).server.machine, { "text" }
    function host.calls.next_slice(is_bulk) table.insert(slices, is_bulk or false) end
    machine.guards.versions:check_disk()
    local copies = host:require("hearsay.raft.guards.copies")
    copies.write("a 1", function() return table.remove(pieces) end)
    machine:upgrade(3, 1, 1, 2)
    assert.same({ false, false, false, true }, slices)
  end)

  it("abandons a large copy if a snapshot replaces the state", function()
    local host = commit(start(3), 2)
    host.list[1] = ("x"):rep(600000)
    host:append({ entries = LOG, commit = 4 })
    host:part(9, '{"sessions":[],"version":3}\n[7]\n')
    host:run(0.1)
    assert.same({ { 7 } }, { host.list, host.copies:committed("upgrade 3") })
  end)

  it("replays an upgrade that no snapshot has yet, without a further copy", function()
    local first = start(3)
    first.expects_errors, first.disk.failures.insert = true, "full"
    local host = commit(start(4, commit(first)))
    assert.same({ UPGRADED, 0 }, { host.list, host.server.machine.guards.versions.copied })
  end)

  it("warns if it cannot make the copy", function()
    local host = start(3)
    host.is_full = true
    assert.same({ 3, 1 }, { commit(host).version(), host:count("cannot copy the state") })
  end)

  it("stops if `upgrade` fails, and goes on with a corrected script", function()
    for _, fail in ipairs({ function() error("typo") end, function() return nil, "typo" end,
      function() error(errors.new("abort", "typo")) end }) do
      local host = commit(start(3, nil, fail))
      host:run(20)
      assert.matches("`upgrade` failed from version 1 to 3: .*typo", host.not_serving)
      assert.same({ 11, {}, 1 }, { host:read().err.code, host.sent, host.version() })
      assert.same(UPGRADED, commit(start(3, host)).list)
    end
  end)

  it("also stops without a disk", function()
    local host = bench.start({ version = 3, upgrade = function() error("typo") end })
    assert.matches("`upgrade` failed", commit(host).not_serving)
  end)

  it("also stops for an error without a value", function()
    assert.matches("`upgrade` failed", commit(start(3, nil, function() error() end)).not_serving)
  end)

  it("tries again if `upgrade` runs out of memory", function()
    local host = commit(start(3, nil, function(it) it.shortages = 1 end))
    host:run(2.1)
    assert.same(UPGRADED, host.list)
  end)

  it("invariant 17: does not start on a higher version, in its log or its snapshot", function()
    for _, has_snapshot in ipairs({ false, true }) do
      local first = start(3)
      first.expects_errors, first.disk.failures.insert = true, not has_snapshot and "full"
      assert.equal(has_snapshot, commit(first).server.log.snapshot.index > 0)
      local before, host = bench.disk_of(first), start(nil, first)
      host:run(2)
      assert.matches("not start.*version 3, .*version 0", host.errors[1])
      assert.same({ before, {}, {} }, { bench.disk_of(host), host.list, host.sent })
    end
  end)

  it("invariant 17: stops serving when the leader sends a higher version", function()
    local host = commit(start(2))
    assert.matches("version 3, .*version 2", host:read().err.text)
    assert.same({ "0>1", 1 }, host.list)
    host = start(2)
    host:part(5, '{"sessions":[],"version":3}\n[7]\n')
    assert.matches("version 3, .*version 2", host:read().err.text)
    assert.same({ {}, { 7 } }, { host.list, start(3, host).list })
  end)

  it("checks its options", function()
    assert.error_matches(function() start(1.5) end, "version must be an integer, got 1.5")
    assert.error_matches(function() bench.start({ upgrade = type }) end, "upgrade needs a version")
  end)
end)
