-- The task that resends values lacks its loop, so it ends after one round.
local node = require "hearsay"
local json = require "hearsay.json"

local have = {}
local list = json.array()
local waiting = {} -- peer -> value -> true

local function learn(value, from)
  if have[value] then return end
  have[value] = true
  list[#list + 1] = value
  for _, peer in ipairs(node.peers) do
    if peer ~= from then
      waiting[peer][value] = true
      node.send(peer, { type = "share", value = value })
    end
  end
end

local function resend()
  for _, peer in ipairs(node.peers) do
    for value in pairs(waiting[peer]) do
      node.send(peer, { type = "share", value = value })
    end
  end
  node.sleep(0.5)
end

node.on_init(function()
  for _, peer in ipairs(node.peers) do
    waiting[peer] = {}
  end
  node.spawn(resend)
end)

node.on("broadcast", function(msg)
  learn(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("share", function(msg)
  learn(msg.body.value, msg.src)
  node.send(msg.src, { type = "got", value = msg.body.value })
end)

node.on("got", function(msg)
  waiting[msg.src][msg.body.value] = nil
end)

node.on("read", function()
  return { type = "read_ok", messages = list }
end)

node.on("topology", function()
  return { type = "topology_ok" }
end)
