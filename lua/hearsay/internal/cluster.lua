--- The library's own lists of the cluster's nodes, which `init` sets. A script gets other tables as
--- `node.ids` and `node.peers`, so it may shuffle or shorten those without harm to the library.

---@class hearsay.internal.cluster
---@field ids string[] the ids of all nodes, in the same order on each node; nil before init
---@field peers string[] the ids of the other nodes, in that order; nil before init
local cluster = {}

return cluster
