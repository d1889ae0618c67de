-- #slow
-- The load of the workloads of transactions, and of the pool that their keys and kafka's come from.

local json = require "hearsay.json"
local key_pool = require "sim.workloads.key_pool"
local randoms = require "hearsay.random"
local workloads = require "sim.workloads"

for name, write in pairs({ ["txn-rw-register"] = "w", ["txn-list-append"] = "append" }) do
  it(name .. " sends transactions of all lengths, half reads and half writes", function()
    local generate = workloads.get(name).generator({ max_txn_length = 4, max_writes_per_key = 16 },
      randoms.stream(1, "workload"))
    local lengths, kinds, last = { 0, 0, 0, 0 }, { r = 0, [write] = 0 }, {}
    for _ = 1, 4000 do
      local f, txn = generate({ index = 0, process = { id = 0 } })
      assert.equal("txn", f)
      lengths[#txn] = lengths[#txn] + 1
      for _, op in ipairs(txn) do
        kinds[op[1]] = kinds[op[1]] + 1
        assert.equal(op[1] == "r", op[3] == json.null)
        if op[1] == write then -- each value is written to a key once
          assert.equal((last[op[2]] or 0) + 1, op[3])
          last[op[2]] = op[3]
        end
      end
    end
    for length = 1, 4 do
      assert.near(1000, lengths[length], 120)
    end
    assert.near(kinds.r, kinds[write], 500)
  end)
end

describe("a pool of keys", function()
  local function pool(opts)
    return key_pool.new(opts, randoms.stream(1, "pool"))
  end

  it("has ten keys, each twice as likely as the one before, read as often as written", function()
    local p, counts, writes = pool({ max_writes_per_key = 1000000 }), {}, 0
    for _ = 1, 102300 do
      local key, message = p()
      counts[key] = (counts[key] or 0) + 1
      writes = writes + (message and 1 or 0)
    end
    assert.near(51150, writes, 800)
    for key = 4, 9 do
      local expected = 100 * 2 ^ key
      assert.near(expected, counts[key], 5 * expected ^ 0.5)
    end
    assert.is_nil(counts[10])
  end)

  it("has as many as are asked for", function()
    local p = pool({ key_count = 1, max_writes_per_key = 1000000 })
    for _ = 1, 100 do
      assert.equal(0, (p()))
    end
    assert(pool({ key_count = 5000, max_writes_per_key = 1 })() > 4900)
  end)

  it("writes 1, 2, 3, .. to each, as often as is allowed", function()
    local p, last, highest, full = pool({ max_writes_per_key = 16 }), {}, 0, 0
    for _ = 1, 5000 do
      local key, message = p()
      if message then
        assert.equal((last[key] or 0) + 1, message)
        last[key], highest = message, math.max(highest, key)
        full = full + (message == 16 and 1 or 0)
      end
    end
    assert.near(150, highest, 20)
    assert.near(highest, full, 9)
  end)
end)
