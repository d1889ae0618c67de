-- #slow
-- Challenges 6a, 6b and 6c and their variants: transactions over registers.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local testing = require "hearsay.testing"

local ONE, TWO, MANY = "challenges/txn_6a.lua", "challenges/txn_6b.lua", "challenges/txn_6c.lua"
local WINS = "challenges/variants/txn_last_writer_wins.lua"
local SNAPSHOTS = "challenges/variants/txn_gossiped_snapshots.lua"

local REGISTERS = "-w txn-rw-register --converge --concurrency 2n "
local CHALLENGE = REGISTERS .. "--node-count 2 --rate 1000 --time-limit 10 "
  .. "--availability total --nemesis partition --nemesis-interval 5 "
local NETWORK = REGISTERS .. "--rate 200 --time-limit 5 --latency 50 --latency-dist exponential "
  .. "--nemesis partition,loss,duplicate,reorder,pause,spike --nemesis-interval 2 "
local KILLS = REGISTERS .. "--rate 100 --time-limit 8 --latency 20 --nemesis kill,partition "
  .. "--nemesis-interval 2 --consistency-models read-atomic "

-- Asks a node to run a transaction; both are JSON.
local function ask(nodes, id, text)
  local reply, err = nodes:ask(id, { type = "txn", txn = json.decode(text) })
  return reply and json.encode(reply.txn), err
end

-- Defines a test of many seeds. `body` gets a function that judges the runs of the seeds up to a
-- count. The landing check has the first of those seeds, and the full tier has the others.
local function it_with_seeds(name, body)
  for tier, is_first in pairs({ [""] = true, [", with more seeds #full"] = false }) do
    it(name .. tier, function()
      body(function(count, script, options, judge)
        for seed = is_first and 1 or 2, is_first and 1 or count do
          judge(bench.run(script, options .. "--seed " .. seed))
        end
      end)
    end)
  end
end

-- Whether the results of one of ten seeds meet a condition.
local function any_seed(script, options, condition)
  for seed = 1, 10 do
    if condition(bench.run(script, options .. "--seed " .. seed).results) then
      return true
    end
  end
  return false
end

local must_be_valid = bench.must_be_valid

describe("transactions on a single node (6a)", function()
  it("are strict-serializable", function()
    for _, workload in ipairs({ "txn-rw-register", "txn-list-append" }) do
      local run = bench.valid(ONE, "--node-count 1 --concurrency 8 --rate 1000 --time-limit 5 "
        .. "--availability total -w " .. workload)
      assert(run.results.workload["ok-count"] > 4000)
    end
  end)
end)

