---@meta hearsay.clock.hybrid
-- Written by `make docs`.

---Hybrid logical clocks: Lamport clocks that stay close to real time.
---
---    local clock = hybrid.new { now = node.wall_time, max_drift = 0.5 }
---
---    local stamp = clock:stamp()                -- [microseconds, counter, id]
---    local ok, err = clock:receive(msg.body.stamp)
---
---If one event could have caused another, its stamp is smaller, whatever the clocks show. The
---microseconds of a stamp are at least those of this node's clock, and at most those of the fastest
---clock that it has heard from. The counter orders events within a microsecond, and events while
---this clock is behind.
---
---The clock refuses a stamp that is too far ahead, or one wrong clock would pull all others along.
---Clocks without a common zero, such as node.now of several nodes, keep the order too; set
---`max_drift` to math.huge for them.
---
---Source: S. Kulkarni, M. Demirbas, D. Madappa, B. Avva, M. Leone, Logical Physical Clocks and
---Consistent Snapshots in Globally Distributed Databases, OPODIS 2014. All calls are O(1).
---@class hearsay.clock.hybrid
local hybrid = {}

---@class hearsay.clock.hybrid.new.options
---@field now fun(): number the physical clock in seconds; it may go back
---@field max_drift? number (default 0.5) seconds by which a stamp may be ahead of that clock

---Makes a clock. Raises on invalid options.
---@param options hearsay.clock.hybrid.new.options
---@return hearsay.clock.hybrid.Hybrid
function hybrid.new(options) end

---Checks that something is a stamp.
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
---@param id? string by default a name that is new at each start of the node
---@return table # the array [microseconds, counter, id]
function a_hybrid:stamp(id) end

---Takes the stamp of a message into account: from now on, stamps of this clock are greater.
---@param stamp any
---@return boolean? # true; or nil, and the clock is unchanged
---@return hearsay.errors.err? # malformed_request; abort if it is more than `max_drift` ahead
function a_hybrid:receive(stamp) end

return hybrid
