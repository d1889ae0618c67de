--- The strategy for an application with roles. Under a steady load, one kind of fault affects one
--- node after another.
---
--- An application has no elections for an ambush to aim at. Its bugs need a fault that begins while
--- a request is in flight, and often a fault that outlasts a time-out, a lease or a cache entry.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

-- Each seed uses one of these faults, in turn.
local KINDS = { "pause", "power", "hold", "kill", "partition", "reset" }
local MIN_WINDOWS, MAX_WINDOWS = 3, 5
-- Each kind of fault cycles through these lengths, in seconds. RESTARTS is for faults that erase
-- memory.
local LENGTHS, RESTARTS = { 1.5, 3, 6, 0.7 }, { 0.1, 1.5 }
local GAP = 1 -- second between two windows, and before the first

-- Returns the nodes that a fault may affect. Spared roles get only link faults.
---@param traits sim.Traits
---@param name string
---@return string[]
local function exposed(traits, name)
  local ids = {}
  for _, role in ipairs(traits.roles) do
    if not role.is_spared or faults.get(name).strikes == "links" then
      lists.append(ids, role.nodes)
    end
  end
  return ids
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local index, random = context.index, randoms.stream(context.seed, "application")
  local name, lap = context.faults[index % #context.faults + 1], index // #context.faults
  local nodes = random:shuffle(exposed(context.traits, name))
  local lengths = faults.get(name).erases_memory and RESTARTS or LENGTHS
  local windows, time, length = {}, GAP, lengths[lap % #lengths + 1]
  for i = 1, math.max(MIN_WINDOWS, math.min(#nodes, MAX_WINDOWS)) do
    windows[i] = { name = name, nodes = { nodes[i % #nodes + 1] }, from = time, to = time + length }
    time = time + length + GAP
  end
  -- Every second run has a random latency, so that one request may overtake another.
  local may_overtake = (index + lap) % 2 == 1
  return { faults = windows, ["time-limit"] = math.ceil(time), rate = length > 2 and 10 or 20,
    latency = targets.pick(random, { 10, 30 }), ["key-count"] = targets.pick(random, { 1, 2 }),
    ["latency-dist"] = may_overtake and "exponential" or nil,
    ["load-style"] = lists.contains(context.traits.load_styles, "unique-values") and "unique-values"
      or nil,
    concurrency = { count = targets.pick(random, { 2, 3 }), per_node = true } }
end

---@type sim.Strategy
return {
  name = "each node in turn",
  noun = "faults at each node in turn",
  weight = { costly = 12 },
  is_scheduled = true,
  min_seconds = function() return GAP + LENGTHS[1] end,
  faults = function(allowed, plan)
    local names = plans.names(allowed, "mixed")
    return lists.filter(KINDS, function(name)
      return lists.contains(names, name) and exposed(plan.traits, name)[1]
    end)
  end,
  why_not = function(plan, names)
    local roles = plan.traits.roles
    if not (roles[1].name and (roles[2] or roles[1].nodes[2])) then
      return "the program has no roles"
    end
    return not names[1] and "its faults are all off" or nil
  end,
  draw = draw,
}
