---@meta hearsay.gossip.plumtree
-- Written by `make docs`.

---Plumtree: each node's values travel along a spanning tree, and announcements repair the trees.
---
---    local spread = gossip.start { policy = "plumtree", topology = "random:4" }
---
---Flooding is robust but sends many duplicates, and a tree sends none but breaks easily. Plumtree
---combines them. At first every link is *eager*: a node forwards each new value over it at once. A
---node that gets a duplicate *prunes* a link for all values from the same *root*, the node that got
---the value from a client. The remaining links form a tree. Once per window, nodes also announce
---their values' ids on all links. A node that still lacks an announced value after `timeout` asks
---for it, which *grafts* that link back into the tree.
---
---Cost, with e links among n nodes: n-1 messages per value, along the fastest paths. Until a root's
---tree has formed, each of its values costs 2e - (n - 1) messages, plus the prunes. There are up to
---2e announcements per window, and no messages when nothing is new.
---
---The policy tolerates message loss, partitions and restarts, as long as the neighbours form a
---connected graph. A lost value is delayed by about a window plus `timeout`. While messages are
---being lost, links are repeatedly grafted and pruned, and a value costs up to 2e messages. After a
---restart or a long outage, the links' repair compares the values instead of the ids. Values that
---arrive that way have no id, and are not sent along the trees.
---@class hearsay.gossip.plumtree
local plumtree = {}

---@class hearsay.gossip.plumtree.start.options
---@field window? number (default 1) mean seconds from one announcement on a link to the next
---@field timeout? number (default 0.5) seconds to wait for an announced value before asking for it
---@field retry? number (default 2) seconds until an unconfirmed announcement is repeated

---Starts Plumtree. Set `neighbours` to a sparse graph: if all nodes are neighbours, each tree is a
---star, and each node keeps a link to every other node.
---@param options hearsay.gossip.plumtree.start.options
---@return hearsay.gossip.spread
function plumtree.start(options) end

---@class hearsay.gossip.plumtree.Plumtree
local a_plumtree = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_plumtree:add(value) end

return plumtree
