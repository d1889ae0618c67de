---@meta hearsay.membership
-- Written by `make docs`.

---Membership by HyParView: each node knows a few neighbours, and replaces those that fail.
---
---    local view = membership.start { active = 5 }
---    view:serve(gossip.start { policy = "batch" })
---
---In a large cluster, a node cannot afford to monitor all other nodes, but gossip needs a graph
---that stays connected when nodes fail. So each node keeps two partial views of the cluster. The
---*active view* holds its neighbours, and these links together form a random graph. The *passive
---view* holds other nodes that can replace a failed neighbour.
---
---A node joins through a contact, which sends the new node's id on random walks. The node at the
---end of each walk becomes a neighbour. Each node also *shuffles* periodically: it exchanges a
---sample of its views with the node at the end of a random walk, which keeps the passive views
---fresh. The messages are:
---
---    view_join      asks a contact to link to the sender and to start the walks
---    view_walk      carries the id of a joining node along a random walk
---    view_link      tells the receiver that the sender has made it a neighbour
---    view_ask       asks a node of the passive view for a link; a full node may refuse
---    view_drop      tells the receiver that it is no longer the sender's neighbour
---    view_alive     a heartbeat to a neighbour
---    view_back      asks a lost neighbour or a random node for a link, which it cannot refuse
---    view_shuffle   carries a sample of the sender's views along a random walk
---    view_shuffled  the reply from the end of that walk, with a sample of its passive view
---
---Invariants: neither view exceeds its size or contains the node itself, and no id is in both.
---Links are meant to be symmetric. If a lost message or a restart leaves a link one-sided, the next
---heartbeat over it is answered with `view_drop`.
---
---Cost: each node sends `active` heartbeats per `period`, and a shuffle takes about eight messages.
---A node's views hold `active + passive` ids, however large the cluster is. Joining takes log2(n)
---times `stagger` and a few round trips, so give a run that much `--warm-up`.
---
---The protocol tolerates message loss, partitions, restarts, and the crash of most nodes. A node
---detects a neighbour's failure after `timeout`.
---
---Source: Leitao, Pereira, Rodrigues, HyParView, 2007, whose view sizes are the defaults. We depart
---from the paper in three ways:
---
---- Neighbours send heartbeats, since there is no TCP connection whose loss would reveal a failure.
---- A request for a link is urgent (cannot be refused) when the active view is less than half full,
---  not only when it is empty, so that a few nodes that know only each other can rejoin.
---- Nodes keep contacting the neighbours that they lost, so the graph reconnects after a partition.
---@class hearsay.membership
local membership = {}

---@class hearsay.membership.start.options
---@field active? integer (default 5) size of the active view; with 2 the graph splits into rings
---@field passive? integer (default 30) size of the passive view
---@field period? number (default 1) seconds between heartbeats; must exceed a round trip
---@field timeout? number (default 3.5) seconds of silence after which a neighbour counts as failed
---@field shuffle? number (default 5) seconds between shuffles
---@field stagger? number (default 0.5) seconds between waves of joining nodes; each wave doubles the number of nodes that have joined

---Starts the protocol. Call it once, in the script's main part. `view.neighbours` is the active
---view and `view.passive` is the passive view. Both lists change in place, and a script must not
---modify them.
---@param options? hearsay.membership.start.options
---@return hearsay.membership.View
function membership.start(options) end

---@class hearsay.membership.View
local a_view = {}

---Registers a function that is called when a node becomes a neighbour or stops being one.
---@param fn fun(id: string, is_up: boolean) the listener, which must not wait
function a_view:on_change(fn) end

---Makes a gossip policy use the active view as its neighbours. This works with every policy except
---`hub` and `direct`.
---@param spread table the object that `gossip.start` returned
---@return table # `spread`
function a_view:serve(spread) end

return membership
