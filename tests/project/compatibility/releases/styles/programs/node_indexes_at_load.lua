-- Indexes a large durable set in `on_load`, which gets it in batches that each fit the limit on
-- instructions.
--: nodes 1
--: n0 fill
--: run 2
--: restart n0
--: run 2
--: n0 show
local durable = require "hearsay.durable"
local node = require "hearsay"
local seen = require "hearsay.seen"

local ids, indexed, largest = seen.new(), 0, 0
durable.set("ids.log", ids, nil, function(before)
  indexed, largest = indexed + #ids - before, math.max(largest, #ids - before)
end)

node.on("fill", function()
  for id = 1, 120000 do
    ids:add(id)
  end
  return { type = "fill_ok" }
end)

node.on("show", function()
  return { type = "show_ok", indexed = indexed, is_batched = largest <= 100000 }
end)
