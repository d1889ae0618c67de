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

describe("--network", function()
  local function build(name)
    return failure.catch(network.build, sh:path(name), { "n0", "n1" })
  end

  it("reads a matrix as it reads the same numbers in JSON", function()
    assert.same(assert(build("sites.json")), build("sites.csv"))
    assert.equal(run("gossip.lua --network sites.json").fingerprint,
      assert(run("gossip.lua --network sites.csv").fingerprint))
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
