-- Values travel only in replies. The requests carry none, and are no repeats.
local node = require "hearsay"
local json = require "hearsay.json"
local p = node.parameters({ window = 0.4 }, ...)
local list, have, cursor = json.array(), {}, {}
local function add(v) if not have[v] then have[v], list[#list + 1] = true, v end end
local function pull(peer)
  local reply = node.rpc(peer, { type = "pull", from = cursor[peer] or 0 })
  if not reply then return end
  for _, v in ipairs(reply.values) do add(v) end
  cursor[peer] = math.max(cursor[peer] or 0, reply.upto)
end
node.on_init(function()
  node.every(p.window, function()
    for _, peer in ipairs(node.id == "n0" and node.peers or { "n0" }) do node.spawn(pull, peer) end
  end)
end)
node.on("pull", function(msg)
  local values = table.move(list, msg.body.from + 1, #list, 1, json.array())
  return { type = "pull_ok", upto = #list, values = values }
end)
node.on("broadcast", function(msg) add(msg.body.message) return { type = "broadcast_ok" } end)
node.on("read", function() return { type = "read_ok", messages = list } end)
node.on("topology", function() return { type = "topology_ok" } end)
