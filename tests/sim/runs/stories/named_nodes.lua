-- It never sends a batch again.
local gossip = require "hearsay.gossip"
local node = require "hearsay"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  topology = "grid", -- decides which nodes are neighbours
  window = 0.5, -- seconds from round to round
}, ...)

local graph = gossip.graph(parameters.topology)
local values = seen.new()
local confirmed = {} -- neighbour to the version of our set that it has

node.on("broadcast", { message = "any" }, function(msg)
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("gossip", { messages = "array" }, function(msg)
  values:merge(msg.body.messages)
  return { type = "gossip_ok" }
end)

local function share(id)
  local version, has = values:version(), confirmed[id] or 0
  if version > has then node.send(id, { type = "gossip", messages = values:since(has) }) end
  confirmed[id] = version
end

node.on_init(function()
  node.every(parameters.window, function()
    for _, id in ipairs(graph.neighbours) do
      node.spawn(share, id)
    end
  end)
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end)
