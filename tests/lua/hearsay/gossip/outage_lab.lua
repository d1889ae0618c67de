-- Three nodes whose traffic is counted in bytes, for the specs of size and for the benchmark.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local VALUE_BYTES = 200

local Lab = setmetatable({}, { __index = testing.Nodes })
Lab.__index = Lab

local outage_lab = {}

-- The nodes that repair: a script and its arguments.
outage_lab.NODES = { "challenges/broadcast_3c.lua", "challenges/broadcast_3d.lua",
  "challenges/broadcast_3e.lua", "challenges/g_set.lua" }
for policy in ("push batch direct push_pull anti_entropy plumtree"):gmatch("%S+") do
  table.insert(outage_lab.NODES, "challenges/broadcast_3d.lua topology=total policy=" .. policy)
end

function outage_lab.start(command, options)
  local args = {}
  for word in command:gmatch("%S+") do
    table.insert(args, word)
  end
  local script = table.remove(args, 1)
  local is_set = script:find("_set")
  local all = { nodes = 3, latency = 10, args = args, strict = true,
    topology = script:find("3c") and "total" or nil } -- the others choose their own graphs
  for name, value in pairs(options or {}) do
    all[name] = value
  end
  local self = setmetatable(testing.start(script, all), Lab)
  self.is_set, self.count, self.bytes, self.longest = is_set, 0, 0, 0
  self:pass(3)
  return self
end

-- Lets time pass. Returns the bytes that were sent meanwhile.
function Lab:pass(seconds)
  local before = self.bytes
  self:run(seconds)
  for _, message in ipairs(self:sent()) do
    local size = #json.encode(message.body)
    self.bytes, self.longest = self.bytes + size, math.max(self.longest, size)
  end
  return self.bytes - before
end

function Lab:add(id, bytes)
  self.count = self.count + 1
  local value = ("%08d"):format(self.count):rep((bytes or VALUE_BYTES) // 8)
  assert(self:ask(id, self.is_set and { type = "add", element = value }
    or { type = "broadcast", message = value }))
end

function Lab:size(id)
  local reply = assert(self:ask(id, { type = "read" }))
  return #(reply.messages or reply.value)
end

-- Cuts n2 off while the others take values, and heals. Returns the bytes sent for each one needed.
function Lab:outage(seconds, rate, bytes)
  self:isolate("n2")
  for i = 1, seconds * rate do
    self:add("n" .. i % 2, bytes)
    self:pass(1 / rate)
  end
  self:heal()
  self:pass(10)
  assert(self:size("n2") == self.count, "n2 lacks values")
  return self.bytes / (2 * self.count * (bytes or VALUE_BYTES))
end

-- The bytes that anti-entropy sends until a node has `missing` more of `total` integers.
function outage_lab.repair(total, missing)
  local nodes = setmetatable(testing.start(([[
    local node = require "hearsay"
    local values = require("hearsay.gossip").start({ policy = "anti_entropy", window = 5 }).values
    node.on_init(function()
      for i = node.id == "n0" and 1 or %d, %d do values:add(i) end
    end)
    node.on("count", function() return { type = "count_ok", count = #values } end)
  ]]):format(missing + 1, total), { nodes = 2, latency = 10, strict = true }), Lab)
  nodes.bytes, nodes.longest = 0, 0
  nodes:pass(7)
  assert(nodes:ask("n1", { type = "count" }).count == total, "n1 lacks values")
  return nodes.bytes
end

return outage_lab
