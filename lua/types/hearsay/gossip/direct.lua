---@meta hearsay.gossip.direct
-- Written by `make docs`.

---Direct: the node that gets a value from a client sends it to all others at once.
---
---    local spread = gossip.start { policy = "direct", window = 0.1 }
---
---A message to a node carries the sender's new values, and confirms the receiver's values
---(hearsay.gossip.link). As long as both nodes have new values, confirmations cost no message of
---their own.
---
---Cost: n-1 messages a value, the minimum if a value does not wait for others. It
---arrives after one hop. With a window, the values that a node takes in it share their messages.
---When nodes fall silent, the first node collects their last confirmations (*receipts*) and hands
---them out. That takes a few messages a node, in place of n-1. If a receipt is lost, the sender
---asks, and gets its confirmation directly.
---
---A node may restart when only some nodes have its value. So after 15 s without a new value, each
---node compares its values with the next node's, for six messages. A node that gets a value
---in this way compares its values with all others.
---
---Survives loss, partitions and restarts: a value arrives within `retry` and a hop after they end.
---Nodes pass on the values of others only in a repair. So two nodes that cannot reach each other
---share nothing even if a third one reaches both, and some nodes lack a value while its node is
---down. Where that matters, hearsay.gossip.anti_entropy is a good backup.
---@class hearsay.gossip.direct
local direct = {}

---@class hearsay.gossip.direct.start.options
---@field window? number (default 0) seconds that a value waits for others to share its message
---@field retry? number (default 2) seconds until unconfirmed values are sent again; must exceed a few round trips

---Starts sending directly.
---@param options hearsay.gossip.direct.start.options
---@return hearsay.gossip.spread
function direct.start(options) end

---@class hearsay.gossip.direct.Direct
local a_direct = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_direct:add(value) end

return direct
