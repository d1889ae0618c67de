--- Version vectors: how many changes of each replica this node knows.
--
--     local vector = version_vector.new()
--
--     vector:advance()                           -- something changed here
--     vector:compare(msg.body.version)           -- "before" if they have more than we have
--     vector:merge(msg.body.version)
--
-- A vector has a count for each replica; a missing count is 0. One vector is before another if no
-- count is greater and some are smaller. If each has a greater count, they are concurrent: each
-- side has a change that the other does not know. Lamport clocks cannot detect that.
--
-- The state of a vector is an object of ids and counts. Merging takes the greater of two counts, so
-- states may be lost, late or duplicated.
--
-- Source: D. S. Parker et al., Detection of Mutual Inconsistency in Distributed Systems, IEEE
-- Transactions on Software Engineering 9(3), 1983. `advance` and `get` are O(1), all other calls
-- O(replicas).
-- @module hearsay.clock.version_vector

local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local replica = require "hearsay.crdt.replica"

---@class hearsay.clock.version_vector.Vector
---@field counts table<string, integer>
local Vector = { __name = "hearsay.version_vector" }
Vector.__index = Vector

local version_vector = {}

local checked_id -- the last name that was checked, so that further calls with it cost nothing

--- Makes a vector with all counts at 0.
---@param ... nil it starts empty; give a first state to `merge`
---@return hearsay.clock.version_vector.Vector
function version_vector.new(...)
  expect.nothing("version_vector.new", version_vector, ...)
  return setmetatable({ counts = {} }, Vector)
end

---@param state any
---@return boolean
local function is_state(state)
  if type(state) ~= "table" or json.is_array(state) then
    return false
  end
  for id, count in pairs(state) do
    if type(id) ~= "string" or math.type(count) ~= "integer" or count < 0 then
      return false
    end
  end
  return true
end

--- Checks that something is the state of a vector.
---@param state any
---@param what? string (default "version vector") its name in the error
---@return table? # the state
---@return hearsay.errors.err? # malformed_request
function version_vector.check(state, what)
  if not is_state(state) then
    return malformed(what or "version vector", "an object of replica ids to integers from 0", state)
  end
  return state
end

--- Returns the count of a replica.
---@param id string
---@return integer
function Vector:get(id)
  expect.that("vector:get", type(id) == "string", "a replica's id, a string", id)
  return self.counts[id] or 0
end

--- Raises the count of a replica. Only that replica may do so.
---@param id? string by default a name that is new at each start, since a restart forgets the count
---@param by? integer (default 1) from 0
---@return integer? # the new count; or nil, and nothing is changed
---@return hearsay.errors.err? # abort if the count would not fit 64 bits
function Vector:advance(id, by)
  id = id or replica.or_life(id)
  if not by and id ~= checked_id then
    checked_id = id
    replica.check_name("version_vector:advance", id,
      "no argument, since counts under node.id can repeat after a restart")
  end
  by = by or 1
  if type(id) ~= "string" or math.type(by) ~= "integer" or by < 0 then
    error("version_vector.advance: expected a replica's id, a string, and an integer from 0", 2)
  end
  local count = self.counts[id] or 0
  if count > math.maxinteger - by then
    return nil, errors.new("abort", ("%d and %d of %s do not fit 64 bits"):format(count, by, id))
  end
  if by > 0 then
    self.counts[id] = count + by
  end
  return count + by
end

--- Adds the counts of another vector.
---@param state table
---@return boolean? # whether anything was new; or nil, and nothing is changed
---@return hearsay.errors.err? # malformed_request
function Vector:merge(state)
  local ok, err = version_vector.check(state)
  if not ok then
    expect.object(self, "merge")
    return nil, err
  end
  local is_changed = false
  for id, count in pairs(state) do
    if count > self:get(id) then
      self.counts[id], is_changed = count, true
    end
  end
  return is_changed
end

---@param a table<string, integer>
---@param b table<string, integer>
---@return boolean # whether a count of a is greater than that of b
local function exceeds(a, b)
  for id, count in pairs(a) do
    if count > (b[id] or 0) then
      return true
    end
  end
  return false
end

--- Compares this vector with another.
---@param state table of the other vector
---@return string? # "before", "after", "equal" or "concurrent"
---@return hearsay.errors.err? # malformed_request
function Vector:compare(state)
  local ok, err = version_vector.check(state)
  if not ok then
    expect.object(self, "compare")
    return nil, err
  end
  local has_more, has_less = exceeds(self.counts, state), exceeds(state, self.counts)
  if has_more then
    return has_less and "concurrent" or "after"
  end
  return has_less and "before" or "equal"
end

--- Returns the counts above 0, in no fixed order.
---@return integer[]
function Vector:values()
  local list = {}
  for _, count in pairs(self.counts) do
    list[#list + 1] = count
  end
  return list
end

--- Returns a copy of the counts above 0, for a message's body.
---@return table<string, integer>
function Vector:state()
  local state = {}
  for id, count in pairs(self.counts) do
    state[id] = count
  end
  return state
end

return version_vector
