local shares = require "sim.run.settle.shares"

local function share(answered, count)
  return { answered = answered, count = count }
end

describe("a share of answers", function()
  it("is worse below three quarters of the earlier one", function()
    assert.is_true(shares.is_worse(share(14, 40), share(10, 20)))
    assert.is_false(shares.is_worse(share(15, 40), share(10, 20)))
    assert.is_false(shares.is_worse(share(0, 0), share(10, 20)))
  end)

  it("is beyond chance only with enough requests on both sides", function()
    assert.is_true(shares.is_beyond_chance(share(0, 10), share(10, 10))) -- 1 in 184,756
    assert.is_false(shares.is_beyond_chance(share(0, 9), share(9, 9))) -- 1 in 48,620
    assert.is_true(shares.is_beyond_chance(share(60, 300), share(18, 20)))
    assert.is_false(shares.is_beyond_chance(share(500, 1000), share(10, 10)))
  end)
end)
