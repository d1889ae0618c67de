---@meta hearsay.gossip.rumor
-- Written by `make docs`.

---Rumor mongering: a node tells a new value to random neighbours until it loses interest.
---
---Once a `period` it pushes the value to one neighbour, which answers whether it knew it. With
---`counter` the node stops after `k` useless pushes in a row; otherwise after each useless one with
---a chance of 1 in `k`. Without `feedback` there are no answers, and every push counts as useless.
---
---Cost: a node sends a value about k + 1 times, however large the cluster is. With m pushes a node,
---a share of e^-m of the nodes never gets it.
---
---Survives loss: a push without an answer counts as useless, but others make up for it. Promises
---nothing, even without faults. Add anti-entropy if every node must get every value.
---
---Source: Demers et al., Epidemic Algorithms for Replicated Database Maintenance, 1987, section
---1.4. Their sites work in common cycles, in which two pushes to one new site are both useful.
---`grace` does the same here.
---@class hearsay.gossip.rumor
local rumor = {}

---@class hearsay.gossip.rumor.start.options
---@field k? number (default 3) how soon a node loses interest
---@field period? number (default 1) seconds between pushes; must exceed a round trip
---@field feedback? boolean (default true) the receiver answers whether it knew the value
---@field counter? boolean (default true) count useless pushes; false: toss a coin
---@field grace? number (default 0) seconds after a value's first copy in which others are useful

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
