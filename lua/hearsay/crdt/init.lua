--- Conflict-free replicated data types (CRDTs): data that each node changes on its own, and that is
-- equal everywhere once all nodes have heard of all changes.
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
-- A change is made by a *replica*. The library gives a node a new replica name at each start, such
-- as "n1@5c1e07a9b2d4", so a restart loses nothing that another node has heard of. Each replica
-- that changed an object leaves its name and one number in the state. Except in a map, you may pass
-- a replica name yourself, as the first argument. Such a name must be new after a restart, unless
-- hearsay.durable stores the object.
--
-- All objects of a node have the same name. So a merge of two that it has changed separately loses
-- changes. If you replace an object by a new one, merge the old state into it before you change it.
--
-- `on_change(fn)` calls a function after each change of the value, by this node or another. A merge
-- or a write that leaves the value as it was calls nothing, and one merge may bring several changes
-- as one. Callbacks run one at a time, in order, in a task of their own. They may wait, and may
-- change the object. An error in one is logged, and stops nothing. While more than 1,000 changes
-- or 1 MiB wait for a slow callback, further ones to the same key or element are joined.
--
-- `hearsay.crdt.gossip` sends the states. Messages may be lost, late or duplicated: merging is
-- associative, commutative and idempotent, and no merge undoes a change.
--
-- Source: M. Shapiro, N. Preguica, C. Baquero, M. Zawirski, A Comprehensive Study of Convergent and
-- Commutative Replicated Data Types, INRIA 7506, 2011.
-- @module hearsay.crdt

return {
  g_set = require "hearsay.crdt.g_set",
  g_counter = require "hearsay.crdt.g_counter",
  pn_counter = require "hearsay.crdt.pn_counter",
  lww_register = require "hearsay.crdt.lww_register",
  or_set = require "hearsay.crdt.or_set",
  map = require "hearsay.crdt.map",
}
