--- The state that a map's sender and receiver share: the peers, their tokens, and the audits.
---
--- A node gives each peer a random *token*, and takes only deltas that name it. It draws a new one
--- whenever the peer's bound may be wrong: at a start, after a delta that it did not apply, and
--- when it forgets a life.
---
--- An old copy of a disk lacks the removals of lives that the others have forgotten, and no vector
--- shows that. So a node *audits* its cells against a full delta: at its start, and then ever less
--- often.

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"

local NEAR = 2 -- places in the ring of nodes; farther peers are offered others' changes less often
local LOSSY = 30 -- seconds
local FIRST_AUDIT_GAP, MAX_AUDIT_GAP = 5, 3600 -- seconds
local AUDIT_PATIENCE = 20 -- seconds until a peer that has served an audit serves the next too

---@class hearsay.crdt.map.peers.Held: hearsay.crdt.map.transfers.Message
---@field arrived_at number

---@class hearsay.crdt.map.peers.Peer
---@field id string
---@field is_near boolean
---@field is_current? boolean whether it runs a later release than 0.10.0
---@field held hearsay.crdt.map.peers.Held[] its deltas that were not applied yet
---@field got_needs? boolean whether it was sent needs since our last offer
---@field is_audited? boolean whether an audit has used it
---@field our_token integer
---@field its_token? integer
---@field has? table<string, integer> what it has once our transfer has arrived, under `its_token`
---@field is_pulling? boolean whether it waits for a delta
---@field needs_full? boolean whether that delta must be full
---@field is_owed_reply? boolean whether to tell it that we are equal
---@field offered_at number when we last sent it an offer
---@field must_pull? boolean whether our own changes were too large to push
---@field behind_since? number since when it may lack changes of other nodes
---@field has_news_since? number since when we want to pull from it
---@field offset? number our clock minus its clock, when its last delta arrived; or less, if
---   an offer was faster since
---@field was_late? boolean whether its last delta was refused for its delay

---@class hearsay.crdt.map.peers.Sync
---@field map hearsay.crdt.map.Map
---@field store hearsay.crdt.map.store.Store
---@field name string
---@field peers table<string|integer, hearsay.crdt.map.peers.Peer> by id, and as a list
---@field deltas hearsay.internal.transfer.Transfers
---@field pulls hearsay.internal.transfer.Transfers
---@field source? hearsay.crdt.map.peers.Peer from which we are pulling
---@field source_heard_at number
---@field retirement hearsay.crdt.map.retirement.Retirement
---@field is_sending? boolean whether a turn waits for the disk
---@field shortages integer dispatch.shortages at the last turn
---@field has_failed? boolean whether an error has ended a turn, so a delta may never have left
---@field lossy_until number until when this node sends no needs
---@field audit_at number
---@field audit_gap number
---@field has_warned? boolean of an old copy

local map_peers = {}

---@return integer
local function new_token()
  return node.random(1 << 32)
end

---@param self hearsay.crdt.map.peers.Sync
---@param peer hearsay.crdt.map.peers.Peer
function map_peers.renew_token(self, peer)
  peer.our_token, peer.offered_at, peer.held = new_token(), -math.huge, {}
  self.pulls:cancel(peer.id)
end

--- Makes pushes repeat other nodes' changes for a while, since needs would often wait.
---@param self hearsay.crdt.map.peers.Sync
function map_peers.note_loss(self)
  self.lossy_until = node.now() + LOSSY
end

-- Begins each turn and each message. A lack of memory, tasks or timers may have stopped a transfer
-- or lost a delta, so all exchanges start anew after one.
---@param self hearsay.crdt.map.peers.Sync
function map_peers.catch_up(self)
  local shortages = dispatch.shortages()
  if shortages ~= self.shortages or self.has_failed then
    for _, peer in ipairs(self.peers) do
      peer.its_token, peer.has, peer.is_pulling = nil, nil, false
      self.deltas:cancel(peer.id)
      map_peers.renew_token(self, peer)
    end
    self.shortages, self.has_failed = shortages, false
  end
  self.map:refresh()
end

-- A peer that has served an audit leaves the next one to the others, if they can be reached.
---@param self hearsay.crdt.map.peers.Sync
---@param peer hearsay.crdt.map.peers.Peer
---@return boolean?
function map_peers.is_audit_due(self, peer)
  return peer.is_current and node.now() >= self.audit_at + (peer.is_audited and AUDIT_PATIENCE or 0)
end

---@param self hearsay.crdt.map.peers.Sync
---@param peer hearsay.crdt.map.peers.Peer
function map_peers.note_audit(self, peer)
  if map_peers.is_audit_due(self, peer) then
    peer.is_audited, self.audit_at = true, node.now() + self.audit_gap
    self.audit_gap = math.min(4 * self.audit_gap, MAX_AUDIT_GAP)
  end
end

--- Makes the peers, and plans the first audit. Call it at init.
---@param self hearsay.crdt.map.peers.Sync
function map_peers.start(self)
  for i, id in ipairs(node.peers) do
    local distance = math.abs(dispatch.place_of(id) - dispatch.place_of(node.id))
    local peer = { id = id, our_token = new_token(), offered_at = -math.huge, held = {},
      is_near = math.min(distance, #node.ids - distance) <= NEAR }
    self.peers[i], self.peers[id] = peer, peer
  end
  self.audit_at, self.audit_gap = -math.huge, FIRST_AUDIT_GAP
end

return map_peers
