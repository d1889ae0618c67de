-- What only one gossip policy does. gossip_spec.lua has what all have in common.

local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"
local topology = require "hearsay.topology"

local HOP = 0.1

local function start(policy, graph, nodes)
  return gossip_lab.start(policy, { graph = graph, nodes = nodes, latency = 1000 * HOP })
end

local function count(messages, kind)
  local n = 0
  for _, message in ipairs(messages) do
    n = n + (message.body.type == kind and 1 or 0)
  end
  return n
end

describe("batch", function()
  it("sends a neighbour at most one message a window", function()
    local g, last = start("batch window=0.4 jitter=0", "star", 5), {}
    g:load(randoms.stream(1, "load"), 5, 100)
    for _, message in ipairs(g:sent()) do
      local way = message.src .. " to " .. message.dest
      assert(message.time - (last[way] or -1) >= 0.399, way)
      last[way] = message.time
    end
    g:settle(2 * 0.4 + 2 * HOP + 0.03)
  end)

  it("does not send a value back to where it came from", function()
    local g = start("batch", "line", 2)
    g:add("n0")
    g:run(5)
    local sent = g:sent()
    assert.same({ 2, 1, 0 }, { #sent, #sent[1].body.values, #sent[2].body.values })
  end)
end)

describe("plumtree", function()
  -- Builds the tree of n0.
  local function grown(graph, nodes)
    local g = start("plumtree", graph, nodes)
    for _ = 1, 2 do
      g:add("n0")
      g:run(5)
    end
    g:sent()
    return g
  end

  it("floods a node's first value, and sends the next along a tree", function()
    for _, graph in ipairs({ "grid", "ring", "hypercube", "total", "line" }) do
      local g = start("plumtree", graph, 12)
      local edges = topology.edges(topology.build(graph, testing.ids(12)))
      for _, expected in ipairs({ { 2 * edges - 11, 2 * edges - 22, 0 }, { 11, 0, 0 } }) do
        g:add("n5")
        g:run(10)
        local sent = g:sent()
        assert.same(expected,
          { count(sent, "plum_values"), count(sent, "plum_prune"), count(sent, "plum_graft") })
      end
    end
  end)

  it("repairs a tree with one graft, and then uses that link", function()
    local g = grown("ring", 6)
    g:cut({ "n1" }, { "n2" })
    g:add("n0")
    g:settle(1.25 + 0.5 + 8 * HOP)
    assert.equal(1, count(g:sent(), "plum_graft"))
    g:run(5)
    g:add("n0")
    assert.near(4 * HOP, g:settle(1), 0.02)
  end)

  it("is a tree again after a partition has healed", function()
    local g = grown("total", 3)
    g:cut({ "n0" }, { "n2" })
    g:add("n0")
    g:settle(3)
    g:heal()
    for _ = 1, 2 do
      g:sent()
      g:add("n0")
      g:run(5)
    end
    assert.equal(2, count(g:sent(), "plum_values"))
  end)

  it("stops asking a restarted node for what it has lost", function()
    local g = start("plumtree", "line", 2)
    g.world:cut("n1", "n0")
    g:add("n0")
    g:run(1.5 * HOP) -- the value is lost
    g:heal()
    repeat
      g:run(0.01)
    until count(g:sent(), "plum_ihave") > 0
    g.world:cut("n0", "n1")
    g:run(5)
    assert(count(g:sent(), "plum_graft") > 5)
    g:restart("n0")
    g:heal()
    g:add("n0")
    g:run(10)
    g:sent()
    g:run(30)
    assert.same({}, g:sent())
  end)

  it("refuses malformed values", function()
    local g = start("plumtree", "line", 2)
    for _, entry in ipairs({ 1, { "x", 1 }, { 1, 1, "n0" } }) do
      local _, err = g:ask("n0", { type = "plum_values", list = { entry } })
      assert.equal("malformed_request", err.name)
    end
  end)
end)

it("direct sends a last value that came while its window was full", function()
  local g = start("direct", "total", 2)
  g:run(5)
  for i = 1, 3 do
    g:add("n0", tostring(i):rep(40000))
  end
  g:settle(2)
end)

it("a script may take the messages of its links itself, and confirm them with receipts", function()
  local nodes = testing.start([[
    local link, node = require "hearsay.gossip.link", require "hearsay"
    local values = require("hearsay.seen").new()
    local links = link.all(values)
    node.on("news", function(msg)
      values:merge(msg.body.values)
      node.send(msg.src, { type = "receipt", session = link.session(), of = msg.body.session,
        got = msg.body.version })
    end)
    node.on("receipt", function(msg)
      links[msg.src]:confirm(msg.body.session, msg.body.of, msg.body.got)
    end)
    node.on("add", function(msg)
      values:add(msg.body.value)
      return { type = "add_ok", size = #values }
    end)
    node.on_init(function()
      node.every(0.2, function()
        local id = node.peers[1]
        if links[id]:is_due(1) then links[id]:send("news") end
      end)
    end)
  ]], { nodes = 2, latency = 10, strict = true })
  for value = 1, 6 do
    if value == 2 or value == 6 then
      nodes:drop("n0", "n1")
    end
    nodes:ask("n0", { type = "add", value = value })
    nodes:run(0.3)
  end
  nodes:run(3)
  assert.equal(6, nodes:ask("n1", { type = "add", value = 1 }).size)
  nodes:sent()
  nodes:run(10)
  assert.same({}, nodes:sent())
end)
