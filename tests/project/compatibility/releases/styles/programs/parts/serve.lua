-- Answers the broadcast workload from a spread. `inspect` returns what the program wants to show.
local json = require "hearsay.json"
local node = require "hearsay"

return function(spread, inspect)
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("broadcast", function(msg)
    spread:add(msg.body.message)
    return { type = "broadcast_ok" }
  end)
  node.on("read", function()
    local values = json.array(spread.values:values())
    table.sort(values)
    return { type = "read_ok", messages = values }
  end)
  node.on("inspect", function() return { type = "inspect_ok", found = inspect() } end)
end
