--- Implements --ambush: short faults that are triggered by messages.
---
--- The world reports messages that are unusual for their sender (core/sim/network/lookout.h), such
--- as a vote or the first message of a new leader. An ambush then injects a fault at the sender,
--- the receiver or their link. It knows no protocol. Each seed has its own random parameters: which
--- shapes of messages it ignores, how often it injects a fault, and for how long.
---
--- An ambush is an ordinary fault with a time and nodes, so --faults can repeat it.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

---@class sim.Sighting
---@field src string a node
---@field dest string a node or a service
---@field peer string? the receiver, if that is a node
---@field shape integer

local ambush = {
  --- The names of the built-in faults that --ambush accepts.
  names = faults.ranked(function(fault) return fault.ambush end),
}

--- Loads a custom fault for --ambush. Returns the fault, or nil and an error message.
---@param path string
---@return sim.Fault?, string?
function ambush.load(path)
  local fault, why = faults.load(path)
  if fault and not fault.ambush then
    return nil, path .. ": expected a fault with ambush, a table"
  end
  return fault, why
end

local MOMENT = 1e-6 -- seconds; a fault begins after the event that sent the message
local AGE_US = 200000 -- a fault must be this old before it is ended to make room for another

local pick = targets.pick

local Ambush = {}
Ambush.__index = Ambush

function Ambush:count_open(name, change)
  self.open = self.open + change * (faults.get(name).ambush.weight or 1)
  self.is_on[name] = change > 0
end

---@param sighting sim.Sighting
function Ambush:inject(sighting)
  local random, world, nodes = self.random, self.cluster.world, self.cluster.nodes
  local name = pick(random, self.opts.ambush)
  local traits = assert(faults.get(name).ambush)
  sighting.peer = lists.contains(nodes, sighting.dest) and sighting.dest or nil
  local group, others = traits.aim(random, nodes, sighting)
  if not group or traits.is_exclusive and self.is_on[name] then
    return
  end
  -- The fault begins at once, or after the receiver may have acted on the message.
  local delay = (traits.catches or random:unit() < 0.5) and 0
    or random:unit() * (0.002 + 0.003 * self.cluster.max_latency)
  local is_blink = random:unit() < (traits.blink_share or 0.1)
  local duration = random:unit() * (is_blink and 0.02 or self.longest)
  if world:now_us() + delay * 1e6 + 2 >= self.to_us then
    return
  end
  local open, close = self.switch(name, group, others)
  self.left = self.left - 1
  self:count_open(name, 1)
  world:after(MOMENT + delay, open)
  local fault = { from_us = world:now_us() + delay * 1e6 + 2 }
  function fault.finish()
    if not fault.is_over then
      fault.is_over = true
      self:count_open(name, -1)
      close()
    end
  end
  table.insert(self.faults, fault)
  world:after(3 * MOMENT + delay + duration, fault.finish)
end

-- Returns whether another fault may begin. If too many faults are on, some seeds end the oldest one
-- to make room. In those seeds the faults move from node to node, so each node misses different
-- messages.
function Ambush:make_room()
  local world = self.cluster.world
  while self.faults[1] and self.faults[1].is_over do
    table.remove(self.faults, 1)
  end
  if self.open < self.max_open then
    return true
  elseif self.moves_on and self.faults[1]
    and self.faults[1].from_us + self.age_us < world:now_us() then
    world:after(MOMENT, table.remove(self.faults, 1).finish)
    return true
  end
  return false
end

function Ambush:watch()
  local world = self.cluster.world
  world:watch(self.gap, function()
    local now_us = world:now_us()
    for _, sighting in ipairs(world:sightings()) do
      local weight = self.weights[sighting.shape] or pick(self.random, { 0, 0.3, 0.6, 1 })
      self.weights[sighting.shape] = weight
      if now_us >= self.from_us and self.left > 0 and self.random:unit() < weight
        and self:make_room() then
        self:inject(sighting)
        if self.random:unit() < self.doubles then -- a second fault, such as a pause during a cut
          self:inject(sighting)
        end
      end
    end
    if now_us < self.to_us and self.left > 0 then
      self:watch()
    end
  end)
end

--- Starts to watch for unusual messages, and injects faults until the load ends.
---@param cluster table see sim.run.cluster
---@param opts table the run's options, of which it reads `ambush`, `seed`, `time_limit` and
---   `fault_scale`
---@param switch sim.Switch
function ambush.start(cluster, opts, switch)
  local random, now_us = randoms.stream(opts.seed, "ambush"), cluster.world:now_us()
  local scale = opts.fault_scale or 1
  local self = setmetatable({
    cluster = cluster, opts = opts, switch = switch, random = random, weights = {}, open = 0,
    is_on = {}, faults = {}, moves_on = random:unit() < 0.4, age_us = AGE_US * scale,
    gap = pick(random, { 1, 2, 3, 6 }) * scale, -- seconds, see world:watch
    longest = pick(random, { 1, 2, 3 }) * scale, -- seconds that a fault lasts at most
    max_open = pick(random, { 1, 2, 2, #cluster.nodes }),
    left = pick(random, { 8, math.huge, math.huge, math.huge }), -- how many more faults may begin
    doubles = pick(random, { 0, 0.3, 0.7 }), -- the chance that a message triggers two faults
    from_us = now_us + pick(random, { 0, 0.1, 0.5 }) * math.min(opts.time_limit, 2 * scale) * 1e6,
    to_us = now_us + opts.time_limit * 1e6,
  }, Ambush)
  self:watch()
end

return ambush
