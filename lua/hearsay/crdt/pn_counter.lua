--- A counter that goes up and down. hearsay.crdt describes what all types have in common.
--
--     local durable = require "hearsay.durable"
--     local node = require "hearsay"
--     local pn_counter = require "hearsay.crdt.pn_counter"
--
--     local stock = durable.keep("stock", pn_counter.new())
--     require("hearsay.crdt.gossip").start(stock)
--
--     node.on("restock", { delta = "integer" }, function(msg)
--       stock:add(msg.body.delta)
--       return { type = "restock_ok", stock = stock:value() }
--     end)
--
-- It consists of two counters that only grow, one for what was added and one for what was taken
-- away. With a single count nobody could tell which of two values is the later one.
-- @module hearsay.crdt.pn_counter

local arguments = require "hearsay.crdt.arguments"
local changes = require "hearsay.crdt.changes"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local g_counter = require "hearsay.crdt.g_counter"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local registry = require "hearsay.durable.registry"
local table_use = require "hearsay.internal.table_use"

local PNCounter = { __name = "hearsay.pn_counter" }
PNCounter.__index = PNCounter

local pn_counter = {}

local CHANGES <const> = "hearsay.changes" -- the field of on_change

--- Makes a counter at 0.
-- @treturn pn_counter
function pn_counter.new()
  local counter = { plus = g_counter.new(), minus = g_counter.new() }
  return registry.note_new(setmetatable(counter, PNCounter))
end

-- The sum may wrap around, which does no harm, since it is only tested for equality.
local function count_of(self, id)
  return (self.plus.vector.counts[id] or 0) + (self.minus.vector.counts[id] or 0)
end

--- Counts up or down.
-- @tparam[opt] string replica only before init and in plain Lua
-- @tparam integer delta
-- @treturn[1] table a state with only this change, which is all that others need to merge
-- @treturn[2] nil
-- @treturn[2] err abort if all that was ever added, or taken away, would not fit 64 bits. Nothing
--   is changed
-- @raise error 12 (malformed-request) for any other delta. In a handler, that becomes the reply
function PNCounter:add(replica, delta)
  local id
  id, delta = arguments.name_and_delta("pn_counter.add", self, replica, delta)
  id = id or names.for_change(self, count_of, self.plus.vector.counts, self.minus.vector.counts)
  if delta == math.mininteger then -- it has no positive counterpart
    return nil, errors.new("abort", ("%d does not fit 64 bits"):format(delta))
  end
  registry.note_change(self)
  local old = self[CHANGES] and self:value()
  local part, size = self.plus, delta
  if delta < 0 then
    part, size = self.minus, -delta
  end
  names.note_count(self, id, count_of(self, id) + size)
  local change, err = part["hearsay.add"](part, id, size)
  if not change then
    return nil, err
  elseif self[CHANGES] then
    self[CHANGES]:report(self:value(), old)
  end
  return delta < 0 and { p = {}, n = change } or { p = change, n = {} }
end

--- Returns what was added minus what was taken away.
-- @treturn[1] integer
-- @treturn[2] nil
-- @treturn[2] err abort if either does not fit 64 bits
function PNCounter:value()
  local plus, err = self.plus:value()
  local minus, other_err = self.minus:value()
  if not plus or not minus then
    return nil, err or other_err
  end
  return plus - minus
end

--- Returns the counts of all replicas.
-- @treturn table `p` and `n`, each a table of replica to count
function PNCounter:state()
  return { p = self.plus:state(), n = self.minus:state() }
end

--- Adds the counts of another replica.
-- @tparam table state
-- @treturn[1] boolean whether anything was new
-- @treturn[2] nil
-- @treturn[2] err malformed_request; nothing is changed
function PNCounter:merge(state)
  registry.note_change(self)
  local is_state = g_counter.is_state
  if type(state) ~= "table" or not is_state(state.p) or not is_state(state.n) then
    expect.object(self, "merge")
    return malformed("pn_counter", "an object with p and n, the counts of replicas", state)
  end
  local old = self[CHANGES] and self:value()
  local is_up, is_down = self.plus:merge(state.p), self.minus:merge(state.n)
  if self[CHANGES] then
    self[CHANGES]:report(self:value(), old)
  end
  return is_up or is_down
end

--- Calls a function after each change of the value. hearsay.crdt says how callbacks run.
-- @tparam fun(value:integer,old:integer) fn
function PNCounter:on_change(fn)
  self[CHANGES] = changes.listen(self[CHANGES], fn, changes.new_and_old)
end

PNCounter["hearsay.keep"] = function(self)
  registry.keep(self.plus)
  registry.keep(self.minus)
end

-- Tells hearsay.durable how to store the counter.
PNCounter["hearsay.form"] = function(self, shelf)
  return require("hearsay.durable.state")(self, shelf)
end

table_use.restrict(PNCounter, { CHANGES })

return pn_counter
