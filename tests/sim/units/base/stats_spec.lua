-- sim.base.stats.

local history = dofile("tests/sim/units/checkers/history.lua")
local stats = require "sim.base.stats"

describe("quantiles", function()
  it("are the element at floor(n * point), as in Jepsen", function()
    local sorted = { 10, 20, 30, 40 }
    for point, expected in pairs({ [0] = 10, [0.24] = 10, [0.25] = 20, [0.5] = 30, [1] = 40 }) do
      assert.equal(expected, stats.quantile(sorted, point))
    end
  end)

  it("are keyed by their text, of lists in any order, which stay as they are", function()
    local list = {}
    for i = 1, 100 do
      list[i] = i * 37 % 100
    end
    assert.same({ ["0"] = 0, ["0.5"] = 50, ["0.95"] = 95, ["0.99"] = 99, ["1"] = 99 },
      stats.distribution(list))
    assert.same({ 37, 74, 11 }, { table.unpack(list, 1, 3) })
    assert.equal(95, stats.summary(list).p95)
    assert.is_nil(stats.distribution({}))
  end)

  it("sum up the latencies of ok operations, in milliseconds, for each kind", function()
    local h = history.new()
    h:ok(h:invoke(10, "n1", "read"), 10.5)
    h:ok(h:invoke(20, "n1", "read"), 22.5)
    h:info(h:invoke(40, "n1", "read"), 5040)
    h:fail(h:invoke(50, "n1", "cas"), 51)
    h:invoke(60, "n1", "read")
    assert.same({ read = { count = 2, min = 0.5, median = 2.5, p95 = 2.5, p99 = 2.5, max = 2.5,
      mean = 1.5 } }, stats.latencies(h.ops))
  end)
end)

describe("a histogram", function()
  it("has buckets of round widths, all values and no more buckets than asked for", function()
    for largest = 0, 3000 do
      local counts, width = stats.histogram({ 0, largest, largest // 2 }, 10)
      local sum = 0
      for _, n in ipairs(counts) do
        sum = sum + n
      end
      assert(sum == 3 and #counts <= 10 and counts[#counts] > 0)
      assert(tostring(width):match("^[125]0*$"))
      assert(width == 1 or #counts > 3) -- and no wider than needed
    end
    assert.same({ { 0 }, 1 }, { stats.histogram({}, 5) })
  end)

  it("counts a value in the bucket whose lower edge it is at or above", function()
    local counts, width = stats.histogram({ 0, 1, 49, 50, 99.5, 100, 449 }, 9)
    assert.same({ { 3, 2, 1, 0, 0, 0, 0, 0, 1 }, 50 }, { counts, width })
  end)
end)
