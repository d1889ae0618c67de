-- #slow
-- Linearizable registers, and transactions over lists: by Raft, and by the service lin-kv.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local testing = require "hearsay.testing"

local LOAD = "--node-count 5 --concurrency 10 --rate 100 --latency 10 --time-limit 20 "
local LIN_KV, LISTS = "challenges/lin_kv.lua", "challenges/txn_list_append.lua"
local SERVICE = "challenges/variants/lin_kv_service.lua"
local ROOT = "challenges/variants/txn_root_pointer.lua"

local WORKLOADS = {
  [LIN_KV] = "-w lin-kv ", [SERVICE] = "-w lin-kv ",
  [LISTS] = "-w txn-list-append ", [ROOT] = "-w txn-list-append ",
}

-- Runs under these faults, which must all be right.
local function survives(script, arguments, seeds, faults)
  for seed = seeds[1], seeds[2] do
    bench.kept(bench.run(script .. arguments, ("%s%s--nemesis-interval 3 --nemesis %s --seed %d")
      :format(WORKLOADS[script], LOAD, faults, seed)))
  end
end

-- The share of operations with an answer. An error is one when the register has another value than
-- a cas expects, or none.
local function answered(run)
  local count = 0
  for _, op in ipairs(run.history) do
    local name = op.error and op.error.name
    local is_answer = op.outcome == "ok" or name == "precondition_failed"
      or name == "key_does_not_exist"
    count = count + (is_answer and 1 or 0)
  end
  return count / #run.history
end

for _, script in ipairs({ LIN_KV, LISTS }) do
  describe(script, function()
    it("costs at most 4 messages an operation, and less with a longer window", function()
      for window, most in pairs({ ["0.03"] = 4, ["0.1"] = 2.7 }) do
        local run = bench.valid(("%s window=%s"):format(script, window), WORKLOADS[script] .. LOAD)
        bench.at_most(most, run.results.net.servers["msgs-per-op"], "messages an operation", run)
      end
    end)

    for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, 10 } }) do
      it("stays right through kills, partitions, pauses and wrong clocks, from its disk" .. tier,
        function()
          survives(script, " durable=true", seeds, "kill,partition,pause,skew --converge")
        end)

      it("stays right through all that the network can do" .. tier, function()
        survives(script, "", seeds,
          "loss,duplicate,reorder,spike,one-way,partition --latency-dist exponential")
      end)
    end
  end)
end

describe("lin-kv by Raft", function()
  local ALL = "partition,loss,duplicate,reorder,spike,one-way"
  local MIN_SHARES = { spike = 0.98, partition = 0.75, [ALL] = 0.7 }

  -- Checks the mean share of answers, over the first three seeds and over all of them.
  local function answers_most(faults, seeds)
    local sum = 0
    for seed = 1, seeds do
      sum = sum + answered(bench.run(LIN_KV, ("-w lin-kv %s--nemesis-interval 3 --nemesis %s "
        .. "--seed %d"):format(LOAD, faults, seed)))
      if seed == 3 or seed == seeds then
        assert(sum / seed > MIN_SHARES[faults], ("%s: %g"):format(faults, sum / seed))
      end
    end
  end

  it("answers most operations through faults", function()
    answers_most(ALL, 3)
  end)

  it("answers most operations through each kind of faults, with more seeds #full", function()
    for faults in pairs(MIN_SHARES) do
      answers_most(faults, 8)
    end
  end)

  it("tells keys and values apart as JSON does", function()
    local nodes = testing.start(LIN_KV, { nodes = 3 })
    nodes:run(1)
    local keys = { 1, 1.0, "1", json.array(), {}, json.null, { a = 1, b = 2 } }
    for i, key in ipairs(keys) do
      assert(nodes:ask("n" .. i % 3, { type = "write", key = key, value = i }))
    end
    for i, key in ipairs(keys) do
      assert.equal(i, nodes:ask("n0", { type = "read", key = key }).value)
    end
    assert(nodes:ask("n1", { type = "cas", key = 1, from = 1, to = { x = json.array() } }))
    assert.equal('{"x":[]}', json.encode(nodes:ask("n2", { type = "read", key = 1 }).value))
  end)
end)

