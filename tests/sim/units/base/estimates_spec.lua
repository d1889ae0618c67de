-- Means and confidence intervals, beside printed tables of Student's t and sums made by hand.

local estimates = require "sim.base.estimates"

local function of_all(list)
  local sum
  for _, x in ipairs(list) do
    sum = estimates.add(sum, estimates.of(x))
  end
  return sum
end

describe("an estimate", function()
  it("has the factors of Student's t", function()
    for freedom, t in pairs({ [1] = 12.706, [4] = 2.776, [11] = 2.201, [20] = 2.086, [60] = 2.000,
      [1000] = 1.962 }) do
      assert.near(t, estimates.t(freedom), 0.0006)
    end
  end)

  it("has the mean and the interval of its numbers, and one number has no interval", function()
    local found = of_all({ 2, 4, 4, 4, 5, 5, 7, 9 })
    assert.same({ 8, 2, 9 }, { found.seeds, found.min, found.max })
    assert.near(5, found.mean, 1e-12)
    assert.near(math.sqrt(32 / 7), found.sd, 1e-12)
    assert.near(1.7875, found.ci95, 1e-4)
    assert.is_nil(estimates.of(3).ci95)
  end)

  it("is the same from parts, also far from 0", function()
    local parts = estimates.add(of_all({ 1e9 + 2, 1e9 + 4, 1e9 + 4 }),
      of_all({ 1e9 + 4, 1e9 + 5, 1e9 + 5, 1e9 + 7, 1e9 + 9 }))
    assert.near(1.7875, parts.ci95, 1e-4)
  end)

  it("covers the true mean 95 times in 100", function()
    local random, covered = require("hearsay.random").stream(1, "test"), 0
    for _ = 1, 4000 do
      local list = {}
      for i = 1, 5 do
        local radius = math.sqrt(-2 * math.log(1 - random:unit()))
        list[i] = radius * math.cos(2 * math.pi * random:unit())
      end
      local found = of_all(list)
      covered = covered + (math.abs(found.mean) <= found.ci95 and 1 or 0)
    end
    assert.near(0.95, covered / 4000, 0.012)
  end)

  it("differs from another by Welch's interval", function()
    local change = estimates.difference(of_all({ 1, 2, 3 }), of_all({ 5, 7, 9 }))
    assert.near(5, change.mean, 1e-12)
    assert.near(4.30265 * math.sqrt(5 / 3), change.ci95, 1e-4) -- 2.94 degrees, rounded down
  end)
end)
