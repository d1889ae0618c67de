--- Restarts a node a few times for the fault new-disk, and delivers messages from each incarnation
--- during the next. The node gets copies of some messages that it received before the restart. The
--- other nodes get the last messages that it sent before the restart, late.

local targets = require "sim.nemesis.targets"

local MAX_RESTARTS = 3 -- per window
-- messages that the node sends in this many seconds before a kill are held
local LAST_MOMENTS = 0.15
-- seconds that an incarnation runs before those last moments
local MIN_UPTIME, MAX_UPTIME = 0.3, 1.2
local HELD = 6 -- messages held on the link to each other node
local MIN_DELAY, MAX_DELAY = 0.02, 1.5 -- seconds after the restart until a held message arrives
-- Seconds after the restart until the copies arrive. The node has received its init by then.
local REPEAT_DELAY = 0.001
-- At each of these times after a start, in seconds, the next message from each other node is copied
-- for the next incarnation. The times are early, since a node that catches up gets its most unusual
-- messages then.
local COPY_TIMES = { 0.002, 0.004, 0.008, 0.016, 0.03, 0.05, 0.07, 0.1, 0.14, 0.2, 0.3 }

---@class sim.Incarnations
---@field cluster table has `world` and `nodes`
---@field id string
---@field random hearsay.random.random
---@field restart fun()
---@field count integer the number of restarts so far
---@field is_over boolean
---@field late integer[] the holds (see world:hold) on messages that the node has sent
---@field copies integer[] the holds that copy messages to the current incarnation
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
---@param late integer[] the holds on the last messages of the incarnation that ends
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

--- Restarts the node if that has not happened yet, and delivers all that is still held.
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
