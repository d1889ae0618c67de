---@meta hearsay.gossip.push_pull
-- Written by `make docs`.

---Push-pull: once a window each node sends a random other node all values that it has not
---confirmed. The reply brings the values of that node.
---
---Each pair of nodes has a link (hearsay.gossip.link). A pair does not know what others told it, so
---each value travels between all pairs that meet. Only a pair that is far apart compares its sets.
---
---Cost: 2n messages a window, however many values there are, also when nothing is new. A value
---reaches everybody after about log2(n) + log2(log(n)) windows. At first each push doubles the
---number of nodes that have it; at the end each pull squares the fraction that lacks it.
---
---Survives loss, partitions, restarts, and nodes that reach each other only through others.
---
---Source: Karp et al., Randomized Rumor Spreading, 2000.
---@class hearsay.gossip.push_pull
local push_pull = {}

---@class hearsay.gossip.push_pull.start.options
---@field window? number (default 0.5) mean seconds from one push of a node to its next

---Starts exchanging.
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
