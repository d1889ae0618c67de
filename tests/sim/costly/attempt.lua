-- As early_retry.lua, but a field changes with each attempt, so no two messages are equal.
local node = require "hearsay"
local seen = require "hearsay.seen"

local TIMEOUT = 0.15
local values = seen.new()

local function push(peer, value)
  local timeout = TIMEOUT
  while not node.rpc(peer, { type = "push", value = value, timeout = timeout }, timeout) do
    timeout = math.min(timeout * 2, 2)
  end
end

local function accept(value, from)
  if not values:add(value) then return end
  for _, peer in ipairs(node.id == "n0" and node.peers or { "n0" }) do
    if peer ~= from then node.spawn(push, peer, value) end
  end
end

node.on("broadcast", function(msg)
  accept(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("push", function(msg)
  accept(msg.body.value, msg.src)
  return { type = "push_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end)
