local json = require "hearsay.json"
local worlds = dofile("tests/live/units/world.lua")

describe("a lease of live", function()
  local world, lease

  local function update(seconds, epoch)
    world:pass(seconds)
    lease:update(world.now, epoch or 1)
    return lease.is_valid
  end

  local function break_jetstream()
    world.failures["get seat.n0"] = "timeout"
  end

  local function receive_rival()
    return lease:receive_heartbeat(json.encode({ holder = "other-9-e.d2", at = world.now }))
  end

  before_each(function()
    world = worlds.new()
    lease = world:require("live.lease").new(world:claim("n0"), world.log)
    assert.is_false(lease.is_valid)
    assert.is_true(update(0))
  end)

  it("sends two heartbeats a second to its own id, while it is valid", function()
    update(0.25)
    update(0.25)
    assert.equal(2, #world.sent)
    assert.equal("hearsay-nodes.demo.n0", world.sent[2].subject)
    assert.same({ holder = lease.claim.name, at = 100.5 }, json.decode(world.sent[2].text))
    break_jetstream()
    update(2)
    assert.equal(2, #world.sent)
  end)

  it("needs no JetStream while its heartbeats come back", function()
    break_jetstream()
    for _ = 1, 10 do
      assert.is_true(update(0.5))
      assert.is_true(lease:receive_heartbeat(world.sent[#world.sent].text))
    end
    assert.same({}, world.said)
  end)

  it("invariant 3: ends 2 s after the last heartbeat that came back was sent", function()
    break_jetstream()
    update(0.5)
    world:pass(1)
    lease:receive_heartbeat(world.sent[2].text)
    lease:receive_heartbeat(world.sent[1].text)
    assert.is_true(update(0.75))
    assert.is_false(update(0.25))
  end)

  it("invariant 3: ends while the machine is suspended", function()
    break_jetstream()
    world.suspended = 3
    assert.is_false(update(0))
  end)

  it("invariant 3: ends with the epoch", function()
    break_jetstream()
    assert.is_false(update(0, 2))
  end)

  it("is not checked without a connection", function()
    lease:update(world.now, nil)
    assert.is_false(lease.is_valid)
  end)

  it("is not renewed by a heartbeat once it has ended", function()
    break_jetstream()
    update(2)
    local ends_at = lease.ends_at
    world.failures = {}
    lease:receive_heartbeat(json.encode({ holder = lease.claim.name, at = world.now }))
    assert.same({ false, ends_at }, { lease.is_valid, lease.ends_at })
  end)

  it("retries a check twice a second, and logs each change once", function()
    break_jetstream()
    update(2)
    update(0.5)
    world.failures = {}
    assert.is_false(update(0.25))
    assert.is_true(update(0.25))
    assert.is_true(update(2))
    assert.same({ "waits for JetStream, to check that it still has its id: timeout",
      "still has its id, and goes on" }, world.said)
  end)

  it("invariant 4: never becomes valid again after another host has claimed the id", function()
    world:hold("n0", "d2")
    assert.is_true(receive_rival())
    assert.same({ false, "other" }, { lease.is_valid, lease.successor })
    world:put("seat.n0", lease.claim.name)
    assert.is_false(update(1))
  end)

  it("stays valid at the heartbeat of a host that has no claim", function()
    receive_rival()
    assert.is_true(lease.is_valid)
  end)

  it("tells heartbeats from other texts", function()
    for _, text in ipairs({ "7", '{"at": 1}', '{"holder": "a"}' }) do
      assert.is_false(lease:receive_heartbeat(text))
    end
  end)

  it("invariant 3: gains no more than 2 s from a heartbeat that is dated ahead", function()
    break_jetstream()
    lease:receive_heartbeat(json.encode({ holder = lease.claim.name, at = world.now + 60 }))
    assert.is_false(update(2))
  end)
end)
