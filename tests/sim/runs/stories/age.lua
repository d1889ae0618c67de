-- It passes on no value. Its timer changes a whole table, until the record has no more lines.
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new() -- a set

node.on("broadcast", { message = "any" }, function(msg) -- what the body must have
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end)

local age = {}
for i = 1, 50 do age[i] = 0 end
node.every(0.05, function()
  for i = 1, #age do
    age[i] = age[i] + 1
  end
end)
