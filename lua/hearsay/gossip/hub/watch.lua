--- Lets an idle leaf notice that its hub has died or restarted with values that others still lack.
---
--- A confirmation shows only that the hub has a value. So a leaf *watches* its hub until the hub
--- reports that all nodes have the leaf's values. Under load, the rounds show that the hub is
--- there. After a long pause, the leaf asks. The answer has the report, or reveals a restart, and
--- then the link sends all values again. Without an answer, failover.lua turns to the next node.

local cluster = require "hearsay.internal.cluster"
local failover = require "hearsay.gossip.hub.failover"
local link = require "hearsay.gossip.link"
local node = require "hearsay"

-- A leaf asks after this long without a message from its hub. The pause is long, so that ordinary
-- gaps between values cost nothing.
local PAUSE_SECONDS, PAUSE_WINDOWS = 15, 10

local watch = {}

---@param self hearsay.gossip.hub.Rounds
---@return boolean
local function have_all_confirmed(self)
  for _, id in ipairs(cluster.peers) do
    if self.links[id].confirmed < #self.values then
      return false
    end
  end
  return true
end

---@param self hearsay.gossip.hub.Rounds
---@return boolean
local function has_paused(self)
  local seconds = node.now() - self.hub_heard_at
  return seconds > PAUSE_SECONDS and seconds > PAUSE_WINDOWS * self.options.window
end

--- Called at the start of each round. A hub notes when all nodes have its values, and a leaf asks
--- its hub after a pause.
---@param self hearsay.gossip.hub.Rounds
function watch.on_tick(self)
  if self.hub == self.here then
    if self.everywhere ~= #self.values then
      self.everywhere = have_all_confirmed(self) and #self.values or nil
    end
  elseif has_paused(self) and self.everywhere ~= #self.values and self.hub:silence() == 0
    and node.all_started() then
    self.hub:expect_answer()
  end
end

--- Returns the field `everywhere` of a message: the size of our set, if all nodes have that set.
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
---@return integer?
function watch.report(self, peer)
  local size = #self.values
  return self.everywhere == size and peer.confirmed == size and size or nil
end

--- Called for each message that a leaf receives. The hub reports only a set that this session of
--- the leaf has confirmed, so the two sets are equal if their sizes are. A down from another node
--- means that this other node has lost the hub, so the leaf watches the hub again.
---@param self hearsay.gossip.hub.Rounds
---@param peer table the link to the sender
---@param body table
function watch.on_message(self, peer, body)
  if peer == self.hub then
    self.hub_heard_at = peer.heard_at
    self.everywhere = body.everywhere and body.of == link.session() and body.everywhere or nil
  elseif not failover.is_later(self, peer) then
    self.everywhere = nil
  end
end

return watch
