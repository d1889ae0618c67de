--- Draws seeds in which faults of the disks follow each other under a steady load.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local disk_faults = {}

local WINDOWS = 6
local GAP = 0.7 -- seconds between two windows, and before the first
local LENGTHS = { 0.3, 0.3, 0.6, 1 } -- seconds
local STUCK_LENGTHS = { 0.02, 0.1, 0.3, 1, 3, 8 }

-- The faults of a seed; none if it is of another style.
---@param opts sim.Description
---@param seed integer
---@param plan sim.Plan
---@param allowed string[]
---@return string[]
local function names_for(opts, seed, plan, allowed)
  local asked = lists.filter(plan.also, function(name)
    return faults.get(name).strikes == "disks"
  end)
  if asked[1] and seed > 1 and seed % 5 == 1 then
    return asked
  elseif seed % 10 == 5 or opts.engine.server and seed % 10 == 0 then
    return lists.append(asked, lists.filter(plan.of_disks, function(name)
      return lists.contains(allowed, name)
    end))
  end
  return {}
end

--- Draws the options of a seed; nil if it is of another style.
---@param opts sim.Description
---@param seed integer
---@param plan sim.Plan
---@param allowed string[] faults
---@return sim.Changes?
function disk_faults.draw(opts, seed, plan, allowed)
  local names = names_for(opts, seed, plan, allowed)
  if not names[1] then
    return nil
  end
  local random, scale = randoms.stream(seed, "disks"), math.ceil(plan.survey.clock.scale)
  local windows, time = {}, GAP
  for i = 1, WINDOWS do
    local name = targets.pick(random, names)
    local length = name == "stuck-disk" and targets.pick(random, STUCK_LENGTHS)
      or targets.pick(random, LENGTHS) * scale
    windows[i] = { name = name, turn = i, from = time, to = time + length }
    time = time + length + GAP * scale
  end
  return { faults = windows, ["time-limit"] = math.ceil(time), ["node-count"] = 3,
    rate = math.ceil(20 / scale), concurrency = { count = 2, per_node = true },
    latency = targets.pick(random, { 0, 5, 20 }), ["key-count"] = targets.pick(random, { 2, 8 }),
    ["sync-time"] = targets.pick(random, { 1, 10 }) }
end

return disk_faults
