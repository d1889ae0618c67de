local worlds = dofile("tests/live/units/world.lua")

describe("a long step of a backup or a restore", function()
  -- Asks a host that never answers. Returns why, and the seconds that have passed.
  local function ask(ends_after)
    local world = worlds.new()
    world.modules["sim.base.progress"] = { new = function() end }
    world.globals.os.date = os.date
    local hosts = world:require("live.backups.hosts").join({ nats = "nats://a", cluster = "demo" })
    local connection, start = hosts.cluster.connection, world.now
    function connection.had_no_receiver() return false end
    function connection.ask(_, _, _, seconds)
      assert.is_true(seconds < 5) -- it answers no ping of the server meanwhile
      return nil, "no answer", world.now > start + ends_after
    end
    return select(2, hosts:try("n0", { step = "swap" })), world.now - start
  end

  it("fails soon after the host has ended", function()
    local why, seconds = ask(3)
    assert.same({ "n0 does not run", true }, { why, seconds < 5 })
  end)

  it("waits for a host that is only slow", function()
    assert.same({ "n0 does not answer", 30 }, { ask(math.huge) })
  end)
end)
