--- Decides what the adversary does to single messages.
---
--- It often lets a broadcast reach only a bare majority in time, and now and then fewer nodes. The
--- other nodes get the message a few operations later, or never. It may also delay, lose or copy
--- any other message between two nodes, and it prefers rare messages.
---
--- It often times a delayed message or a copy to cause confusion. It aims for an old reply to
--- arrive just after its receiver has sent the same kind of request again, and for other messages
--- to arrive just after a newer message of the same kind.

local lists = require "sim.base.lists"
local targets = require "sim.nemesis.targets"

--- A message that is held back until a certain other message is sent, or its hold runs out.
---@class sim.HeldMessage
---@field skips integer how many matching messages to let pass before one releases the held message
---@field release fun()

---@class sim.MessageMoves
---@field private injector sim.Injector
---@field private swarm table the random parameters of this seed
---@field private chances table<integer, table<sim.Role, number>> for each shape of message, the
---   chances that it is lost, late or copied
---@field private left_out table<sim.Burst, string[]>
---@field private held table<string, sim.HeldMessage[]> the held messages, keyed by the message that
---   they wait for
local Moves = {}
Moves.__index = Moves

local messages = {}

local ROLES = { "lost", "late", "copied" }
local MAX_HOLD = 12 -- a hold runs out after the travel time plus this many gaps between operations

---@param src string
---@param dest string
---@param shape integer
---@return string
local function link_key(src, dest, shape)
  return src .. " " .. dest .. " " .. shape
end

---@param message sim.Sent
---@return string
local function receiver_key(message)
  return message.dest .. " " .. message.shape
end

---@param injector sim.Injector
---@return sim.MessageMoves
function messages.new(injector)
  local has_quorums = not injector:has("cut") or injector:happens(0.2)
  local swarm = {
    -- The chance that a broadcast reaches only a bare majority, if `short` has not struck it.
    bare = has_quorums and injector:any({ 0.7, 1, 1, 1 }) or 0,
    -- The chance that a broadcast reaches less than a majority.
    short = has_quorums and injector:any({ 0, 0.1, 0.25 }) or 0,
    -- When a broadcast skips a node, the chance that its message is lost rather than delayed.
    lost = injector:any({ 0, 0.5 }),
    reach = injector:any({ 2, 2, 5 }), -- roughly the longest delay, in gaps between operations
    level = has_quorums and injector:any({ 0, 0, 0.05, 0.15 }) or injector:any({ 0.02, 0.1, 0.3 }),
    is_by_shape = injector:happens(0.5),
    -- The chance that a delayed message or a copy is held until a matching message is sent, rather
    -- than for a fixed time.
    held_share = injector:any({ 0.2, 0.5, 0.5, 1 }),
  }
  return setmetatable({ injector = injector, swarm = swarm, chances = {}, held = {},
    left_out = setmetatable({}, { __mode = "k" }) }, Moves)
end

-- Chooses the nodes that a broadcast from `src` will not reach in time.
---@private
---@param src string
---@return string[]
function Moves:draw_left_out(src)
  local injector = self.injector
  local count, most = 0, (#injector.nodes - 1) // 2
  if injector:happens(self.swarm.short) then
    count = #injector.nodes // 2 + injector.random:upto(math.max(most, 1))
  elseif injector:happens(self.swarm.bare) then
    count = most
  end
  local others = injector.random:shuffle(targets.others(injector.nodes, { src }))
  return table.move(others, 1, math.min(count, #others), 1, {})
end

---@private
---@param message sim.Sent
---@return boolean
function Moves:is_left_out(message)
  if not message.is_broadcast then
    return false
  end
  local burst = assert(message.burst)
  self.left_out[burst] = self.left_out[burst] or self:draw_left_out(message.src)
  return lists.contains(self.left_out[burst], message.dest)
end

-- Decides at random whether a message is lost, late or copied. Returns nil if it passes unharmed.
---@private
---@param message sim.Sent
---@return sim.Role?
function Moves:draw_fate(message)
  local injector, swarm = self.injector, self.swarm
  local chances = self.chances[message.shape] or {}
  self.chances[message.shape] = chances
  for _, role in ipairs(ROLES) do
    chances[role] = chances[role]
      or swarm.level * (swarm.is_by_shape and injector:any({ 0, 0, 1.5, 4 }) or 1.5)
    if injector:has(role) and injector:happens(chances[role] * math.max(message.rarity, 0.1)) then
      return role
    end
  end
end

---@private
---@param message sim.Sent
---@param role sim.Role
function Moves:inject(message, role)
  local injector = self.injector
  local fault = { name = injector:fault_for(role), nodes = { message.src },
    others = { message.dest }, kind = message.kind }
  local travel_time = 2 * injector.latency -- usually long enough for the message to arrive
  if role == "lost" then
    injector:inject(fault, travel_time)
  elseif injector:happens(self.swarm.held_share) then
    local is_answer = not message.is_broadcast and message.asked_by and injector:happens(0.7)
    local awaited = is_answer and link_key(message.dest, message.src, message.asked_by)
      or receiver_key(message)
    lists.add(self.held, awaited, { skips = injector:any({ 0, 0, 0, 1 }),
      release = injector:inject(fault, travel_time + MAX_HOLD * injector.gap) })
  else
    injector:inject(fault,
      travel_time + (0.3 + injector.random:unit() * self.swarm.reach) * injector.gap)
  end
end

-- Releases the held messages that wait for the message that is being sent now, unless they have
-- `skips` left. The release is delayed so that they are likely to arrive after that message, and
-- before the reply to it.
---@private
---@param awaited string
function Moves:wake(awaited)
  local injector, held = self.injector, self.held[awaited] or {}
  for i = #held, 1, -1 do
    held[i].skips = held[i].skips - 1
    if held[i].skips < 0 then
      injector.world:after((1.1 + 0.8 * injector.random:unit()) * injector.latency,
        table.remove(held, i).release)
    end
  end
end

--- Decides whether to lose, delay or copy a message. If the message passes unharmed, it may release
--- held messages.
---@param message sim.Sent
function Moves:consider(message)
  local injector = self.injector
  if not message.peer then
    return
  end
  local role
  if message.src == message.dest then
    role = nil
  elseif self:is_left_out(message) then
    local is_lost = injector:has("lost")
      and (not injector:has("late") or injector:happens(self.swarm.lost))
    role = is_lost and "lost" or "late"
  else
    role = self:draw_fate(message)
  end
  if role and injector:has(role) then
    self:inject(message, role)
  elseif next(self.held) then
    self:wake(link_key(message.src, message.dest, message.shape))
    self:wake(receiver_key(message))
  end
end

return messages
