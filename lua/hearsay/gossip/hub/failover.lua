--- Failover: decides which node is the hub.
--
-- Nodes are ranked in the order of node.ids, and the first node starts as the hub. If the star has
-- another centre, that centre swaps ranks with the first node. A leaf whose hub stops confirming
-- its values follows the next node in rank. The leaf switches back when it hears from an earlier
-- node that does not count as lost. A node with no earlier node left to try becomes the hub of all
-- later nodes.

local cluster = require "hearsay.internal.cluster"

local failover = {}

-- Returns a node's rank among the possible hubs, from 1. The centre of the star swaps ranks with
-- the first node.
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
---@return integer
local function rank(self, peer)
  if peer.id == self.centre then
    return 1
  end
  return self.centre and peer.place == 1 and self.links[self.centre].place or peer.place
end

--- Whether the peer ranks after this node, and so may be a leaf of this node.
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
---@return boolean
function failover.is_later(self, peer)
  return rank(self, peer) > rank(self, self.here)
end

--- Whether the peer has left our values unconfirmed for so long that we consider it unreachable.
--- The limit is the timeout, but at least three windows, plus a generous estimate of a round trip.
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
---@return boolean
function failover.is_lost(self, peer)
  return peer:silence() > math.max(self.options.timeout, 3 * self.options.window)
    + 2 * self.delay + 8 * self.deviation
end

--- Makes the peer this node's hub, and forgets the previous hub's schedule. The peer may be this
--- node itself. Otherwise this node sends the new hub a `hub_up` message in the next round, even if
--- there are no new values.
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
function failover.follow(self, peer)
  self.hub, self.is_in_step = peer, peer == self.here
  self.window, self.aim = self.options.window, nil
  peer:forget_silence()
  peer:wake()
  peer:greet()
end

--- Switches to the next node in rank if the current hub seems unreachable. Called at the start of
--- each round.
---@param self hearsay.gossip.hub.Rounds
function failover.on_tick(self)
  if failover.is_lost(self, self.hub) then
    local id = cluster.ids[rank(self, self.hub) + 1]
    failover.follow(self, self.links[id == self.centre and cluster.ids[1] or id])
  end
end

--- Makes the sender of a message this node's hub, if the sender ranks before the current hub and
--- does not seem unreachable.
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
function failover.on_message(self, peer)
  if rank(self, peer) < rank(self, self.hub) and not failover.is_lost(self, peer) then
    failover.follow(self, peer)
  end
end

return failover
