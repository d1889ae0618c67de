-- Too many messages for 3e, because acknowledged batches are resent for ever.
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new()
local links = {}
local order = {}

local Link = {}
Link.__index = Link

function Link.new(peer)
  return setmetatable({ peer = peer, fresh = {}, open = {}, count = 0 }, Link)
end

function Link:transmit(number, batch)
  batch.sent = node.now()
  node.send(self.peer, { type = "batch", number = number, values = batch.values })
end

function Link:tick()
  for number, batch in pairs(self.open) do
    if node.now() - batch.sent > 1 then
      self:transmit(tonumber(number), batch)
    end
  end
  if #self.fresh > 0 then
    self.count = self.count + 1
    local batch = { values = self.fresh }
    self.fresh = {}
    self.open[tostring(self.count)] = batch
    self:transmit(self.count, batch)
  end
end

function Link:acknowledge(number)
  self.open[number] = nil
end

local function store(value, from)
  if values:add(value) then
    for _, link in ipairs(order) do
      if link.peer ~= from then table.insert(link.fresh, value) end
    end
  end
end

node.on_init(function()
  for _, peer in ipairs(node.id == "n0" and node.peers or { "n0" }) do
    links[peer] = Link.new(peer)
    table.insert(order, links[peer])
  end
  node.every(0.3, function()
    for _, link in ipairs(order) do link:tick() end
  end)
end)

node.on("broadcast", function(msg)
  store(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("batch", function(msg)
  for _, value in ipairs(msg.body.values) do store(value, msg.src) end
  node.send(msg.src, { type = "ack", number = msg.body.number })
end)

node.on("ack", function(msg) links[msg.src]:acknowledge(msg.body.number) end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end)
