-- The load of workload lin-kv: which worker does what, and with which key.

local lab = require "hearsay.testing"
local randoms = require "hearsay.random"
local workloads = require "sim.workloads"

describe("the load of lin-kv", function()
  local workers, next_operation

  -- Begins a load of so many workers, at 5 nodes unless there are others.
  local function start(concurrency, nodes)
    workers = {}
    for index = 0, concurrency - 1 do
      workers[index] = { index = index, process = { id = index } }
    end
    next_operation = workloads.get("lin-kv").generator({ nodes = lab.ids(nodes or 5),
      concurrency = concurrency }, randoms.stream(1, "workload"))
  end

  local function crash(index)
    workers[index].process = { id = workers[index].process.id + #workers + 1 }
  end

  -- How often a worker reads and writes in 300 operations.
  local function count(index)
    local counts = { read = 0, write = 0, cas = 0 }
    for _ = 1, 300 do
      local f = next_operation(workers[index], 0)
      counts[f] = counts[f] + 1
    end
    return counts.read, counts.write
  end

  -- The keys that all workers use in the second of two rounds, those of neighbours together: "0 1".
  local function keys()
    local list
    for _ = 1, 2 do
      list = {}
      for index = 0, #workers do
        local _, value = next_operation(workers[index], 0)
        list[#list + 1] = value.key ~= list[#list] and value.key or nil
      end
    end
    return table.concat(list, " ")
  end

  it("lets the first worker at each node read, all others write or compare and set", function()
    start(20)
    for index = 0, 19 do
      local reads, writes = count(index)
      assert.equal(index < 5 and 300 or 0, reads)
      assert.near(index < 5 and 0 or 100, writes, 45)
    end
  end)

  it("asks with values from 0 to 4", function()
    start(10)
    local seen, kinds = {}, 0
    for _ = 1, 1000 do
      local f, value = next_operation(workers[7], 0)
      local text = f == "write" and value.value or ("%d %d"):format(value.from, value.to)
      kinds = kinds + (seen[text] and 0 or 1)
      seen[text] = true
      assert(tostring(text):find("^[0-4] ?[0-4]?$") and value.key == 0, text)
    end
    assert.equal(30, kinds)
    assert.same({ "read", { key = 0 } }, { next_operation(workers[0], 0) })
  end)

  it("gives each group of 2n workers a key of its own, and the rest to the last group", function()
    start(27)
    assert.equal("0 1", keys())
    assert.same({ 0, 1 }, { select(2, next_operation(workers[9], 0)).key,
      select(2, next_operation(workers[10], 0)).key })
  end)

  it("has one key for less than 2n workers, each of whom does everything", function()
    for _, concurrency in ipairs({ 1, 5, 9 }) do
      start(concurrency)
      assert.equal("0", keys())
      for index = 0, concurrency - 1 do
        local reads, writes = count(index)
        assert.near(150, reads, 50)
        assert.near(50, writes, 35)
      end
    end
  end)

  it("changes the key when 20 processes had it", function()
    start(20) -- two groups
    for i = 0, 10 do
      assert.equal("0 1", keys())
      crash(i % 3)
    end
    for i = 0, 10 do
      assert.equal("2 1", keys())
      crash(10 + i % 3)
    end
    for _ = 0, 10 do
      assert.equal("2 3", keys())
      crash(0)
    end
    assert.equal("4 3", keys())
  end)

  it("changes it at the first crash where more than 20 workers share one", function()
    start(26, 13)
    assert.equal("0", keys())
    crash(0)
    assert.equal("1", keys())
  end)

  it("waits for ten times the latency, a second at least", function()
    for latency, expected in pairs({ [0] = 1, [100] = 1, [250] = 2.5 }) do
      assert.equal(expected, workloads.get("lin-kv").timeout({ latency = latency }))
    end
  end)
end)
