-- #full
-- ./sim shrink: the smallest run that still fails.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

local FLOOD = "challenges/broadcast_3b.lua durable=false --topology line --rate 20 --latency 100 "
  .. "--node-count 6 --time-limit 10 --nemesis-interval 2 --seed 3 --nemesis "

describe("./sim shrink", function()
  local sh = shell.open(teardown)

  -- Runs a command that shrink printed; returns its results and the operations of its load.
  local function test(command)
    local ran = sh:run(command .. " --json --store " .. quote(sh:path("store")))
    local operations = 0
    for line in sh:read("store/latest/history.jsonl"):gmatch("[^\n]+") do
      operations = operations + (json.decode(line).final and 0 or 1)
    end
    return json.decode(ran.out), operations
  end

  -- Returns what it printed: nodes, faults, operations, verdict, command. The command must fail
  -- with as many operations.
  local function shrink(arguments)
    local ran = sh:run("./sim shrink --json " .. arguments)
    assert.equal(1, ran.status)
    local found = assert(json.decode(ran.out), ran.err)
    assert.truthy(found.story[1])
    local results, operations = test(found.command)
    assert.same({ false, found.operations }, { results["valid?"], operations })
    return found, results
  end

  it("adds latency if a race then needs fewer operations", function()
    local script = sh:write("clears.lua", [[
      local node, values, pending = require "hearsay", require("hearsay.seen").new(), {}
      local function learn(value)
        for _, id in ipairs(values:add(value) and node.peers or {}) do
          pending[id] = pending[id] or {}
          table.insert(pending[id], value)
        end
      end
      node.every(0.2, function()
        for _, id in ipairs(node.peers) do
          if pending[id] and node.rpc(id, { type = "gossip", values = pending[id] }) then
            pending[id] = nil -- also drops the values that have come meanwhile
          end
        end
      end)
      node.on("gossip", function(msg)
        values:merge(msg.body.values)
        return { type = "gossip_ok" }
      end)
      node.on("broadcast", function(msg)
        learn(msg.body.message)
        return { type = "broadcast_ok" }
      end)
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = values } end)]])
    local found = shrink(script .. " --node-count 5 --rate 200 --time-limit 20 --seed 1")
    assert.is_true(found.operations <= 3, found.command)
  end)

  for _, nemesis in ipairs({ "loss", "partition", "duplicate,loss,skew,spike", "kill,pause" }) do
    it("finds less that fails in the same way: " .. nemesis, function()
      local found, results = shrink(FLOOD .. nemesis)
      assert.is_true(found.nodes <= 3 and found.faults == 1 and found.operations <= 3)
      assert.matches("lost", found.verdict)
      assert.is_true(results.workload["lost-count"] > 0)
      assert.is_true(test((found.command:gsub("%-%-faults %S+", ""))).workload["valid?"])
    end)
  end

  it("keeps only what is needed", function()
    -- Answers the third echo wrongly: three operations on one node, without faults.
    local found = shrink("--node-count 5 --nemesis partition,duplicate,loss "
      .. quote(sh:write("third.lua", [[
        local node = require "hearsay"
        local count = 0
        node.on("echo", function(msg)
          count = count + 1
          return { type = "echo_ok", echo = count < 3 and msg.body.echo or "third" }
        end)
      ]])))
    assert.same({ 1, 0, 3 }, { found.nodes, found.faults, found.operations })
  end)

  it("removes single operations from the middle of the load", function()
    local found = shrink("--node-count 1 --rate 20 --time-limit 5 " .. sh:write("pair.lua", [[
      local node = require "hearsay"
      local seen = {}
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = {} } end)
      node.on("broadcast", function(msg)
        seen[msg.body.message] = true
        node.always(not (seen[3] and seen[30]), "3 and 30 never meet")
        return { type = "broadcast_ok" }
      end)]]) .. " --strict")
    assert.matches([=[--load '%[%[[%d.]+,0,"broadcast",3%],%[[%d.]+,0,"broadcast",30%]%]']=],
      found.command)
  end)

  it("shrinks a run that fails only by --converge", function()
    local found = shrink("-w txn-rw-register --bin tests/sim/broken/txn_first_wins.lua --rate 50 "
      .. "--node-count 3 --time-limit 5 --nemesis partition --nemesis-interval 2 --converge "
      .. "--consistency-models read-committed")
    assert.same({ 2, 0 }, { found.nodes, found.faults })
    assert.matches("INVALID: nodes differ in %d+ of %d+ keys?", found.verdict)
  end)

  it("ends on a network of regions, which it cannot take away", function()
    local ran = sh:run("./sim shrink challenges/broadcast_3b.lua --node-count 2 --rate 20 "
      .. "--time-limit 2 --network world --faults partition:n0@0-2")
    assert.equal(1, ran.status)
    assert.matches("--network world", shell.flat(ran.out), 1, true)
  end)

  it("has nothing to do where nothing fails", function()
    local ran = sh:run("./sim shrink challenges/echo_1.lua --time-limit 5")
    assert.same({ "", 0 }, { ran.err, ran.status })
    assert.matches("^ This run does not fail: there is nothing to shrink.\n.* ✔ VALID", ran.out)
  end)
end)
