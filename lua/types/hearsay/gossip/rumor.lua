---@meta hearsay.gossip.rumor
-- Written by `make docs`.

---Rumor mongering: a node pushes a new value to random neighbours until it loses interest.
---
---    local spread = gossip.start { policy = "rumor", k = 5 }
---    gossip.start { policy = "anti_entropy", window = 5, values = spread.values } -- for the rest
---
---This spreads a value quickly without any state about the neighbours. Once per `period`, a node
---sends the value to one neighbour in a `rumor` message. The reply, `rumor_ok`, says whether the
---neighbour already knew it, in which case the push was *useless*. With `counter`, the node stops
---after `k` useless pushes in a row. Otherwise it stops after each useless push with probability
---1/`k`. Without `feedback` there are no replies, and every push counts as useless.
---
---Cost: a node sends each value about k + 1 times, however large the cluster is. With m pushes per
---node, a fraction e^-m of the nodes never gets the value.
---
---The policy does not guarantee delivery, even without faults. Add anti-entropy if every node must
---get every value. It tolerates some message loss: a push without a reply counts as useless, but
---the pushes of other nodes make up for it.
---@class hearsay.gossip.rumor
local rumor = {}

---@class hearsay.gossip.rumor.start.options
---@field k? number (default 3) a node stops after this many useless pushes; if `counter` is false, this is only the average
---@field period? number (default 1) seconds between pushes; must exceed a round trip
---@field feedback? boolean (default true) whether the receiver replies to say if it already knew the value
---@field counter? boolean (default true) if true, a node stops after `k` useless pushes in a row; if false, it stops with probability 1/`k` after each useless push
---@field grace? number (default 0) seconds after a value first arrives during which further copies still count as useful

---Starts rumor mongering.
---@param options hearsay.gossip.rumor.start.options
---@return hearsay.gossip.rumor.Rumor
function rumor.start(options) end

---@class hearsay.gossip.rumor.Rumor
local a_rumor = {}

---Adds a value, and starts pushing it to neighbours if it is new.
---@param value any JSON
---@return boolean # whether it is new
function a_rumor:add(value) end

return rumor
