-- hearsay.crdt.gossip, through the challenge that uses it: how fast, how costly, how robust.

local testing = require "hearsay.testing"

local SCRIPT = "challenges/g_set.lua"

local Nodes = setmetatable({}, { __index = testing.Nodes })
Nodes.__index = Nodes

local function start(n, options)
  options = options or {}
  options.nodes, options.latency = n, options.latency or 10
  local nodes = setmetatable(testing.start(SCRIPT, options), Nodes)
  nodes.count = 0
  return nodes
end

function Nodes:add(id)
  self.count = self.count + 1
  self:ask(id, { type = "add", element = self.count })
end

-- Seconds until all nodes have all elements.
function Nodes:settle(bound)
  return self:eventually(bound, function()
    local replies = self:ask_now(self.ids, function() return { type = "read" } end)
    for _, id in ipairs(self.ids) do
      if not replies[id] or #replies[id].value < self.count then
        return false
      end
    end
    return true
  end)
end

describe("crdt.gossip", function()
  it("brings everything to everybody in log2(n) windows, and then falls silent #slow", function()
    for n, windows in pairs({ 0, 1, 2, 2, 3, [9] = 4, [16] = 4, [25] = 5 }) do
      local nodes = start(n)
      nodes:run(0.5)
      for _, id in ipairs(nodes.ids) do
        nodes:add(id)
      end
      local seconds = nodes:settle(10)
      assert(seconds <= windows, ("%d nodes: %g s"):format(n, seconds))
      nodes:run(60)
      nodes:sent()
      nodes:run(60)
      assert.equal(0, #nodes:sent(), n .. " nodes")
    end
  end)

  it("sends one message a node and window at most, also in a partition", function()
    local nodes, last = start(5), {}
    nodes:cut({ "n0", "n1" }, { "n2", "n3", "n4" })
    for i = 1, 40 do
      nodes:add("n" .. i % 5)
      nodes:run(0.3)
    end
    for _, message in ipairs(nodes:sent()) do
      assert(message.time - (last[message.src] or -1) > 0.99)
      last[message.src] = message.time
    end
    nodes:run(20) -- no more changes: after the partition, only a retry can help
    nodes:heal()
    nodes:settle(6)
  end)

  it("tells another node one change in two messages", function()
    local nodes = start(2)
    nodes:run(10)
    nodes:sent()
    nodes:add("n0")
    nodes:run(10)
    assert.equal(2, #nodes:sent())
  end)

  it("survives loss, and messages that are doubled or late", function()
    for seed = 1, 10 do
      local nodes = start(5, { seed = seed, latency = 300, latency_dist = "exponential" })
      for _, fault in ipairs({ "loss", "duplicate", "reorder" }) do
        nodes.world:fault(fault, 0.3)
      end
      for i = 1, 20 do
        nodes:add("n" .. i % 5)
        nodes:run(0.3)
      end
      nodes:settle(30)
    end
  end)

  it("passes on the states of others, where two nodes do not reach each other", function()
    local nodes = start(3)
    nodes:cut({ "n0" }, { "n2" })
    nodes:add("n0")
    nodes:add("n2")
    nodes:settle(6)
  end)

  it("gives a restarted node everything back", function()
    local nodes = start(3)
    nodes:add("n0")
    nodes:add("n1")
    nodes:run(10)
    nodes:restart("n0")
    nodes:settle(5)
  end)

  it("refuses what is not a state, or not from this cluster", function()
    local nodes = testing.start("challenges/g_counter_4.lua", { nodes = 2, latency = 10 })
    local _, err = nodes:ask("n0", { type = "state", state = {}, settled = true })
    assert.equal("state: only nodes of this cluster send it", err.text)
    nodes:sent()
    nodes.world:send("n1", "n0", { type = "state", state = 5, settled = true, msg_id = 7 })
    nodes:run(0.1)
    local reply = nodes:sent()[2].body
    assert.same({ "error", 12, 7 }, { reply.type, reply.code, reply.in_reply_to })
  end)
end)
