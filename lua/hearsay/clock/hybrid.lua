--- Hybrid logical clocks: Lamport clocks that stay close to real time.
--
--     local hybrid = require "hearsay.clock.hybrid"
--     local node = require "hearsay"
--
--     local clock = hybrid.new { now = node.wall_time, max_drift = 0.5 }
--
--     node.on("event", { stamp = "array?" }, function(msg)
--       if msg.body.stamp then
--         local ok, err = clock:receive(msg.body.stamp)
--         if not ok then return nil, err end
--       end
--       return { type = "event_ok", stamp = clock:stamp() } -- [microseconds, counter, id]
--     end)
--
-- If one event could have caused another, its stamp is smaller, whatever the physical clocks show.
-- A stamp's microseconds are at least the time of this node's clock, and at most the time of the
-- fastest clock that the node has heard from. The counter orders the events within one microsecond,
-- and the events that happen while this node's clock is behind a stamp that it has seen.
--
-- The clock refuses a stamp that is too far ahead, because otherwise one wrong clock would drag all
-- the others forward. The order also holds for clocks without a common origin, such as node.now on
-- different nodes; set `max_drift` to math.huge for those.
--
-- Source: S. Kulkarni, M. Demirbas, D. Madappa, B. Avva, M. Leone, Logical Physical Clocks and
-- Consistent Snapshots in Globally Distributed Databases, OPODIS 2014. All calls are O(1).
-- @module hearsay.clock.hybrid

local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local replica = require "hearsay.crdt.replica"
local take_options = require "hearsay.take_options"

local LAST = 1 << 62 -- bounds a stamp's microseconds and counter, so neither can overflow

local OPTIONS = {
  now = { "function", needed = true },
  max_drift = { "number", default = 0.5, from = 0 },
}

---@class hearsay.clock.hybrid.new.options
---@field now fun(): number returns the physical time in seconds, which may go backwards
---@field max_drift? number (default 0.5) seconds by which a stamp may be ahead of the physical time

---@class hearsay.clock.hybrid.Hybrid
---@field now fun(): number
---@field max_drift number
---@field time integer
---@field counter integer
local Hybrid = { __name = "hearsay.hybrid" }
Hybrid.__index = Hybrid

local hybrid = {}

--- Makes a clock. Raises on invalid options.
---@param options hearsay.clock.hybrid.new.options
---@return hearsay.clock.hybrid.Hybrid
function hybrid.new(options)
  local self = setmetatable(take_options("hybrid.new", OPTIONS, options), Hybrid)
  self.time, self.counter = 0, 0
  return self
end

---@return integer # the physical clock in microseconds
function Hybrid:physical()
  return math.floor(self.now() * 1e6)
end

-- Advances the clock past both its own last stamp and the stamp (`time`, `counter`), and at least
-- to the physical time.
---@param physical integer
---@param time integer
---@param counter integer
function Hybrid:advance(physical, time, counter)
  local newest = math.max(self.time, physical, time)
  local ours = newest == self.time and self.counter or -1
  local theirs = newest == time and counter or -1
  self.time, self.counter = newest, math.max(ours, theirs) + 1
end

--- Returns a stamp for an event of this node, such as sending a message.
---@param id? string defaults to a name that is unique to this clock and this start of the node
---@return table # the array [microseconds, counter, id]
function Hybrid:stamp(id)
  if id == nil and replica.is_in_node() then
    id = names.reserved(self)
  end
  if type(id) ~= "string" then
    error("hybrid.stamp: expected a node's id, a string, got " .. type(id), 2)
  end
  self:advance(self:physical(), -1, -1)
  return json.array({ self.time, self.counter, id })
end

--- Advances the clock past a received stamp, so that all later stamps of this clock are greater.
---@param stamp any
---@return boolean? # true; nil on an error, which leaves the clock unchanged
---@return hearsay.errors.err? # malformed_request, or abort if the stamp is more than `max_drift`
---  ahead
function Hybrid:receive(stamp)
  local ok, err = hybrid.check(stamp)
  if not ok then
    expect.object(self, "receive")
    return nil, err
  end
  local physical = self:physical()
  if stamp[1] - physical > self.max_drift * 1e6 then
    return nil, errors.new("abort", ("hybrid: a stamp of %s is %.3f s ahead of the clock here, "
      .. "more than %g s"):format(stamp[3], (stamp[1] - physical) * 1e-6, self.max_drift))
  end
  self:advance(physical, stamp[1], stamp[2])
  return true
end

--- Checks that a value is a well-formed stamp.
---@param stamp any
---@return table? # the stamp
---@return hearsay.errors.err? # malformed_request
function hybrid.check(stamp)
  local is_stamp = type(stamp) == "table" and type(stamp[3]) == "string" and stamp[4] == nil
  for i = 1, 2 do
    is_stamp = is_stamp and math.type(stamp[i]) == "integer" and stamp[i] >= 0 and stamp[i] < LAST
  end
  if not is_stamp then
    return malformed("hybrid",
      "a stamp, [microseconds, a counter, a node's id] with integers from 0 below 2^62", stamp)
  end
  return stamp
end

--- Compares two stamps: by time, then by counter, then by id in byte order.
---@param a table a stamp
---@param b table a stamp
---@return integer # -1 if a is before b, 1 if it is after b, 0 if they are equal
function hybrid.compare(a, b)
  expect.that("hybrid.compare", type(a) == "table" and a[1], "a stamp", a)
  expect.that("hybrid.compare", type(b) == "table" and b[1], "a stamp", b)
  for i = 1, 3 do
    if a[i] ~= b[i] then
      return a[i] < b[i] and -1 or 1
    end
  end
  return 0
end

return hybrid