for _, script in ipairs({ LIN_KV, SERVICE }) do
  it(script .. " says why a request failed", function()
    local nodes = testing.start(script, { nodes = 3 })
    nodes:run(1)
    nodes:ask("n0", { type = "write", key = 1, value = 1 })
    for name, body in pairs({
      precondition_failed = { type = "cas", key = 1, from = 2, to = 3 },
      key_does_not_exist = { type = "read", key = 2 },
    }) do
      local _, err = nodes:ask("n1", body)
      assert.equal(name, err.name)
    end
  end)
end

describe("the service lin-kv", function()
  it("costs two messages an operation, and its nodes may be killed", function()
    local run = bench.valid(SERVICE, "-w lin-kv " .. LOAD)
    bench.at_most(2, run.results.net.servers["msgs-per-op"], "messages an operation", run)
    survives(SERVICE, "", { 1, 1 }, "kill,partition,pause,loss")
  end)

  it("survives that with more seeds #full", function()
    survives(SERVICE, "", { 2, 5 }, "kill,partition,pause,loss")
  end)
end)

describe("list-append by a root pointer", function()
  it("is right, and refuses few", function()
    local run = bench.valid(ROOT, WORKLOADS[ROOT] .. LOAD)
    assert(run.results.availability["ok-fraction"] > 0.95)
  end)

  for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, 6 } }) do
    it("stays right through faults" .. tier, function()
      survives(ROOT, "", seeds, "kill,partition,pause")
      survives(ROOT, "", seeds, "loss,duplicate,reorder,spike")
    end)
  end

  it("refuses a transaction when other nodes are always faster, and has done nothing", function()
    local nodes = testing.start(ROOT, { nodes = 1, latency = 5, args = { "tries=2" } })
    local function append(value)
      return nodes:ask("n0", { type = "txn", txn = json.decode(
        ('[["append",1,%d],["r",1,null]]'):format(value)) })
    end
    assert(append(1))
    local is_over = false
    local function disturb() -- another program changes the root all the time
      local client = nodes.cluster:client()
      client:request("lin-kv", { type = "read", key = "txn root" }, 1, function(reply)
        reply.value.last.other = ("%.6f"):format(nodes:now())
        client:request("lin-kv", { type = "write", key = "txn root", value = reply.value }, 1,
          function()
            if not is_over then
              nodes.world:after(0.001, disturb)
            end
          end)
      end)
    end
    disturb()
    local _, err = append(2)
    assert.equal("txn_conflict", err.name)
    is_over = true
    nodes:run(1)
    assert.same({ 1, 3 }, append(3).txn[2][3])
  end)
end)

for _, script in ipairs({ LISTS, ROOT }) do
  it(script .. " runs a transaction as a whole, on any node, with keys of two types", function()
    local nodes = testing.start(script, { nodes = 3, latency = 2 })
    nodes:run(1)
    local function ask(id, text)
      local reply, err = nodes:ask(id, { type = "txn", txn = json.decode(text) })
      return reply and json.encode(reply.txn) or err.name
    end
    ask("n0", '[["append",1,"a"],["append","1","b"]]')
    assert.equal('[["append",1,"c"],["r",1,["a","c"]],["r","1",["b"]],["r",2,null]]',
      ask("n1", '[["append",1,"c"],["r",1,null],["r","1",null],["r",2,null]]'))
    for _, bad in ipairs({ '["w",1,2]', '["append",1.5,2]', '["append",1]' }) do
      assert.equal("malformed_request", ask("n2", '[["append",1,"d"],' .. bad .. "]"))
    end
    assert.equal('[["r",1,["a","c"]]]', ask("n2", '[["r",1,null]]'))
  end)
end
