-- One type of message has a single value on the way to the hub, and a list on the way back.
-- With zeroes=true the list also has a 0 beside it, as a Go struct without omitempty would.
local node = require "hearsay"
local seen = require "hearsay.seen"
local p = node.parameters({ up = "news", zeroes = false }, ...)
local values, fresh = seen.new(), {}

local function learn(value)
  if not values:add(value) then return end
  if node.id == "n0" then fresh[#fresh + 1] = value end
  return true
end
local function take(msg)
  for _, value in ipairs(msg.body.many or { msg.body.one }) do learn(value) end
end
node.on("news", take)
node.on("up", take)
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("broadcast", function(msg)
  if learn(msg.body.message) and node.id ~= "n0" then
    node.send("n0", { type = p.up, one = msg.body.message })
  end
  return { type = "broadcast_ok" }
end)
node.every(0.2, function()
  for _, peer in ipairs(fresh[1] and node.peers or {}) do
    node.send(peer, { type = "news", many = fresh, one = p.zeroes and 0 or nil })
  end
  fresh = {}
end)
