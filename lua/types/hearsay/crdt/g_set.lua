---@meta hearsay.crdt.g_set
-- Written by `make docs`.

---A set to which elements are added and never removed. hearsay.crdt describes what all types have
---in common.
---
---    local durable = require "hearsay.durable"
---    local g_set = require "hearsay.crdt.g_set"
---    local node = require "hearsay"
---
---    local tags = durable.keep("tags", g_set.new())
---    require("hearsay.crdt.gossip").start(tags)
---
---    node.on("tag", { tag = "any" }, function(msg)
---      tags:add(msg.body.tag)
---      return { type = "tag_ok", tags = tags:value() }
---    end)
---
---Elements are any JSON values; 1, 1.0 and "1" are different. Adding is O(1), merging is
---O(state), and `state` sorts: O(n log(n)).
---@class hearsay.crdt.g_set
local g_set = {}

---Makes an empty set.
---@return hearsay.crdt.g_set.GSet
function g_set.new() end

---@class hearsay.crdt.g_set.GSet
local a_g_set = {}

---Adds an element.
---@param element any
---@return boolean # whether it is new
function a_g_set:add(element) end

---Whether the set has an element.
---@param element any
---@return boolean
function a_g_set:has(element) end

---Returns the elements, in the order in which they arrived here.
---@return table # array
function a_g_set:value() end

---Returns the elements, in the order of their JSON texts.
---@return table # array
function a_g_set:state() end

---Adds the elements of another replica.
---@param state table an array
---@return boolean|nil # whether anything was new
---@return hearsay.errors.err|nil # malformed_request
function a_g_set:merge(state) end

---Calls a function for each new element, within 50 ms. hearsay.crdt says how callbacks run.
---@param fn fun(element:any)
function a_g_set:on_change(fn) end

return g_set
