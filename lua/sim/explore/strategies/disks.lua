--- The strategy that injects a sequence of disk faults under a steady load. Every second seed uses
--- only the faults that --also names. The nodes must use a disk, and a script gets these runs only
--- with --also.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local WINDOWS = 6
local GAP = 0.7 -- seconds between two windows, and before the first
local LENGTHS = { 0.3, 0.3, 0.6, 1 } -- seconds
local OWN_LENGTHS = { ["stuck-disk"] = { 0.02, 0.1, 0.3, 1, 3, 8 },
  ["full-disk"] = { 1, 3, 8 } } -- longer, since a file has to fill its last block first

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local asked = lists.map(context.plan.faults, function(fault)
    return fault.is_asked and lists.contains(context.faults, fault.name) and fault.name or nil
  end)
  local names = asked[1] and context.index % 2 == 0 and asked or context.faults
  local random, scale = randoms.stream(context.seed, "disks"), math.ceil(context.traits.clock.scale)
  local windows, time = {}, GAP
  for i = 1, WINDOWS do
    local name = targets.pick(random, names)
    local length = OWN_LENGTHS[name] and targets.pick(random, OWN_LENGTHS[name])
      or targets.pick(random, LENGTHS) * scale
    windows[i] = { name = name, turn = i, from = time, to = time + length }
    time = time + length + GAP * scale
  end
  return { faults = windows, ["time-limit"] = math.ceil(time), ["node-count"] = 3,
    rate = math.ceil(20 / scale), concurrency = { count = 2, per_node = true },
    latency = targets.pick(random, { 0, 5, 20 }), ["key-count"] = targets.pick(random, { 2, 8 }),
    ["sync-time"] = targets.pick(random, { 1, 10 }) }
end

---@type sim.Strategy
return {
  name = "disk faults",
  weight = { cheap = 12, moderate = 8, costly = 4 },
  is_scheduled = true,
  min_seconds = function() return GAP + 1 end,
  faults = function(allowed)
    return lists.map(allowed, function(fault)
      local is_asked = fault.is_asked and faults.get(fault.name).strikes == "disks"
      return (is_asked or fault.use == "disks") and fault.name or nil
    end)
  end,
  why_not = function(_, names) return not names[1] and "its faults are all off" or nil end,
  draw = draw,
}
