---@meta hearsay.gossip.anti_entropy
-- Written by `make docs`.

---Anti-entropy: once a window each node compares its values with those of a random other node, and
---afterwards both have the values of either.
---
---    local spread = gossip.start { policy = "anti_entropy", window = 0.5 }
---
---A repair costs the missing values, and about 100 bytes for each.
---
---Cost: n to 3n messages a window for up to a few thousand small values, and n when nothing is new.
---A value reaches everybody after about log2(n) + log2(log(n)) windows; that is an expectation, not
---a bound.
---
---Survives loss, partitions, restarts, and nodes that reach each other only through others. Only
---values that no living node has are lost. So it is a good backup for another policy:
---
---    local spread = gossip.start { policy = "direct" }
---    gossip.start { policy = "anti_entropy", window = 3, values = spread.values }
---@class hearsay.gossip.anti_entropy
local anti_entropy = {}

---@class hearsay.gossip.anti_entropy.start.options
---@field window? number (default 0.5) mean seconds from one comparison that a node begins to the next
---@field values? hearsay.seen.seen the set to share, such as that of another policy

---Starts comparing.
---@param options hearsay.gossip.anti_entropy.start.options
---@return hearsay.gossip.spread
function anti_entropy.start(options) end

---@class hearsay.gossip.anti_entropy.AntiEntropy
local a_anti_entropy = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_anti_entropy:add(value) end

return anti_entropy
