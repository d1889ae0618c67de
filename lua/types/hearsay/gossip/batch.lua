---@meta hearsay.gossip.batch
-- Written by `make docs`.

---Batch: once per window, a node sends each neighbour all new values in one message.
---
---    local spread = gossip.start { policy = "batch", topology = "star", window = 0.5 }
---
---Sending each value at once costs a message per value and link. Batching trades delay for fewer
---messages. The policy's only message, `batch`, carries the new values and acknowledges those that
---have arrived. A link (hearsay.gossip.link) resends each value until the neighbour has confirmed
---it. Each node has its own timer, with jitter, so nodes that start together do not send together.
---
---Cost: at most two messages per link and window, however many values there are, and none when
---nothing is new. On average, a value waits half a window at each node on its path. On a star it
---arrives within two windows and two hops. hearsay.gossip.hub needs only one window, because it
---synchronizes the timers.
---
---The policy tolerates message loss, partitions and restarts, as long as the neighbours form a
---connected graph. In a star, the centre is a single point of failure.
---@class hearsay.gossip.batch
local batch = {}

---@class hearsay.gossip.batch.start.options
---@field window? number (default 0.5) mean seconds from one message on a link to the next
---@field jitter? number (default 0.1) the fraction by which each window varies at random, in either direction; less than 1
---@field retry? number (default 1) seconds until unconfirmed values are sent again; must exceed a round trip plus a window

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
