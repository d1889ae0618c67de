-- The last write wins, but two writes with the same time each win at the other's node.
local node = require "hearsay"
local json = require "hearsay.json"

local store = {} -- key -> { value, time, origin }
local clock = 0

local function apply(writes, time, origin)
  clock = math.max(clock, time)
  for _, write in ipairs(writes) do
    local key, value = write[1], write[2]
    local current = store[key]
    if not current or time >= current.time then
      store[key] = { value = value, time = time, origin = origin }
    end
  end
end

local function replicate(peer, writes, time)
  local body = { type = "replicate", writes = writes, time = time }
  repeat
    local reply = node.rpc(peer, body)
  until reply
end

node.on("txn", function(msg)
  local buffer, keys = {}, {}
  for _, op in ipairs(msg.body.txn) do
    local key = op[2]
    if op[1] == "w" then
      if buffer[key] == nil then keys[#keys + 1] = key end
      buffer[key] = op[3]
    else
      op[3] = buffer[key] or store[key] and store[key].value or json.null
    end
  end
  if #keys > 0 then
    local writes = {}
    for i, key in ipairs(keys) do writes[i] = { key, buffer[key] } end
    local time = clock + 1
    apply(writes, time, node.id)
    for _, peer in ipairs(node.peers) do
      node.spawn(replicate, peer, writes, time)
    end
  end
  return { type = "txn_ok", txn = msg.body.txn }
end)

node.on("replicate", function(msg)
  apply(msg.body.writes, msg.body.time, msg.src)
  return { type = "replicate_ok" }
end)
