-- What a group has learnt in a disturbance must not harm it afterwards.

local testing = require "hearsay.testing"

local function start(seed)
  local nodes = testing.start("challenges/lin_kv.lua",
    { nodes = 3, seed = seed, latency = 1, args = { durable = true }, strict = true })
  nodes:run(2)
  return nodes
end

local function write(nodes, id)
  return nodes:ask(id, { type = "write", key = 1, value = 1 }, 30)
end

describe("a leader with a slow disk", function()
  it("stays, and is replaced as soon as any other when it dies", function()
    local nodes = start(1)
    nodes.world:sync_time("n0", 2)
    for _ = 1, 150 do
      assert(write(nodes, "n1"))
    end
    assert.is_nil(nodes:log("n1"):find("in term 2"))
    nodes:kill("n0")
    local died_at = nodes:now()
    repeat until write(nodes, "n1")
    assert(nodes:now() - died_at < 1.5)
  end)
end)
