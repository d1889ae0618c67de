-- How the cluster's wall clocks correct the deadlines that a node has loaded.

local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")

local TURN = lab.TURN

-- The peers' wall clocks showed `wall` at this node's start.
local function hear(host, wall)
  for _, id in ipairs(host.node.peers) do
    lab.offer(host, id, { wall_ms = math.floor((wall + host.time) * 1000) })
  end
  host:run(TURN)
end

-- A log whose eight entries were written at 1000, and expire at 1500.
local function written(is_alone)
  local host = lab.start({ nodes = 2, is_durable = true })
  if not is_alone then
    hear(host, 1000)
  end
  lab.fill(host.map, 8, 1, { ttl = 500 - host.time })
  host.replica:save()
  return host.disk.stored
end

local function start(stored, wall)
  return lab.start({ nodes = 3, stored = stored, wall = wall })
end

-- In whole seconds from the node's start.
local function deadline(host)
  return host.map:has("k1") and math.floor(host.map.store:winner("k1").expires_at + 0.5)
end

describe("a map's wall clocks", function()
  local function lag(nodes, votes, seconds)
    local host = lab.start({ nodes = nodes })
    local clocks = host.map._wall_clocks
    for i, vote in ipairs(votes) do
      clocks:note("n" .. i, vote or nil)
    end
    host.time = seconds or 0
    clocks:update()
    return clocks:lag()
  end

  it("invariant 4: date a write by the median, and of two by the later", function()
    local ahead, behind = 1050000, 900000
    assert.same({ 0, 50, 50, 0 }, { lag(3, { ahead, behind }), lag(3, { ahead, ahead }),
      lag(2, { ahead }), lag(2, { behind }) })
  end)

  it("ignore offers that have waited, but follow a clock that stays behind", function()
    local host = lab.start({ nodes = 3, is_durable = true })
    for _, step in ipairs({ { 1000, 0 }, { 999, -1 }, { 800, -1 }, { 1001, 1 }, { 800, 1 },
      { 800, -200 } }) do
      hear(host, step[1])
      assert.equal(step[2], host.map._wall_clocks:lag())
      host:run(2)
    end
    lab.offer(host, "n1")
    host:run(TURN)
    assert.equal(0, host.map._wall_clocks:lag())
  end)

  it("wait briefly for a silent peer, and not for one without a vote", function()
    local vote = 1050000
    assert.is_nil(lag(3, {}, 100))
    assert.is_nil(lag(3, { vote }, 1))
    assert.same({ 50, 50 }, { lag(3, { vote }, 2), lag(3, { vote, false }) })
  end)

  it("wait for no silent peer once a majority agrees with this node", function()
    local same = 1000100
    assert.same({ 0, 0 }, { lag(3, { same }), lag(5, { same, same }) })
    assert.is_nil(lag(4, { same }))
    assert.is_nil(lag(5, { same, 900000 }))
  end)

  it("are in the offers of durable nodes only", function()
    for is_durable, vote in pairs({ [true] = { 1000250 }, [false] = {} }) do
      local host = lab.start({ nodes = 2, is_durable = is_durable })
      host:run(TURN)
      local offer = host:take("map_offer")[1]
      assert.same(vote, { offer.wall_ms })
    end
  end)

  it("wait no longer for a silent peer because another repeats its offer", function()
    local host = lab.start({ nodes = 3, is_durable = true })
    for _ = 1, 2 do
      lab.offer(host, "n1", { wall_ms = 900000 })
      host:run(1)
    end
    assert.equal(0, host.map._wall_clocks:lag())
  end)
end)

