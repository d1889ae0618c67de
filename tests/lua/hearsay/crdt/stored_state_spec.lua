-- A CRDT's state that nodes keep in a key-value store does not grow with their retries.

local testing = require "hearsay.testing"

it("a counter in lin-kv keeps one name for each node, however often a cas fails", function()
  local nodes = testing.start([[
    local g_counter, kv = require "hearsay.crdt.g_counter", require "hearsay.kv"
    local node = require "hearsay"
    node.on("add", function()
      assert(kv.lin:update("total", function(state)
        local counter = g_counter.new()
        counter:merge(state)
        counter:add(1)
        return counter:state()
      end, {}))
    end)
    node.on("read", function() return { type = "read_ok", state = kv.lin:read("total") } end)
  ]], { nodes = 3, latency = 5, strict = true })
  for _ = 1, 20 do
    for _, id in ipairs(nodes.ids) do
      nodes:tell(id, { type = "add" })
    end
    nodes:run(1)
  end
  local counts = {}
  for _, count in pairs(nodes:ask("n0", { type = "read" }).state) do
    table.insert(counts, count)
  end
  assert.same({ 20, 20, 20 }, counts)
end)
