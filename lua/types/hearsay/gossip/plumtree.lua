---@meta hearsay.gossip.plumtree
-- Written by `make docs`.

---Plumtree: the values of each node travel along a tree, and announcements repair the trees.
---
---At first every link is *eager*: a node passes each new value on at once. A node that gets a value
---twice *prunes* that link for values from the same first node, which leaves a tree. Once a window
---nodes announce the ids of their values on all links (*ihave*), until they are confirmed
---(hearsay.gossip.link). A node that still lacks an announced value after `timeout` asks for it
---(*graft*), which makes that link eager again.
---
---Cost, with e links among n nodes: n-1 messages a value, along the fastest paths. A node's first
---values cost 2e - (n - 1) each, and the prunes. There are up to 2e announcements a window, and no
---messages when nothing is new.
---
---Survives loss, partitions and restarts, as long as the neighbours form a connected graph. A lost
---value arrives about a window and the timeout later. While messages are lost, links are grafted
---and pruned again, and a value costs up to 2e. After a restart or a long outage the links compare
---the values themselves, and those that they bring get no ids.
---
---Source: Leitao, Pereira, Rodrigues, Epidemic Broadcast Trees, 2007. The paper announces an id
---once, on pruned links, and relies on a membership service to report failed links. Here ids are
---announced on all links until they are confirmed. The paper has one tree for all values. Values
---from several nodes prune it in several places at once, and it falls apart; so here each node has
---its own. There is no optimization by hop counts: the first copy to arrive chooses the tree.
---@class hearsay.gossip.plumtree
local plumtree = {}

---@class hearsay.gossip.plumtree.start.options
---@field window? number (default 1) mean seconds from one announcement on a link to the next
---@field timeout? number (default 0.5) seconds that a value may take after its announcement
---@field retry? number (default 2) seconds until an unconfirmed announcement is repeated

---Starts the trees. Set `neighbours` to a sparse graph: if all nodes are neighbours, each tree is
---a star, and each node has a link to all others.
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
