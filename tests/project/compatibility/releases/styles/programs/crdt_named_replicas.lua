-- Counts under names of its own, shows the states, and stores a set through its own `insert`.
--: nodes 2
--: n0 visit {"page":"home"}
--: n1 visit {"page":"home"}
--: n1 visit {"page":"shop"}
--: run 4
--: n0 show
--: restart n0 n1
--: run 4
--: n0 visit {"page":"home"}
local durable = require "hearsay.durable"
local g_counter = require "hearsay.crdt.g_counter"
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"
local seen = require "hearsay.seen"

local visits, pages, inserted = g_counter.new(), seen.new(), {}
visits.label = "visits"
gossip.start(visits)
local store = durable.set("pages", pages, function(page)
  inserted[page] = true
  return pages:add(page)
end)
node.on("visit", function(msg)
  local delta = visits:add(node.id .. "/" .. msg.body.page, 1)
  return { type = "visit_ok", delta = delta, new = store:add(msg.body.page) }
end)
node.on("show", function()
  return { type = "show_ok", state = visits:state(), label = visits.label, inserted = inserted }
end)
