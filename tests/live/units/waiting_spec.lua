local worlds = dofile("tests/live/units/world.lua")

describe("the wait for NATS at the start", function()
  local function pauses_with(opts)
    local world, pauses = worlds.new(), {}
    world.modules["live.core"].connect = function() return nil, "no server", true end
    world.modules["sim.base.system"].is_file = function() return true end
    world.modules["hearsay.machine"].wait = function(seconds)
      table.insert(pauses, seconds)
      return #pauses < 6
    end
    opts.cluster = "demo"
    world:require("live.waiting").for_bucket(opts, function() end)
    return pauses
  end

  it("backs off with TLS", function()
    for _, opts in ipairs({ { nats = "nats://a,TLS://b" }, { nats = "nats://a", ca = "a.pem" } }) do
      assert.same({ 0.3, 0.6, 1.2, 2.4, 4, 4 }, pauses_with(opts))
    end
  end)

  it("keeps its pace without TLS", function()
    assert.same({ 0.3, 0.3, 0.3, 0.3, 0.3, 0.3 }, pauses_with({ nats = "nats://a" }))
  end)
end)
