-- Wrong: it writes back a sum that it has read before a wait.
local node = require "hearsay"
local sums = { 0 }

node.on("add", function(msg)
  local sum = sums[#sums]
  node.sleep(0.5)
  table.insert(sums, sum + msg.body.delta)
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = sums[#sums] } end)
