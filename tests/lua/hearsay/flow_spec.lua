-- hearsay.flow by itself, with a clock that the tests set.

local now, logged, host, flow

before_each(function()
  now, logged, host = 100, {}, {}
  local modules = {
    hearsay = { now = function() return now end, log = function(t) table.insert(logged, t) end },
    ["hearsay.dispatch"] = host,
  }
  local globals = setmetatable({ require = function(name) return modules[name] end },
    { __index = _G })
  flow = assert(loadfile("lua/hearsay/flow.lua", "t", globals))()
end)

-- Fills the window with items of one byte. A link of that speed delivers and answers each message.
local function round(peer, bytes_a_second, round_trip)
  local messages, before = {}, peer.sent
  while peer:room() > 0 do
    local bytes = peer:room()
    assert(bytes <= flow.limit())
    table.insert(messages, { last = peer.sent + bytes, bytes = bytes,
      stamp = peer:record(peer.sent + bytes, bytes) })
  end
  now = now + (round_trip or 0.1)
  for _, message in ipairs(messages) do
    now = now + message.bytes / bytes_a_second
    peer:confirm(message.last, message.stamp)
  end
  return peer.sent - before
end

local function settled(bytes_a_second)
  local peer = flow.new()
  local probe = peer:stamp()
  now = now + 0.1
  peer:confirm(0, probe)
  for _ = 1, 30 do
    round(peer, bytes_a_second)
  end
  return peer
end

describe("a flow", function()
  it("opens its window up to 32 messages on a fast link", function()
    assert.equal(32 * 65536, round(settled(1e9), 1e9))
  end)

  it("opens it in three round trips, however long they are", function()
    local peer = flow.new()
    for _ = 1, 3 do
      round(peer, 1e9, 2)
    end
    assert.equal(32 * 65536, round(peer, 1e9, 2))
  end)

  it("queues about half a second on a slow link", function()
    for _, speed in ipairs({ 2e3, 2e4, 1e6 }) do
      local peer, seconds = settled(speed), {}
      for i = 1, 21 do -- a few rounds drain the queue
        seconds[i] = round(peer, speed) / speed
      end
      table.sort(seconds)
      assert.near(0.7, seconds[11], 0.45)
      assert.near(0.7, seconds[21], 0.45)
    end
  end)

  it("repeats nothing after a time-out, until an answer shows the loss", function()
    local peer = settled(1e9)
    local before = peer.sent
    peer:record(before + 5000, 5000)
    assert.is_false(peer:is_silent())
    now = now + 60
    assert.same({ true, 0, before + 5000 }, { peer:is_silent(), peer:room(), peer.sent })
    peer:confirm(before, peer:stamp())
    assert.same({ false, 4096, before }, { peer:is_silent(), peer:room(), peer.sent })
  end)

  it("halves its window after a loss", function()
    local peer = settled(1e9)
    local before = peer.sent
    peer:record(before + 10, 10)
    now = now + 0.5
    peer:confirm(before, peer:stamp())
    assert.equal(16 * 65536, round(peer, 1e9))
  end)

  it("opens its window again after the route has become slower", function()
    local peer, best = settled(1e9), 0
    for _ = 1, 30 do
      round(peer, 1e9, 1)
    end
    for _ = 1, 10 do
      best = math.max(best, round(peer, 1e9, 1))
    end
    assert.equal(32 * 65536, best)
  end)

  it("forgets a long round trip that it has not seen for a while", function()
    local peer = flow.new()
    local probe = peer:stamp()
    now = now + 3
    peer:confirm(0, probe)
    assert.equal(4, peer:timeout())
    now = now + 31
    peer:stamp()
    assert.equal(1, peer:timeout())
  end)

  it("forgets a wide window that it has not used for a while", function()
    local peer = settled(1e9)
    now = now + 31
    assert.equal(4096, peer:room())
  end)

  for _, count in ipairs({ 1, 8 }) do
    it(("keeps the queue short for an hour, when %d share a full link #slow"):format(count),
      function()
      local peers, under_way, free_at, worst, carried = {}, {}, now, 0, 0
      local function fill(peer)
        while peer:room() > 0 do
          local bytes = peer:room()
          free_at = math.max(free_at, now) + bytes / 20000
          worst, carried = math.max(worst, free_at - now), carried + bytes
          table.insert(under_way, { peer = peer, last = peer.sent + bytes, at = free_at + 0.1,
            stamp = peer:record(peer.sent + bytes, bytes) })
        end
      end
      for i = 1, count do
        peers[i] = flow.new()
        fill(peers[i])
      end
      while now < 3700 do
        local message = table.remove(under_way, 1)
        now, worst = message.at, message.at > 200 and worst or 0
        message.peer:confirm(message.last, message.stamp)
        fill(message.peer)
      end
      assert(worst < 3 and carried > 0.9 * 3600 * 20000, worst .. " " .. carried)
    end)
  end

  it("takes messages that overtake each other for no loss", function()
    local peer = flow.new()
    peer:record(1, 10)
    local second = peer:record(2, 10)
    now = now + 0.1
    peer:confirm(0, second)
    assert.equal(2, peer.sent)
  end)

  it("learns by how much messages overtake each other", function()
    local peer = flow.new()
    local function overtake()
      local first = peer:record(peer.sent + 1, 10)
      now = now + 1.5
      local second = peer:record(peer.sent + 1, 10)
      now = now + 0.1
      peer:confirm(peer.confirmed, second)
      local has_gone_back = peer.sent == peer.confirmed
      peer:confirm(peer.confirmed + 2, first)
      return has_gone_back
    end
    assert.same({ true, false }, { overtake(), overtake() })
  end)

  it("goes back for a peer that has lost its count, but not for a late answer", function()
    local peer = flow.new()
    local early = peer:stamp()
    peer:confirm(5, peer:record(5, 10))
    peer:confirm(0, early)
    assert.equal(5, peer.confirmed)
    peer:confirm(0, peer:stamp())
    assert.same({ 0, 0 }, { peer.confirmed, peer.sent })
  end)

  it("waits longer than the round trips that it has measured", function()
    local peer = flow.new()
    local probe = peer:stamp()
    assert.equal(0.5, peer:timeout(0.5))
    now = now + 1.5
    peer:confirm(0, probe)
    assert(peer:timeout(0.5) > 1.5)
  end)

  it("follows the transport's limit, and names a larger item once", function()
    host.max_line = 2048
    assert.same({ 128, true }, { flow.limit(), flow.can_carry(("x"):rep(1500)) })
    for _ = 1, 2 do
      assert.is_false(flow.can_carry(("é"):rep(1000)))
    end
    assert.equal(1, #logged)
    assert.matches("a value of 2000 bytes .*: ééé", logged[1])
    flow.set_limit(100)
    assert.equal(100, flow.limit())
    assert.has_error(function() flow.set_limit(0) end)
  end)
end)
