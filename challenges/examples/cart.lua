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
local nesting = require "hearsay.nesting"
local node = require "hearsay"

local carts = durable.keep("carts", map.new())
gossip.start(carts)

local DAY = { ttl = 24 * 3600 }

local function items_of(key)
  return carts:get(key) or json.array()
end

node.on("add", { cart = "string", item = "any" }, function(msg)
  nesting.check({ items_of(msg.body.cart), msg.body.item }, 2) -- a reply must fit the whole cart
  carts:add(msg.body.cart, msg.body.item)
  return { type = "add_ok" }
end)

node.on("remove", { cart = "string", item = "any" }, function(msg)
  return { type = "remove_ok", had = carts:discard(msg.body.cart, msg.body.item) }
end)

-- Moves the items from the cart to an order, in one commit. A retry finds them there for a day. The
-- order is a set too, so it loses no item if a retry reaches a node that has not heard of it yet.
node.on("checkout", { cart = "string", order = "any" }, function(msg)
  local order = json.encode({ msg.body.cart, msg.body.order }, true)
  if not carts:has("done " .. order) then
    local items = items_of(msg.body.cart)
    nesting.check(items) -- adds at different nodes may have made it too long for a reply
    carts:put("done " .. order, true, DAY)
    for _, item in ipairs(items) do
      carts:add(order, item, DAY)
    end
    carts:remove(msg.body.cart)
  end
  return { type = "checkout_ok", items = items_of(order) }
end)

node.on("read", { cart = "string" }, function(msg)
  return { type = "read_ok", items = items_of(msg.body.cart) }
end)
