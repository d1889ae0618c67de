-- A simulated cluster under a load that does not wait for replies.

local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")
local lists = require "hearsay.internal.lists"
local randoms = require "hearsay.random"

local CLIENT, STORE = "c-load", "lin-kv"

local Cluster = {}
Cluster.__index = Cluster

local cluster = {}

-- Sends one write, and plans the next. A write is {serial, node, sent_at, reply, replied_at}.
local function write_next(self)
  local plan = self.plan
  if self.load_factor == 0 then
    return
  end
  local write = { serial = #self.writes + 1, node = self.ids[self.random:upto(#self.ids)],
    sent_at = self.nodes:now() }
  local body = plan.subject.write(write, ("%d:"):format(write.serial) .. self.filler)
  self.writes[write.serial], body.msg_id = write, write.serial
  self.world:send(CLIENT, write.node, body)
  self.world:after(2 * self.random:unit() / (plan.rate * self.load_factor),
    function() write_next(self) end)
end

local function take_reply(self, reply)
  local write = self.writes[reply.in_reply_to]
  write.reply, write.replied_at = reply, self.nodes:now()
  if reply.type ~= "error" then
    table.insert(self.acknowledged, write)
  end
end

--- Starts the nodes of a plan, and their load.
function cluster.start(plan, latency)
  local subject = plan.subject
  local args = lists.append({}, subject.args or {})
  if plan.topology then
    table.insert(args, "topology=" .. plan.topology)
  end
  local nodes = limits_lab.start(plan.limits, subject.script, { nodes = plan.nodes, args = args,
    seed = plan.seed, latency = latency, latency_dist = plan.latency_dist, strict = true,
    disk = subject.survives.disk })
  local self = setmetatable({ plan = plan, nodes = nodes, world = nodes.world, ids = nodes.ids,
    latency = latency, random = randoms.stream(plan.seed, "load"), load_factor = 1,
    filler = ("x"):rep(plan.bytes - 6), writes = {}, acknowledged = {}, refills = 0 }, Cluster)
  self.world:measure(self.ids, "none", 0)
  self:set_bandwidth(self.ids, plan.bandwidth)
  self.world:add(CLIENT, "client", function(reply) take_reply(self, reply) end)
  write_next(self)
  if subject.start then
    subject.start(self)
  end
  return self
end

function Cluster:others(id)
  return lists.filter(self.ids, function(other) return other ~= id end)
end

function Cluster:set_latency(ms)
  self.latency = ms
  for _, from in ipairs(self.ids) do
    for _, to in ipairs(self:others(from)) do
      self.world:link_latency(from, to, ms / 1000)
    end
    self.world:link_latency(from, STORE, ms / 1000)
    self.world:link_latency(STORE, from, ms / 1000)
  end
end

function Cluster:set_bandwidth(ids, bytes_a_second)
  for _, id in ipairs(ids) do
    self.world:uplink(id, 0, bytes_a_second)
  end
end

--- The writes that a node does not show, of those that were acknowledged before it was asked.
function Cluster:lacks(id)
  return self.plan.subject.lacks(self, id, lists.append({}, self.acknowledged))
end

-- A node that loses its data takes along the writes that no other node has.
local function excuse_unshared(self, id)
  local others, lacking = self:others(id), {}
  for _, other in ipairs(others) do
    for _, write in ipairs(self:lacks(other)) do
      lacking[write] = (lacking[write] or 0) + 1
    end
  end
  self.acknowledged = lists.filter(self.acknowledged,
    function(write) return lacking[write] ~= #others end)
end

--- Kills a node, and perhaps replaces its disk.
function Cluster:kill(id, loses_disk)
  local subject = self.plan.subject
  local forgets = loses_disk or not subject.survives.disk
  self.nodes:kill(id)
  for _, name in ipairs(loses_disk and self.nodes:files(id) or {}) do
    self.nodes:file(id, name, false)
  end
  if forgets and not subject.acknowledges_copies then
    excuse_unshared(self, id)
  end
  if forgets then
    self.refills = self.refills + 1
  end
end

--- A copy of a node's disk: the bytes of each file, by name.
function Cluster:back_up(id)
  local copy = {}
  for _, name in ipairs(self.nodes:files(id)) do
    copy[name] = self.nodes:file(id, name)
  end
  return copy
end

--- The most memory and the most disk that a node uses now, in bytes.
function Cluster:usage()
  local memory, disk = 0, 0
  for _, id in ipairs(self.ids) do
    local bytes = 0
    for _, name in ipairs(self.nodes:files(id)) do
      bytes = bytes + #self.nodes:file(id, name)
    end
    memory, disk = math.max(memory, self.world:memory(id) or 0), math.max(disk, bytes)
  end
  return memory, disk
end

--- The bytes that the nodes have sent so far.
function Cluster:bytes_sent()
  local bytes = 0
  for _, load in ipairs(self.world:traffic().loads) do
    bytes = bytes + load[3]
  end
  return bytes
end

return cluster
