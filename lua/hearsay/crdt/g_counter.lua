--- A counter that only grows. hearsay.crdt describes what all types have in common.
--
--     local durable = require "hearsay.durable"
--     local g_counter = require "hearsay.crdt.g_counter"
--     local node = require "hearsay"
--
--     local visits = durable.keep("visits", g_counter.new())
--     require("hearsay.crdt.gossip").start(visits)
--
--     node.on("visit", function()
--       visits:add(1)
--       return { type = "visit_ok", visits = visits:value() }
--     end)
--
-- Each replica has a count of its own, which no other replica changes. So the greater of two counts
-- of a replica is the later one, and nothing is counted twice. The value is the sum.
-- @module hearsay.crdt.g_counter

local arguments = require "hearsay.crdt.arguments"
local changes = require "hearsay.crdt.changes"
local codes = require "hearsay.codes"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local registry = require "hearsay.durable.registry"
local table_use = require "hearsay.internal.table_use"
local undo = require "hearsay.internal.undo"
local version_vector = require "hearsay.clock.version_vector"

local GCounter = { __name = "hearsay.g_counter" }
GCounter.__index = GCounter

local g_counter = {}

local CHANGES <const> = "hearsay.changes" -- the field of on_change
local MAX <const> = 0x7fffffffffffffff

-- The value of each counter, if it is known, so that `add` need not sum all replicas.
local sums = setmetatable({}, { __mode = "k" })

--- Makes a counter at 0.
-- @treturn g_counter
function g_counter.new()
  return registry.note_new(setmetatable({ vector = version_vector.new() }, GCounter))
end

local function count_of(self, id)
  return self.vector.counts[id] or 0
end

-- The name's latest count (hearsay.crdt.names) stays, so the next add takes a reserved name.
local function take_back(self, id, count)
  self.vector.counts[id], sums[self] = count, nil
end

local function add(self, id, delta)
  local value, err = sums[self], nil
  if not value then
    value, err = self:value()
  end
  if not value then
    return nil, err
  elseif value > MAX - delta then
    return nil, errors.new("abort", ("%d and %d do not fit 64 bits"):format(value, delta))
  end
  local counts = self.vector.counts -- vector:advance would repeat the checks
  local count = (counts[id] or 0) + delta
  if delta > 0 then
    names.note_count(self, id, count)
    undo.note(take_back, self, id, counts[id])
    counts[id] = count
    sums[self] = value + delta -- `value` has made this entry, so this needs no memory
  end
  if self[CHANGES] then
    self[CHANGES]:report(value + delta, value)
  end
  return { [id] = count }
end

GCounter["hearsay.add"] = add -- for pn_counter, which checks the arguments itself

--- Counts up.
-- @tparam[opt] string replica only before init and in plain Lua
-- @tparam integer delta from 0
-- @treturn[1] table a state with only this replica, which is all that others need to merge
-- @treturn[2] nil
-- @treturn[2] err abort if the sum would not fit 64 bits. Nothing is changed
-- @raise error 12 (malformed-request) for any other delta. In a handler, that becomes the reply
function GCounter:add(replica, delta)
  local id
  id, delta = arguments.name_and_delta("g_counter.add", self, replica, delta)
  if delta < 0 then
    codes.refuse(select(2, malformed("add", "a delta from 0", delta)))
  end
  id = id or names.for_change(self, count_of, self.vector.counts)
  registry.note_change(self)
  return add(self, id, delta)
end

--- Returns the sum of all replicas.
-- @treturn[1] integer
-- @treturn[2] nil
-- @treturn[2] err abort if the sum does not fit 64 bits. Replicas that could not hear of each other
--   may have accepted too much
function GCounter:value()
  local sum = sums[self]
  if sum then
    return sum
  end
  sum = 0
  for _, count in next, self.vector.counts do
    if count > MAX - sum then
      return nil, errors.new("abort", "the sum of all replicas does not fit 64 bits")
    end
    sum = sum + count
  end
  sums[self] = sum
  return sum
end

--- Returns the counts of all replicas.
-- @treturn table replica to count
function GCounter:state()
  return self.vector:state()
end

--- Whether something is the state of a counter.
-- @param state
-- @treturn boolean
function g_counter.is_state(state)
  return version_vector.check(state) ~= nil
end

--- Adds the counts of another replica.
-- @tparam table state
-- @treturn[1] boolean whether anything was new
-- @treturn[2] nil
-- @treturn[2] err malformed_request; nothing is changed
function GCounter:merge(state)
  local _, needs_notes = registry.note_change(self)
  if state == nil then
    expect.object(self, "merge")
  elseif needs_notes and type(state) == "table" then
    for id in pairs(state) do
      undo.note(take_back, self, id, self.vector.counts[id])
    end
  end
  local old = self[CHANGES] and self:value()
  sums[self] = nil
  local is_changed = self.vector:merge(state)
  if is_changed == nil then
    return version_vector.check(state, "g_counter") -- the same error, with this type's name
  elseif self[CHANGES] then
    self[CHANGES]:report(self:value(), old)
  end
  return is_changed
end

--- Calls a function after each change of the value. hearsay.crdt says how callbacks run.
-- @tparam fun(value:integer,old:integer) fn
function GCounter:on_change(fn)
  self[CHANGES] = changes.listen(self[CHANGES], fn, changes.new_and_old)
end

-- Tells hearsay.durable how to store the counter.
GCounter["hearsay.form"] = function(self, shelf)
  return require("hearsay.durable.state")(self, shelf)
end

table_use.restrict(GCounter, { CHANGES })

return g_counter
