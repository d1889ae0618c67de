-- Inherits from an or_set object, overrides `merge`, and changes the lists that it gets.
--: nodes 2
--: n0 put {"item":{"name":"milk"}}
--: n1 put {"item":{"name":"tea"}}
--: run 4
--: n0 drop {"item":{"name":"tea"}}
--: run 4
--: n1 list
--: n1 list
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"
local or_set = require "hearsay.crdt.or_set"

local inner = or_set.new()
local cart = setmetatable({ has_merged = false }, { __index = function(_, name)
  local method = inner[name]
  return type(method) == "function" and function(_, ...) return method(inner, ...) end or nil
end })
function cart:merge(state)
  self.has_merged = true
  return inner:merge(state)
end
gossip.start(cart)

node.on("put", function(msg) return { type = "put_ok", new = cart:add(msg.body.item) } end)
node.on("drop", function(msg) return { type = "drop_ok", had = cart:remove(msg.body.item) } end)
node.on("list", function()
  local items = cart:value()
  table.insert(items, "bag")
  return { type = "list_ok", items = items, has_merged = cart.has_merged }
end)
