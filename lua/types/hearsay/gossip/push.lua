---@meta hearsay.gossip.push
-- Written by `make docs`.

---Push: a node resends values to each neighbour until the neighbour confirms them.
---
---    local spread = gossip.start { policy = "push", topology = "grid" }
---
---A node has one request at a time under way to each neighbour, with the values that the neighbour
---lacks (hearsay.gossip.link). Values that come meanwhile share the next request.
---After a failure the node waits longer each time, up to `cap`. Without a cap it could be asleep
---for a long time when the network heals. The pauses are random, so neighbours do not retry in
---step.
---
---Cost: on a graph with e edges up to 4e messages a value, a request and its confirmation each way;
---fewer when values share requests. A value passes at most as many hops as the graph's diameter,
---and waits up to one round trip at a node with a request under way.
---
---Survives loss, partitions and restarts: afterwards a value crosses a link within `timeout`, `cap`
---and a hop.
---@class hearsay.gossip.push
local push = {}

---@class hearsay.gossip.push.start.options
---@field timeout? number (default 0.5) seconds until a request counts as lost; more if round trips take longer
---@field cap? number (default 2) longest pause after a failure, in seconds

---Starts pushing.
---@param options hearsay.gossip.push.start.options
---@return hearsay.gossip.spread
function push.start(options) end

---@class hearsay.gossip.push.Push
local a_push = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_push:add(value) end

return push
