-- #slow
-- What the return of a node costs, and how soon gossip is back to normal. `make test-recovery`
-- tries far more such cases.

local testing = require "hearsay.testing"

local BYTES = 1000 -- of a value
local POLICIES = { "hub", "push", "batch", "direct", "plumtree", "push_pull", "anti_entropy" }

local Lab = setmetatable({}, { __index = testing.Nodes })
Lab.__index = Lab

local function start(script, count, args, latency, distribution)
  local self = setmetatable(testing.start("challenges/" .. script,
    { nodes = count, args = args, latency = latency or 20, latency_dist = distribution,
      strict = true }), Lab)
  self.is_set, self.count = script == "g_set.lua", 0
  self.world:measure(self.ids, "none", 0)
  self:run(5)
  return self
end

function Lab:add(id, count, bytes)
  for _ = 1, count do
    self.count = self.count + 1
    local value = ("%010d"):format(self.count):rep((bytes or BYTES) // 10)
    assert(self:ask(id, self.is_set and { type = "add", element = value }
      or { type = "broadcast", message = value }))
  end
end

function Lab:size(id)
  local reply = assert(self:ask(id, { type = "read" }))
  return #(reply.messages or reply.value)
end

function Lab:limit(bytes_a_second)
  for _, id in ipairs(self.ids) do
    self.world:uplink(id, 0, bytes_a_second)
  end
end

function Lab:traffic()
  local bytes = 0
  for _, load in ipairs(self.world:traffic().loads) do
    bytes = bytes + load[3]
  end
  return bytes
end

-- Runs a function, and waits until a node has all. Checks that this costs at most three times the
-- values that it lacked.
function Lab:check_cost(id, missing, bring_back)
  local before = self:traffic()
  bring_back()
  self:run(25)
  assert.equal(self.count, self:size(id))
  local ratio = (self:traffic() - before) / (missing * BYTES)
  assert(ratio <= 3, ratio)
end

describe("a repair costs what is missing", function()
  it("for a hub", function()
    local nodes = start("broadcast_3e.lua", 25)
    nodes:add("n1", 300)
    nodes:run(15)
    nodes:limit(250000)
    nodes:check_cost("n0", 300, function() nodes:restart("n0") end)
  end)

  it("for a node with many neighbours, after a restart and after an outage", function()
    local nodes = start("broadcast_3c.lua", 8, { topology = "total" })
    nodes:add("n1", 200)
    nodes:run(5)
    nodes:check_cost("n4", 200, function() nodes:restart("n4") end)
    nodes:isolate("n4")
    nodes:add("n1", 200)
    nodes:run(15)
    nodes:check_cost("n4", 200, function() nodes:heal() end)
  end)

  for _, policy in ipairs({ "hub", "push", "batch", "direct", "plumtree" }) do
    it("for a durable node under " .. policy, function()
      local nodes = start("broadcast_3d.lua", 8,
        { policy = policy, durable = true, topology = policy == "hub" and "star" or "random:4" })
      for _, id in ipairs(nodes.ids) do
        nodes:add(id, 40)
      end
      nodes:run(15)
      nodes:kill("n3")
      nodes:add("n1", 50)
      nodes:run(15)
      nodes:check_cost("n3", 50, function() nodes:start("n3") end)
    end)
  end

  for _, policy in ipairs({ "push_pull", "anti_entropy" }) do
    it("beside the rounds of " .. policy, function()
      local nodes = start("broadcast_3d.lua", 6,
        { policy = policy, topology = "total", window = 1 })
      nodes:add("n1", 1000)
      nodes:run(40)
      nodes:limit(250000)
      nodes:check_cost("n3", 1000, function() nodes:restart("n3") end)
    end)
  end
end)

describe("a restarted node with several neighbours", function()
  -- Restarts n3 while only n1 can reach it, and lets n1 begin.
  local function begin_repair(bytes_a_second)
    local nodes = start("broadcast_3c.lua", 4, { topology = "total" })
    nodes:add("n1", 1000)
    nodes:run(5)
    nodes:limit(1e6)
    nodes.world:uplink("n1", 0, bytes_a_second)
    nodes:cut("n3", { "n0", "n2" })
    nodes:restart("n3")
    nodes:eventually(10, function() return nodes:size("n3") > 0 end)
    nodes:heal()
    return nodes
  end

  it("is filled by another one if the first stops hearing it", function()
    local nodes = begin_repair(1e6)
    nodes:cut_one_way("n3", "n1")
    nodes:run(10)
    assert.equal(1000, nodes:size("n3"))
  end)

  it("is filled by a fast one if the first is slow", function()
    local nodes = begin_repair(10000)
    nodes:run(10)
    assert.equal(1000, nodes:size("n3"))
  end)

  it("pays for little more than one repair if all are slow", function()
    local nodes = start("broadcast_3c.lua", 6, { topology = "total" })
    nodes:add("n1", 1000)
    nodes:run(5)
    nodes:limit(50000)
    nodes:check_cost("n3", 1000 / 2, function() nodes:restart("n3") end)
  end)
end)

for _, distribution in ipairs({ "constant", "uniform" }) do
  it("keeps up with large values when a hop takes a second: " .. distribution, function()
    local nodes = start("broadcast_3e.lua", 3, nil, 1000, distribution)
    for second = 1, 20 do
      nodes:add("n" .. second % 3, 100)
      nodes:run(1)
    end
    nodes:run(10)
    assert.same({ 2000, 2000 }, { nodes:size("n1"), nodes:size("n2") })
  end)
end

it("plumtree returns a value to a node that restarts before it has announced it", function()
  local nodes = testing.start("challenges/variants/broadcast_plumtree.lua",
    { nodes = 3, latency = 10, strict = true })
  nodes:ask("n0", { type = "broadcast", message = 1 })
  nodes:run(0.03)
  nodes:restart("n0")
  nodes:run(15)
  assert.same({ 1 }, nodes:ask("n0", { type = "read" }).messages)
end)

it("a new value does not wait behind the repair of the hub", function()
  local nodes = start("broadcast_3e.lua", 5)
  nodes:add("n1", 500)
  nodes:run(15)
  nodes:limit(25000)
  nodes:restart("n0")
  for _, id in ipairs({ "n1", "n2", "n3" }) do
    nodes:run(2)
    nodes:add(id, 1, 10)
    nodes:eventually(3.5, function() return nodes:size("n4") == nodes.count end)
  end
  assert(nodes:size("n0") < nodes.count, "the repair has ended too early for this test")
end)

for _, policy in ipairs(POLICIES) do
  it(policy .. " refills a node that restarts in an idle cluster, also with its values", function()
    local nodes = start("broadcast_3d.lua", 5, { policy = policy, topology = "grid" })
    nodes:add("n0", 1, 10)
    nodes:add("n3", 1, 10)
    nodes:run(20)
    nodes:restart("n3")
    nodes:run(10)
    assert.equal(2, nodes:size("n3"))
  end)
end

for _, script in ipairs({ "broadcast_3c.lua", "broadcast_3e.lua", "g_set.lua" }) do
  it(script .. " keeps up after its route has become slower", function()
    local nodes = start(script, 2, nil, 1)
    for second = 1, 50 do
      if second == 5 then
        nodes.world:link_latency("n0", "n1", 0.3)
        nodes.world:link_latency("n1", "n0", 0.3)
      end
      nodes:add("n0", 20, 2000)
      nodes:run(1)
    end
    assert(nodes:size("n1") >= nodes.count - 60, nodes.count - nodes:size("n1"))
  end)
end

it("anti-entropy exchanges two values with one hash", function()
  local nodes = start("broadcast_3e.lua", 2, { policy = "anti_entropy" })
  nodes:ask("n0", { type = "broadcast", message = "0000000aaaaaaaa" })
  nodes:ask("n1", { type = "broadcast", message = "0054534FmQP14QD" })
  nodes:run(10)
  assert.same({ 2, 2 }, { nodes:size("n0"), nodes:size("n1") })
end)
