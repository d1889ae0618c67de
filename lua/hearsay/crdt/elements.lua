--- Shares a set that only grows by its new elements, for hearsay.crdt.gossip.

local link = require "hearsay.gossip.link"

local RETRY = 1.5 -- windows: after a message, the peer has one window to answer

---@class hearsay.crdt.elements.Elements
---@field links table
---@field name string the type of the messages
---@field retry number seconds
local Elements = {}
Elements.__index = Elements

local elements = {}

--- Registers the handler.
---@param set hearsay.seen.seen
---@param name string
---@param window number seconds
---@return hearsay.crdt.elements.Elements
function elements.start(set, name, window)
  local links = link.all(set)
  link.on_own(links, name)
  return setmetatable({ links = links, name = name, retry = RETRY * window }, Elements)
end

function Elements.begin_window() end

--- A node greets its links, so that they notice a restart. Other nodes only get answers.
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
