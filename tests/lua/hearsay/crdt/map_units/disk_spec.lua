-- Storing, compacting and loading a map.

local json = require "hearsay.json"
local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")
local log = require "hearsay.log"

local TURN, LARGE = lab.TURN, ("x"):rep(17000)

-- Two records as release 0.10.0 writes them.
local FORMAT_1 = {
  '{"format":1,"wall":990,"expired":[],"forgotten":[],"delta":[true,["n0@a",0,3,'
    .. '[1,"k",1,"1",5,false,2,"n",2,"4",0,false,3,"s",3,"7",0,1010000],[0,3]]]}',
  '{"format":1,"wall":995,"expired":["gone",1],"forgotten":["gone"],'
    .. '"delta":[false,["n0@a",3,5,[5,"k",1,"2",6,false],[4,"n0@a",1]]]}',
}

local function log_of(...)
  local stored = log.new()
  for _, text in ipairs({ ... }) do
    stored:append("data", { 0, #text, text })
  end
  return stored
end

local function start()
  return lab.start({ is_durable = true })
end

local function restart(host, wall)
  return lab.start({ stored = host.disk.stored, wall = wall })
end

local function count(host, key)
  return #host.disk.stored:entries(key or "data")
end

local function last_record(host)
  return json.decode(host.disk.stored:entries("data")[count(host)][2][3])
end

local function refuses(stored, expected)
  assert.error_matches(function() lab.start({ stored = stored }) end, "^map.log " .. expected)
end

describe("a map's log", function()
  it("opens in format 1, and goes on in format 2", function()
    local host = lab.start({ stored = log_of(table.unpack(FORMAT_1)) })
    assert.same({ k = 2, n = 4, s = { 7 } }, host.map:value())
    host.map:increment("n")
    host.replica:save()
    assert.equal(2, last_record(host).format)
    assert.same({ k = 2, n = 5 }, restart(host, 1011).map:value())
  end)

  it("invariant 8: stops at a missing chunk, and fails the init for a damaged one", function()
    local host = start()
    lab.module("map.delta").MANY_EVENTS = 4
    lab.fill(host.map, 5, LARGE)
    host.replica:save()
    assert.same({ 0, 1 }, last_record(host).chunks)
    assert.same(host.map:value(), restart(host).map:value())
    host.disk.stored:retain("cells", 1)
    local later = restart(host)
    assert.same({ true, {} }, { later.is_cut_short, later.map:value() })
    local damaged = log_of(json.encode(last_record(host)))
    damaged:append("cells", 5)
    damaged:append("cells", 5)
    refuses(damaged, "lacks a part of its map")
  end)

  it("invariant 8: fails the init if a record is missing, damaged or foreign", function()
    refuses(log_of(FORMAT_1[2]), "has a change of a map that does not fit")
    refuses(log_of((FORMAT_1[1]:gsub("true", "1"))), "has a change of a map that does not fit")
    refuses(log_of('{"format":3}'), "has a map in a newer format")
    refuses(log_of("5"), "has a map in a newer format")
  end)

  it("invariant 8: names the remedy if a salvage has dropped a record", function()
    refuses(log_of(FORMAT_1[2]), "has a change .* Move the file away")
  end)

  it("invariant 8: has a few large values in chunks, and a later small one without", function()
    local host = start()
    lab.fill(host.map, 16, LARGE)
    host.replica:save()
    assert.equal(4, count(host, "cells"))
    host.map:put("small", 1)
    host.replica:save()
    assert.same({ 4, 17 }, { count(host, "cells"), #restart(host).map:keys() })
  end)

  it("takes its chunks along when a record is copied, and refuses if one is missing", function()
    local host, copies = start(), log.new()
    local map_log = lab.module("map.log")
    local source = { name = "map.log", logs = host.disk.stored, chunks = "cells" }
    assert.equal(FORMAT_1[1], map_log.copy_record(FORMAT_1[1], source, copies, "cells"))
    lab.fill(host.map, 16, LARGE)
    host.replica:save()
    local piece = json.encode(last_record(host))
    copies:append("cells", "an earlier chunk")
    local copy = host.map.disk:copy_piece(piece, source, copies)
    assert.same({ 1, 2, 3, 4 }, json.decode(copy).chunks)
    copies:append("data", { 0, #copy, copy })
    assert.same(host.map:value(), lab.start({ stored = copies }).map:value())
    host.disk.stored:retain("cells", 1)
    assert.error_matches(function() map_log.copy_record(piece, source, copies, "cells") end,
      "lacks a part")
  end)

  it("commits what comes unannounced to a shared map, and nothing while that is idle", function()
    local host, commits = lab.start({ is_durable = true, nodes = 2 }), 0
    local store = host.modules["hearsay.durable.store"]
    function host.map.disk.sync() return true end -- the sender calls it before each offer
    local commit = store.commit
    function store.commit()
      commits = commits + 1
      commit()
    end
    host:run(2 * TURN)
    assert.equal(0, commits)
    local before = count(host)
    host.map.store.is_repaired = true
    host:run(TURN)
    assert.same({ 1, before + 1 }, { commits, count(host) })
  end)

  it("can be read outside a node, which has no watchdog", function()
    local host, records = start(), 0
    lab.fill(host.map, 16, LARGE)
    host.replica:save()
    local map_log = dofile("lua/hearsay/crdt/map/log.lua")
    local pieces = { json.encode(last_record(host)) }
    local source = { name = "map.log", logs = host.disk.stored, chunks = "cells",
      pieces = function() return table.remove(pieces) end }
    map_log.replay(source, function() records = records + 1 end)
    assert.same({ 1, "table" }, { records, type((map_log.read_chunk(source, 0))) })
  end)

  it("has each change, expiry and forgotten life once", function()
    local host, other = start(), lab.replicas("b")
    host.map:put("unsaved", 1, { ttl = 0.1 })
    host.map:put("k", 1, { ttl = 0.3 })
    other:put("x", 1)
    other:remove("x")
    host.map:merge(other:state())
    host:run(TURN)
    assert.same({ {}, 0 }, { last_record(host).expired, count(host, "cells") })
    host:run(TURN)
    host.map.store:forget(host.map.store.lives.b)
    host.replica:save()
    host:run(2 * TURN)
    assert.equal(3, count(host))
    local later = restart(host, 0)
    assert.same({ {}, { [host.life] = 2 } }, { later.map:value(), later.map.store:vector() })
    host.map:merge(other:state())
    host:run(TURN)
    assert.equal(2, restart(host).map.store:vector().b)
  end)

  it("invariant 6: keeps a repair that has no event", function()
    local host = lab.start({ stored = log_of(FORMAT_1[1]) })
    host.map:merge(json.decode('[true,["n0@a",3,3,[],[0,1]]]'))
    host.replica:save()
    host = restart(host)
    host:run(TURN)
    assert.same({ { k = 1 }, 2 }, { host.map:value(), count(host) })
  end)

  it("reports the loaded entries, and warns only of new conflicts", function()
    local host, other = start(), lab.replicas("b")
    host.map:put("k", 1)
    other:add("k", 2)
    host.map:merge(other:state())
    host.replica:save()
    host = lab.prepare({ stored = host.disk.stored })
    local calls = lab.watch(host.map)
    lab.init(host):run()
    assert.same({ { "k: nil -> 2" }, {} }, { calls, host.lines })
    host.map:put("new", 1)
    other:add("new", 2)
    host.map:merge(other:state())
    assert.equal(1, host:count("different kinds"))
  end)

  it("invariant 8: reports each loaded entry once, without a queue, before any change", function()
    local host, other = start(), lab.replicas("b")
    for _, map in ipairs({ host.map, other }) do
      map:increment("n")
      map:add("s", 1)
      map:put("brief", 1, { ttl = 0 })
    end
    host.map:merge(other:state())
    host.map:put("k", 1)
    host.replica:save()
    host = lab.prepare({ stored = host.disk.stored })
    local calls = lab.watch(host.map)
    assert.same({}, lab.init(host).map.changes.queue)
    host.map:increment("n")
    host:run()
    assert.same({ "n: nil -> 2", "s: nil -> 1", "k: nil -> 1", "n: 2 -> 3" }, calls)
  end)

  it("names the cause of a wrong use", function()
    local host = lab.prepare({ is_durable = true })
    host.map:put("k", 1)
    assert.error_matches(function() lab.init(host) end, "must be empty until it is loaded")
  end)

  it("reports no entry that has expired while the node was down", function()
    local host = lab.prepare({ stored = log_of(FORMAT_1[1]), wall = 1011 })
    local calls = lab.watch(host.map)
    lab.init(host):run()
    assert.same({ "k: nil -> 1", "n: nil -> 4" }, calls)
  end)

  it("invariant 8: restarts the watchdog for each part", function()
    local host, slices = start(), 0
    host.map:put("k", LARGE)
    host:run(TURN)
    host = lab.prepare({ stored = host.disk.stored })
    function host.calls.next_slice() slices = slices + 1 end
    lab.init(host)
    assert.same({ 1, 1, 2 }, { count(host), count(host, "cells"), slices })
  end)
end)

describe("the compaction of a map", function()
  for _, name in ipairs({ "in one life", "across restarts" }) do
    it("invariant 10: begins once the later records outgrow the first, " .. name, function()
      local host, counts = start(), {}
      host.map:put("first", LARGE .. LARGE:sub(9000))
      for round = 1, 5 do
        host.map:put("k", LARGE)
        host:run(TURN)
        counts[round], host = count(host), name == "across restarts" and restart(host) or host
      end
      assert.same({ 1, 2, 3, 1, 2 }, counts)
      assert.equal(1, host.disk.stored:start("cells"))
      assert.same({ "first", "k" }, restart(host).map:keys())
    end)
  end

  it("invariant 10: begins once a large value is removed from among small ones", function()
    local host = start()
    lab.fill(host.map, 8, 1, { ttl = 100 })
    host.map:put("large", LARGE)
    host:run(TURN)
    host = restart(host)
    host.map:remove("large")
    host:run(TURN)
    assert.same({ 1, 8 }, { count(host), #restart(host).map:keys() })
  end)

  it("invariant 8: begins once a quarter is gone, so that a start needs less memory", function()
    local host, cells = start(), {}
    for i = 1, 400 do
      table.move({ i, "k" .. i, 1, "1", 0, i <= 260 and 1000 }, 1, 6, #cells + 1, cells)
    end
    host.map:apply({ false, { "a", 0, 400, cells, {} } }, 0)
    host.replica:save()
    local copy = log_of(json.encode(last_record(host)))
    for _, other in ipairs({ host, lab.start({ stored = copy, wall = 1002 }) }) do
      other:run(2)
      assert.same({ 1, { 0 } }, { count(other), last_record(other).chunks })
    end
  end)

  it("invariant 8: lets changes go on between its chunks, unless they outrun it", function()
    for later_bytes, expected in pairs({ [0] = 1, [32 << 20] = 0 }) do
      local host, waits = start(), 0
      local sleep = host.node.sleep
      function host.node.sleep()
        waits = waits + 1
        host.map:put("k", "meanwhile")
        sleep(1)
      end
      host.map:put("k", 1)
      host.map:put("large", LARGE)
      host.map.disk.later_bytes = later_bytes
      host:run(2)
      assert.same({ expected, 1 }, { waits, count(host) })
      assert.same(host.map:value(), restart(host).map:value())
    end
  end)

  it("invariant 1: stores no half of a change that was interrupted between its chunks", function()
    local host = start()
    function host.node.sleep() lab.interrupt(host.map, 1, "put", "k", 2) end
    host.map:put("k", LARGE)
    host:run(TURN)
    assert.same({ { k = 2 }, 1 }, { restart(host).map:value(), count(host) })
  end)

  it("does not begin again for a removal that it has already compacted", function()
    local host = start()
    host.map:put("large", LARGE)
    host:run(TURN)
    host.map:remove("large")
    host:run(TURN)
    host.map:put("small", 1)
    host:run(TURN)
    assert.equal(2, count(host))
  end)

  it("waits until the disk has room", function()
    local host = start()
    host.modules["hearsay.gate"].can_compact = function() return false end
    for _ = 1, 4 do
      host.map:put("k", LARGE)
      host:run(TURN)
    end
    assert.equal(4, count(host))
  end)

  it("gets a task only after a change, if it is due and the map has no timer", function()
    local function tasks_for(options, value, must_compact)
      local host, tasks = lab.start({ is_durable = true, nodes = options.nodes }), 0
      function host.node.spawn() tasks = tasks + 1 end
      if value then
        host.map:put("k", value)
      end
      host.map.disk.must_compact = must_compact
      host.map.disk.recovery = nil
      host.map.disk:collect()
      return tasks
    end
    assert.same({ 1, 0, 0, 0 }, { tasks_for({}, 1, true), tasks_for({}, 1, false),
      tasks_for({}, nil, true), tasks_for({ nodes = 2 }, 1, true) })
  end)

  it("happens at once when the store rewrites its file", function()
    local host = start()
    for value = 1, 3 do
      host.map:put("k", value)
      host.replica:save()
    end
    host.map.disk:rewrite()
    host.replica:save()
    assert.same({ 1, { k = 3 } }, { count(host), restart(host).map:value() })
  end)
end)

describe("a map on a disk that is short of room", function()
  -- Returns a host whose map has one compacted record, with a large value, and the host's gate.
  local function compacted()
    local host = start()
    host.map:put("large", LARGE)
    host:run(TURN)
    assert.equal(1, count(host))
    return host, host.modules["hearsay.gate"]
  end

  it("asks for the room of a removal only if the change adds nothing", function()
    local host, gate = compacted()
    local removals = 0
    function gate.remove() removals = removals + 1 end
    host.map:put("large", 1)
    assert.equal(0, removals)
    host.map:remove("large")
    assert.equal(1, removals)
  end)

  it("estimates its live data by its entries, corrected by its last compaction", function()
    local host = compacted()
    local disk = host.map.disk
    local first_bytes = disk.first_bytes
    host.map:put("large", LARGE:upper())
    disk:collect()
    assert.equal(first_bytes, disk:estimate())
    local function estimate(misestimate)
      disk.misestimate = misestimate
      return disk:estimate()
    end
    assert.same({ estimate(0), 2 * estimate(0) }, { estimate(-50), estimate(1 << 19) })
  end)

  it("keeps its whole log until its expiry times are corrected", function()
    local host = compacted()
    local disk = host.map.disk
    host.map:put("large", LARGE:upper())
    host.modules["hearsay.gate"].can_compact = function() return false end
    host:run(TURN)
    disk.recovery = {}
    disk:compact_now(host.modules["hearsay.durable.store"].commit)
    assert.same({ 2, disk.first_bytes + disk.later_bytes }, { count(host), disk:estimate() })
  end)

  it("tells the store of each chunk, and when the old records have gone", function()
    local host, notes = start(), 0
    host.modules["hearsay.durable.store"].note_sizes = function() notes = notes + 1 end
    host.map:put("large", LARGE)
    host:run(TURN)
    assert.equal(2, notes)
  end)

  it("announces the chunks of a change to the store, but not those of a compaction", function()
    local host, chunks = start(), 0
    host.modules["hearsay.durable.store"].expect = function() chunks = chunks + 1 end
    lab.fill(host.map, 16, LARGE)
    host.replica:save()
    assert.equal(4, chunks)
    host.map.disk:rewrite()
    assert.equal(4, chunks)
  end)

  it("can compact at once, which ends the compaction under way", function()
    local host, waits = start(), 0
    function host.node.sleep()
      waits = waits + 1
      host.map:put("late", 1)
      host.map.disk:compact_now(host.modules["hearsay.durable.store"].commit)
    end
    lab.fill(host.map, 8, LARGE)
    host:run(TURN)
    assert.same({ 1, 1, false }, { waits, count(host), host.map.disk.must_compact })
    assert.same(host.map:value(), restart(host).map:value())
  end)
end)
