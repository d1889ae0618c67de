-- The parts of Raft that bound load and time: admission, send_window and timing.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local K = 1024

describe("Raft's admission", function()
  local function new(backlog)
    local host = bench.host()
    local options, timing = { backlog = backlog or 1 << 30, window = 0 }, { request_timeout = 2 }
    return host:require("hearsay.raft.protocol.admission").new(options, timing, 0.5), host
  end

  it("has room for one request of any size, and for more within the backlog", function()
    local admission = new(2000)
    assert.is_true(admission:has_room(9000))
    assert.equal(612, admission:enter(100))
    assert.same({ true, false }, { admission:has_room(800), admission:has_room(900) })
    admission:leave(100)
    assert.same({ 0, 0 }, { admission.in_flight, admission.count })
  end)

  it("calls a load light if it is one request, or small", function()
    local admission = new()
    admission:enter(K)
    admission:enter(K)
    assert.is_true(admission:is_light())
    admission = new()
    admission:enter(99 * K)
    assert.is_true(admission:is_light())
  end)

  it("lowers its bound only for a slow request under load, and raises it for a fast one", function()
    local admission = new()
    local function bound_after(in_flight, seconds)
      admission:adapt(in_flight, seconds)
      return admission.bound
    end
    assert.same({ math.huge, 100 * K, 100 * K, 100 * K, 400 * K }, { bound_after(K, 9),
      bound_after(200 * K, 2), bound_after(K, 0), bound_after(K, 0.5), bound_after(200 * K, 0.5) })
  end)

  it("drops its bound after 30 s without a slow or refused request", function()
    local admission, host = new()
    admission:adapt(200 * K, 2)
    admission:enter(150 * K)
    for _ = 1, 2 do
      host:run(29)
      assert.is_false(admission:has_room(1))
    end
    host:run(31)
    admission:leave(150 * K)
    assert.same({ true, 100 * K }, { admission:has_room(1), admission.bound })
    admission:enter(150 * K)
    assert.is_true(admission:has_room(1))
  end)

  it("neither raises its bound for a slow request, nor lowers it below 32 KiB", function()
    local admission = new()
    admission:adapt(64 * K, 8)
    admission:adapt(900 * K, 2)
    assert.equal(32 * K, admission.bound)
  end)
end)

describe("Raft's send window", function()
  local function new()
    local host = bench.host()
    local window = host:require("hearsay.raft.protocol.send_window").new()
    return window, host, function(bytes, deadline)
      local change = { bytes = bytes, deadline = deadline or 9, changed = host.node.condition(),
        sent_at = false, is_dropped = false }
      change.call = host:call(window.enter, window, change)
      return change
    end
  end

  it("lets changes pass in order, and grows only if one is done while others wait", function()
    local window, host, enter = new()
    window:leave(enter(K), true)
    local first, second, gone, third = enter(64 * K), enter(64 * K), enter(K), enter(K)
    assert.same({ true, {} }, { first.call.result, second.call })
    window:leave(gone, false)
    window:leave(first, false)
    host:run()
    assert.same({ true, false, {}, 64 * K },
      { second.call.result, gone.call.result, third.call, window.bytes })
    window:leave(second, true)
    host:run()
    assert.same({ true, 256 * K, K, {} },
      { third.call.result, window.bytes, window.in_flight, window.waiting })
  end)

  it("halves after a late change, and drops those that would be late too", function()
    local window, host, enter = new()
    window.bytes = 256 * K
    local late, expired = enter(256 * K, 1), enter(K, 0.5)
    local soon, later = enter(K, 1.4), enter(K, 1.6)
    host:run(1)
    assert.is_false(expired.call.result)
    window:leave(late, false)
    host:run()
    assert.same({ false, true, 128 * K }, { soon.call.result, later.call.result, window.bytes })
  end)

  it("sends a burst of small changes at once, since a slow link has time for few rounds", function()
    local _, _, enter = new()
    local count = 0
    for _ = 1, 3000 do
      count = count + (enter(32).sent_at and 1 or 0)
    end
    assert.equal(2048, count)
  end)

  it("sends a waiting change until its deadline, however long the last one took", function()
    local window, host, enter = new()
    local first, expired, soon = enter(64 * K), enter(K, 1), enter(K, 1.1)
    host:run(1)
    window:leave(first, true)
    host:run()
    assert.same({ false, true }, { expired.call.result, soon.call.result })
    window:leave(expired, false)
    window:leave(soon, true)
    assert.equal(0, window.in_flight)
  end)

  it("never shrinks below its first size", function()
    local window, _, enter = new()
    window:leave(enter(K, 0), false)
    assert.equal(64 * K, window.bytes)
  end)

  it("lets no change overtake one that an error has left waiting", function()
    local window, _, enter = new()
    local first, second, third = enter(64 * K), enter(K), enter(K)
    second.changed.notify = error
    assert.has_error(function() window:leave(first, true) end)
    assert.same({ true, true }, { enter(K).call.result, third.call.result })
  end)
end)

