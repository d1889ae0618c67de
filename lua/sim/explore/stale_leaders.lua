--- Draws seeds in which the leader is paused, or its disk stuck, until the others have replaced it.
--- Its links then come back one by one, so it acts on old news before it hears of the new leader.
--- A run repeats that, since its start is what costs. sim.run.leader_load adds the requests.

local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local node_ids = require "sim.options.node_ids"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local stale_leaders = {}

local OUTAGES = 4
-- In multiples of the failover. The longest ones outlast most leases.
local LENGTHS = { pause = { 2, 2, 2, 3, 6 }, ["stuck-disk"] = { 2, 8, 8 } }
local MIN_FAILOVER, USUAL_FAILOVER = 0.2, 1 -- seconds; a program that needs less has no leader
local FIRST, GAP = 1, 1.5 -- seconds before the first outage, and between two
local STUCK_EVERY, STUCK_AT = 10, 4 -- which seeds; a server gets too few to leave that to chance
local OF_SCRIPTS = { after = 100, every = 16, at = 7 } -- which seeds; their others are cheap

---@param opts sim.Description
---@param seed integer
---@param plan sim.Plan
---@return boolean
local function is_turn(opts, seed, plan)
  local failover = plan.survey.clock.failover
  if opts.engine.server then
    local has_cluster = not opts.roles or failover or opts.engine.server.fields.leader
    return has_cluster and (seed % 5 == 2 or seed % 5 == 4) or false
  end
  return (failover or 0) >= MIN_FAILOVER and (seed > OF_SCRIPTS.after or not opts.engine.is_script)
    and seed % OF_SCRIPTS.every == OF_SCRIPTS.at
end

--- Draws the options of a seed; nil if it is of another style.
---@param opts sim.Description
---@param seed integer
---@param plan sim.Plan
---@param allowed string[] faults
---@return sim.Changes?
function stale_leaders.draw(opts, seed, plan, allowed)
  local count = plans.node_count(plan, 3)
  local nodes = count and node_ids.numbered(count) or opts.nodes
  if #nodes < 3 or not lists.contains(allowed, "pause") or not is_turn(opts, seed, plan) then
    return nil
  end
  local random = randoms.stream(seed, "stale leader")
  local failover = math.max(plan.survey.clock.failover or 0, USUAL_FAILOVER)
  local latency, windows, from = targets.pick(random, { 5, 20 }), {}, FIRST
  local name = lists.contains(allowed, "stuck-disk") and seed % STUCK_EVERY == STUCK_AT
    and "stuck-disk" or "pause"
  for _ = 1, OUTAGES do
    local to = from + math.ceil(10 * failover * targets.pick(random, LENGTHS[name])) / 10
    table.insert(windows, { name = name, nodes = { leader.WORD }, from = from, to = to })
    if name == "pause" and lists.contains(allowed, "hold") then
      for place, id in ipairs(random:shuffle(lists.append({}, nodes))) do
        table.insert(windows, { name = "hold", nodes = { id }, others = { leader.WORD },
          from = from, to = to + place * latency / 2000 })
      end
    end
    from = to + GAP
  end
  return { faults = windows, ["time-limit"] = math.ceil(from), ["node-count"] = count,
    rate = tonumber(("%.2g"):format(6 / failover)), concurrency = { count = 4, per_node = true },
    latency = latency, ["latency-dist"] = "exact", ["no-head-of-line"] = true, ["key-count"] = 2,
    ["load-style"] = lists.contains(plan.survey.load_styles, "unique-values") and "unique-values"
      or nil }
end

return stale_leaders
