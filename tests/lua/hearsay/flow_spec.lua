-- #host
-- hearsay.flow by itself, with a clock that the tests set.

local fake_node = dofile("tests/lua/hearsay/fake_node.lua")

local host, flow

before_each(function()
  host = fake_node()
  flow = host.require "hearsay.flow"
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
  host.now = host.now + (round_trip or 0.1)
  for _, message in ipairs(messages) do
    host.now = host.now + message.bytes / bytes_a_second
    peer:confirm(message.last, message.stamp)
  end
  return peer.sent - before
end

local function settled(bytes_a_second)
  local peer = flow.new()
  local probe = peer:stamp()
  host.now = host.now + 0.1
  peer:confirm(0, probe)
  for _ = 1, 30 do
    round(peer, bytes_a_second)
  end
  return peer
end

describe("a flow", function()
  it("invariant 1: counts the bytes of the messages between `confirmed` and `sent`", function()
    local peer = flow.new()
    peer:record(2, 1000)
    peer:record(4, 500)
    peer:confirm(1)
    assert.same({ 1, 4, 4096 - 1500 }, { peer.confirmed, peer.sent, peer:room() })
    peer:confirm(2)
    peer:confirm(2)
    assert.same({ 2, 4, 4096 - 500 }, { peer.confirmed, peer.sent, peer:room() })
    peer:confirm(6)
    assert.same({ 6, 6, 4096 }, { peer.confirmed, peer.sent, peer:room() })
  end)

  it("invariant 2: has room for one message at most, and none in a full window", function()
    local peer = flow.new()
    flow.set_limit(2000)
    assert.equal(2000, peer:room())
    peer:record(1, 4095)
    assert.equal(1024, peer:room())
    peer:record(2, 1)
    assert.equal(0, peer:room())
  end)

  it("invariant 5: keeps 512 bytes of its window after any number of losses", function()
    local peer = flow.new()
    for _ = 1, 5 do
      peer:record(1, 10)
      host.run(0.5)
      peer:confirm(0, peer:stamp())
    end
    assert.equal(512, peer:room())
  end)

  it("invariant 6: gives a peer that has acked nothing for 4 s a window of 4 KiB", function()
    local peer = settled(1e9)
    peer:record(peer.sent + 1, 1000)
    host.run(3.9)
    assert.equal(65536, peer:room())
    host.run(0.2)
    assert.equal(3096, peer:room())
  end)

  it("invariant 7: gives rising stamps, also within one instant", function()
    local peer = flow.new()
    local stamps = { peer:stamp(), peer:record(1, 1), peer:stamp() }
    assert(host.now == stamps[1] and stamps[1] < stamps[2] and stamps[2] < stamps[3])
  end)

  it("does not narrow its window for an unacked message without bytes", function()
    local peer = settled(1e9)
    peer:record(peer.sent + 1, 0)
    host.run(5)
    assert.equal(65536, peer:room())
  end)

  it("counts silence from the latest progress", function()
    local peer = flow.new()
    peer:record(1, 10)
    peer:record(2, 10)
    host.run(0.9)
    peer:confirm(1)
    host.run(0.9)
    assert.is_false(peer:is_silent())
  end)

  it("asks for an ack once a second while much is in flight", function()
    local peer = flow.new()
    peer:record(1, 4096)
    assert.is_false(peer:needs_answer())
    local stamp = peer:record(2, 1)
    assert.is_true(peer:needs_answer())
    host.run(0.1)
    peer:confirm(0, stamp)
    assert.is_false(peer:needs_answer())
    host.run(1.1)
    assert.is_true(peer:needs_answer())
  end)

  it("scales its window only by the message whose stamp is echoed", function()
    local peer = flow.new()
    peer:record(1, 4000)
    peer:confirm(1, peer:stamp())
    assert.equal(4096, peer:room())
  end)

  it("keeps what is in flight when a probe shows no progress and no loss", function()
    local peer = flow.new()
    peer:record(1, 10)
    local probe = peer:stamp()
    host.run(0.1)
    peer:confirm(0, probe)
    assert.equal(1, peer.sent)
  end)

  it("gives a fork its estimates, and shares nothing with it", function()
    local peer = settled(1e9)
    local sent, other = peer.sent, peer:fork()
    assert.same({ 0, 65536 }, { other.sent, other:room() })
    other:record(1, 10)
    local probe = other:stamp() + 20
    host.run(23)
    other:confirm(0, probe)
    assert.same({ 4096, true }, { other:room(), other:timeout() > 1 })
    assert.same({ sent, 65536, 1 }, { peer.sent, peer:room(), peer:timeout() })
  end)

  it("invariant 5: opens its window up to 32 messages on a fast link", function()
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

  it("invariant 3: repeats nothing after a timeout, until an answer shows the loss", function()
    local peer = settled(1e9)
    local before = peer.sent
    peer:record(before + 5000, 5000)
    assert.is_false(peer:is_silent())
    host.now = host.now + 60
    assert.same({ true, 0, before + 5000 }, { peer:is_silent(), peer:room(), peer.sent })
    peer:confirm(before, peer:stamp())
    assert.same({ false, 4096, before }, { peer:is_silent(), peer:room(), peer.sent })
  end)

  it("halves its window after a loss", function()
    local peer = settled(1e9)
    local before = peer.sent
    peer:record(before + 10, 10)
    host.now = host.now + 0.5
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
    host.now = host.now + 3
    peer:confirm(0, probe)
    assert.equal(4, peer:timeout())
    host.now = host.now + 31
    peer:stamp()
    assert.equal(1, peer:timeout())
  end)

  it("forgets a wide window that it has not used for a while", function()
    local peer = settled(1e9)
    host.now = host.now + 31
    assert.equal(4096, peer:room())
  end)

  for _, count in ipairs({ 1, 8 }) do
    it(("keeps the queue short for an hour, when %d share a full link #slow"):format(count),
      function()
      local peers, under_way, free_at, worst, carried = {}, {}, host.now, 0, 0
      local function fill(peer)
        while peer:room() > 0 do
          local bytes = peer:room()
          free_at = math.max(free_at, host.now) + bytes / 20000
          worst, carried = math.max(worst, free_at - host.now), carried + bytes
          table.insert(under_way, { peer = peer, last = peer.sent + bytes, at = free_at + 0.1,
            stamp = peer:record(peer.sent + bytes, bytes) })
        end
      end
      for i = 1, count do
        peers[i] = flow.new()
        fill(peers[i])
      end
      while host.now < 3700 do
        local message = table.remove(under_way, 1)
        host.now, worst = message.at, message.at > 200 and worst or 0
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
    host.now = host.now + 0.1
    peer:confirm(0, second)
    assert.equal(2, peer.sent)
  end)

  it("learns by how much messages overtake each other", function()
    local peer = flow.new()
    local function overtake()
      local first = peer:record(peer.sent + 1, 10)
      host.now = host.now + 1.5
      local second = peer:record(peer.sent + 1, 10)
      host.now = host.now + 0.1
      peer:confirm(peer.confirmed, second)
      local has_gone_back = peer.sent == peer.confirmed
      peer:confirm(peer.confirmed + 2, first)
      return has_gone_back
    end
    assert.same({ true, false }, { overtake(), overtake() })
  end)

  it("invariant 4: goes back for a peer that has lost its count, but not for a late ack", function()
    local peer = flow.new()
    local early = peer:stamp()
    peer:confirm(5, peer:record(5, 10))
    peer:confirm(0, early)
    peer:confirm(0)
    assert.equal(5, peer.confirmed)
    peer:confirm(0, peer:stamp())
    assert.same({ 0, 0 }, { peer.confirmed, peer.sent })
  end)

  it("waits longer than the round trips that it has measured", function()
    local peer = flow.new()
    local probe = peer:stamp()
    assert.equal(0.5, peer:timeout(0.5))
    host.now = host.now + 1.5
    peer:confirm(0, probe)
    assert(peer:timeout(0.5) > 1.5)
  end)

  it("follows the transport's limit, and names a larger item once", function()
    host.cluster.max_line = 2048
    assert.same({ 128, true }, { flow.limit(), flow.can_carry(("x"):rep(1500)) })
    for _ = 1, 2 do
      assert.is_false(flow.can_carry(("é"):rep(1000)))
    end
    assert.equal(1, #host.logged)
    assert.matches("a value of 2000 bytes .*: ééé", host.logged[1])
    flow.set_limit(100)
    assert.equal(100, flow.limit())
    assert.has_error(function() flow.set_limit(0) end)
    assert.has_error(function() flow.set_limit(1.5) end)
  end)

  it("can carry an item of exactly its capacity, also on a very short line", function()
    host.cluster.max_line = 8
    assert.same({ 1, 4, true }, { flow.limit(), flow.capacity(), flow.can_carry("1234") })
    assert.has_no.errors(function() flow.set_limit(1) end)
  end)

  it("counts a peer's silence from the oldest message, in spite of repeated acks", function()
    local peer = flow.new()
    peer:record(1, 10)
    assert.is_false(peer:is_silent())
    host.now = host.now + 1
    peer:confirm(0)
    assert.is_true(peer:is_silent())
  end)
end)
