local shares = require "sim.run.recovery.shares"

local function share(good, count)
  return { good = good, count = count }
end

describe("a share of good replies", function()
  it("is smaller than another by any amount, unless one has no requests", function()
    assert.is_true(shares.is_smaller(share(19, 40), share(10, 20)))
    assert.is_false(shares.is_smaller(share(20, 40), share(10, 20)))
    assert.is_false(shares.is_smaller(share(0, 0), share(10, 20)))
    assert.is_false(shares.is_smaller(share(0, 20), share(0, 0)))
  end)

  it("has the chance that Fisher's exact test gives", function()
    assert.near(184756, 1 / shares.chance(share(0, 10), share(10, 10)), 0.01)
    assert.near(48620, 1 / shares.chance(share(0, 9), share(9, 9)), 0.01)
    assert.near(1, shares.chance(share(10, 10), share(5, 10)), 1e-9)
    assert.is_true(shares.chance(share(500, 1000), share(10, 10)) > 1e-4)
  end)
end)
