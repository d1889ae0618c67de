-- It passes on no value. Its timer changes nothing, but uses up the lines of the record.
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new() -- a set

node.on("broadcast", { message = "any" }, function(msg) -- what the body must have
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end)

local cache = {}
for i = 1, 200 do cache[i] = { hits = 0 } end
node.every(0.1, function()
  for _, e in ipairs(cache) do
    if e.hits > 100 then e.hits = 0 end
  end
end)
