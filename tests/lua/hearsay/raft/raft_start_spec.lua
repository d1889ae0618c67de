-- #slow
-- A new durable group under Maelstrom, and under our own hosts.

local options = require "sim.options"
local runner = require "sim.run.runner"
local testing = require "hearsay.testing"

local SCRIPT = "challenges/lin_kv.lua"

describe("a new durable group whose first request meets a partition", function()
  local function write_after(sender, fields)
    local nodes = testing.start(SCRIPT, { nodes = 3, args = { durable = true }, init = false })
    nodes:isolate("n0")
    nodes.world:add(sender, "client", function() end)
    for _, id in ipairs(nodes.ids) do
      nodes.world:send(sender, id, { type = "init", msg_id = 1, node_id = id, node_ids = nodes.ids,
        all_started_in = fields.all_started_in })
    end
    nodes:run(0.1)
    nodes:ask("n1", { type = "write", key = 1, value = 1 })
    nodes:run(1)
    return nodes:ask("n2", { type = "write", key = 1, value = 2 })
  end

  it("serves under Maelstrom, which never replaces a disk", function()
    assert.truthy(write_after("c99", {}))
  end)

  it("waits for all its nodes under our own hosts", function()
    assert.is_nil(write_after("c99", { all_started_in = 0 }))
    assert.is_nil(write_after("live", {}))
  end)
end)

describe("the simulator", function()
  -- Whether the nodes have elected a leader before any client has asked them.
  local function elects_unasked(...)
    local opts = options.describe({ SCRIPT, "--rate", "0", "--time-limit", "2", ... })
    local run = assert(runner.run(opts))
    return run.counts.servers.sent > 0
  end

  it("starts nodes as Maelstrom does in a run that Maelstrom could make", function()
    assert.is_false(elects_unasked())
    assert.is_false(elects_unasked("--nemesis", "partition", "--strict"))
  end)

  it("tells them when all have started in any other run", function()
    assert.is_true(elects_unasked("--faults", "partition:n0@1-2"))
    assert.is_true(elects_unasked("--warm-up", "1"))
  end)
end)
