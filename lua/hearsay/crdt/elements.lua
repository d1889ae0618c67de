--- Replicates a grow-only set for hearsay.crdt.gossip, by sending only the new elements.

local link = require "hearsay.gossip.link"

local RETRY = 1.5 -- windows before a retry, which leaves the peer a whole window to answer

---@class hearsay.crdt.elements.Elements
---@field links table the hearsay.gossip.link to each peer, by node id
---@field name string the type of the messages
---@field retry number seconds until an unacknowledged message is retried
local Elements = {}
Elements.__index = Elements

local elements = {}

--- Creates the set's links, and registers the handler for their messages.
---@param set hearsay.seen.seen
---@param name string
---@param window number seconds
---@return hearsay.crdt.elements.Elements
function elements.start(set, name, window)
  local links = link.all(set)
  link.on_own(links, name)
  return setmetatable({ links = links, name = name, retry = RETRY * window }, Elements)
end

--- Does nothing: unlike hearsay.crdt.states, this sender has nothing to prepare for a window.
function Elements.begin_window() end

--- Whether this node should send a message to the peer now. A peer with `is_link` gets our new
--- elements, and is greeted until we hear from it, so that it notices if this node has restarted.
--- Any other peer only gets answers to its own messages, and retries.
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
