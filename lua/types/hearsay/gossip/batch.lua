---@meta hearsay.gossip.batch
-- Written by `make docs`.

---Batch: once a window a node sends each neighbour all new values in one message.
---
---A message carries the new values and confirms what has arrived (hearsay.gossip.link).
---Each node has its own timer, with jitter, so nodes that start together do not send together.
---
---Cost: at most two messages a link and window, however many values there are, and none when
---nothing is new. On average a value waits half a window at each node that it passes. On a star it
---arrives within two windows and two hops; hearsay.gossip.hub keeps the timers in step, and needs
---one window.
---
---Survives loss, partitions and restarts, as long as the neighbours form a connected graph. A star
---depends on its hub.
---@class hearsay.gossip.batch
local batch = {}

---@class hearsay.gossip.batch.start.options
---@field window? number (default 0.5) mean seconds from one message on a link to the next
---@field jitter? number (default 0.1) the random part of each window, either way; less than 1
---@field retry? number (default 1) seconds until unconfirmed values are sent again; must exceed a round trip and a window

---Starts sending batches.
---@param options hearsay.gossip.batch.start.options
---@return hearsay.gossip.spread
function batch.start(options) end

---@class hearsay.gossip.batch.Batch
local a_batch = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_batch:add(value) end

return batch
