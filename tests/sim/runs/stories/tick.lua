-- The timer is not started again while there is nothing to send.
local node = require "hearsay"
local json = require "hearsay.json"
local seen, list = {}, json.array()
local function add(v) if not seen[v] then seen[v] = true; list[#list + 1] = v end end
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg) add(msg.body.message); return { type = "broadcast_ok" } end)
node.on("gossip", function(msg) for _, v in ipairs(msg.body.values) do add(v) end end)
node.on("read", function() return { type = "read_ok", messages = list } end)
local function tick()
  if #list == 0 then return end -- forgets to start the timer again
  for _, peer in ipairs(node.peers) do node.send(peer, { type = "gossip", values = list }) end
  node.after(0.2, tick)
end
node.on_init(function() node.after(0.2, tick) end)
