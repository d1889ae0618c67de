-- Has a global `debug` of its own, and makes a call without its colon, which raises an error.
--: nodes 1
--: n0 put {"value":1}
--: n0 slip
--: process
-- luacheck: globals debug
local g_counter = require "hearsay.crdt.g_counter"
local node = require "hearsay"

debug = false

node.on("put", function(msg)
  local counter = g_counter.new()
  counter:add(msg.body.value)
  return { type = "put_ok", total = counter:value(), plain = getmetatable(msg.body) == nil }
end)
node.on("slip", function() return g_counter.new().add(1) end)
