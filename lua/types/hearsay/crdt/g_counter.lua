---@meta hearsay.crdt.g_counter
-- Written by `make docs`.

---A counter that only grows. hearsay.crdt describes what all types have in common.
---
---    local durable = require "hearsay.durable"
---    local g_counter = require "hearsay.crdt.g_counter"
---    local node = require "hearsay"
---
---    local visits = durable.keep("visits", g_counter.new())
---    require("hearsay.crdt.gossip").start(visits)
---
---    node.on("visit", function()
---      visits:add(1)
---      return { type = "visit_ok", visits = visits:value() }
---    end)
---
---Each replica has a count of its own, which no other replica changes. So the greater of two counts
---of a replica is the later one, and nothing is counted twice. The value is the sum.
---@class hearsay.crdt.g_counter
local g_counter = {}

---Makes a counter at 0.
---@return hearsay.crdt.g_counter.GCounter
function g_counter.new() end

---Whether something is the state of a counter.
---@param state any
---@return boolean
function g_counter.is_state(state) end

---@class hearsay.crdt.g_counter.GCounter
local a_g_counter = {}

---Counts up.
---
---Raises error 12 (malformed-request) for any other delta. In a handler, that becomes the reply
---@param replica? string only before init and in plain Lua
---@param delta integer from 0
---@return table|nil # a state with only this replica, which is all that others need to merge
---@return hearsay.errors.err|nil # abort if the sum would not fit 64 bits. Nothing is changed
---@overload fun(self: hearsay.crdt.g_counter.GCounter, delta: integer): table|nil, hearsay.errors.err|nil
function a_g_counter:add(replica, delta) end

---Returns the sum of all replicas.
---@return integer|nil
---@return hearsay.errors.err|nil # abort if the sum does not fit 64 bits. Replicas that could not hear of each other may have accepted too much
function a_g_counter:value() end

---Returns the counts of all replicas.
---@return table # replica to count
function a_g_counter:state() end

---Adds the counts of another replica.
---@param state table
---@return boolean|nil # whether anything was new
---@return hearsay.errors.err|nil # malformed_request; nothing is changed
function a_g_counter:merge(state) end

---Calls a function after each change of the value. hearsay.crdt says how callbacks run.
---@param fn fun(value:integer,old:integer)
function a_g_counter:on_change(fn) end

return g_counter
