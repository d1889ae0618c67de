---@meta hearsay.gossip.push_pull
-- Written by `make docs`.

---Push-pull: once per window, each node exchanges values with one random neighbour.
---
---    local spread = gossip.start { policy = "push_pull", window = 0.5 }
---
---Random exchanges spread a value to all nodes without any tree or hub that could fail. The message
---`push_pull` carries the values that the neighbour has not confirmed, and `push_pull_reply`
---carries the neighbour's values back. Each pair of nodes has a link (hearsay.gossip.link), which
---resends a value until it is confirmed. A node does not know what its neighbour has learned from
---others, so each value travels between all pairs that meet. A pair compares its sets first only if
---it has many old values to exchange.
---
---Cost: 2n messages per window, however many values there are, even when nothing is new. A value
---reaches all nodes after about log2(n) + log2(log(n)) windows. At first, the pushes double the
---number of nodes that have it in each window. At the end, the pulls square the fraction that lacks
---it.
---
---The policy tolerates message loss, partitions, restarts, and nodes that can reach each other only
---through other nodes.
---@class hearsay.gossip.push_pull
local push_pull = {}

---@class hearsay.gossip.push_pull.start.options
---@field window? number (default 0.5) mean seconds between a node's pushes

---Starts the periodic exchanges.
---@param options hearsay.gossip.push_pull.start.options
---@return hearsay.gossip.spread
function push_pull.start(options) end

---@class hearsay.gossip.push_pull.PushPull
local a_push_pull = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_push_pull:add(value) end

return push_pull
