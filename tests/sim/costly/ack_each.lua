-- Too many messages for 3e, because each value of a batch gets its own acknowledgement.
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new()
local neighbours, due = {}, {}
local tick = 0

local function learn(value, from)
  if not values:add(value) then return end
  for _, peer in ipairs(neighbours) do
    if peer ~= from then due[peer][value] = tick end
  end
end

local function flush()
  tick = tick + 1
  for _, peer in ipairs(neighbours) do
    local batch = {}
    for value, at in pairs(due[peer]) do
      if at <= tick then
        batch[#batch + 1] = value
        due[peer][value] = tick + 10
      end
    end
    if #batch > 0 then node.send(peer, { type = "batch", values = batch }) end
  end
end

node.on("topology", function(msg)
  neighbours = msg.body.topology[node.id]
  for _, peer in ipairs(neighbours) do due[peer] = {} end
  node.every(0.1, flush)
  return { type = "topology_ok" }
end)

node.on("batch", function(msg)
  for _, value in ipairs(msg.body.values) do
    learn(value, msg.src)
    node.send(msg.src, { type = "ack", got = { value } })
  end
end)

node.on("ack", function(msg)
  for _, value in ipairs(msg.body.got) do due[msg.src][value] = nil end
end)

node.on("broadcast", function(msg)
  learn(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
