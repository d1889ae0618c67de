-- It shares no counts. A line and its helper change the same entry.
local node = require "hearsay"
local counts = {}
local function get(id)
  if not counts[id] then
    counts[id] = 0
  end
  return counts[id]
end
node.on("add", function(msg)
  counts[node.id] = get(node.id) + msg.body.delta
  return { type = "add_ok" }
end)
node.on("read", function()
  return { type = "read_ok", value = get(node.id) }
end)
