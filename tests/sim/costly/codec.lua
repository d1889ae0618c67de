-- A star whose values cannot be traced: with codec=ranges, string or bitmap they are encoded, and
-- with apply=1 a read shows them up to a second late.
local node = require "hearsay"
local json = require "hearsay.json"
local p = node.parameters({ codec = "list", window = 0.5, apply = 0 }, ...)
local list, shown, have, links, queue = {}, json.array(), {}, {}, {}
local C = { list = {}, ranges = {}, string = {}, bitmap = {} }

function C.list.encode(batch) return batch end
function C.list.decode(data, each)
  for _, v in ipairs(data) do each(v) end
end

function C.ranges.encode(batch)
  table.sort(batch)
  local ranges = {}
  for _, v in ipairs(batch) do
    local last = ranges[#ranges]
    if last and last[2] == v - 1 then last[2] = v else ranges[#ranges + 1] = { v, v } end
  end
  return ranges
end
function C.ranges.decode(data, each)
  for _, range in ipairs(data) do
    for v = range[1], range[2] do each(v) end
  end
end

function C.string.encode(batch) return table.concat(batch, ",") end
function C.string.decode(data, each)
  for v in data:gmatch("%d+") do each(tonumber(v)) end
end

function C.bitmap.encode(batch)
  local words = {}
  for i = 1, 40 do words[i] = 0 end
  for _, v in ipairs(batch) do words[v // 32 + 1] = words[v // 32 + 1] | 1 << v % 32 end
  return words
end
function C.bitmap.decode(data, each)
  for i, word in ipairs(data) do
    for bit = 0, 31 do
      if word >> bit & 1 == 1 then each((i - 1) * 32 + bit) end
    end
  end
end

local function learn(v, from)
  if have[v] then return end
  have[v], list[#list + 1] = true, v
  if p.apply == 0 then shown[#shown + 1] = v end
  for _, peer in ipairs(links) do if peer ~= from then table.insert(queue[peer], v) end end
end
node.on_init(function()
  links = node.id == "n0" and node.peers or { "n0" }
  for _, peer in ipairs(links) do queue[peer] = {} end
  node.every(p.window, function()
    for _, peer in ipairs(links) do
      if #queue[peer] > 0 then
        node.send(peer, { type = "gossip", values = C[p.codec].encode(queue[peer]) })
        queue[peer] = {}
      end
    end
  end)
  if p.apply > 0 then node.every(p.apply, function() table.move(list, 1, #list, 1, shown) end) end
end)
node.on("gossip", function(msg)
  C[p.codec].decode(msg.body.values, function(v) learn(v, msg.src) end)
end)
node.on("broadcast", function(msg) learn(msg.body.message) return { type = "broadcast_ok" } end)
node.on("read", function() return { type = "read_ok", messages = shown } end)
node.on("topology", function() return { type = "topology_ok" } end)
