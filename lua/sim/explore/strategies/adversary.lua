--- The strategy that runs an adversary (sim.nemesis.adversary). It uses a few nodes, a short load
--- that makes damage visible, and a network without random latency. Servers get it only if they
--- talk to each other.
---
--- With an exact latency, only the adversary's faults reorder messages. So when the shrinker
--- removes one fault, the other messages keep their times.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local mixes = require "sim.explore.mixes"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

---@class sim.Setting the values from which a seed's options are picked at random; a value that is
---   listed twice is twice as likely
---@field roles table<sim.Role, number> for each kind of move, such as "late" or "cut", the chance
---   that a seed allows it
---@field nodes integer[]
---@field latency number[] milliseconds
---@field operations integer[]
---@field rate number[]
---@field contention (number|false)[]
---@field read_back number[]
---@field load_styles string[] the preferred load styles, if the workload has them
---@field batch_time (number|false)[]
---@field scales_latency boolean? whether the latency grows with the program's own time scale

-- Aims at quorum bugs: operations rarely overlap, and most broadcasts reach at most a bare
-- majority.
---@type sim.Setting
local QUORUMS = { roles = { late = 1, lost = 0.7, copied = 0.3, stopped = 0.5 },
  nodes = { 3, 3, 3, 3, 3, 4, 5 }, latency = { 1, 1, 5 }, operations = { 20, 30, 40 },
  rate = { 5, 10, 20 }, contention = { false, false, 0.1 }, read_back = { 0, 0, 0.3 },
  load_styles = { "unique-values", "unique-values", "writes-only", "short-keys" },
  batch_time = { false } }

-- Aims at conflicts: clients of different nodes send requests at the same time, and delayed replies
-- arrive during later rounds of the protocol.
---@type sim.Setting
local CONFLICTS = { roles = { late = 1, lost = 0.5, copied = 0.6, stopped = 0.4 },
  nodes = { 3, 3, 3, 3, 5 }, latency = { 2, 5, 20 }, operations = { 8, 16 }, rate = { 3, 5, 10 },
  contention = { 0.5, 1 }, read_back = { 0, 0.3 }, batch_time = { false, false, 10 },
  load_styles = { "unique-values", "writes-only", "writes-only", "short-keys" } }

-- Aims at leader changes: whichever node broadcasts is cut off, again and again.
---@type sim.Setting
local LEADERS = { roles = { cut = 1, deaf = 1, held = 1, late = 1, stopped = 0.7 },
  nodes = { 3, 3, 3, 3, 5 }, latency = { 1, 5 }, operations = { 40, 60 }, rate = { 10, 15 },
  contention = { false }, read_back = { 0.3, 1 }, batch_time = { false, 10, 50 },
  load_styles = { "write-once", "writes-only", "short-keys", "unique-values" } }

-- Like LEADERS, but on a slow network, so that elections overlap.
---@type sim.Setting
local RACES = { roles = { cut = 1, deaf = 1, held = 1, late = 1, copied = 0.7, lost = 0.5,
  stopped = 0.7 }, nodes = { 3, 3, 5 }, latency = { 20, 40 }, scales_latency = true,
  operations = { 30 }, rate = { 5, 10 }, contention = { false, 0.3 }, read_back = { 0.3 },
  batch_time = { false, 10, 50 }, load_styles = { "write-once", "writes-only", "unique-values" } }

local SETTINGS = { QUORUMS, QUORUMS, CONFLICTS, LEADERS, LEADERS, RACES }
local CLIENTS = { count = 6, per_node = true } -- so that late replies do not hold up the load

-- Chooses the faults that the adversary may use. Slow disks are added only beside a fault that
-- erases memory, since they matter only if unsynced data can be lost.
---@param random hearsay.random.random
---@param setting sim.Setting
---@param allowed string[]
---@return string[]
local function draw_faults(random, setting, allowed)
  local is_chosen, chosen, may_erase = {}, {}, false
  for _, name in ipairs(allowed) do
    local role = faults.get(name).adversary
    if role and is_chosen[role] == nil then
      is_chosen[role] = random:unit() < (setting.roles[role] or 0)
    end
    local is_erasing = faults.get(name).erases_memory
    if is_chosen[role] and (role ~= "stopped" or is_erasing or random:unit() < 0.4) then
      chosen[#chosen + 1], may_erase = name, may_erase or is_erasing
    end
  end
  return lists.append(chosen, lists.filter(may_erase and allowed or {}, function(name)
    return faults.get(name).adversary == "slow"
  end))
end

-- Chooses some of the faults that --also names but the adversary cannot use. --nemesis injects them
-- at random times during the same run.
---@param context sim.SeedContext
---@return string[]?
local function draw_others(context)
  return mixes.some(randoms.stream(context.seed, "also"),
    lists.map(context.plan.faults, function(fault)
      return fault.is_asked and not faults.get(fault.name).adversary and fault.name or nil
    end))
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local random, traits = randoms.stream(context.seed, "adversarial"), context.traits
  local function pick(list)
    return targets.pick(random, list) or nil
  end
  local setting = targets.pick(random, SETTINGS)
  local rate, names = pick(setting.rate), draw_faults(random, setting, context.faults)
  if not names[1] and context.faults[1] then
    names = { pick(context.faults) }
  end
  local changes = {
    adversary = names[1] and names, ["node-count"] = pick(setting.nodes), concurrency = CLIENTS,
    latency = pick(setting.latency) * (setting.scales_latency and traits.clock.scale or 1),
    rate = rate, ["time-limit"] = math.ceil(pick(setting.operations) / rate),
    contention = pick(setting.contention), ["batch-time"] = pick(setting.batch_time),
    ["latency-dist"] = "exact", ["no-head-of-line"] = true,
    ["key-count"] = pick({ 1, 2, 4, 8, 16 }),
    topology = pick({ "line", "tree", "total" }),
    nemesis = draw_others(context), ["nemesis-interval"] = 1,
  }
  loads.draw(changes, context.seed, traits, setting)
  return mixes.finish(changes, context)
end

---@type sim.Strategy
return {
  name = "adversary",
  weight = { cheap = 24, moderate = 22, costly = 2 },
  suits_challenge = true,
  faults = function(allowed)
    return lists.filter(plans.names(allowed, "mixed", "adversary"), function(name)
      return faults.get(name).adversary
    end)
  end,
  why_not = function(plan, names)
    if plan.fixed.adversary then
      return nil
    elseif plan.is_challenge then
      return "this cannot happen under Maelstrom"
    elseif plan.traits.has_sockets and not plan.traits.has_peers then
      return "the nodes exchanged no messages"
    end
    return not names[1] and "its faults are all off" or nil
  end,
  draw = draw,
}
