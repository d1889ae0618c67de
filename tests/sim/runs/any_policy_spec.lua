-- #slow
-- Any gossip policy runs on any graph, and a graph counts by its shape.

local changes = require "sim.show.changes"
local policies = require "hearsay.gossip.policies"
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"
local testing = require "hearsay.testing"
local topology = require "hearsay.topology"

local SCRIPT, IDS = "challenges/broadcast_3e.lua", testing.ids(5)

local sh = shell.open(teardown)
local STAR = sh:write("star.txt", "n0 n1\nn0 n2\nn0 n3\nn0 n4\n")
local AROUND_N2 = sh:write("n2.txt", "n2 n0\nn2 n1\nn2 n3\nn2 n4\n")

local function start(options, script)
  options.nodes, options.latency, options.strict = 5, 10, true
  return testing.start(script or SCRIPT, options)
end

-- Broadcasts a value, and waits until the listed nodes have it.
local function spread(nodes, from, value, ids)
  assert(nodes:ask(from, { type = "broadcast", message = value }))
  nodes:eventually(60, function()
    for _, id in ipairs(ids or IDS) do
      local has = false
      for _, seen in ipairs(nodes:ask(id, { type = "read" }).messages) do
        has = has or seen == value
      end
      if not has then
        return false
      end
    end
    return true
  end)
end

-- The kinds of messages since the last call. A hub's have its id.
local function traffic(nodes)
  local kinds = {}
  for _, sent in ipairs(nodes:sent()) do
    local kind = sent.body.type
    kinds[kind == "hub_down" and "down " .. sent.src or kind == "hub_up" and "up " .. sent.dest
      or kind] = true
  end
  return table.concat(sorted.keys(kinds), ", ")
end

describe("the policy hub", function()
  for name, case in pairs({
    ["a file"] = { "down n0, up n0", args = { "topology=" .. STAR } },
    ["a tree of one level"] = { "down n0, up n0", args = { "topology=tree4" } },
    ["a file with another centre"] = { "down n2, up n2", args = { "topology=" .. AROUND_N2 } },
    ["a given star"] = { "down n3, up n3", args = { "topology=given" },
      topology = topology.star(IDS, "n3") },
    ["a line"] = { "batch", args = { "topology=line" } },
  }) do
    it("goes by the shape of " .. name, function()
      local nodes = start({ args = case.args, topology = case.topology })
      spread(nodes, "n1", 7)
      assert.equal(case[1], traffic(nodes))
    end)
  end

  it("replaces another centre by each other node in turn", function()
    local nodes = start({ args = { "topology=" .. AROUND_N2 } })
    nodes:kill("n2")
    nodes:kill("n1")
    spread(nodes, "n4", 7, { "n0", "n3" })
    assert.matches("down n0", traffic(nodes))
  end)

  for _, from in ipairs({ "n1", "n4" }) do
    it("tells a restarted node of the given star, with a value from " .. from, function()
      local nodes = start({ args = { "topology=given" }, topology = topology.star(IDS, "n3") })
      nodes.cluster.repeats_setup = false
      spread(nodes, "n0", 7)
      nodes:restart("n1")
      spread(nodes, from, 8)
      nodes:run(10)
      nodes:sent()
      spread(nodes, "n1", 9)
      assert.equal("down n3, up n3", traffic(nodes))
      assert.equal(3, #nodes:ask("n1", { type = "read" }).messages)
    end)
  end
end)

describe("a built-in policy", function()
  for _, name in ipairs(policies.names) do
    it(name .. " runs in 3d and 3e", function()
      for _, script in ipairs({ SCRIPT, "challenges/broadcast_3d.lua" }) do
        spread(start({ args = { "policy=" .. name } }, script), "n1", 7, { "n0" })
      end
    end)

    it(name .. " has the options that are listed for it, and refuses a misspelt one", function()
      local _, why = pcall(testing.start,
        ('require("hearsay.gossip").start({ policy = %q, windwo = 1 })'):format(name))
      local known = why:match("unknown option windwo; known are (.*)"):gsub(",", "")
      for _, common in ipairs({ "durable", "name", "policy", "topology" }) do
        assert.matches(common, known)
        known = known:gsub(common .. " ?", "")
      end
      assert.equal(policies.options[name]:match("^(.-)%s*/") or policies.options[name],
        (known:gsub(" $", "")))
    end)
  end
end)

describe("the policy in force", function()
  local SHORT = " --time-limit 2 --node-count 6"

  it("is on the screen of test, with the options that it leaves out", function()
    local function screen(word)
      return (sh:run(("./sim test %s %s --no-report --store %s"):format(SCRIPT, word .. SHORT,
        sh:path("store"))).out:gsub("%s+", " "))
    end
    assert.matches("The graph tree4 has no hub, so the nodes use the batch policy",
      screen("topology=tree4"))
    assert.matches("The flood policy does not use window.* VALID", screen("policy=flood"))
    assert.is_nil(screen("topology=tree:5"):find("policy"))
  end)

  it("is a column of compare", function()
    local ran = sh:run("./sim compare " .. SCRIPT .. " policy=hub,push topology=star,line" .. SHORT
      .. " --seeds 1 --csv")
    assert.matches("policy=hub topology=line,line,[^\n]*,batch,hub,line,", ran.out)
    assert.matches("policy=hub topology=star,star,[^\n]*,hub,hub,star,", ran.out)
    assert.matches("policy=push topology=line,line,[^\n]*,push,push,line,", ran.out)
    assert.matches("note: the policy push does not use window", ran.err)
  end)

  it("is beside the one before in watch", function()
    local watch = require "sim.commands.watch"
    local function run(graph)
      return watch.run({ run = require("sim.options").describe({ SCRIPT, "topology=" .. graph,
        "--time-limit", "2" }) })
    end
    local star, line = run("star"), run("line")
    assert.matches("A line has no hub, so the nodes use the batch policy.",
      changes.render(star, line), 1, true)
    assert.matches("policy hub (was batch)", changes.render(line, star), 1, true)
  end)
end)
