-- The warnings of a run.

local warnings = require "sim.base.warnings"

describe("warnings", function()
  it("count each kind and keep its first case", function()
    local all = {}
    warnings.add(all, "script errors", "n1", nil, "oops", 3)
    warnings.add(all, "malformed replies", "n2", 7, "no value")
    warnings.add(all, "script errors", "n0", 9, "other")
    assert.same({
      { kind = "script errors", count = 4, node = "n1", text = "oops" },
      { kind = "malformed replies", count = 1, node = "n2", time = 7000, text = "no value" },
    }, all)
  end)
end)
