--- GossipSub: values are flooded over a sparse mesh, and announcements to other neighbours repair
--- the gaps.
--
--     local spread = gossip.start { policy = "gossipsub", degree = 6 }
--
-- Flooding a dense graph sends each node many copies of every value. So a node chooses `degree` of
-- its neighbours as its *mesh*, and sends each new value only to them. At each heartbeat, a mesh
-- with fewer than `low` or more than `high` members is resized to `degree`. The node also announces
-- the ids of its recent values to `lazy` neighbours outside the mesh, in case they have missed any.
--
-- Cost: a node gets about `degree` copies of each value, one from each member of its mesh. It sends
-- `lazy` announcements per heartbeat while there are recent values. The first heartbeat builds the
-- mesh, so give a run two heartbeats of `--warm-up`.
--
-- The policy tolerates message loss, free riders and short partitions. A value is announced for
-- only `windows` heartbeats, so a node that is unreachable for longer never gets it. If the mesh
-- uses all links of the graph, heartbeats announce nothing, and lost values are not repaired.
-- @module hearsay.gossip.gossipsub

--     mesh_value   a value with its id
--     mesh_graft   the sender has added the receiver to its mesh; the receiver does the same
--     mesh_prune   the sender has dropped the receiver from its mesh; the receiver does the same
--     mesh_ihave   announces the ids of recent values
--     mesh_iwant   asks for the announced values that the sender lacks
--
-- Invariant: a node floods a value to its mesh at most once, when it first sees the value's id.
--
-- A node whose mesh is too small grafts neighbours that have not pruned it. If too few are left, as
-- for a leaf of a star, it *pins* links to the others. Neither end prunes a pinned link, even if
-- its mesh then exceeds `high`. So the meshes settle on any graph.
--
-- Source: the specification of libp2p's GossipSub v1.0, whose sizes are the defaults. To keep it
-- simple, there is one topic, to which all nodes subscribe, and ids are never forgotten. Peers have
-- no scores. Pinned links are our addition.

local cluster = require "hearsay.internal.cluster"
local copies = require "hearsay.internal.copies"
local flow = require "hearsay.flow"
local gossip = require "hearsay.gossip"
local json = require "hearsay.json"
local link = require "hearsay.gossip.link"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local seen = require "hearsay.seen"
local take_options = require "hearsay.take_options"

-- Heartbeats for which a value stays cached after its last announcement, to answer late requests.
local KEPT = 2
local JITTER = 0.05

local OPTIONS = {
  policy = { "string" },
  degree = { "number", default = 6, from = 0, finite = true },
  low = { "number", from = 0, finite = true },
  high = { "number", from = 0, finite = true },
  lazy = { "number", default = 6, from = 0, finite = true },
  heartbeat = { "number", default = 1, above = 0, finite = true },
  windows = { "number", default = 3, from = 1, finite = true },
  relay = { "boolean", default = true },
}

---@class hearsay.gossip.gossipsub.start.options
---@field degree? integer (default 6) the target size of the mesh
---@field low? number (default two thirds of `degree`) a smaller mesh grows to `degree`
---@field high? number (default twice `degree`) a larger mesh is pruned to `degree`
---@field lazy? integer (default 6) how many neighbours get an announcement at each heartbeat
---@field heartbeat? number (default 1) seconds between heartbeats
---@field windows? integer (default 3) for how many heartbeats a value is announced
---@field relay? boolean (default true) false makes the node a free rider, which forwards only the
---   values from its own clients

---@class hearsay.gossip.gossipsub.Mesh
---@field values table
---@field neighbours string[]?
---@field mesh string[]
---@field has_pruned table<string, true?> the neighbours that have dropped this node from their mesh
---@field is_pinned table<string, true?> the members of the mesh that are never pruned
---@field options hearsay.gossip.gossipsub.start.options
---@field ids table the ids of all values that this node has seen
---@field cache table<string, any> recent values by id
---@field history string[][] the ids of the cached values, one list per heartbeat, newest list first
---@field count integer how many values this node has accepted from clients
local Mesh = {}
Mesh.__index = Mesh
Mesh.__hearsay_data = false

local gossipsub = {}

---@param list string[]
---@param id string
---@return integer?
local function place_in(list, id)
  for place, other in ipairs(list) do
    if other == id then
      return place
    end
  end
  return nil
end

