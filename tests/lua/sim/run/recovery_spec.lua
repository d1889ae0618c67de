-- What happens after the load: --recovery, and the second chance of a short load.

local bench = dofile("tests/sim/bench.lua")

describe("--recovery", function()
  local ORIGINS = [[
    local values = require("hearsay.seen").new()
    node.on("topology", function() return { type = "topology_ok" } end)
    node.on("read", function() return { type = "read_ok", messages = values } end)
    node.on("value", function(msg) values:add(msg.body.value) end)
    node.on("broadcast", function(msg)
      node.claim("the origin of", msg.body.message, node.id, node.now())
      node.always(values:add(msg.body.message), "each value is new")
      for _, peer in ipairs(node.peers) do
        node.send(peer, { type = "value", value = msg.body.message })
      end
      return { type = "broadcast_ok" }
    end)
  ]]

  for name, load in pairs({ drawn = "",
    given = [[--load '[ [0.1,0,"broadcast",1], [0.2,1,"broadcast",0] ]']] }) do
    it("sends no value again after a load that is " .. name, function()
      bench.valid(ORIGINS, "--node-count 3 --time-limit 2 --strict --recovery 5 " .. load)
    end)
  end

  it("leaves its values out of the true figures", function()
    local run = bench.valid("challenges/broadcast_3e.lua", "--time-limit 2 --recovery 5")
    assert.same({ run.results.workload["stable-count"], 0 },
      { run.results.spread["value-count"], run.results.spread["incomplete-count"] })
  end)

  it("makes a network with regions fast", function()
    bench.valid([[
      node.on("ping", function() return { type = "pong" } end)
      node.on("echo", function(msg)
        local reply, err = node.rpc(node.peers[1], { type = "ping" }, 0.02)
        if reply or node.id == "n0" then return { type = "echo_ok", echo = msg.body.echo } end
        return nil, err
      end)
    ]], "-w echo --node-count 2 --network world --time-limit 2 --recovery 5")
  end)

  it("asks only the nodes that are up", function()
    bench.valid("challenges/echo_1.lua", "--time-limit 2 --faults crash:n2@1-2 --recovery 5")
  end)

  it("asks nobody if the majority is gone, and neither does --converge", function()
    bench.valid("challenges/lin_kv.lua", "--node-count 2 --faults crash:n1@0.5-1 --time-limit 2 "
      .. [[--load '[ [1,0,"read",{"key":0}] ]' --recovery 5 --converge]])
  end)

  it("needs a cas that succeeds", function()
    local run = bench.run([[
      node.on("write", function() return { type = "write_ok" } end)
      node.on("read", function() return nil, errors.new("key_does_not_exist") end)
      node.on("cas", function() return nil, errors.new("precondition_failed") end)
    ]], "--node-count 1 --concurrency 4 --time-limit 4 --recovery 5")
    assert.matches("n0 is stuck: no cas succeeds", bench.verdict(run))
  end)
end)

describe("a short load", function()
  local READ_FIRST = [[--time-limit 3 --load '[ [1,0,"read",{"key":0}],
    [2,0,"cas",{"key":0,"from":1,"to":2}] ]']]

  it("passes on a right node, although no operation of some kind succeeds", function()
    assert.equal(0, bench.valid("challenges/lin_kv.lua", READ_FIRST).results.stats["ok-count"])
  end)

  it("passes with too little for Maelstrom's checker, and says so", function()
    local run = bench.valid("challenges/txn_6a.lua",
      "-w txn-rw-register --node-count 1 --operations 1")
    assert.matches("nothing is wrong in 1 operation", bench.verdict(run))
  end)

  it("fails on a node that never answers", function()
    local run = bench.run('for _, f in ipairs({ "read", "write", "cas" }) do\n'
      .. "node.on(f, function() end) end", READ_FIRST)
    assert.matches("^INVALID: no cas succeeded, no read succeeded", bench.verdict(run))
  end)
end)
