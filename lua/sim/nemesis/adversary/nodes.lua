--- Decides what the adversary does to whole nodes.
---
--- It cuts a node off just after the node has sent a broadcast. The replies may be delayed rather
--- than lost, so that they arrive when the other nodes have moved on. Each new cut ends the
--- previous one.
---
--- It also pauses or kills a node just after the node has sent a message, even a reply to a client.
--- And it makes some disks slow.

local faults = require "sim.nemesis.faults"
local targets = require "sim.nemesis.targets"

---@class sim.NodeMoves
---@field private injector sim.Injector
---@field private swarm table the random parameters of this seed
---@field private chances table<integer, {cut: number, stop: number}> for each shape of message, the
---   chances that it triggers a cut or a stop
---@field private stops integer how many stops have been injected so far
---@field private next_cut_us number the time after which the next broadcast gets its sender cut off
---@field private heals fun()[] the functions that end the faults of the current cut
local Moves = {}
Moves.__index = Moves

local nodes = {}

-- The most pauses and kills in a run, spread over its load. They are few because a restart is
-- costly to simulate.
local STOPS = 7
local LATE_RANGE = 6 -- the first hold of a cut lasts from 1/6 s to 1 s, times --fault-scale
local BLINK = 0.002 -- seconds

---@param injector sim.Injector
---@return sim.NodeMoves
function nodes.new(injector)
  local swarm = {
    -- roughly the mean seconds from one cut to the next
    span = injector:any({ 0.6, 1.2 }) * injector.scale,
    early_cut = injector:any({ 0, 0.2 }), -- the mean chance that a rare message causes an early cut
    stop = injector:any({ 0.03, 0.1, 0.3 }), -- the mean chance that a rare message triggers a stop
  }
  local has_slow_disks = injector:has("slow") and injector:happens(2 / 3)
  for _, id in ipairs(has_slow_disks and injector.nodes or {}) do
    if injector:happens(0.5) then
      injector:inject({ name = injector:fault_for("slow"), nodes = { id } }, injector:time_left())
    end
  end
  return setmetatable({ injector = injector, swarm = swarm, chances = {}, stops = 0, heals = {},
    next_cut_us = injector.world:now_us() + injector.random:unit() * swarm.span * 1e6 }, Moves)
end

-- Chooses the faults that cut the nodes of `side` off from the other nodes.
---@private
---@param side string[]
---@return table[]
function Moves:draw_cut(side)
  local injector = self.injector
  local rest = targets.others(injector.nodes, side)
  local out, back = injector:any({ "deaf", "deaf", "deaf", "held", "held" }),
    injector:any({ "deaf", false, "held", "held" })
  if injector:happens(0.2) then
    out, back = back, out
  end
  if out == back and out == "deaf" or out and not injector:has(out)
    or back and not injector:has(back) then
    return { { name = injector:fault_for("cut"), nodes = side, others = rest } }
  end
  local function one_way(role, from, to)
    return { name = role and injector:fault_for(role) or nil, nodes = role == "held" and from or to,
      others = role == "held" and to or nil }
  end
  return { one_way(out, side, rest), one_way(back, rest, side) }
end

---@private
---@param center string
function Moves:cut_off(center)
  local injector, side = self.injector, { center }
  for _, heal in ipairs(self.heals) do
    heal()
  end
  if #injector.nodes > 4 and injector:happens(0.5) then
    side[2] = injector:any(targets.others(injector.nodes, side))
  end
  local span = injector.random:unit() * 2 * self.swarm.span
  -- The cut usually waits a moment, so that the triggering message can arrive.
  local wait = injector:happens(0.8) and 1.5 * injector.latency or 0
  self.heals, self.next_cut_us = {}, injector.world:now_us() + span * 1e6
  for _, fault in ipairs(self:draw_cut(side)) do
    local start = wait
    -- A link that holds messages gets two holds in a row. The end of the first lets the messages
    -- that it has caught arrive late.
    if fault.name and faults.get(fault.name).adversary == "held" then
      local late = injector.scale / LATE_RANGE ^ injector.random:unit()
      table.insert(self.heals, injector:inject(fault, late, wait))
      start = wait + late + injector.latency
    end
    table.insert(self.heals, injector:inject(fault, span + self.swarm.span, start))
  end
end

---@private
---@param message sim.Sent
function Moves:stop(message)
  local injector, src = self.injector, message.src
  local name = assert(injector:fault_for("stopped"))
  local peer = message.peer ~= src and message.peer or nil
  local is_restart = faults.get(name).erases_memory
  local group = is_restart
    and injector:any({ { src }, { src }, { src }, { src, peer }, injector.nodes })
  local is_blink = is_restart and injector:happens(0.7)
  self.stops = self.stops + 1
  injector:inject({ name = name, nodes = group or { src } },
    is_blink and BLINK or injector.random:unit() * self.swarm.span,
    injector:happens(0.7) and 0 or injector.random:unit() * 3 * injector.latency)
end

--- Decides whether a message triggers a stop or a cut, usually of its sender.
---@param message sim.Sent
function Moves:consider(message)
  local injector, swarm = self.injector, self.swarm
  local chances = self.chances[message.shape]
    or { cut = swarm.early_cut * injector:any({ 0, 1, 2 }),
      stop = swarm.stop * injector:any({ 0, 0, 1, 3 }) }
  self.chances[message.shape] = chances
  if injector:has("stopped") and self.stops < 1 + (STOPS - 1) * injector:progress()
    and injector:happens(chances.stop * message.rarity) then
    self:stop(message)
  end
  if not injector:has("cut") or #injector.nodes == 1 then
    return
  elseif message.is_broadcast and injector.world:now_us() >= self.next_cut_us then
    self:cut_off(message.src)
  elseif injector:happens(chances.cut * message.rarity) then
    self:cut_off(targets.mostly_sender(injector.random, message))
  end
end

return nodes
