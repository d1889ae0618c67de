-- The RTT estimator, the window controller and the drains of hearsay.flow, each with given times.

local fake_node = dofile("tests/lua/hearsay/fake_node.lua")

local LIMIT = 65536

local rtts, windows, drains

before_each(function()
  local host = fake_node()
  rtts, windows = host.require "hearsay.flow.rtt", host.require "hearsay.flow.window"
  drains = host.require "hearsay.flow.drain"
end)

describe("the RTT estimator", function()
  it("smooths the samples as RFC 6298 does", function()
    local rtt = rtts.new()
    rtt:sample(0, 1)
    assert.equal(1.25 + 4 * 0.25, rtt:timeout())
    rtt:sample(1, 3)
    assert.equal(1.25 * 1.125 + 4 * 0.4375, rtt:timeout())
    assert.same({ 1, 2 }, { rtt.min, rtt.latest })
  end)

  it("forgets all after 30 s, except the minimum while bytes are in flight", function()
    local rtt = rtts.new()
    rtt:sample(1, 2)
    rtt:sample(0, 2)
    rtt:replace_min()
    assert.same({ false, true }, { rtt:is_expired(32), rtt:is_expired(33) })
    rtt:reset(true)
    assert.same({ false, 0, 2, 0 }, { rtt:is_expired(99), rtt:timeout(0), rtt.min, rtt.reordering })
    rtt:reset(false)
    assert.equal(math.huge, rtt.min)
  end)

  it("remembers reordering, and halves it every 10 s in which it does not recur", function()
    local rtt = rtts.new()
    rtt:sample(102, 102)
    rtt:sample(100, 102)
    rtt:sample(111, 111)
    assert.equal(3, rtt:reordering_window())
    rtt:sample(113, 113)
    rtt:sample(114, 114)
    assert.equal(1, rtt.reordering)
  end)

  it("allows for reordering by the RTT and its deviation, up to a second", function()
    for second, expected in pairs({ [0.5] = 0.1875, [4] = 1 }) do
      local rtt = rtts.new()
      rtt:sample(0, 0.5)
      rtt:sample(1, 1 + second)
      assert.equal(expected, rtt:reordering_window())
    end
  end)

  it("counts a peer's long pause as 4 s", function()
    local rtt = rtts.new()
    rtt:sample(100, 200)
    rtt:sample(0, 200)
    assert.same({ 4, 4 }, { rtt.smoothed, rtt.reordering })
  end)
end)

describe("the window controller", function()
  -- A window and its estimator, which has seen an RTT of 1/8 s.
  local function new()
    local rtt, window = rtts.new(), windows.new()
    rtt:sample(0, 0.125)
    local peer = { rtt = rtt, window = window }
    function peer.ack(now, seconds, in_flight)
      rtt:sample(now - seconds, now)
      window:on_sample(rtt, now - seconds)
      window:on_ack(rtt, in_flight or window.bytes, LIMIT)
      return { window.state, math.floor(window.bytes) }
    end
    function peer.allowance(now)
      return window:allowance(rtt, LIMIT, now)
    end
    return peer
  end

  -- Congested from 100 s on, it begins a drain at 103 s. Its queue is empty at 103.5 s.
  local function draining()
    local peer = new()
    peer.ack(100, 0.5, 100)
    peer.ack(103, 0.5, 100)
    assert.equal(512, peer.allowance(103))
    return peer
  end

  it("goes from slow_start to congested to steady, and grows with more care then", function()
    local peer = new()
    assert.same({ "slow_start", 8 * 4096 }, peer.ack(1, 0.125))
    assert.same({ "slow_start", 32 * 4096 }, peer.ack(2, 0.25))
    assert.same({ "congested", 20 * 4096 }, peer.ack(3, 1))
    assert.same({ "steady", 50 * 4096 }, peer.ack(4, 0.25))
    peer.window:reset()
    assert.same({ "slow_start", 4 * 4096 }, peer.ack(5, 0.25))
  end)

  it("shrinks by half at most, and only for a delay above the target", function()
    local peer = new()
    assert.equal(4096, peer.ack(1, 0.5, 100)[2])
    assert.equal(2048, peer.ack(5, 3)[2])
    assert.equal(2048, peer.ack(6, 1, 1e6)[2])
  end)

  it("drains after 2 s of congestion, and not for a long RTT alone", function()
    local peer = new()
    peer.ack(50, 0.125, 100)
    peer.ack(100, 0.3, 100)
    assert.equal(4096, peer.allowance(103))
    peer.ack(101, 0.5, 100)
    assert.same({ 4096, 512 }, { peer.allowance(102), peer.allowance(102.1) })
  end)

  it("takes a new minimum from the first message that met an empty queue", function()
    local peer = draining()
    assert.equal(4096, peer.ack(104.4, 1)[2])
    assert.equal(0.125, peer.rtt.min)
    peer.ack(104.5, 1, 100)
    assert.same({ 1, 512 }, { peer.rtt.min, peer.allowance(104.7) })
    peer.ack(106.5, 2, 4096)
    assert.same({ 1, 4096 }, { peer.rtt.min, peer.allowance(106.5) })
  end)

  it("takes no minimum from a message after the drain", function()
    local peer = draining()
    peer.ack(109, 1)
    assert.equal(0.125, peer.rtt.min)
  end)

  it("drains together with the node's other flows that have a long RTT", function()
    local short, long = new(), new()
    long.ack(100, 0.3, 100)
    draining()
    assert.same({ 4096, 512 }, { short.allowance(104), long.allowance(104) })
  end)

  it("invariant 5: allows 512 bytes after any delay, and 32 messages at most", function()
    local peer = new()
    assert.equal(320, peer.window:allowance(peer.rtt, 10, 1))
    for now = 10, 15 do
      peer.ack(now, 3)
    end
    peer.window:on_loss(peer.rtt, 99)
    assert.equal(512, peer.window.bytes)
  end)
end)

describe("a drain", function()
  it("waits for the longest queue of the flows that join it in time", function()
    local drain = drains.current(true, 100)
    drain:join(1, 100)
    drain:join(2, 101)
    drain:join(3, 102.5)
    assert.same({ 102, 106 }, { drain.empty_at, drain.ends_at })
    assert.same({ drain }, { drains.current(false, 106), drains.current(false, 107) })
  end)

  it("begins 10 s and four of its lengths after the previous one, at the earliest", function()
    drains.current(true, 100)
    assert.is_nil(drains.current(true, 110))
    drains.current(true, 111):join(1, 111)
    assert.is_nil(drains.current(true, 131))
    assert.is_table(drains.current(true, 132))
  end)
end)
