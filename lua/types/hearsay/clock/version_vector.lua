---@meta hearsay.clock.version_vector
-- Written by `make docs`.

---Version vectors, which count how many changes of each replica this node has seen.
---
---    local node = require "hearsay"
---    local version_vector = require "hearsay.clock.version_vector"
---
---    local vector = version_vector.new()
---
---    node.on("change", { version = "object" }, function(msg)
---      local order = vector:compare(msg.body.version) -- "before" if they have more than we have
---      vector:merge(msg.body.version)
---      vector:advance()
---      return { type = "change_ok", order = order, version = vector:state() }
---    end)
---
---A vector has a count for each replica; a missing count is 0. One vector is before another if none
---of its counts is greater and at least one is smaller. If each vector has a count that is greater
---than the other's, they are concurrent: each side has a change that the other has not seen.
---Lamport clocks cannot detect that.
---
---The state of a vector is a JSON object that maps ids to counts. Merging takes the greater of two
---counts, so it does no harm if a state arrives late or twice, and a later state makes up for a
---lost one.
---
---Source: D. S. Parker et al., Detection of Mutual Inconsistency in Distributed Systems, IEEE
---Transactions on Software Engineering 9(3), 1983. `advance` and `get` are O(1), all other calls
---O(replicas).
---@class hearsay.clock.version_vector
local version_vector = {}

---Makes a vector with all counts at 0.
---@return hearsay.clock.version_vector.Vector
function version_vector.new() end

---Checks that a value is a well-formed state of a vector.
---@param state any
---@param what? string (default "version vector") what the error message calls the value
---@return table? # the state
---@return hearsay.errors.err? # malformed_request
function version_vector.check(state, what) end

---@class hearsay.clock.version_vector.Vector
local a_vector = {}

---Returns the count of a replica.
---@param id string
---@return integer
function a_vector:get(id) end

---Increases the count of a replica. Only that replica itself may do so.
---@param id? string the replica's name. By default each vector is its own replica, and is named as the objects of hearsay.crdt are
---@param by? integer (default 1) the amount to add, which must not be negative
---@return integer? # the new count; nil on an error, which changes nothing
---@return hearsay.errors.err? # abort if the count would not fit 64 bits
function a_vector:advance(id, by) end

---Merges the state of another vector into this one, by taking the greater count for each replica.
---@param state table
---@return boolean? # whether any count has grown; nil on an error, which changes nothing
---@return hearsay.errors.err? # malformed_request
function a_vector:merge(state) end

---Compares this vector with another.
---@param state table the state of the other vector
---@return string? # "before", "after", "equal" or "concurrent"
---@return hearsay.errors.err? # malformed_request
function a_vector:compare(state) end

---Returns the counts above 0, in no fixed order.
---@return integer[]
function a_vector:values() end

---Returns a copy of the counts above 0, for a message's body.
---@return table<string, integer>
function a_vector:state() end

return version_vector
