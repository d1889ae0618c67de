-- Real nodes have a disk, so each of our scripts must start and restart with one.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SCRIPTS = shell.lines(shell.output("ls challenges/*.lua challenges/variants/*.lua"))
local REFUSES_A_DISK = "challenges/kafka_5c.lua" -- it would give out offsets again

describe("on a disk", function()
  for _, path in ipairs(SCRIPTS) do
    if path ~= REFUSES_A_DISK then
      it(path .. " starts and restarts without an error", function()
        local nodes = testing.start(path, { nodes = 3, disk = true })
        nodes:restart("n0")
        nodes:run(1)
        assert.not_matches("hearsay: error", nodes:log("n0"))
      end)
    end
  end
end)

it("broadcast_plain_retry has its values after a restart", function()
  local nodes = testing.start("challenges/variants/broadcast_plain_retry.lua", { disk = true })
  assert(nodes:ask("n0", { type = "broadcast", message = 7 }))
  nodes:restart("n0")
  assert.same({ 7 }, nodes:ask("n0", { type = "read" }).messages)
end)

describe("after all nodes were killed, the others get the write of a node that was cut off,",
  function()
    local json = require "hearsay.json"
    local KINDS = {
      broadcast = { write = { type = "broadcast", message = 7 }, read = { type = "read" },
        field = "messages", value = { 7 } },
      counter = { write = { type = "add", delta = 7 }, read = { type = "read" }, field = "value",
        value = 7 },
      txn = { write = { type = "txn", txn = { { "w", 1, 7 } } },
        read = { type = "txn", txn = { { "r", 1, json.null } } }, field = "txn",
        value = { { "r", 1, 7 } } },
    }
    for _, name in ipairs({ "broadcast_hyparview", "broadcast_plain_rounds",
      "broadcast_star_retry", "broadcast_tree4_queue", "counter_plain", "txn_gossiped_snapshots",
      "txn_last_writer_wins" }) do
      it("in " .. name, function()
        local kind, ids = KINDS[name:match("^%a+")], { "n0", "n1", "n2" }
        local nodes = testing.start(("challenges/variants/%s.lua"):format(name),
          { nodes = #ids, disk = true })
        nodes.world:cut("n0", "n1")
        nodes.world:cut("n2", "n1")
        assert(nodes:ask("n1", kind.write))
        for _, id in ipairs(ids) do
          nodes:kill(id)
        end
        nodes.world:heal()
        for _, id in ipairs(ids) do
          nodes:start(id)
        end
        nodes:run(15)
        for _, id in ipairs(ids) do
          assert.same(kind.value, nodes:ask(id, kind.read)[kind.field])
        end
      end)
    end
  end)