describe("a map that starts at 1100", function()
  for _, case in ipairs({ { 9000, false, 400 }, { 1200, 300, 400 }, { 1101, 399, 399 },
    { 1070, 430, 430 }, { 5, 500, 400 } }) do
    it(("invariant 4: has the right deadlines if its clock shows %d"):format(case[1]), function()
      local host = start(written(), case[1])
      host:run(TURN)
      assert.same({ case[2], 0 }, { deadline(host), host.disk.stored:start("data") })
      hear(host, 1100)
      assert.same({ case[3], 8 }, { deadline(host), host.map.store.size })
      host:run(2 * TURN)
      assert.equal(case[2] == case[3] and 0 or 3, host.disk.stored:start("data"))
    end)
  end

  it("invariant 4: loses nothing if the only peer that it hears is ahead", function()
    local host = start(written(), 1100)
    lab.offer(host, "n1", { wall_ms = 9000000 })
    host:run(3)
    assert.equal(400, deadline(host))
  end)

  it("invariant 4: corrects its deadlines again once a late peer breaks a tie", function()
    for _, case in ipairs({
      { own = 1100, first = 5, late = 1100, deadlines = { 500, 400 } },
      { own = 2000, first = 5, late = 2000, deadlines = { 500, false } },
      { own = 5, first = 1100, late = 1100, deadlines = { 500, 400 } },
      { own = 9000, first = 1100, late = 1100, deadlines = { 400, 400 } },
      { own = 1100, first = 9000, late = 9000, deadlines = { 400, 400 } },
    }) do
      local host, deadlines = start(written(), case.own), {}
      for i, wall in ipairs({ case.first, case.late }) do
        lab.offer(host, "n" .. i, { wall_ms = math.floor((wall + host.time) * 1000) })
        host:run(5)
        collectgarbage()
        deadlines[i] = deadline(host)
      end
      assert.same(case.deadlines, deadlines)
      assert.is_nil(host.map.disk.tied)
    end
  end)

  it("invariant 4: corrects its deadlines only once while a tie lasts", function()
    local host = start(written(), 1100)
    for _, wall in ipairs({ 5, 1050 }) do
      lab.offer(host, "n1", { wall_ms = math.floor((wall + host.time) * 1000) })
      host:run(5)
      assert.equal(500, deadline(host))
    end
  end)

  it("invariant 4: shortens no deadline by less than a minute", function()
    for wall, expected in pairs({ [1059] = 500, [1061] = 439 }) do
      local host = start(written(), 5)
      hear(host, wall)
      assert.equal(expected, deadline(host))
    end
  end)

  it("invariant 4: loses nothing to peers that were behind, if its clock stepped back", function()
    local host = start(require("hearsay.log").new(), 1102)
    hear(host, 5)
    host.map:put("k1", 1, { ttl = 500 })
    host.replica:save()
    host = start(host.disk.stored, 1100)
    hear(host, 1100)
    assert.equal(500, deadline(host))
  end)

  it("invariant 4: loses nothing if all its peers are ahead", function()
    local host = start(written(), 1100)
    hear(host, 9000)
    assert.equal(400, deadline(host))
  end)

  it("invariant 4: shortens no deadline that was written by an unchecked clock", function()
    local host = start(written(true), 5)
    hear(host, 1100)
    assert.equal(500, deadline(host))
  end)

  it("invariant 4: stores the corrected deadlines, also after a failed attempt", function()
    local host = start(written(), 9000)
    host.disk.failures.append = "out of memory"
    hear(host, 1005)
    assert.equal(1, #host.reported)
    host.disk.failures.append = nil
    host:run(TURN)
    assert.equal(494, deadline(start(host.disk.stored, 9001)))
  end)

  it("invariant 5: does not bring back what was removed, or had expired before", function()
    local host = lab.start({ stored = written() })
    host.map:put("brief", 1, { ttl = 10 })
    host.replica:save()
    host.time = 11
    host.wall = host.wall - 11
    host.replica:save()
    host = start(host.disk.stored, 1005)
    host.map:remove("k1")
    hear(host, 1000)
    assert.same({ false, false, true },
      { host.map:has("k1"), host.map:has("brief"), host.map:has("k2") })
  end)

  it("invariant 5: does not bring back what a peer has removed while it seemed expired", function()
    local stored = written()
    local state = start(stored, 1100).map:state()
    local host, peer = start(stored, 9000), lab.replicas("peer")
    peer:merge(state)
    peer:remove("k1")
    host.map:merge(lab.delta(peer, host.map.store:vector()))
    hear(host, 1100)
    assert.same({ false, true }, { host.map:has("k1"), host.map:has("k2") })
  end)

  it("invariant 3: keeps its stored markers, however far its clock is ahead", function()
    local host, peer = lab.start({ is_durable = true }), lab.replicas("peer")
    host.map:put("saved", 1, { ttl = 10 })
    host.replica:save()
    host.map:put("unsaved", 1, { ttl = 10 })
    peer:merge(host.map:state())
    host.map.store:expire(10)
    host.replica:save()
    host = start(host.disk.stored, 9000)
    peer:merge(host.map:state())
    assert.same({ "saved", "unsaved" }, peer:keys())
    host.map:put("new", 1, { ttl = 0 })
    host.time = 30
    host.map:refresh()
    assert.equal(0, host.map.store.markers)
  end)

  it("invariant 3: keeps the marker of an entry that was compacted near its end", function()
    local host = lab.start({ stored = written() })
    host.time = 495
    host.map:put("large", ("x"):rep(17000))
    host:run(TURN)
    local store = lab.start({ stored = host.disk.stored, wall = 1501 }).map.store
    store:expire(490)
    assert.same({ 1, 8 }, { #host.disk.stored:entries("data"), store.markers })
  end)

  it("invariant 10: keeps no replaced cell while it waits for the clocks", function()
    local function held(host)
      collectgarbage()
      local count = 0
      for _ in pairs(host.map.disk.recovery.estimates) do
        count = count + 1
      end
      return count
    end
    local host = start(written(), 1100)
    for value = 1, 20 do
      lab.fill(host.map, 8, value, { ttl = 500 })
      host.replica:save()
    end
    assert.equal(0, held(host))
    assert.equal(8, held(start(host.disk.stored, 1100)))
  end)

  it("invariant 4: keeps the cells that seem to expire before it knows the clocks", function()
    for _, wall in ipairs({ 9000, 1499.5 }) do
      local host = start(written(), wall)
      host:run(1)
      assert.is_false(deadline(host))
      collectgarbage()
      hear(host, 1100)
      assert.same({ 400, 8 }, { deadline(host), host.map.store.size })
    end
  end)

  it("invariant 4: sends no delta until it knows the clocks", function()
    local host = start(written(), 9000)
    local vector = host.map.store:vector()
    host.map:put("new", 1)
    lab.pull(host, "n1", vector)
    host:run(1)
    assert.same({}, host:take("map"))
    hear(host, 1100)
    assert.equal(1, #host:take("map", "n1"))
  end)

  it("does not wait for the clocks if no entry expires", function()
    local host = lab.start({ nodes = 2, is_durable = true })
    lab.pull(host, "n1", {})
    host:run(TURN)
    assert.equal(1, #host:take("map"))
  end)
end)

describe("a map that restarts after a life with a wrong clock", function()
  local function deadline_at_1200(host)
    host = start(host.disk.stored, 1200)
    hear(host, 1200)
    return deadline(host)
  end

  it("invariant 4: has its deadlines, although it has written much and heard nobody", function()
    for _, wall in ipairs({ 9000, 1499.5, 5 }) do
      local host = start(written(), wall)
      host.map:put("large", ("x"):rep(17000))
      host:run(1)
      assert.equal(300, deadline_at_1200(host))
    end
  end)

  it("invariant 10: has compacted a log that has grown too far meanwhile", function()
    local host = start(written(), 9000)
    host.map.disk.later_bytes = 17 << 20
    host:run(TURN)
    assert.equal(2, host.disk.stored:start("data"))
  end)

  it("invariant 5: has noted the expiry of a write of that life", function()
    local host = start(written(), 9000)
    host.map:put("brief", 1, { ttl = 0.5 })
    host:run(1)
    assert.is_false(start(host.disk.stored, 1200).map:has("brief"))
  end)

  it("invariant 4: has dated an early write anew, once it has heard the others", function()
    for _, wall in ipairs({ 5, 9000 }) do
      local host = start(require("hearsay.log").new(), wall)
      host.map:put("k1", 1, { ttl = 500 })
      host.replica:save()
      hear(host, 1100)
      host:run(1)
      assert.same({ 2, 400 }, { host.disk.stored:start("data"), deadline_at_1200(host) })
    end
  end)

  it("has not compacted for that if no entry expires", function()
    local host = start(require("hearsay.log").new(), 5)
    host.map:put("k1", 1)
    host.replica:save()
    hear(host, 1100)
    assert.equal(0, host.disk.stored:start("data"))
  end)

  it("invariant 4: takes no time from a write whose clock was behind the log's", function()
    for wall, expected in pairs({ [5] = 500, [970] = 500, [995] = 295, [1100] = 400 }) do
      local host = start(written(), wall)
      host.map:put("k1", 2, { ttl = 500 })
      host.replica:save()
      assert.equal(expected, deadline_at_1200(host))
    end
  end)

  -- Each life hears nobody, and writes k1.
  local function after_lives(stored, walls, value)
    local host
    for _, wall in ipairs(walls) do
      host = start(stored, wall)
      host.map:put("k1", value or 1, { ttl = 500 })
      host:run(TURN)
      stored = host.disk.stored
    end
    return deadline_at_1200(host)
  end

  it("counts the downtime for a later write by a right clock", function()
    assert.equal(400, after_lives(written(), { 9000, 1100 }))
    assert.equal(400, after_lives(written(), { 5, 1100 }))
    assert.equal(400, after_lives(require("hearsay.log").new(), { 9000, 1100 }))
  end)

  it("invariant 4: knows the cluster's time from an idle life, also after a compaction", function()
    local host = start(require("hearsay.log").new(), 100)
    hear(host, 100)
    hear(host, 1000)
    host:run(20)
    assert.equal(2, #host.disk.stored:entries("data"))
    assert.equal(500, after_lives(host.disk.stored, { 200, 300 }, ("x"):rep(17000)))
  end)

  it("invariant 4: has dated a write anew although its clock was right for the next", function()
    for _, wall in ipairs({ 5, 9000 }) do
      local host = start(require("hearsay.log").new(), wall)
      for _, key in ipairs({ "k1", "k2" }) do
        host.map:put(key, 1, { ttl = 500 })
        host.replica:save()
        host.wall = 1100
      end
      hear(host, 1100)
      assert.equal(400, deadline_at_1200(host))
    end
  end)
end)
