local options = require "sim.options"
local rivals = require "sim.explore.rivals"

local OPTS = options.describe({ "challenges/echo_1.lua" })

describe("the warning of two bugs", function()
  local function warning(first, shrunk)
    local function run(fault)
      return { faults = { { fault = fault, cut = fault == "partition" and {} } }, opts = OPTS }
    end
    return rivals.find({ run = run(shrunk) }, { opts = OPTS }, run(first))
  end

  it("does not come if a partition stands in for an outage", function()
    assert.is_nil(warning("kill", "partition"))
    assert.is_nil(warning("power", "partition"))
    assert.matches("fails without any partition", warning("pause", "partition"))
  end)
end)
