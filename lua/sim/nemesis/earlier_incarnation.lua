--- Restarts a node a few times for the `new-disk` fault, and delivers old messages after each
--- restart. The node gets copies of some messages that it had received before. The other nodes get
--- its last messages from before the restart, late. An incarnation is the life of the node between
--- two restarts.

local targets = require "sim.nemesis.targets"

local MAX_RESTARTS = 3 -- per window
-- For this many seconds before a kill, the node's outgoing messages are held back.
local LAST_MOMENTS = 0.15
-- The range of seconds for which a restarted node runs before its messages are held back again.
local MIN_UPTIME, MAX_UPTIME = 0.3, 1.2
local HELD = 6 -- messages held on the link to each other node
local MIN_DELAY, MAX_DELAY = 0.02, 1.5 -- seconds after the restart until a held message arrives
-- Seconds from a restart until copies of old messages arrive. The node has received its init
-- message by then.
local REPEAT_DELAY = 0.001
-- At each of these times after a restart, in seconds, the next message from each other node is
-- copied. The copies arrive after the next restart. The times are early, since a node gets its most
-- unusual messages while it catches up.
local COPY_TIMES = { 0.002, 0.004, 0.008, 0.016, 0.03, 0.05, 0.07, 0.1, 0.14, 0.2, 0.3 }

---@class sim.Incarnations
---@field cluster table a table with `world` and `nodes`
---@field id string
---@field random hearsay.random.random
---@field restart fun()
---@field count integer the number of restarts so far
---@field is_over boolean
---@field late integer[] the ids from world:hold that delay the node's outgoing messages
---@field copies integer[] the ids from world:hold that copy its incoming messages, for delivery
---   after the next restart
local Incarnations = {}
Incarnations.__index = Incarnations

local earlier_incarnation = {}

---@package
---@param seconds number
---@param fn fun()
function Incarnations:after(seconds, fn)
  self.cluster.world:after(seconds, function()
    if not self.is_over then
      fn()
    end
  end)
end

---@package
function Incarnations:copy_next()
  for _, other in ipairs(targets.others(self.cluster.nodes, { self.id })) do
    table.insert(self.copies, self.cluster.world:hold(other, self.id, "copy"))
  end
end

---@package
---@param holds integer[]
function Incarnations:release(holds)
  for _, hold in ipairs(holds) do
    self.cluster.world:release(hold)
  end
end

---@package
---@param late integer[] the ids from world:hold that delay the node's last messages before this
---   restart
function Incarnations:begin_next(late)
  local copies = self.copies
  self.count, self.copies = self.count + 1, {}
  self.restart()
  self.cluster.world:after(REPEAT_DELAY, function() self:release(copies) end)
  for _, hold in ipairs(late) do
    self:after(MIN_DELAY * (MAX_DELAY / MIN_DELAY) ^ self.random:unit(),
      function() self:release({ hold }) end)
  end
  if self.count < MAX_RESTARTS then
    for _, seconds in ipairs(COPY_TIMES) do
      self:after(seconds, function() self:copy_next() end)
    end
    self:after(MIN_UPTIME + (MAX_UPTIME - MIN_UPTIME) * self.random:unit(),
      function() self:end_current() end)
  end
end

---@package
function Incarnations:end_current()
  local late = {}
  self:copy_next()
  for _, other in ipairs(targets.others(self.cluster.nodes, { self.id })) do
    for _ = 1, HELD do
      table.insert(late, self.cluster.world:hold(self.id, other, "first"))
      table.insert(self.late, late[#late])
    end
  end
  self:after(LAST_MOMENTS, function() self:begin_next(late) end)
end

--- Ends the series of restarts, and delivers all held messages. If the node has not restarted yet,
--- it restarts now.
function Incarnations:stop()
  self.is_over = true
  if self.count == 0 then
    self:begin_next({})
  end
  self:release(self.late)
  self:release(self.copies)
end

--- Starts the series of restarts. The first kill comes LAST_MOMENTS seconds from now.
---@param cluster table
---@param id string
---@param random hearsay.random.random
---@param restart fun() kills the node, and starts it again
---@return sim.Incarnations
function earlier_incarnation.start(cluster, id, random, restart)
  local self = setmetatable({ cluster = cluster, id = id, random = random, restart = restart,
    count = 0, is_over = false, late = {}, copies = {} }, Incarnations)
  self:end_current()
  return self
end

return earlier_incarnation
