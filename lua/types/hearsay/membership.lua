---@meta hearsay.membership
-- Written by `make docs`.

---Membership by HyParView: each node knows a few neighbours, and replaces those that fail.
---
---    local gossip = require "hearsay.gossip"
---    local membership = require "hearsay.membership"
---    local node = require "hearsay"
---
---    local view = membership.start { active = 5 }
---    view:serve(gossip.start { policy = "batch" })
---
---    node.on("view", function() return { type = "view_ok", ids = view.neighbours } end)
---
---In a large cluster, a node cannot afford to monitor all other nodes, but gossip needs a graph
---that stays connected when nodes fail. So each node keeps two partial views of the cluster. The
---*active view* holds its neighbours, and these links together form a random graph. The *passive
---view* holds other nodes that can replace a failed neighbour.
---
---Cost: each node sends `active` heartbeats per `period`, and a shuffle takes about eight messages.
---A node's views hold `active + passive` ids, however large the cluster is. Joining takes log2(n)
---times `stagger` and a few round trips, so give a run that much `--warm-up`.
---
---The protocol tolerates message loss, partitions, restarts, and the crash of most nodes. A node
---detects a neighbour's failure after `timeout`.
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
