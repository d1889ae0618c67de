--- Version vectors, which count how many changes of each replica this node has seen.
--
--     local node = require "hearsay"
--     local version_vector = require "hearsay.clock.version_vector"
--
--     local vector = version_vector.new()
--
--     node.on("change", { version = "object" }, function(msg)
--       local order = vector:compare(msg.body.version) -- "before" if they have more than we have
--       vector:merge(msg.body.version)
--       vector:advance()
--       return { type = "change_ok", order = order, version = vector:state() }
--     end)
--
-- A vector has a count for each replica; a missing count is 0. One vector is before another if none
-- of its counts is greater and at least one is smaller. If each vector has a count that is greater
-- than the other's, they are concurrent: each side has a change that the other has not seen.
-- Lamport clocks cannot detect that.
--
-- The state of a vector is a JSON object that maps ids to counts. Merging takes the greater of two
-- counts, so it does no harm if a state arrives late or twice, and a later state makes up for a
-- lost one.
--
-- Source: D. S. Parker et al., Detection of Mutual Inconsistency in Distributed Systems, IEEE
-- Transactions on Software Engineering 9(3), 1983. `advance` and `get` are O(1), all other calls
-- O(replicas).
-- @module hearsay.clock.version_vector

local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local replica = require "hearsay.crdt.replica"
local table_use = require "hearsay.internal.table_use"

---@class hearsay.clock.version_vector.Vector
---@field counts table<string, integer>
local Vector = { __name = "hearsay.version_vector" }
Vector.__index = Vector

local version_vector = {}

-- The replica name that `advance` validated last. Repeated calls with the same name skip the
-- validation.
local checked_id

--- Makes a vector with all counts at 0.
---@return hearsay.clock.version_vector.Vector
function version_vector.new()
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

--- Checks that a value is a well-formed state of a vector.
---@param state any
---@param what? string (default "version vector") what the error message calls the value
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

---@param self hearsay.clock.version_vector.Vector
---@param id string
---@return integer
local function count_of(self, id)
  return self.counts[id] or 0
end

--- Increases the count of a replica. Only that replica itself may do so.
---@param id? string the replica's name. By default each vector is its own replica, and is named
---  as the objects of hearsay.crdt are
---@param by? integer (default 1) the amount to add, which must not be negative
---@return integer? # the new count; nil on an error, which changes nothing
---@return hearsay.errors.err? # abort if the count would not fit 64 bits
function Vector:advance(id, by)
  if id == nil and replica.is_in_node() then
    id = names.for_change(self, count_of, self.counts)
  elseif not by and id ~= checked_id then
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
    names.note_count(self, id, count + by)
    self.counts[id] = count + by
  end
  return count + by
end

--- Merges the state of another vector into this one, by taking the greater count for each replica.
---@param state table
---@return boolean? # whether any count has grown; nil on an error, which changes nothing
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
---@return boolean # whether any count in `a` is greater than the same replica's count in `b`
local function exceeds(a, b)
  for id, count in pairs(a) do
    if count > (b[id] or 0) then
      return true
    end
  end
  return false
end

--- Compares this vector with another.
---@param state table the state of the other vector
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

table_use.restrict(Vector)

return version_vector
