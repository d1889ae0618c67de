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
    assert.near(0.5, shares.chance(share(1, 3), share(2, 3)), 1e-9)
    assert.near(17 / 70, shares.chance(share(1, 4), share(3, 4)), 1e-9)
  end)

  it("is compared in a number of steps that grows only as the requests do", function()
    local log, steps = math.log, 0
    finally(function() rawset(math, "log", log) end)
    rawset(math, "log", function(number)
      steps = steps + 1
      return log(number)
    end)
    assert.near(0.5, shares.chance(share(1000, 2000), share(1000, 2000)), 0.02)
    assert.is_true(steps < 10000)
  end)
end)
