local worlds = dofile("tests/live/units/world.lua")

describe("a claim of live", function()
  local world
  before_each(function() world = worlds.new() end)

  local function take(may_evict)
    local claim = world:claim()
    return claim:take("n0", claim:holder("n0"), "d2", may_evict)
  end

  it("names the machine, the process and the disk, and reads a claim without a disk", function()
    local claim = world:claim("n0")
    assert.equal("my-vm-7-f1.d1", world.values["seat.n0"])
    assert.same({ name = "my-vm-7-f1.d1", revision = 2, machine = "my-vm", disk = "d1" },
      claim:holder("n0"))
    world:hold("n1")
    assert.same({ name = "other-9", revision = 3, machine = "other" }, claim:holder("n1"))
    assert.same({ revision = 0 }, claim:holder("n2"))
    assert.equal("ours", claim:take("n2", { revision = 0 }, nil, false))
    assert.same({ "n2", "f2" }, { claim.id, claim.disk })
  end)

  it("invariant 2: under a watcher, takes a silent holder's id after its lease", function()
    world.presence["nobody.here"] = "silent"
    world:hold("n0", "d1", "ready")
    local began = world.now
    assert.same({ "taken", began }, { take(false), world.now })
    world:hold("n0", "d1", "silent")
    assert.equal("ours", take(false))
    assert.is_true(world.now - began > 2)
  end)

  it("invariant 1: of two hosts that claim an id at the same time, one succeeds", function()
    local first, second = world:claim(), world:claim()
    local holder = first:holder("n0")
    assert.equal("ours", first:take("n0", holder, "d1", true))
    assert.same({ "taken", "another process" }, { second:take("n0", holder, "d2", true) })
    assert.equal(first.name, world.values["seat.n0"])
  end)

  it("invariant 2: never takes an id from a holder that answers", function()
    world:hold("n0", "d1", "ready")
    assert.same({ "taken", "other" }, { take(true) })
    world:hold("n0", "d1", "draining")
    assert.same({ "draining", "other" }, { take(true) })
    world.values["seat.n0"], world.revisions["seat.n0"], world.presence.n0 = nil, nil, "ready"
    assert.same({ "taken", "a process that the server has forgotten" }, { take(true) })
  end)

  it("invariant 2: evicts a silent holder only if it may, and after its lease", function()
    world:hold("n0", "d1", "silent")
    assert.same({ "silent", "other" }, { take(false) })
    local began = world.now
    assert.equal("ours", take(true))
    assert.is_true(world.now - began > world:require("live.claim").LEASE)
  end)

  it("under a watcher, replaces a stored claim without a disk", function()
    world.presence["nobody.here"] = "silent"
    world:hold("n0", nil, "silent")
    assert.equal("ours", take(false))
    assert.matches("%.d2$", world.values["seat.n0"])
  end)

  it("takes an id at once if its holder is gone", function()
    world:hold("n0", "d1")
    assert.same({ "ours", 100 }, { take(false), world.now })
  end)

  it("reports a read or write that fails", function()
    world.failures["put seat.n0"] = "no quorum"
    assert.same({ "failed", "no quorum" }, { take(false) })
    world.failures["get seat.n0"] = "timeout"
    assert.same({ nil, "timeout" }, { world:claim():holder("n0") })
  end)

  describe("confirms", function()
    local claim
    before_each(function() claim = world:claim("n0") end)

    local function restore_older_claim(presence)
      world:hold("n0", "d0", presence)
      world.revisions["seat.n0"] = claim.revision - 1
    end

    it("its own record, and writes it again", function()
      assert.is_true((claim:confirm()))
      assert.same({ claim.name, 3 }, { world.values["seat.n0"], world.revisions["seat.n0"] })
    end)

    it("no newer record of another host, and leaves that in place", function()
      world:hold("n0", "d2")
      for _ = 1, 2 do
        assert.same({ false, "other" }, { claim:confirm() })
      end
      assert.same({ "other-9-e.d2", 2 }, { world.values["seat.n0"], claim.revision })
    end)

    it("an older record, if the servers have lost its last write", function()
      assert.is_true((claim:confirm()))
      world:hold("n0", "d0")
      world.revisions["seat.n0"] = 2
      assert.is_true((claim:confirm()))
      assert.equal(claim.name, world.values["seat.n0"])
    end)

    it("no record of another host that has got the revision of its lost write", function()
      world:hold("n0", "d2")
      world.revisions["seat.n0"] = claim.revision
      assert.is_false((claim:confirm()))
    end)

    it("no older record whose holder answers", function()
      restore_older_claim("ready")
      assert.is_false((claim:confirm()))
    end)

    it("no record of another host in a new bucket", function()
      restore_older_claim()
      claim.bucket.id = "new"
      assert.is_false((claim:confirm()))
    end)

    it("the record of a former host of its disk, in a bucket that has come back", function()
      claim.bucket.id = "earlier"
      world:hold("n0", claim.disk, "silent")
      assert.is_false((claim:confirm()))
      world:hold("n0", claim.disk)
      assert.is_true((claim:confirm()))
      assert.equal(claim.name, world.values["seat.n0"])
    end)

    it("an id that is free in a new bucket", function()
      world.values["seat.n0"], world.revisions["seat.n0"], claim.bucket.id = nil, nil, "new"
      assert.is_true((claim:confirm()))
      assert.same({ claim.name, "new" }, { world.values["seat.n0"], claim.bucket_id })
    end)

    it("its id by a read if the store is full, unless that read may be stale", function()
      world.is_full = true
      assert.same({ true }, { claim:confirm() })
      world.replicas = 3
      assert.same({ nil, "full" }, { claim:confirm() })
      world.replicas = 1
      world:hold("n0")
      assert.same({ nil, "full" }, { claim:confirm() })
    end)

    it("nothing without a server", function()
      world.is_down = true
      assert.same({ nil, "there is no server" }, { claim:confirm() })
    end)

    for _, call in ipairs({ "get seat.n0", "put seat.n0" }) do
      it("nothing if " .. call .. " fails, and then checks the bucket again", function()
        world.failures = { ["get format"] = "no stream" }
        assert.is_true((claim:confirm()))
        world.failures[call] = "timeout"
        assert.same({ nil, "timeout" }, { claim:confirm() })
        assert.same({ nil, "no stream" }, { claim:confirm() })
      end)
    end
  end)

  it("subscribes to its name once, and waits until a message comes back", function()
    local claim = world:claim()
    assert.same({ true, 101 }, { claim:listen(), world.now })
    assert.is_true((claim:listen()))
    assert.same({ "hearsay-nodes.demo.my-vm-7-f1.*" }, world.subscriptions)
  end)

  local LOST = "NATS: a message to this process did not come back"
  for _, case in ipairs({
    { "it cannot subscribe", { failures = { subscribe = "closed" } }, "NATS: closed", 0 },
    { "it cannot send", { failures = { send = "closed" } }, "NATS: closed", 0 },
    { "a signal comes", { is_interrupted = true }, "NATS: interrupted", 1 },
    { "the server is gone", { is_down = true, trouble = "refused" }, LOST, 1 },
    { "its message is lost", { loses_messages = true }, LOST, 11 },
  }) do
    it("may try to listen again if " .. case[1], function()
      local claim = world:claim()
      for field, value in pairs(case[2]) do
        world[field] = value
      end
      assert.same({ nil, case[3], true }, { claim:listen() })
      assert.equal(100 + case[4], world.now)
    end)
  end

  it("does not try to listen again if the server forbids its subjects", function()
    world.trouble = "permissions violation"
    assert.same({ nil, "the server does not carry messages of the cluster: permissions violation" },
      { world:claim():listen() })
  end)
end)
