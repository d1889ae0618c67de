-- #slow
-- A run in any mode, a spec and the console get the same nodes, graph, latencies and regions.

local engines = require "sim.engines"
local experiments = dofile("tests/helpers/experiments.lua")
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local network = require "sim.network"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local sh = shell.open(teardown)
local sim = experiments.prepare(sh)

local MODES = { "", "--real-time", engines.supervised.find() and "--no-sandbox" or nil }
local BRIEF = " --time-limit 0.5 --rate 20 --quiet-time 0.5 --no-report "

-- Runs a test, and returns its results and its stored description.
local function run(words)
  local ran = sim("test --json " .. BRIEF .. words)
  return assert(json.decode(ran.out), ran.err), json.decode(sh:read("store/latest/run.json"))
end

describe("a script's graph file", function()
  local ONE_VALUE = [[ --load '[ [0.1,0,"broadcast",7] ]' --quiet-time 1.5 ]]

  local function check(words)
    local results = run(words .. ONE_VALUE)
    assert.matches("--nodes a,b,c", results.command, 1, true)
    assert.is_true(results.spread["has-link-latencies"])
    assert.is_true(results.spread["all-ms"]["1"] >= 800)
    return results.spread["all-ms"]["1"]
  end

  for _, mode in ipairs(MODES) do
    it("gives a run its nodes and latencies " .. mode, function()
      local ms = check("gossip.lua policy=flood topology=./links.csv " .. mode)
      assert.is_true(mode == "--real-time" or ms < 810)
    end)
  end

  it("keeps them with the workload and the nodes of a challenge", function()
    sh:write("c5.csv", "source,target,latency\n0,1,200\n1,2,200\n2,3,200\n3,4,200\n")
    for _, more in ipairs({ "-w broadcast", "-w broadcast --node-count 5", MODES[#MODES] }) do
      local results = run("gossip.lua policy=flood topology=./c5.csv " .. more .. ONE_VALUE)
      assert.is_true(results.spread["all-ms"]["1"] >= 800)
    end
  end)

  it("does so for a script whose name lacks .lua", function()
    sh:write("bare", "#!/usr/bin/env -S hearsay node\n" .. sh:read("gossip.lua"))
    check("./bare policy=flood topology=./links.csv")
  end)

  it("warns if a wrapper hides the script from the run", function()
    sh:write("wrap.sh",
      ('#!/bin/sh\nexec %s/node %s "$@"\n'):format(sh.root, sh:path("gossip.lua")))
    local function warning(words)
      return json.encode(run("./wrap.sh -w broadcast --node-count 3 " .. words).warnings)
    end
    assert.matches("its latencies do not apply", warning("-- topology=./links.csv"))
    sh:write("near.lua",
      'local node = require "hearsay"\nnode.on_init(function() node.region() end)\n'
      .. sh:read("gossip.lua"))
    sh:write("wrap.sh", (sh:read("wrap.sh"):gsub("gossip%.lua", "near.lua")))
    assert.matches("do not learn their regions", warning("--network sites.csv"))
  end)

  it("is refused if a group of --mix has other latencies", function()
    sh:write("fast.csv", "source,target,latency\na,b,4\nb,c,4\n")
    assert.matches("both have latencies",
      sim("test gossip.lua topology=./links.csv --mix a:topology=./fast.csv").err)
  end)

  it("does so if the script cannot load in the sandbox", function()
    sh:write("opens.lua", 'assert(io.open("/dev/null")):close()\n'
      .. experiments.script('{ policy = "flood", topology = "./links.csv" }'))
    check("opens.lua --real-time")
  end)

  it("gives a spec and the console the same", function()
    local nodes = testing.start(sh:path("gossip.lua"),
      { args = { policy = "flood", topology = "./links.csv" } })
    assert.same({ "a", "b", "c" }, nodes.ids)
    nodes:ask("a", { type = "broadcast", message = 7 })
    assert.near(0.8, nodes:eventually(1, function()
      return nodes:ask("c", { type = "read" }).messages[1]
    end), 0.02)
    assert.matches("0.800 b -> c", sim("console gossip.lua policy=flood topology=./links.csv",
      'nodes:ask("a", { type = "broadcast", message = 7 })\nnodes:run(1)\n').out, 1, true)
  end)

  it("names the nodes that a fault may name", function()
    sh:write("seven.txt", "from,to\n0,1\n1,2\n2,3\n3,4\n4,5\n5,6\n")
    for _, id in ipairs({ "n0", "n6" }) do
      assert.matches("--node-count 7", run(("gossip.lua topology=./seven.txt --faults "
        .. "pause:%s@0.1-0.2"):format(id)).command, 1, true)
    end
    assert.matches("there is no node n9", sim("test gossip.lua --faults kill:n9@1-2").err)
  end)
end)

describe("latencies from several sources", function()
  it("are named in the header, for any workload", function()
    assert.matches("latencies by link",
      sim("test challenges/echo_1.lua --topology links.csv" .. BRIEF).out)
    local ran = sim("test gossip.lua topology=./links.csv --network sites.csv" .. BRIEF)
    assert.matches("network sites.csv.-latencies by link", ran.out)
    assert.matches("in place of those of --network sites.csv", ran.err, 1, true)
  end)

  it("get a warning if they replace an option", function()
    assert.matches("so --latency applies only to nodes without a link",
      sim("test gossip.lua topology=./links.csv --latency 5" .. BRIEF).err, 1, true)
    assert.matches("so --latency-dist applies only to services",
      sim("test gossip.lua --network sites.csv --latency-dist uniform" .. BRIEF).err, 1, true)
    assert.matches("so --latency applies only to services",
      sim("console gossip.lua --network sites.csv --latency 5", "").err, 1, true)
    sh:write("links_spec.lua", [[it("starts", function()
      require("hearsay.testing").start("gossip.lua",
        { latency = 5, args = { topology = "./links.csv" } })
    end)]])
    assert.matches("links.csv sets the latencies", sim("test links_spec.lua").err, 1, true)
    sh:write("gap.csv", "source,target,latency\na,b,4\nb,c,\n")
    assert.not_matches("warning",
      sim("test gossip.lua topology=./gap.csv --latency 5" .. BRIEF).err)
  end)
end)

describe("--network", function()
  local function build(name)
    return failure.catch(network.build, sh:path(name), { "n0", "n1" })
  end

  it("reads a matrix as it reads the same numbers in JSON", function()
    assert.same(assert(build("sites.json")), build("sites.csv"))
    assert.equal(run("gossip.lua --network sites.json").fingerprint,
      assert(run("gossip.lua --network sites.csv").fingerprint))
  end)

  it("reads JSON under any name", function()
    sh:write("sites.cfg", sh:read("sites.json"))
    assert.same(assert(build("sites.json")), build("sites.cfg"))
  end)

  it("lets --mix name a region with a space, and says if a region is empty", function()
    sh:write("south.csv", "source,target,latency\nSao Paulo,Lima,5\nLima,Quito,5\n")
    local WORDS = "test gossip.lua --network south.csv --node-count 2" .. BRIEF
    assert.matches("Sao Paulo with window=0.1", sim(WORDS .. '--mix "Sao Paulo:window=0.1"').out)
    assert.matches("n0 n1 with window=0.1", sim(WORDS .. '--mix "n0 n1:window=0.1"').out)
    assert.matches("no node is in the region Quito", sim(WORDS .. "--mix Quito:window=1").err)
  end)

  it("routes between the regions that have no link", function()
    sh:write("far.dot", "graph { a -- b [latency=5]; b -- c [latency=7]; a -- a [latency=1] }")
    assert.same({ { 1, 5, 12 }, { 5, 0, 7 }, { 12, 7, 0 } }, build("far.dot").latencies)
  end)

  for text, message in pairs({
    ["a,b,5\nb,c,\n"] = "the link from b to c has no latency",
    ["from,to,latency\na,b,5\nc,d,5\n"] = "no route leads from a to c",
    ["n0 n1 5\n"] = "For latencies between nodes, use --topology",
  }) do
    it("refuses a graph file: " .. message, function()
      sh:write("bad.csv", text)
      assert.matches(message, select(2, build("bad.csv")), 1, true)
    end)
  end
end)

describe("node.region", function()
  local SCRIPT = sh:write("regions.lua", [[
    local node = require "hearsay"
    assert(not pcall(node.region))
    node.on_init(function()
      node.log("in %s, n2 in %s, c1 in %s", node.region(), node.region("n2"), node.region("c1"))
    end)
    node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)]])
  local OF_N1 = "in us, n2 in asia, c1 in nil"

  for _, mode in ipairs(MODES) do
    it("has the regions of --network " .. mode, function()
      run("regions.lua --node-count 3 --network sites.csv " .. mode)
      assert.matches(OF_N1, sh:read("store/latest/node-logs/n1.log"))
    end)
  end

  it("has them in a spec, also after a restart, and in the console", function()
    for _, net in ipairs({ sh:path("sites.csv"), { regions = { "eu", "us", "asia" } } }) do
      local nodes = testing.start(SCRIPT, { nodes = 3, network = net })
      nodes:restart("n1")
      assert.matches(OF_N1 .. ".*" .. OF_N1, nodes:log("n1"))
    end
    assert.matches(OF_N1, sim("console regions.lua --network sites.csv").out)
  end)

  it("has them for an id that JSON escapes", function()
    assert.matches("in eu, n2 in us", testing.start(SCRIPT,
      { nodes = { 'a"b', "n2" }, network = sh:path("sites.csv") }):log('a"b'))
  end)

  it("has those that a real node gets in init, and otherwise none", function()
    local function log(more)
      return sh:run("./node " .. SCRIPT, { input = '{"src":"c0","dest":"n1","body":{"type":"init",'
        .. '"msg_id":1,"node_id":"n1","node_ids":["n1","n2"]' .. more .. "}}\n" }).err
    end
    assert.matches(OF_N1, log(',"regions":{"n1":"us","n2":"asia"}'))
    assert.matches("in nil, n2 in nil", log(""))
  end)
end)

describe("a graph's Lua file", function()
  local SIX = " --node-count 6 --network sites.csv "

  it("takes the parameters after its name", function()
    for name, links in pairs({ ["hubs.lua"] = 6, ["./hubs.lua:2"] = 15 }) do
      assert.equal(links, json.decode(sim("topology --json " .. name .. SIX).out).links)
    end
  end)

  for _, mode in ipairs(MODES) do
    it("gets them and the regions " .. mode, function()
      local results = run("gossip.lua policy=flood topology=./hubs.lua:2" .. SIX .. mode)
      assert.same({ "./hubs.lua:2", 15 },
        { results.spread["chosen-graph"], results.spread.graph.links })
    end)
  end

  it("refuses a parameter that it does not take", function()
    local ran = sim("topology hubs.lua:2:3" .. SIX)
    assert.equal(254, ran.status)
    assert.matches("does not take that many parameters", ran.err)
  end)
end)

describe("the argument topology=", function()
  local function refusal(words)
    local ran = sim(words)
    assert.same({ 254, "" }, { ran.status, ran.out })
    return ran.err
  end

  it("is refused for a script that does not take it", function()
    sh:write("deaf.lua", experiments.script('{ policy = "flood", topology = "given" }')
      :gsub(", %.%.%.%)", ") -- ...\n"))
    assert.matches("sim test deaf.lua --topology line\n", refusal("test deaf.lua topology=line"), 1,
      true)
    sh:write("other.lua", experiments.script('{ policy = "flood" }'))
    assert.matches("use the option --topology", sim("test other.lua topology=line").err, 1, true)
  end)

  it("is checked in a challenge, in a group of --mix, and in the console", function()
    assert.matches("deaf.lua does not take topology=",
      refusal("challenge 3b deaf.lua topology=line"))
    for _, command in ipairs({ "test", "compare" }) do
      assert.matches("Remove it from --mix",
        refusal(command .. " deaf.lua --mix 100%:topology=line"), 1, true)
    end
    for script, options in pairs({ ["deaf.lua"] = { nodes = 5, args = { "topology=line" } },
      ["gossip.lua"] = { nodes = 5, topology = "line" } }) do
      assert.error_matches(function() testing.start(sh:path(script), options) end,
        options.args and "does not take topology=" or "the topology line has no effect")
    end
    assert.matches("does not take topology=", sim("console deaf.lua topology=line", "").err)
    assert.matches("the topology line has no effect",
      sim("console gossip.lua --topology line", "").err)
    assert.equal("", sim("console gossip.lua topology=given --topology line", "").err)
  end)

  it("gets a warning if the links differ from run to run #full", function()
    sh:write("wanders.lua", ([[
      local node, _ = require "hearsay", ...
      local peer
      node.on_init(function()
        if node.id == "n0" then
          local runs <close> = assert(io.open(%q, "a"))
          peer = node.peers[runs:write("x"):seek("end") %% #node.peers + 1]
        end
      end)
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("value", function() end)
      node.on("broadcast", function(msg)
        if peer then node.send(peer, { type = "value", value = msg.body.message }) end
        return { type = "broadcast_ok" }
      end)
      node.on("read", function()
        return { type = "read_ok", messages = require("hearsay.json").array() }
      end)]]):format(sh:path("runs")))
    assert.matches("cannot check whether wanders.lua.* takes topology=",
      sim("test wanders.lua topology=line -w broadcast --real-time" .. BRIEF).err)
  end)

  it("is refused for another program, also beside a script, unless it takes it #full", function()
    if not engines.supervised.find() then
      return pending("needs the supervisor")
    end
    local REST = " -w broadcast --virtual-time"
    assert.matches("compare flood.py --topology line,grid",
      refusal("compare flood.py topology=line,grid" .. REST), 1, true)
    assert.matches("flood.py does not take topology=.*%-%-topology",
      refusal("compare gossip.lua flood.py topology=line,grid" .. REST))
    assert.equal("star", run('--bin "./flood.py own" topology=star' .. REST).spread.graph.name)
  end)
end)
