-- Broadcast with a beginner's mistake, which the parameter `bug` chooses. Each message of gossip
-- has the whole set, and `padding` further numbers.
local json = require "hearsay.json"
local node = require "hearsay"
local settings = node.parameters({ padding = 0,
  bug = { "answers", "timer", "one value", "forwards", "resends" } }, ...)
local values, neighbours, padding = require("hearsay.seen").new(), {}, json.array()
for i = 1, settings.padding do
  padding[i] = 1000000 + i
end

local function tell(peers, news)
  for _, peer in ipairs(peers) do
    node.send(peer, { type = "gossip", padding = padding, values = news or values })
  end
end

node.on("topology", function(msg)
  neighbours = msg.body.topology[node.id]
  return { type = "topology_ok" }
end)
node.on("read", function() return { type = "read_ok", messages = values } end)

node.on("broadcast", function(msg)
  values:add(msg.body.message)
  if settings.bug == "resends" then
    node.spawn(function()
      while true do
        tell(neighbours)
        node.sleep(0.00005)
      end
    end)
  elseif settings.bug ~= "timer" then
    tell(neighbours, settings.bug == "one value" and { msg.body.message } or nil)
  end
  return { type = "broadcast_ok" }
end)

if settings.bug == "timer" then
  node.every(0.5, function() tell(neighbours) end)
end

node.on("gossip", function(msg)
  values:merge(msg.body.values)
  for _, number in ipairs(msg.body.padding) do
    assert(number > 0)
  end
  if settings.bug == "forwards" then
    tell(neighbours)
  elseif settings.bug ~= "resends" then
    tell({ msg.src }, settings.bug == "one value" and msg.body.values or nil)
  end
end)
