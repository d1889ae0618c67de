-- The screen names a full link, and a policy that loses values by design.

local bench = dofile("tests/helpers/bench.lua")
local data = require "sim.report.data"
local json = require "hearsay.json"
local verdicts = require "sim.show.verdict"

local REPEATS_ALL = [[
  local values = require("hearsay.seen").new()
  node.on("broadcast", function(msg)
    values:add(msg.body.message)
    return { type = "broadcast_ok" }
  end)
  node.on("all", function(msg) values:merge(msg.body.values) end)
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("read", function() return { type = "read_ok", messages = values } end)
  node.on_init(function()
    node.every(0.2, function() node.send(node.peers[1], { type = "all", values = values }) end)
  end)
]]

local function evidence(run)
  return json.encode(verdicts.of(run).rows)
end

it("a node that repeats all values is told that its link was full", function()
  local run = bench.with_script("return { bandwidth = 1 }", function(network)
    return bench.run(REPEATS_ALL, "-w broadcast --node-count 2 --rate 10 --time-limit 10 --seed 1 "
      .. "--payload 20kB --network " .. network, function(world) world:journal() end)
  end)
  assert.matches("it queues for [%d,.]+ s on a full link", evidence(run))
  assert(data.messages(run.journal, run.start_us))
end)

it("a run that rumor mongering fails says that it promises nothing", function()
  local SCRIPT, OPTIONS = "challenges/variants/broadcast_rumor.lua k=1", "--time-limit 3 --seed 1 "
  assert.matches("rumor promises nothing", evidence(bench.run(SCRIPT, OPTIONS .. "--node-count 9")))
  assert.not_matches("promises", evidence(bench.valid(SCRIPT, OPTIONS .. "--node-count 1")))
end)
