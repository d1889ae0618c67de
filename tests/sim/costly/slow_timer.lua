-- Too slow for 3e, because a value waits for a 1 s timer at each of two hops.
local node = require "hearsay"
local json = require "hearsay.json"

local INTERVAL = 1
local list, have = json.array(), {}
local confirmed = {}

local function add(value)
  if not have[value] then
    have[value] = true
    list[#list + 1] = value
  end
end

local function sync(peer)
  local from, to = (confirmed[peer] or 0) + 1, #list
  if from > to then return end
  if node.rpc(peer, { type = "sync", news = table.move(list, from, to, 1, {}) }) then
    confirmed[peer] = math.max(confirmed[peer] or 0, to)
  end
end

node.on_init(function()
  local links = node.id == "n0" and node.peers or { "n0" }
  node.every(INTERVAL, function()
    for _, peer in ipairs(links) do node.spawn(sync, peer) end
  end)
end)

node.on("sync", function(msg)
  for _, value in ipairs(msg.body.news) do add(value) end
  return { type = "sync_ok" }
end)

node.on("broadcast", function(msg)
  add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = list } end)
node.on("topology", function() return { type = "topology_ok" } end)
