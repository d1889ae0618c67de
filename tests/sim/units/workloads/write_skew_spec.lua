local randoms = require "hearsay.random"
local write_skew = require "sim.workloads.write_skew"

local function transactions(opts)
  local generate, all = write_skew("append")(opts, randoms.stream(1, "operations")), {}
  for i = 1, 200 do
    all[i] = select(2, generate())
  end
  return all
end

describe("the load style write-skew", function()
  it("writes one key, and then reads different ones", function()
    for _, steps in ipairs(transactions({ max_txn_length = 4, max_writes_per_key = 5 })) do
      local is_used = {}
      assert.equal(4, #steps)
      for i, step in ipairs(steps) do
        assert.equal(i == 1 and "append" or "r", step[1])
        assert.is_nil(is_used[step[2]])
        is_used[step[2]] = true
      end
    end
  end)

  it("counts up the values of a key, and replaces it after its last write", function()
    local last, opts = {}, { max_txn_length = 4, max_writes_per_key = 3, key_count = 2 }
    for _, steps in ipairs(transactions(opts)) do
      local _, key, value = table.unpack(steps[1])
      assert.equal(2, #steps)
      assert.equal((last[key] or 0) + 1, value)
      assert.is_true(value <= 3)
      last[key] = value
    end
  end)
end)
