-- Probes bodies for optional fields whose names are close to those that are there.
--: nodes 1
--: n0 put {"value":1}
--: n0 put {"values":[1,2]}
--: n0 put {"valeu":1}
--: n0 shape {"a":{"b":1},"list":[]}
--: process
local errors = require "hearsay.errors"
local keys = require "parts.keys"
local node = require "hearsay"

node.on("put", function(msg)
  local list = msg.body.values or msg.body.value and { msg.body.value }
  if not list then error(errors.new("precondition_failed", "no value")) end
  return { type = "put_ok", count = #list, from = msg.source or msg.src ~= nil }
end)
node.on("shape", function(msg)
  return { type = "shape_ok", msg = keys(msg), body = keys(msg.body), list = msg.body.list,
    plain = { getmetatable(msg) == nil, getmetatable(msg.body) == nil,
      getmetatable(msg.body.a) == nil } }
end)
