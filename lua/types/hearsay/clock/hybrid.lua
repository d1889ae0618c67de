---@meta hearsay.clock.hybrid
-- Written by `make docs`.

---Hybrid logical clocks: Lamport clocks that stay close to real time.
---
---    local hybrid = require "hearsay.clock.hybrid"
---    local node = require "hearsay"
---
---    local clock = hybrid.new { now = node.wall_time, max_drift = 0.5 }
---
---    node.on("event", { stamp = "array?" }, function(msg)
---      if msg.body.stamp then
---        local ok, err = clock:receive(msg.body.stamp)
---        if not ok then return nil, err end
---      end
---      return { type = "event_ok", stamp = clock:stamp() } -- [microseconds, counter, id]
---    end)
---
---If one event could have caused another, its stamp is smaller, whatever the physical clocks show.
---A stamp's microseconds are at least the time of this node's clock, and at most the time of the
---fastest clock that the node has heard from. The counter orders the events within one microsecond,
---and the events that happen while this node's clock is behind a stamp that it has seen.
---
---The clock refuses a stamp that is too far ahead, because otherwise one wrong clock would drag all
---the others forward. The order also holds for clocks without a common origin, such as node.now on
---different nodes; set `max_drift` to math.huge for those.
---
---Source: S. Kulkarni, M. Demirbas, D. Madappa, B. Avva, M. Leone, Logical Physical Clocks and
---Consistent Snapshots in Globally Distributed Databases, OPODIS 2014. All calls are O(1).
---@class hearsay.clock.hybrid
local hybrid = {}

---@class hearsay.clock.hybrid.new.options
---@field now fun(): number returns the physical time in seconds, which may go backwards
---@field max_drift? number (default 0.5) seconds by which a stamp may be ahead of the physical time

---Makes a clock. Raises on invalid options.
---@param options hearsay.clock.hybrid.new.options
---@return hearsay.clock.hybrid.Hybrid
function hybrid.new(options) end

---Checks that a value is a well-formed stamp.
---@param stamp any
---@return table? # the stamp
---@return hearsay.errors.err? # malformed_request
function hybrid.check(stamp) end

---Compares two stamps: by time, then by counter, then by id in byte order.
---@param a table a stamp
---@param b table a stamp
---@return integer # -1 if a is before b, 1 if it is after b, 0 if they are equal
function hybrid.compare(a, b) end

---@class hearsay.clock.hybrid.Hybrid
local a_hybrid = {}

---Returns a stamp for an event of this node, such as sending a message.
---@param id? string defaults to a name that is unique to this clock and this start of the node
---@return table # the array [microseconds, counter, id]
function a_hybrid:stamp(id) end

---Advances the clock past a received stamp, so that all later stamps of this clock are greater.
---@param stamp any
---@return boolean? # true; nil on an error, which leaves the clock unchanged
---@return hearsay.errors.err? # malformed_request, or abort if the stamp is more than `max_drift` ahead
function a_hybrid:receive(stamp) end

return hybrid
