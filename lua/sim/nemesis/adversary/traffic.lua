--- Classifies each message for the adversary, using the messages before it: whether it is part of a
--- broadcast, which message it answers, and how rare it is.

--- Messages of the same shape that a node sends to different nodes at nearly the same time. The
--- times may differ slightly, since the threads of a native program do not send at the same
--- instant.
---@class sim.Burst
---@field at_us integer
---@field receivers table<string, true>
---@field size integer

---@class sim.Sent: sim.Sighting
---@field kind string? the message's field `kind` or `type`, if --faults can name that value
---@field burst sim.Burst? the messages that were sent together with this one; set only if the
---   receiver is a node
---@field is_broadcast boolean
---@field asked_by integer? the shape of the last message in the opposite direction, which this
---   message probably answers
---@field rarity number a value from 0 to 1 that grows with the time since the link last carried
---   such a message

---@class sim.ShapeHistory
---@field kind string?
---@field bursts table<string, sim.Burst> the latest burst of each sender
---@field count integer the number of bursts
---@field wide integer the number of bursts with several receivers
---@field seen_us table<string, integer> when each link last carried the shape

local schedule = require "sim.nemesis.schedule"

---@class sim.Traffic
---@field private injector sim.Injector
---@field private is_node table<string, true>
---@field private shapes table<integer, sim.ShapeHistory>
---@field private last_shapes table<string, integer> the shape of the latest message on each link
local Traffic = {}
Traffic.__index = Traffic

local traffic = {}

-- a shape has rarity 1 if its link has not carried it for this long, times --fault-scale
local RARE_US = 300000
local BURST_US = 3000

---@param nodes string[]
---@param injector sim.Injector
---@return sim.Traffic
function traffic.new(nodes, injector)
  local is_node = {}
  for _, id in ipairs(nodes) do
    is_node[id] = true
  end
  return setmetatable({ injector = injector, is_node = is_node, shapes = {}, last_shapes = {} },
    Traffic)
end

---@param history sim.ShapeHistory
---@param message sim.Sent
---@param now_us integer
---@return sim.Burst
local function add_to_burst(history, message, now_us)
  local burst = history.bursts[message.src]
  if not burst or now_us - burst.at_us > BURST_US or burst.receivers[message.dest] then
    burst = { at_us = now_us, receivers = {}, size = 0 }
    history.bursts[message.src], history.count = burst, history.count + 1
  end
  burst.receivers[message.dest], burst.size = true, burst.size + 1
  if burst.size == 2 then
    history.wide = history.wide + 1
  end
  return burst
end

---@private
---@param message sim.Sent
---@param now_us integer
function Traffic:note(message, now_us)
  local history = self.shapes[message.shape] or { bursts = {}, count = 0, wide = 0, seen_us = {},
    kind = schedule.is_kind(message.kind) and message.kind or nil }
  self.shapes[message.shape], message.kind = history, history.kind
  message.peer = self.is_node[message.dest] and message.dest or nil
  local link = message.src .. " " .. (message.peer or "")
  local silence_us = now_us - (history.seen_us[link] or -math.huge)
  message.rarity = math.min(1, silence_us / (RARE_US * self.injector.scale)) ^ 2
  history.seen_us[link] = now_us
  if message.peer then
    message.burst = add_to_burst(history, message, now_us)
    message.asked_by = self.last_shapes[message.dest .. " " .. message.src]
    self.last_shapes[link] = message.shape
  end
end

--- Annotates the messages that were just sent, for example with `is_broadcast` and `rarity`.
--- Returns the same list.
---@param messages table[] the result of world:tapped
---@return sim.Sent[]
function Traffic:study(messages)
  local now_us = self.injector.world:now_us()
  for _, message in ipairs(messages) do
    self:note(message, now_us)
  end
  for _, message in ipairs(messages) do
    local history = self.shapes[message.shape]
    message.is_broadcast = message.burst ~= nil and 2 * history.wide >= history.count
  end
  return messages
end

return traffic