-- Returns up to `count` random neighbours that are not in the mesh.
---@param self hearsay.gossip.gossipsub.Mesh
---@param count number
---@param is_excluded? table<string, true?>
---@return string[]
local function outsiders(self, count, is_excluded)
  local rest, chosen = {}, {}
  for _, id in ipairs(self.neighbours or cluster.peers) do
    if not place_in(self.mesh, id) and not (is_excluded and is_excluded[id]) then
      rest[#rest + 1] = id
    end
  end
  while rest[1] and #chosen < count do
    chosen[#chosen + 1] = table.remove(rest, node.random(#rest))
  end
  return chosen
end

---@param self hearsay.gossip.gossipsub.Mesh
---@return string[] ids the ids of the values that are recent enough to be announced
local function recent_ids(self)
  local ids, history = {}, self.history
  for age = 1, math.min(#history, self.options.windows) do
    table.move(history[age], 1, #history[age], #ids + 1, ids)
  end
  return ids
end

---@param to string
---@param ids string[] the ids to announce; a long list is split over several messages
local function send_ihave(to, ids)
  local part, bytes = {}, 0
  for i, id in ipairs(ids) do
    part[#part + 1], bytes = id, bytes + #id + #'"",'
    if i == #ids or bytes + #ids[i + 1] > flow.limit() then
      node.send(to, { type = own.types.mesh_ihave, ids = part })
      part, bytes = {}, 0
    end
  end
end

-- Adds a neighbour to the mesh, and announces the recent values to it at once. The new member may
-- have missed these values, and heartbeats announce them only to neighbours outside the mesh.
---@param self hearsay.gossip.gossipsub.Mesh
---@param id string
local function admit(self, id)
  table.insert(self.mesh, id)
  send_ihave(id, recent_ids(self))
end

---@param self hearsay.gossip.gossipsub.Mesh
local function grow_mesh(self)
  for _, id in ipairs(outsiders(self, self.options.degree - #self.mesh, self.has_pruned)) do
    node.send(id, { type = own.types.mesh_graft })
    admit(self, id)
  end
  for _, id in ipairs(outsiders(self, self.options.low - #self.mesh)) do
    self.is_pinned[id] = true
    node.send(id, { type = own.types.mesh_graft, pin = true })
    admit(self, id)
  end
end

---@param self hearsay.gossip.gossipsub.Mesh
local function shrink_mesh(self)
  local loose = {}
  for _, id in ipairs(self.mesh) do
    if not self.is_pinned[id] then
      table.insert(loose, id)
    end
  end
  while loose[1] and #self.mesh > self.options.degree do
    local id = table.remove(loose, node.random(#loose))
    table.remove(self.mesh, place_in(self.mesh, id))
    node.send(id, { type = own.types.mesh_prune })
  end
end

---@param self hearsay.gossip.gossipsub.Mesh
local function resize_mesh(self)
  if #self.mesh < self.options.low then
    grow_mesh(self)
  elseif #self.mesh > self.options.high then
    shrink_mesh(self)
  end
end

---@param self hearsay.gossip.gossipsub.Mesh
local function announce(self)
  local ids, history = recent_ids(self), self.history
  for _, id in ipairs(ids[1] and outsiders(self, self.options.lazy) or {}) do
    send_ihave(id, ids)
  end
  table.insert(history, 1, {})
  if #history > self.options.windows + KEPT then
    for _, id in ipairs(table.remove(history)) do
      self.cache[id] = nil
    end
  end
end

-- Stores a value, and forwards it to the mesh if it is new.
---@param self hearsay.gossip.gossipsub.Mesh
---@param id string
---@param value any
---@param from string? the neighbour that sent the value; nil if it came from a client
local function take(self, id, value, from)
  if not self.ids:add(id) then
    return
  end
  self.values:add(value)
  if from and not self.options.relay then
    return
  end
  self.cache[id] = value
  table.insert(self.history[1], id)
  for _, peer in ipairs(self.mesh) do
    if peer ~= from then
      node.send(peer, { type = own.types.mesh_value, id = id, value = value })
    end
  end
end

---@param self hearsay.gossip.gossipsub.Mesh
local function handle(self)
  own.on("mesh_value", { id = "string", value = "any" }, function(msg)
    take(self, msg.body.id, msg.body.value, msg.src)
  end)
  own.on("mesh_graft", { pin = "boolean?" }, function(msg)
    self.is_pinned[msg.src] = msg.body.pin or nil
    if not place_in(self.mesh, msg.src) then
      admit(self, msg.src)
    end
  end)
  own.on("mesh_prune", {}, function(msg)
    self:change(msg.src, false)
    self.has_pruned[msg.src] = true
  end)
  own.on("mesh_ihave", { ids = "array" }, function(msg)
    local wanted = json.array()
    for _, id in ipairs(msg.body.ids) do
      if not self.ids:has(id) then
        wanted[#wanted + 1] = id
      end
    end
    if #wanted > 0 then
      node.send(msg.src, { type = own.types.mesh_iwant, ids = wanted })
    end
  end)
  own.on("mesh_iwant", { ids = "array" }, function(msg)
    for _, id in ipairs(msg.body.ids) do
      if self.cache[id] ~= nil then
        node.send(msg.src, { type = own.types.mesh_value, id = id, value = self.cache[id] })
      end
    end
  end)
end

--- Starts GossipSub. `spread.mesh` lists the members of the mesh; a script must not modify it.
---@param options hearsay.gossip.gossipsub.start.options
---@return hearsay.gossip.gossipsub.Mesh
function gossipsub.start(options)
  local taken = take_options("gossip.start", OPTIONS, options)
  taken.low, taken.high = taken.low or (taken.degree * 2 / 3), taken.high or (2 * taken.degree)
  if taken.low > taken.degree or taken.degree > taken.high then
    error("gossip.start: degree must be from low to high", 2)
  end
  local self = setmetatable({ options = taken, values = seen.new(), ids = seen.new(), mesh = {},
    has_pruned = {}, is_pinned = {}, cache = {}, history = { {} }, count = 0 }, Mesh)
  handle(self)
  node.on_init(function()
    gossip.every(taken.heartbeat, JITTER, function()
      resize_mesh(self)
      announce(self)
    end)
  end)
  return self
end

--- Takes a node out of the mesh if it is no longer a neighbour. hearsay.membership calls this.
---@param id string
---@param is_up boolean
function Mesh:change(id, is_up)
  local place = not is_up and place_in(self.mesh, id)
  if place then
    table.remove(self.mesh, place)
    self.is_pinned[id] = nil
  end
end

--- Adds a value from a client.
---@param value any JSON
---@return boolean # whether it is new
function Mesh:add(value)
  nesting.check(value)
  if self.values:has(value) then
    return false
  end
  resize_mesh(self) -- the mesh is still empty if the first heartbeat has not happened yet
  self.count = self.count + 1
  take(self, ("%s/%s/%d"):format(node.id, link.session(), self.count), copies.of(value))
  return true
end

return gossipsub
