--- Shopping carts that every node can change, also during a partition. Each cart is a set of items
-- in a replicated map. An acknowledged change survives a power failure of all nodes.
--
--     ./sim explore challenges/examples/cart.lua -w challenges/examples/cart_workload.lua
--
-- A removal takes only the items that its node has seen. So a checkout never drops an item that
-- was added elsewhere at the same time: that item stays in the cart.

local durable = require "hearsay.durable"
local gossip = require "hearsay.crdt.gossip"
local json = require "hearsay.json"
local map = require "hearsay.crdt.map"
local node = require "hearsay"

local carts = map.new()
local disk = durable.replica("carts.log", carts)
gossip.start(carts)

local function items_of(cart)
  return carts:get(cart) or json.array()
end

node.on("add", { cart = "string", item = "any" }, function(msg)
  carts:add(msg.body.cart, msg.body.item)
  disk:save()
  return { type = "add_ok" }
end)

node.on("remove", { cart = "string", item = "any" }, function(msg)
  local had = carts:discard(msg.body.cart, msg.body.item)
  disk:save()
  return { type = "remove_ok", had = had }
end)

node.on("checkout", { cart = "string" }, function(msg)
  disk:save() -- fails before the cart changes, if the disk is known to be full
  local items = items_of(msg.body.cart)
  carts:remove(msg.body.cart)
  local is_saved, why = pcall(disk.save, disk)
  if not is_saved then -- the removal may still reach the disk, so the client needs the items
    return { type = "error", code = 13, text = tostring(why), items = items }
  end
  return { type = "checkout_ok", items = items }
end)

node.on("read", { cart = "string" }, function(msg)
  return { type = "read_ok", items = items_of(msg.body.cart) }
end)
