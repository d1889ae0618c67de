-- Transactions on registers. Each node overwrites a few keys of its own, so the state stays small,
-- and the last write to a key is known.

local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"

local KEYS = 3 -- of each node

local function key_of(write)
  return tonumber(write.node:match("%d+")) * KEYS + write.serial % KEYS
end

local function subject(name, nodes)
  return {
    name = name, script = "challenges/" .. name .. ".lua", nodes = nodes,
    survives = { loss = true, restart = true },
    write = function(write, text)
      return { type = "txn", txn = { { "w", key_of(write), text } } }
    end,
    lacks = function(cluster, id, acknowledged)
      local reads, serials = {}, {}
      for key = 0, #cluster.ids * KEYS - 1 do
        table.insert(reads, { "r", key, json.null })
      end
      for _, read in ipairs(assert(cluster.nodes:ask(id, { type = "txn", txn = reads })).txn) do
        serials[read[2]] = read[3] ~= json.null and tonumber(read[3]:match("^%d+")) or 0
      end
      return lists.filter(acknowledged,
        function(write) return serials[key_of(write)] < write.serial end)
    end,
  }
end

return { subject("txn_6b", { 2, 2, 3 }), subject("txn_6c") }
