--- The state that an adversary's moves share: random stream, time scale and allowed faults.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

---@class sim.Injector
---@field world table
---@field nodes string[]
---@field random hearsay.random.random
---@field latency number the rough time that a message takes, in seconds
---@field gap number the average time between two operations, in seconds, but at most `scale`
---@field scale number the value of --fault-scale, which lengthens faults for a slow program
---@field private roles table<sim.Role, string[]>
---@field private switch sim.Switch
---@field private from_us integer
---@field private to_us number
---@field private left integer how many more faults may be injected
local Injector = {}
Injector.__index = Injector

local injectors = {}

local MOMENT = 1e-6 -- seconds; a fault begins after the event that sent the message
local LEAST_LATENCY = 0.001 -- seconds
-- A load of up to SHORT_LOAD seconds times --fault-scale gets at most MAX_FAULTS faults. A longer
-- load may get proportionally more.
local MAX_FAULTS, SHORT_LOAD = 2000, 20

---@param cluster table see sim.run.cluster
---@param opts sim.Description
---@param switch sim.Switch
---@return sim.Injector
function injectors.new(cluster, opts, switch)
  local roles, now_us = {}, cluster.world:now_us()
  for _, name in ipairs(opts.adversary) do
    lists.add(roles, faults.get(name).adversary, name)
  end
  return setmetatable({
    world = cluster.world, nodes = cluster.nodes, roles = roles, switch = switch,
    random = randoms.stream(opts.seed, "adversary"),
    left = math.floor(MAX_FAULTS * math.max(1, opts.time_limit / opts.fault_scale / SHORT_LOAD)),
    latency = math.max(cluster.max_latency / 1000, LEAST_LATENCY), scale = opts.fault_scale,
    gap = math.min(1 / opts.rate, opts.fault_scale),
    from_us = now_us, to_us = now_us + opts.time_limit * 1e6,
  }, Injector)
end

---@generic T
---@param list T[]
---@return T
function Injector:any(list)
  return targets.pick(self.random, list)
end

---@param chance number
---@return boolean
function Injector:happens(chance)
  return self.random:unit() < chance
end

--- Picks a random allowed fault that serves a purpose, such as `delay` for "late". Returns nil if
--- there is none.
---@param role sim.Role
---@return string?
function Injector:fault_for(role)
  return self.roles[role] and self:any(self.roles[role])
end

---@param role sim.Role
---@return boolean
function Injector:has(role)
  return self.roles[role] ~= nil
end

--- Returns the fraction of the load's time that has passed, from 0 to 1.
---@return number
function Injector:progress()
  return (self.world:now_us() - self.from_us) / (self.to_us - self.from_us)
end

--- The seconds until the load ends.
---@return number
function Injector:time_left()
  return (self.to_us - self.world:now_us()) / 1e6
end

--- Whether a fault may still begin.
---@param wait number? seconds from now at which the fault would begin
---@return boolean
function Injector:may_inject(wait)
  return self.left > 0 and self.world:now_us() + ((wait or 0) + 2 * MOMENT) * 1e6 < self.to_us
end

--- Injects a fault, unless it has no name or no more faults may begin. Returns a function that ends
--- the fault early.
---@param fault {name: string?, nodes: string[], others: string[]?, kind: string?}
---@param seconds number how long the fault lasts
---@param wait number? seconds before it begins
---@return fun()
function Injector:inject(fault, seconds, wait)
  if not fault.name or not self:may_inject(wait) then
    return function() end
  end
  self.left = self.left - 1
  local open, close = self.switch(fault.name, fault.nodes, fault.others, fault.kind)
  local opening = self.world:after(MOMENT + (wait or 0), open)
  local function finish()
    opening:cancel()
    close()
  end
  self.world:after(3 * MOMENT + (wait or 0) + seconds, finish)
  return function()
    self.world:after(3 * MOMENT, finish)
  end
end

return injectors
