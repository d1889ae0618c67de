--- Conflict-free replicated data types (CRDTs): data that each node changes on its own, and that is
-- equal everywhere once all nodes have heard of all changes.
--
--     local durable = require "hearsay.durable"
--     local g_counter = require "hearsay.crdt.g_counter"
--     local node = require "hearsay"
--
--     local likes = durable.keep("likes", g_counter.new()) -- stores it
--     require("hearsay.crdt.gossip").start(likes)          -- shares it
--
--     node.on("like", function()
--       likes:add(1)
--       return { type = "like_ok" }
--     end)
--
-- The types are:
--
--     g_set         a set to which elements are added; nothing is removed
--     g_counter     counts up; one number for each replica
--     pn_counter    counts up and down; two g_counters
--     lww_register  one value; the last write wins
--     or_set        a set with add and remove; an add wins over a concurrent remove
--     map           keys with values, counters or sets; entries can be removed, and can expire
--
-- Each type is a module of this folder with `new()`. Its objects have `value()`, functions that
-- change them, and these two, with which nodes share them:
--
--   - `state()` returns everything, for a message's body. Equal objects have equal states
--   - `merge(state)` adds the state of another replica, and returns whether that changed anything.
--     It returns nil and a malformed_request error if the state has the wrong form
--
-- An object keeps copies of the values and states that it gets, and returns copies. So you may
-- change or reuse any of these tables afterwards.
--
-- A change is made by a *replica*. Each object is its own replica, with a name such as
-- "n1@5c1e07a9b2d4" that is new at each start of the node. So a restart loses nothing that another
-- node has heard of, and two objects of one node can be merged. Before init and in plain Lua there
-- is no such name, so a change takes one as its first argument, as in `set:add("a", "milk")`. No
-- other object may use that name, and it must be new after a restart, unless hearsay.durable stores
-- the object. After init, a change takes no name.
--
-- The state of a counter, an or_set or a map has a name and a number for each replica that has
-- changed it, so each new object can make the state larger. Therefore call `total:add(n)` for each
-- request, instead of changing a new counter and merging that into `total`.
--
-- You can still load a state into a new object, change it, and store it again, also in the retries
-- of `kv:update`. If a new object has merged all changes of an earlier object of this node, it
-- takes over that object's name, so the state does not grow. Only your own retry of a failed cas
-- adds a name.
--
-- `on_change(fn)` calls a function after each change of the value, by this node or another. A merge
-- or a write that leaves the value as it was calls nothing, and one merge may bring several changes
-- as one. Callbacks run one at a time, in order, in a task of their own. They may wait, and may
-- change the object. An error in one is logged, and stops nothing. While more than 1,000 changes
-- or 1 MiB wait for a slow callback, further ones to the same key or element are joined.
--
-- `hearsay.crdt.gossip` sends the states. Messages may be lost, late or duplicated: merging is
-- associative, commutative and idempotent, and no merge undoes a change.
-- @module hearsay.crdt

-- Source: M. Shapiro, N. Preguica, C. Baquero, M. Zawirski, A Comprehensive Study of Convergent and
-- Commutative Replicated Data Types, INRIA 7506, 2011.

return {
  g_set = require "hearsay.crdt.g_set",
  g_counter = require "hearsay.crdt.g_counter",
  pn_counter = require "hearsay.crdt.pn_counter",
  lww_register = require "hearsay.crdt.lww_register",
  or_set = require "hearsay.crdt.or_set",
  map = require "hearsay.crdt.map",
}
