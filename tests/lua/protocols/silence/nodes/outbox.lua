-- Sends texts to all other nodes through an outbox.

local durable = require "hearsay.durable"
local node = require "hearsay"
local outbox = require "hearsay.outbox"
local seen = require "hearsay.seen"

local parameters = node.parameters({ snapshot = false }, ...)

local values = seen.new()
if node.has_disk then -- the other trials kill a node in memory on purpose, and need no warning
  durable.keep("values", values)
end

local box = outbox.start {
  name = "texts",
  receive = function(_, texts) values:merge(texts) end,
  snapshot = parameters.snapshot and function() return (values:since(0)) end or nil,
}

node.on("add", function(msg)
  values:add(msg.body.text)
  box:add(msg.body.text)
  return { type = "add_ok" }
end)

node.on("state", function()
  return { type = "state_ok", count = #values }
end)
