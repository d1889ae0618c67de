-- #slow
-- A new durable group under Maelstrom, and under our own hosts.

local lists = require "sim.base.lists"
local options = require "sim.options"
local runs = require "sim.run"
local testing = require "hearsay.testing"

local SCRIPT = "challenges/lin_kv.lua"

describe("a new durable group whose first request meets a partition", function()
  it("waits for all its nodes, whoever sends init", function()
    for sender, fields in pairs({ c98 = {}, c99 = { all_started_in = 0 }, live = {} }) do
      local nodes = testing.start(SCRIPT, { nodes = 3, disk = true, init = false })
      nodes:isolate("n0")
      nodes.world:add(sender, "client", function() end)
      for _, id in ipairs(nodes.ids) do
        nodes.world:send(sender, id, { type = "init", msg_id = 1, node_id = id,
          node_ids = nodes.ids, all_started_in = fields.all_started_in })
      end
      nodes:run(0.1)
      nodes:ask("n1", { type = "write", key = 1, value = 1 })
      nodes:run(1)
      assert.is_nil((nodes:ask("n2", { type = "write", key = 1, value = 2 })))
    end
  end)

  it("skips the survey under Maelstrom, whose init proves that the group is new", function()
    local opts = options.describe({ SCRIPT, "--disk", "--time-limit", "2", "--rate", "50",
      "--seed", "1", "--nemesis", "partition", "--nemesis-interval", "100" })
    local run = assert(runs.make(opts))
    assert.is_true(run.faults[1].from_us < 1000 and run.faults[1].to_us >= 2e6)
    assert.truthy(lists.find(run.history, function(op) return op.outcome == "ok" end))
  end)
end)

describe("the simulator", function()
  -- Whether the nodes have elected a leader before any client has asked them.
  local function elects_unasked(...)
    local opts = options.describe({ SCRIPT, "--rate", "0", "--time-limit", "2", ... })
    local run = assert(runs.make(opts))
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
