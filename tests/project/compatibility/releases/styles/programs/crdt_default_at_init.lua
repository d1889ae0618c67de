-- Shows a default while a register is empty. A client's value outlasts a restart.
--: nodes 3
--: run 3
--: n1 set {"value":"dark"}
--: run 5
--: restart n0
--: run 10
--: n0 show
--: n2 show
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"

local theme = require("hearsay.crdt.lww_register").new()
gossip.start(theme)

node.on("set", function(msg)
  theme:set(msg.body.value)
  return { type = "set_ok" }
end)
node.on("show", function() return { type = "show_ok", theme = theme:value() or "light" } end)
