--- Lamport clocks: numbers that grow along every chain of messages.
--
--     local clock = lamport.new()
--
--     local stamp = clock:stamp(node.id)        -- for an event here; goes into messages
--     clock:receive(msg.body.stamp)             -- later events here get greater stamps
--     if lamport.compare(a, b) < 0 then .. end  -- the same order at every node
--
-- If one event could have caused another, its stamp is smaller. The reverse does not hold: either
-- of two concurrent events may have the smaller stamp.
--
-- A stamp is [time, id]. No node uses a time twice, so all stamps differ. A restarted node has
-- forgotten its time and needs a new id, such as `ids.counter()`.
--
-- Source: L. Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 21(7),
-- 1978. All calls are O(1).
-- @module hearsay.clock.lamport

local json = require "hearsay.json"
local malformed = require "hearsay.malformed"

local Lamport = { __name = "hearsay.lamport" }
Lamport.__index = Lamport

local lamport = {}

local LAST = 1 << 62 -- no correct clock gets this far; the limit prevents an overflow

--- Makes a clock at 0.
-- @treturn lamport
function lamport.new()
  return setmetatable({ time = 0 }, Lamport)
end

--- Returns a stamp for an event of this node, such as sending a message.
-- @tparam string id of the node
-- @treturn table the array [time, id]
function Lamport:stamp(id)
  self.time = self.time + 1
  return json.array({ self.time, id })
end

--- Takes the stamp of a message into account: from now on, stamps of this clock are greater.
-- @param stamp
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] err malformed_request; the clock is unchanged
function Lamport:receive(stamp)
  if not lamport.is_stamp(stamp) then
    return malformed("lamport", "a stamp, [a time from 0 below 2^62, a node's id]", stamp)
  end
  self.time = math.max(self.time, stamp[1])
  return true
end

--- Whether something is a stamp.
-- @param stamp
-- @treturn boolean
function lamport.is_stamp(stamp)
  return type(stamp) == "table" and math.type(stamp[1]) == "integer" and stamp[1] >= 0
    and stamp[1] < LAST and type(stamp[2]) == "string" and stamp[3] == nil
end

--- Compares two stamps, first by time, then by id in byte order.
-- @tparam table a a stamp
-- @tparam table b a stamp
-- @treturn integer -1 if a is before b, 1 if it is after b, 0 if they are equal
function lamport.compare(a, b)
  for i = 1, 2 do
    if a[i] ~= b[i] then
      return a[i] < b[i] and -1 or 1
    end
  end
  return 0
end

return lamport
