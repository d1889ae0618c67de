---@meta hearsay.clock.version_vector
-- Written by `make docs`.

---Version vectors: how many changes of each replica this node knows.
---
---    local vector = version_vector.new()
---
---    vector:advance()                           -- something changed here
---    vector:compare(msg.body.version)           -- "before" if they have more than we have
---    vector:merge(msg.body.version)
---
---A vector has a count for each replica; a missing count is 0. One vector is before another if no
---count is greater and some are smaller. If each has a greater count, they are concurrent: each
---side has a change that the other does not know. Lamport clocks cannot detect that.
---
---The state of a vector is an object of ids and counts. Merging takes the greater of two counts, so
---states may be lost, late or duplicated.
---
---Source: D. S. Parker et al., Detection of Mutual Inconsistency in Distributed Systems, IEEE
---Transactions on Software Engineering 9(3), 1983. `advance` and `get` are O(1), all other calls
---O(replicas).
---@class hearsay.clock.version_vector
local version_vector = {}

---Makes a vector with all counts at 0.
---@param ... nil it starts empty; give a first state to `merge`
---@return hearsay.clock.version_vector.Vector
function version_vector.new(...) end

---Checks that something is the state of a vector.
---@param state any
---@param what? string (default "version vector") its name in the error
---@return table? # the state
---@return hearsay.errors.err? # malformed_request
function version_vector.check(state, what) end

---@class hearsay.clock.version_vector.Vector
local a_vector = {}

---Returns the count of a replica.
---@param id string
---@return integer
function a_vector:get(id) end

---Raises the count of a replica. Only that replica may do so.
---@param id? string by default a name that is new at each start, since a restart forgets the count
---@param by? integer (default 1) from 0
---@return integer? # the new count; or nil, and nothing is changed
---@return hearsay.errors.err? # abort if the count would not fit 64 bits
function a_vector:advance(id, by) end

---Adds the counts of another vector.
---@param state table
---@return boolean? # whether anything was new; or nil, and nothing is changed
---@return hearsay.errors.err? # malformed_request
function a_vector:merge(state) end

---Compares this vector with another.
---@param state table of the other vector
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
