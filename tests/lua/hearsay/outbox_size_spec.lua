-- #slow
-- The outbox with long outages, slow links and tiny messages.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local SCRIPT = "tests/lua/fixtures/outbox.lua"
local SLOW = 250000 -- bytes a second

local function start(script, options)
  options.nodes, options.latency, options.strict = options.nodes or 2, 20, true
  local nodes = testing.start(script, options)
  nodes:run(2)
  return nodes
end

local function add(nodes, entry)
  assert(nodes:ask("n0", { type = "add", entries = { entry } }))
end

local function received(nodes)
  return nodes:ask("n1", { type = "look" }).received.n0 or {}
end

local function bytes_sent(nodes)
  local bytes = 0
  for _, message in ipairs(nodes:sent()) do
    bytes = bytes + #json.encode(message.body)
  end
  return bytes
end

describe("an outbox", function()
  for _, outage in ipairs({ 20, 200 }) do
    it(("repairs an outage of %d s at the speed of a slow link"):format(outage), function()
      local nodes, needed = start(SCRIPT, {}), outage * 10000
      nodes.world:uplink("n0", 1, SLOW)
      nodes:isolate("n1")
      for _ = 1, outage * 2 do
        add(nodes, ("x"):rep(5000))
        nodes:run(0.5)
      end
      nodes:heal()
      nodes:run(2 + 1.1 * needed / SLOW)
      assert.equal(outage * 2, #received(nodes))
      assert(bytes_sent(nodes) < 1.2 * needed)
    end)
  end

  it("carries entries that exceed the transport's longest line, in order", function()
    for seed = 1, 4 do
      local nodes = start(SCRIPT, { max_line = 1024, seed = seed, latency_dist = "exponential" })
      for _, fault in ipairs({ "loss", "duplicate", "reorder" }) do
        nodes.world:fault(fault, 0.1)
      end
      local entries = { 1, { ('"€\\'):rep(300), 1.0 }, false, ("x"):rep(2000), 2 }
      for _, entry in ipairs(entries) do
        add(nodes, entry)
      end
      nodes:run(20)
      assert.same(entries, received(nodes))
    end
  end)

  it("begins a long entry again for a peer that restarts in the middle of it", function()
    local nodes, long = start(SCRIPT, { max_line = 1024 }), ("x"):rep(20000)
    add(nodes, long)
    nodes:run(0.3)
    assert.same({}, received(nodes))
    nodes:restart("n1")
    nodes:run(5)
    assert.same({ long }, received(nodes))
  end)

  it("with a snapshot keeps bounded memory for an absent peer", function()
    local nodes = start([[
      local node, latest = require "hearsay", ""
      local box = require("hearsay.outbox").start { name = "box",
        receive = function(_, entries) latest = entries[#entries] end,
        snapshot = function() return { latest } end }
      node.on("add", function(msg)
        latest = msg.body.entries[1]
        box:add(latest)
        return { type = "add_ok" }
      end)
      node.on("look", function()
        collectgarbage()
        return { type = "look_ok", latest = latest, kb = collectgarbage("count") }
      end)
    ]], { max_line = 16000 })
    local before, long = nodes:ask("n0", { type = "look" }).kb, ("x"):rep(9000)
    for round = 1, 2 do
      nodes:cut_one_way("n0", "n1")
      for i = 1, 100 do
        add(nodes, long .. round * i)
        nodes:run(0.1)
      end
      assert(nodes:ask("n0", { type = "look" }).kb - before < 200)
      nodes:heal()
      nodes:run(3)
      assert.equal(long .. round * 100, nodes:ask("n1", { type = "look" }).latest)
    end
  end)
end)

for _, script in ipairs({ "challenges/txn_6b.lua", "challenges/txn_6c.lua" }) do
  it(script .. " shows no half of a transaction while a snapshot arrives in parts", function()
    local nodes = start(script, { nodes = 3, max_line = 4096 })
    local function txn(id, ...) return nodes:ask(id, { type = "txn", txn = { ... } }).txn end
    for key = 1, 200 do
      txn("n0", { "w", key, ("x"):rep(100) })
    end
    txn("n0", { "w", 1, "both" }, { "w", 200, "both" })
    nodes:run(3)
    nodes:restart("n2")
    nodes:eventually(2, function()
      local reads = txn("n2", { "r", 1, json.null }, { "r", 200, json.null })
      assert.equal(reads[1][3], reads[2][3])
      return reads[1][3] == "both"
    end)
  end)
end

it("a snapshot replaces the backlog of a peer that is slow, and still arrives whole #slow",
  function()
  local nodes = start("challenges/txn_6b.lua", {})
  nodes.world:uplink("n0", 0, 50000)
  for i = 1, 1200 do -- eight times what the link carries
    nodes:ask("n0", { type = "txn", txn = { { "w", i % 20, { i, ("x"):rep(10000) } } } })
    nodes:run(1 / 40)
  end
  local latest = nodes:ask("n1", { type = "txn", txn = { { "r", 0, json.null } } }).txn[1][3][1]
  assert(latest > 1200 - 12 * 40, latest)
  assert(nodes.world:memory("n0") < 2e6, nodes.world:memory("n0"))
end)
