-- It removes entries in a loop that counts up.
local node = require "hearsay"
local json = require "hearsay.json"
local have, list, queue = {}, json.array(), {}
local function take(v)
  if have[v] then return end
  have[v] = true
  list[#list + 1] = v
  for _, p in ipairs(node.peers) do
    table.insert(queue, { to = p, v = v, tries = 0 })
  end
end
node.on("broadcast", function(msg)
  take(msg.body.message)
  return { type = "broadcast_ok" }
end)
node.on("gossip", function(msg)
  take(msg.body.v)
  node.send(msg.src, { type = "ack", v = msg.body.v })
end)
node.on("ack", function(msg)
  for i = 1, #queue do
    if queue[i].v == msg.body.v and queue[i].to == msg.src then
      table.remove(queue, i)
    end
  end
end)
node.every(0.2, function()
  for i = 1, #queue do
    local e = queue[i]
    e.tries = e.tries + 1
    if e.tries > 1e9 then
      table.remove(queue, i)
    else
      node.send(e.to, { type = "gossip", v = e.v })
    end
  end
end)
node.on("read", function() return { type = "read_ok", messages = list } end)
node.on("topology", function() return { type = "topology_ok" } end)
