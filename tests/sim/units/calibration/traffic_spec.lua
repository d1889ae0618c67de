local traffic = require "sim.calibration.traffic"

describe("the survey's traffic", function()
  it("takes the connections before the load for a pool, and not those that pile up", function()
    local now_us, messages, on_message = 0, {}, nil
    local seen = traffic.watch({ now_us = function() return now_us end,
      tapped = function() return messages end,
      tap = function(_, fn) on_message = fn end }, { "n0", "n1" })
    messages[1] = { src = "n1", dest = "n0", kind = "tcp_accept" }
    for time_us = 1, 100 do
      now_us = time_us
      on_message()
    end
    local traits = { roles = {} }
    traffic.describe(seen, 30, traits)
    assert.equal(30, traits.connections)
  end)
end)