describe("Raft's timeouts", function()
  local function samples(host, id, ...)
    for _, seconds in ipairs({ ... }) do
      host.time = host.time + 0.06
      host.server.timing:sample(id, seconds)
    end
    return host.server.timing:median(id)
  end

  it("follow the median of the last five samples, which are some time apart", function()
    local host, server = bench.start()
    assert.equal(0, samples(host, "n1", 1))
    server.timing:sample("n1", 1)
    assert.equal(0, server.timing:median("n1"))
    assert.equal(1, samples(host, "n1", 1, 1, 1, 1, 1, 1))
    assert.same({ 4, 6, 0.4 },
      { server.timing.election_timeout, server.timing.request_timeout, server.timing.heartbeat })
    assert.equal(0.01, samples(host, "n1", 0.01, 0.01, 0.01))
    host.time = host.time + 11
    assert.is_nil(server.timing:median("n1"))
  end)

  it("keep the request timeout long for 10 s after the longest RTT", function()
    local host, server = bench.start()
    local timing = server.timing
    host.time = 20
    timing:set_quorum_rtt(1)
    timing:set_quorum_rtt(0)
    assert.same({ 0.5, 6 }, { timing.election_timeout, timing.request_timeout })
    host.time = 31
    timing:set_quorum_rtt(0)
    assert.equal(0.9, timing.request_timeout)
  end)

  it("count the syncs that take time", function()
    local host, server = bench.follower({ durable = true })
    assert.is_nil(server.timing:median("n0"))
    host.disk.sync_seconds = 0.2
    for last = 1, 2 do
      host:append({ entries = bench.entries(1, 1, last) })
      host:run(0.21)
    end
    assert.near(0.8, server.timing.election_timeout, 1e-6)
    assert.equal(0, server.timing.quorum_rtt)
  end)

  it("count a candidate's votes and a leader's acks", function()
    local host, server = bench.start()
    host:elect()
    assert.equal(0, server.timing:median("n1"))
    for _ = 1, 3 do
      host:run(0.11)
      host:ack(host:take("raft_append", "n1")[1])
    end
    assert.is_true(server.timing:median("n1") > 0)
  end)

  it("follow neither one slow ack nor a slow minority", function()
    local host, server = bench.start()
    samples(host, "n1", 2, 2)
    samples(host, "n2", 0.1, 5, 0.2, 0.3)
    assert.equal(0.2, server.timing.quorum_rtt)
  end)

  it("grow up to 10 s, and a reply may take that long or two election timeouts", function()
    local timing = bench.start().server.timing
    assert.equal(10, timing:rpc_timeout())
    timing:set_quorum_rtt(60)
    assert.same({ 10, 10, 1, 20 },
      { timing.election_timeout, timing.request_timeout, timing.heartbeat, timing:rpc_timeout() })
  end)
end)
