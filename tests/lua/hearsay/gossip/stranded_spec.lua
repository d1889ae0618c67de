-- Orders of events in which a value could stay with only some of the running nodes.

local testing = require "hearsay.testing"

local FAST, THRIFTY = "challenges/broadcast_3d.lua", "challenges/broadcast_3e.lua"

---@param script string
---@param count integer
---@param args? string[]
---@return table nodes
local function start(script, count, args)
  local nodes = testing.start(script, { nodes = count, latency = 100, args = args })
  nodes:run(5)
  return nodes
end

---@param nodes table
---@param id string
local function broadcast(nodes, id)
  assert(nodes:ask(id, { type = "broadcast", message = 7 }))
end

---@param nodes table
---@param ids string[]
local function assert_spreads(nodes, ids)
  nodes:run(60)
  for _, id in ipairs(ids) do
    assert.same({ 7 }, nodes:ask(id, { type = "read" }).messages, id)
  end
end

for _, case in ipairs({ { FAST, "durable=false" }, { THRIFTY, "durable=false" },
  { FAST, "durable=true" } }) do
  local script, args = case[1], { case[2] }

  describe(table.concat(case, " ") .. " spreads a value", function()
    it("that a stand-in hub confirms before it restarts", function()
      local nodes = start(script, 3, args)
      nodes:isolate("n0")
      broadcast(nodes, "n2")
      nodes:run(20)
      nodes:restart("n1")
      nodes:heal()
      assert_spreads(nodes, nodes.ids)
    end)

    it("that a stand-in hub confirms before it dies", function()
      local nodes = start(script, 5, args)
      nodes:cut("n0", { "n1", "n2" })
      nodes:cut({ "n1", "n2" }, { "n3", "n4" })
      broadcast(nodes, "n2")
      nodes:run(20)
      nodes:kill("n1")
      nodes:heal()
      assert_spreads(nodes, { "n0", "n2", "n3", "n4" })
    end)

    it("that the hub sends to only one leaf before it dies", function()
      local nodes = start(script, 3, args)
      nodes:isolate("n1")
      broadcast(nodes, "n0")
      nodes:run(40)
      nodes:kill("n0")
      nodes:heal()
      assert_spreads(nodes, { "n1", "n2" })
    end)

    for _, id in ipairs({ "n1", "n2" }) do
      it(("to %s, which restarts while the hub is dead"):format(id), function()
        local nodes = start(script, 3, args)
        broadcast(nodes, "n0")
        assert_spreads(nodes, nodes.ids)
        nodes:kill("n0")
        nodes:restart(id)
        assert_spreads(nodes, { "n1", "n2" })
      end)
    end
  end)
end

it("the leaves check on the hub once after a value, and then rest", function()
  local nodes = start(FAST, 4)
  broadcast(nodes, "n1")
  nodes:run(10)
  nodes:sent()
  nodes:run(10)
  assert.equal(3 * 3, #nodes:sent())
  nodes:run(600)
  assert.same({}, nodes:sent())
end)

for name, case in pairs({
  ["3c"] = { script = "challenges/broadcast_3c.lua", type = "push" },
  push = { script = FAST, args = { "policy=push" }, type = "push" },
  plumtree = { script = FAST, args = { "policy=plumtree" }, type = "plum_values" },
}) do
  it(name .. " returns a value that arrives after its sender has restarted", function()
    local nodes = start(case.script, 2, case.args)
    local late = nodes:hold("n0", "n1", case.type)
    broadcast(nodes, "n0")
    nodes:run(0.2)
    nodes:restart("n0")
    nodes:run(10)
    nodes:release(late)
    assert_spreads(nodes, nodes.ids)
  end)
end

it("direct spreads a value that has reached one node when its sender restarts", function()
  local nodes = start(FAST, 4, { "policy=direct", "window=0" })
  nodes:cut("n2", { "n0", "n3" })
  nodes:cut_one_way("n1", "n2")
  broadcast(nodes, "n2")
  nodes:run(1)
  nodes:restart("n2")
  nodes:run(5)
  nodes:heal()
  assert_spreads(nodes, nodes.ids)
end)
