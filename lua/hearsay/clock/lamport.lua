--- Lamport clocks: numbers that grow along every chain of messages.
--
--     local lamport = require "hearsay.clock.lamport"
--     local node = require "hearsay"
--
--     local clock = lamport.new()
--
--     node.on("event", { time = "natural" }, function(msg)
--       clock:receive(msg.body.time) -- later events here get greater stamps
--       return { type = "event_ok", stamp = clock:stamp() }
--     end)
--
-- If one event could have caused another, its stamp is smaller. The reverse does not hold: either
-- of two concurrent events may have the smaller stamp. Version vectors can detect concurrency.
--
-- A stamp is [time, id]. No clock uses a time twice, and by default each clock has its own id,
-- which is new at each start of the node. So all stamps differ. All nodes order two stamps alike.
--
-- Source: L. Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 21(7),
-- 1978. All calls are O(1).
-- @module hearsay.clock.lamport

local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local replica = require "hearsay.crdt.replica"

local Lamport = { __name = "hearsay.lamport" }
Lamport.__index = Lamport

local lamport = {}

local LAST = 1 << 62 -- no correct clock gets this far; the limit prevents an overflow

local math_type, type = math.type, type

local checked_id -- the last name that was checked, so that further calls with it cost nothing

local function is_time(time)
  return math_type(time) == "integer" and time >= 0 and time < LAST
end

--- Makes a clock at 0.
-- @treturn lamport
function lamport.new()
  return setmetatable({ time = 0 }, Lamport)
end

--- Counts an event of this node, such as sending a message.
-- @treturn integer its time, from 1
function Lamport:tick()
  self.time = self.time + 1
  return self.time
end

--- Counts an event of this node, and returns its stamp.
-- @tparam[opt] string id by default this clock's own name, which is new at each start of the node
-- @treturn table the array [time, id]
function Lamport:stamp(id)
  if id == nil and replica.is_in_node() then
    id = names.reserved(self)
  end
  if id ~= checked_id or id == nil then
    expect.that("lamport:stamp", id ~= nil and type(id) ~= "table", "a node's id", id)
    checked_id = id
    replica.check_name("lamport:stamp", id,
      "no argument, since stamps with node.id can repeat after a restart")
  end
  self.time = self.time + 1
  return json.array({ self.time, id })
end

--- Counts the receipt of a message: from now on, times of this clock are greater than its time.
-- @param stamp a stamp, or only its time
-- @treturn[1] integer the time of the receipt
-- @treturn[2] nil
-- @treturn[2] err malformed_request; the clock is unchanged
function Lamport:receive(stamp)
  local time = stamp
  if type(stamp) == "table" then
    local ok, err = lamport.check(stamp)
    if not ok then
      return nil, err
    end
    time = stamp[1]
  elseif not is_time(time) then
    expect.object(self, "receive")
    return malformed("lamport", "a time, an integer from 0 below 2^62", time)
  end
  self.time = math.max(self.time, time) + 1
  return self.time
end

--- Whether something is a stamp.
-- @param stamp
-- @treturn boolean
function lamport.is_stamp(stamp)
  return type(stamp) == "table" and is_time(stamp[1]) and type(stamp[2]) == "string"
    and stamp[3] == nil
end

--- Checks a stamp from the network.
-- @param stamp
-- @treturn[1] table the stamp
-- @treturn[2] nil
-- @treturn[2] err malformed_request
function lamport.check(stamp)
  if not lamport.is_stamp(stamp) then
    return malformed("lamport", "a stamp, [a time from 0 below 2^62, a node's id]", stamp)
  end
  return stamp
end

--- Compares two stamps, first by time, then by id in byte order.
-- @tparam table a a stamp
-- @tparam table b a stamp
-- @treturn integer -1 if a is before b, 1 if it is after b, 0 if they are equal
function lamport.compare(a, b)
  if type(a) ~= "table" or not a[1] then
    expect.that("lamport.compare", false, "a stamp", a)
  elseif type(b) ~= "table" or not b[1] then
    expect.that("lamport.compare", false, "a stamp", b)
  end
  for i = 1, 2 do
    if a[i] ~= b[i] then
      return a[i] < b[i] and -1 or 1
    end
  end
  return 0
end

return lamport
