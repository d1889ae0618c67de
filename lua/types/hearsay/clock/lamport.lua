---@meta hearsay.clock.lamport
-- Written by `make docs`.

---Lamport clocks: numbers that grow along every chain of messages.
---
---    local lamport = require "hearsay.clock.lamport"
---    local node = require "hearsay"
---
---    local clock = lamport.new()
---
---    node.on("event", { time = "natural" }, function(msg)
---      clock:receive(msg.body.time) -- later events here get greater stamps
---      return { type = "event_ok", stamp = clock:stamp() }
---    end)
---
---If one event could have caused another, its stamp is smaller. The reverse does not hold: either
---of two concurrent events may have the smaller stamp. Version vectors can detect concurrency.
---
---A stamp is [time, id]. No clock uses a time twice, and by default each clock has its own id,
---which is new at each start of the node. So all stamps differ. All nodes order two stamps alike.
---
---Source: L. Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 21(7),
---1978. All calls are O(1).
---@class hearsay.clock.lamport
local lamport = {}

---Makes a clock at 0.
---@return hearsay.clock.lamport.Lamport
function lamport.new() end

---Whether something is a stamp.
---@param stamp any
---@return boolean
function lamport.is_stamp(stamp) end

---Checks a stamp from the network.
---@param stamp any
---@return table|nil # the stamp
---@return hearsay.errors.err|nil # malformed_request
function lamport.check(stamp) end

---Compares two stamps, first by time, then by id in byte order.
---@param a table a stamp
---@param b table a stamp
---@return integer # -1 if a is before b, 1 if it is after b, 0 if they are equal
function lamport.compare(a, b) end

---@class hearsay.clock.lamport.Lamport
local a_lamport = {}

---Counts an event of this node, such as sending a message.
---@return integer # its time, from 1
function a_lamport:tick() end

---Counts an event of this node, and returns its stamp.
---@param id? string by default this clock's own name, which is new at each start of the node
---@return table # the array [time, id]
function a_lamport:stamp(id) end

---Counts the receipt of a message: from now on, times of this clock are greater than its time.
---@param stamp any a stamp, or only its time
---@return integer|nil # the time of the receipt
---@return hearsay.errors.err|nil # malformed_request; the clock is unchanged
function a_lamport:receive(stamp) end

return lamport
