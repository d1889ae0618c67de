-- Replaces table.insert by one that refuses nil.
--: nodes 1
--: n0 show
--: test -w echo --time-limit 1
local node = require "hearsay"

local insert, started = table.insert, {}
rawset(table, "insert", function(...)
  assert(select(-1, ...) ~= nil, "nil in a list")
  insert(...)
end)

node.on_init(function() table.insert(started, node.id) end)
node.on("show", function() return { type = "show_ok", started = started } end)
node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
