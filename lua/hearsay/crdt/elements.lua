--- Replicates a grow-only set for hearsay.crdt.gossip, by sending only the new elements.

local link = require "hearsay.gossip.link"
local node = require "hearsay"

-- The retry timeout, in gossip windows (the interval between two sends). It leaves the peer a whole
-- window to answer.
local RETRY = 1.5

---@class hearsay.crdt.elements.Elements
---@field links table the hearsay.gossip.link to each peer, by node id
---@field peers table<string, table>
---@field name string the type of the messages
---@field retry number seconds until an unacknowledged message is retried
local Elements = {}
Elements.__index = Elements

local elements = {}

--- Creates the set's links, and registers the handler for their messages.
---@param set hearsay.seen.seen
---@param name string
---@param window number seconds
---@param peers table<string, table> the ring of hearsay.crdt.gossip, to which a lookup adds a node
---@return hearsay.crdt.elements.Elements
function elements.start(set, name, window, peers)
  local links = link.all(set)
  link.on_own(links, name)
  return setmetatable({ links = links, peers = peers, name = name, retry = RETRY * window },
    Elements)
end

--- hearsay.crdt.gossip calls this before each round of sending. It adds the nodes that have
--- contacted us to the ring.
function Elements:begin_window()
  for id in pairs(self.links) do
    assert(id == node.id or self.peers[id])
  end
end

--- Whether this node should send a message to the peer now. A gossip neighbour (`is_link`) gets our
--- new elements. We also keep sending a neighbour greetings until it answers, so that it notices if
--- this node has restarted. Any other peer gets only retries and the answers to its own messages.
---@param peer { id: string, is_link: boolean }
---@return boolean
function Elements:is_due(peer)
  if peer.is_link then
    local its = self.links[peer.id]
    its:greet()
    return its:is_due(self.retry)
  end
  local its = rawget(self.links, peer.id)
  return its ~= nil and (its:owes() or its.is_asked or its:is_overdue(self.retry))
end

---@param peer { id: string }
function Elements:send(peer)
  self.links[peer.id]:send(self.name)
end

return elements