describe("available transactions (6b, 6c)", function()
  for script, model in pairs({ [TWO] = "read-uncommitted", [MANY] = "read-committed" }) do
    it("pass the challenge with few messages: " .. script, function()
      for window, most in pairs({ ["0.1"] = 0.025, ["0.5"] = 0.006 }) do
        local run = bench.valid(("%s window=%s"):format(script, window),
          CHALLENGE .. "--consistency-models " .. model)
        bench.at_most(most, run.results.net.servers["msgs-per-op"], "messages/op", run)
        assert(run.results.converged["shown-count"] > 500)
      end
    end)
  end

  it_with_seeds("are causal, whatever the network does", function(each_seed)
    local causal = NETWORK .. "--consistency-models causal "
    each_seed(8, TWO, causal .. "--node-count 2 ", must_be_valid)
    each_seed(8, MANY, causal .. "--node-count 3 ", must_be_valid)
    each_seed(4, MANY, causal .. "--node-count 5 ", must_be_valid)
  end)

  it_with_seeds("converge after nodes were killed", function(each_seed)
    each_seed(10, TWO, KILLS .. "--node-count 2 ", bench.kept)
    each_seed(10, MANY, KILLS .. "--node-count 4 ", bench.kept)
  end)

  it("give a restarted node its values back, and keep its new ones", function()
    for _, script in ipairs({ TWO, MANY }) do
      local nodes = testing.start(script, { nodes = 2, latency = 50 })
      ask(nodes, "n0", '[["w",1,"before"],["w",2,"before"]]')
      nodes:run(1)
      nodes:restart("n0")
      ask(nodes, "n0", '[["w",1,"after"]]')
      nodes:run(3)
      local expected = ask(nodes, "n1", '[["r",1,null],["r",2,null]]')
      assert.matches('["r",2,"before"]', expected, 1, true)
      assert.equal(expected, ask(nodes, "n0", '[["r",1,null],["r",2,null]]'))
    end
  end)

  it("let one of two concurrent transactions win all of its keys", function()
    for _, script in ipairs({ TWO, MANY }) do
      local nodes = testing.start(script, { nodes = 2, latency = 50 })
      for _, id in ipairs({ "n0", "n1" }) do -- so that their logical clocks agree
        ask(nodes, id, '[["w",0,0]]')
        nodes:run(1)
      end
      ask(nodes, "n0", '[["w",1,"a"],["w",2,"a"]]')
      ask(nodes, "n1", '[["w",2,"b"],["w",1,"b"]]')
      nodes:run(1)
      local read = json.decode((ask(nodes, "n0", '[["r",1,null],["r",2,null]]')))
      assert.equal(read[1][3], read[2][3])
    end
  end)

  it("reach a node through others, causes first (6c)", function()
    local nodes = testing.start(MANY, { nodes = 3, latency = 10 })
    nodes:cut({ "n0" }, { "n2" })
    ask(nodes, "n0", '[["w",1,"cause"]]')
    nodes:run(0.5)
    nodes:kill("n0")
    ask(nodes, "n1", '[["r",1,null],["w",2,"effect"]]')
    nodes:eventually(1, function()
      local both = ask(nodes, "n2", '[["r",1,null],["r",2,null]]')
      assert(both:find("cause") or not both:find("effect"))
      return both:find("effect")
    end)
  end)

  it("send nothing while nobody writes", function()
    for _, script in ipairs({ TWO, MANY }) do
      local nodes = testing.start(script, { nodes = 2 })
      ask(nodes, "n0", '[["w",1,1]]')
      nodes:run(3)
      nodes:journal()
      assert.equal('[["r",1,1]]', ask(nodes, "n1", '[["r",1,null]]'))
      nodes:run(3)
      assert.same({}, nodes:sent())
    end
  end)
end)

it("a transaction is refused as a whole", function()
  for _, script in ipairs({ ONE, TWO, MANY, WINS, SNAPSHOTS }) do
    local nodes = testing.start(script, { nodes = 1 })
    for _, text in ipairs({ '[["w",1,6],["x",1,2]]', '[["w",1,6],["r",1]]', "7" }) do
      local _, err = ask(nodes, "n0", text)
      assert.equal("malformed_request", err.name)
    end
    assert.equal('[["r",1,null]]', ask(nodes, "n0", '[["r",1,null]]'))
  end
end)

describe("transactions by last writer wins", function()
  it("are atomic, for 1.5 messages an operation", function()
    local run = bench.valid(WINS, CHALLENGE:gsub("%-%-nemesis %S+", "")
      .. "--consistency-models read-atomic")
    bench.at_most(1.6, run.results.net.servers["msgs-per-op"], "messages/op", run)
  end)

  it_with_seeds("are atomic, whatever the network does", function(each_seed)
    each_seed(5, WINS, NETWORK .. "--node-count 3 --consistency-models read-atomic ",
      must_be_valid)
  end)

  it("are not causal, and a killed node without a disk gets nothing back", function()
    assert.is_true(any_seed(WINS, NETWORK .. "--node-count 3 --consistency-models causal ",
      function(results) return results.workload["beyond-elle"][1] == "G-causal" end))
    assert.is_true(any_seed(WINS .. " durable=false", KILLS .. "--node-count 3 ",
      function(results) return results.converged["valid?"] == false end))
  end)
end)

describe("transactions by gossiped snapshots", function()
  it("are causal, for 0.005 messages an operation", function()
    local run = bench.valid(SNAPSHOTS, CHALLENGE .. "--consistency-models causal")
    bench.at_most(0.005, run.results.net.servers["msgs-per-op"], "messages/op", run)
  end)

  it_with_seeds("are causal in any network, and converge after kills", function(each_seed)
    each_seed(8, SNAPSHOTS, NETWORK .. "--node-count 3 --consistency-models causal ",
      must_be_valid)
    each_seed(8, SNAPSHOTS, KILLS .. "--node-count 3 ", bench.kept)
  end)
end)
