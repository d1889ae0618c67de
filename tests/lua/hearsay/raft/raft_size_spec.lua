-- #slow
-- Raft with a large state, a slow link and a short line.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local function start(options)
  options.nodes, options.latency, options.strict = options.nodes or 3, 5, true
  local nodes = testing.start("tests/lua/fixtures/raft.lua", options)
  nodes:run(2)
  return nodes
end

local function look(nodes, id)
  return assert(nodes:ask(id, { type = "look" }))
end

local function a_follower(nodes)
  return look(nodes, "n2").is_leader and "n1" or "n2"
end

describe("a group", function()
  it("writes snapshots whose sizes add up to a small multiple of its state", function()
    local nodes, base, saved = start({ nodes = 1, args = { "snapshot=10" } }), 0, 0
    for _ = 1, 30 do
      for _ = 1, 10 do
        assert(nodes:ask("n0", { type = "change", value = ("x"):rep(4000) }))
      end
      local now = look(nodes, "n0").base
      base, saved = now, saved + (now > base and now or 0)
    end
    assert(base >= 140 and saved < 3 * 300, saved)
  end)

  it("needs disk for three times a small state, and 2 MiB", function()
    local nodes = testing.start("challenges/lin_kv.lua", { nodes = 1, args = { durable = true } })
    local value = ("x"):rep(100000)
    for i = 1, 50 do
      assert(nodes:ask("n0", { type = "write", key = i % 3, value = value }))
      assert(#nodes:file("n0", "raft.log") < 3 * 3 * #value + (2 << 20), i)
    end
  end)

  for _, snapshot in ipairs({ "snapshot=10", "snapshot=1000" }) do
    it("keeps its leader while a server catches up on a slow link: " .. snapshot, function()
      local nodes = start({ args = { snapshot } })
      local away, term, bytes = a_follower(nodes), look(nodes, "n0").term, 0
      nodes:isolate(away)
      for _ = 1, 200 do
        assert(nodes:ask("n0", { type = "change", value = ("x"):rep(5000) }))
      end
      for _, id in ipairs(nodes.ids) do
        nodes.world:uplink(id, 1, 250000)
      end
      nodes:heal()
      nodes:sent()
      for i = 1, 120 do
        nodes:tell("n0", { type = "change", value = i })
        nodes:run(0.05)
      end
      for _, message in ipairs(nodes:sent()) do
        bytes = bytes + #json.encode(message.body)
      end
      assert(#look(nodes, away).list > 300 and bytes < 1300000, bytes)
      assert.equal(term, look(nodes, "n0").term)
    end)
  end

  it("keeps within the transport's longest line, and refuses a change that cannot", function()
    local nodes = start({ max_line = 2048, args = { "snapshot=20", "gather=0.02" } })
    local id = a_follower(nodes)
    local _, err = nodes:ask(id, { type = "change", value = ("x"):rep(3000) })
    assert.matches("the operation has 3%d+ bytes", err.text)
    for _ = 1, 30 do
      nodes:tell(id, { type = "change", value = ('"'):rep(50) })
    end
    nodes:run(2)
    nodes:isolate(id)
    for i = 1, 30 do
      assert(nodes:ask("n0", { type = "change", value = i }))
    end
    nodes:heal()
    nodes:eventually(3, function() return #look(nodes, id).list == 60 end)
  end)
end)
