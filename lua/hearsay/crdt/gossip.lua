--- Keeps a replicated data type equal on all nodes: once a window each node sends one message.
--
--     local durable = require "hearsay.durable"
--     local node = require "hearsay"
--     local pn_counter = require "hearsay.crdt.pn_counter"
--
--     local total = durable.keep("total", pn_counter.new())
--     require("hearsay.crdt.gossip").start(total, { window = 0.5 })
--
--     node.on("count", { delta = "integer" }, function(msg)
--       total:add(msg.body.delta)
--       return { type = "count_ok" }
--     end)
--
-- A change reaches everybody within about 2 log2(n) windows. A g_set sends only its new elements.
-- Any other replica sends its state, and above 4 KiB only what the peer has not got before.
--
-- Cost: n messages a window while things change, more if the changes do not fit one, and none when
-- nothing is new. A replica other than a g_set encodes its whole state once a window.
--
-- A map has messages of its own, which hearsay.crdt.map describes.
--
-- Survives loss, duplication, reordering, pauses and partitions. A restarted node gets back what
-- the others have heard from it. Changes that it had sent to nobody are lost, and so is all data
-- if all nodes restart. So a real node with a disk starts only if the script gives the replica to
-- hearsay.durable, or passes `durable = false`.
-- @module hearsay.crdt.gossip

-- A message brings all changes that the sender knows, so it also passes on what others said. The
-- nodes form a ring. In turn each sends to the nodes 1, 2, 4, .. places ahead, so a change reaches
-- everybody within about 2 log2(n) windows (the dissemination algorithm of
-- D. Hensgen, R. Finkel, U. Manber, Two Algorithms for Barrier Synchronization, 1988).
--
-- A g_set sends only its new elements (hearsay.gossip.link). Any other replica sends its state, and
-- above 4 KiB only the difference from the state that the peer got before. hearsay.flow bounds the
-- messages of both.

local cluster = require "hearsay.internal.cluster"
local expect = require "hearsay.internal.expect"
local node = require "hearsay"
local take_options = require "hearsay.take_options"

local OPTIONS = {
  durable = { "boolean" },
  name = { "string", default = "state" },
  window = { "number", default = 1, above = 0, finite = true },
}

local MAP_WINDOW = 0.1 -- seconds

local Gossip = {}
Gossip.__index = Gossip
Gossip.__hearsay_data = false

local gossip = {}

--- Starts to share a replica. Call in the script's main part.
-- @param replica an object of hearsay.crdt, or any other with `state()` and `merge(state)` like
--   theirs
-- @tparam[opt] table options
-- @tparam[opt=1] number options.window seconds from one message of a node to the next. For a map
--   the default is 0.1
-- @tparam[opt="state"] string options.name type of the messages; each replica of a script needs its
--   own
-- @tparam[opt] boolean options.durable whether hearsay.durable must store the replica; default:
--   `node.has_disk`. Pass false if its data may be lost, or if the script stores it in another way
-- @raise on unknown options, an option out of its range, or a map with the option `replica`
function gossip.start(replica, options)
  expect.that("gossip.start", (type(replica) == "table" or type(replica) == "userdata")
    and replica.state and replica.merge, "a replica with the methods state and merge", replica)
  expect.main_part("gossip.start")
  local given, class = options or {}, getmetatable(replica)
  local class_name = type(class) == "table" and rawget(class, "__name")
  options = take_options("gossip.start", OPTIONS, given)
  if options.durable or options.durable == nil and node.has_disk then
    require("hearsay.crdt.storage").expect(replica, class_name, options.durable)
  end
  if node.is_checked then
    require("hearsay.internal.replicas").note_shared(replica, options.name, options.window)
  end
  if class_name == "hearsay.map" then
    if replica._replica then
      error("gossip.start: expected a map without the option replica. Nodes and their restarts "
        .. "must not share that name, so the library chooses it", 2)
    end
    require("hearsay.crdt.map.sync").start(replica, options.name, given.window or MAP_WINDOW)
    return
  end
  local self = setmetatable({
    ring = {}, -- the nodes that this node talks to, in the order of their distance ahead
    turn = 0, -- the distance of the node that got the last message
  }, Gossip)
  -- The same nodes by id. Looking up another node of the cluster adds it.
  self.peers = setmetatable({}, { __index = function(_, id) return self:add_peer(id) end })
  node.on_init(function()
    self:make_ring()
    node.every(options.window, function() self:run_turn() end)
  end)
  if class_name == "hearsay.g_set" and replica.merge == class.merge then
    self.sender = require("hearsay.crdt.elements").start(replica.elements, options.name,
      options.window, self.peers)
  else
    self.sender = require("hearsay.crdt.states").start(replica, options.name, self.peers)
  end
end

-- Adds the record of another node to the ring, and returns it. Returns nil for any other id.
function Gossip:add_peer(id)
  local place = id ~= node.id and cluster.place_of(id)
  if not place then
    return nil
  end
  local distance = (place - cluster.place_of(node.id)) % #cluster.ids
  local peer = { id = id, distance = distance, is_link = distance & distance - 1 == 0 }
  self.peers[id] = peer
  table.insert(self.ring, peer)
  table.sort(self.ring, function(a, b) return a.distance < b.distance end)
  return peer
end

-- Adds the nodes 1, 2, 4, .. places ahead. Any other node is added when it first sends a message.
function Gossip:make_ring()
  local ids, here, distance = cluster.ids, cluster.place_of(node.id), 1
  while distance < #ids do
    self:add_peer(ids[(here + distance - 1) % #ids + 1])
    distance = 2 * distance
  end
end

-- Sends to the next node in the ring that is due, if there is one.
function Gossip:run_turn()
  if not node.all_started() then
    return
  end
  self.sender:begin_window()
  local ring, passed = self.ring, 0
  while ring[passed + 1] and ring[passed + 1].distance <= self.turn do
    passed = passed + 1
  end
  for step = 0, #ring - 1 do
    local peer = ring[(passed + step) % #ring + 1]
    if self.sender:is_due(peer) then
      self.sender:send(peer)
      self.turn = peer.distance
      return
    end
  end
end

return gossip
