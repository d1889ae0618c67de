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

local ids, batches = seen.new(), {}
durable.set("ids.log", ids, nil, function(before) table.insert(batches, #ids - before) end)

node.on("fill", function()
  for id = 1, 120000 do
    ids:add(id)
  end
  return { type = "fill_ok" }
end)

node.on("show", function() return { type = "show_ok", batches = batches } end)
