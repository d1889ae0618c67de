--- Keeps a replicated data type equal on all nodes: once a window each node sends one message.
--
--     local total = pn_counter.new()
--     gossip.start(total, { window = 1 })
--
-- A message has the whole state, so it also passes on what others said, and the next one makes up
-- for a lost one. The nodes form a ring. In turn each sends to the nodes 1, 2, 4, .. places ahead,
-- so a change reaches everybody within about log2(n) windows (the dissemination algorithm of
-- D. Hensgen, R. Finkel, U. Manber, Two Algorithms for Barrier Synchronization, 1988).
--
-- Nodes stop sending when nothing is new. A node remembers the last state that it got from another.
-- If that equals its own, the other node needs nothing. `settled` in a message says that the sender
-- knows this of the receiver; otherwise the receiver owes it an answer.
--
-- Cost: n messages a window while things change, however many changes there are. Suited to counters
-- and small sets; for large sets hearsay.gossip sends only what is new.
--
-- Survives loss, duplication, reordering, pauses and partitions. A restarted node gets back what
-- the others have heard from it. Changes that it had sent to nobody are lost.
-- @module hearsay.crdt.gossip

local errors = require "hearsay.errors"
local expect = require "hearsay.expect"
local json = require "hearsay.json"
local node = require "hearsay"
local take_options = require "hearsay.take_options"

local OPTIONS = {
  name = { "string", default = "state" },
  window = { "number", default = 1, above = 0, finite = true },
}

local Gossip = {}
Gossip.__index = Gossip

local gossip = {}

--- Starts to share a replica. Call in the script's main part.
-- @param replica an object of hearsay.crdt, or any other with `state()` and `merge(state)` like
--   theirs
-- @tparam[opt] table options
-- @tparam[opt=1] number options.window seconds from one message of a node to the next
-- @tparam[opt="state"] string options.name type of the messages; each replica of a script needs its
--   own
-- @raise on unknown options, or an option out of its range
function gossip.start(replica, options)
  expect.that("gossip.start", (type(replica) == "table" or type(replica) == "userdata")
    and replica.state and replica.merge, "a replica with the methods state and merge", replica)
  options = take_options("gossip.start", OPTIONS, options or {})
  local self = setmetatable({
    replica = replica, name = options.name,
    peers = {}, -- by node id, and as a list: the ring from the next node on
    turn = 0, -- place in the ring of the node that got the last message
    windows = 0, -- number of the current window
  }, Gossip)
  node.on_init(function()
    self:make_ring()
    node.every(options.window, function() self:run_turn() end)
  end)
  node.on(self.name, { state = "any", settled = "boolean" }, function(msg)
    return self:receive(self.peers[msg.src], msg.body)
  end)
end

function Gossip:make_ring()
  local ids, here = node.ids, nil
  for place, id in ipairs(ids) do
    here = id == node.id and place or here
  end
  for distance = 1, #ids - 1 do
    local peer = { id = ids[(here + distance - 1) % #ids + 1] }
    peer.is_link = distance & distance - 1 == 0 -- a power of 2
    self.peers[distance], self.peers[peer.id] = peer, peer
  end
end

-- Whether to send to a node. After it got this state, it has one window to answer.
function Gossip:is_due(peer, text)
  return peer.is_owed or peer.is_link and peer.known ~= text
    and (peer.sent ~= text or self.windows - peer.sent_in > 1)
end

-- Sends to the next node in the ring that is due, if there is one.
function Gossip:run_turn()
  local text = json.encode(self.replica:state(), true)
  self.windows = self.windows + 1
  for step = 1, #self.peers do
    local place = (self.turn + step - 1) % #self.peers + 1
    local peer = self.peers[place]
    if self:is_due(peer, text) then
      node.send(peer.id, {
        type = self.name, state = json.raw(text), settled = peer.known == text,
      })
      peer.is_owed, peer.sent, peer.sent_in = false, text, self.windows
      self.turn = place
      return
    end
  end
end

function Gossip:receive(peer, body)
  if not peer then
    return nil, errors.new("malformed_request", self.name .. ": only nodes of this cluster send it")
  end
  local is_changed, err = self.replica:merge(body.state)
  if is_changed == nil then
    return nil, err
  end
  peer.known, peer.is_owed = json.encode(body.state, true), not body.settled
end

return gossip
