--- Adds a deployment to each run of a search with --from, on top of the faults that its strategy
--- has chosen. The nodes get the new script one after another, in a random order. Some runs then
--- roll back, and in some a node is killed meanwhile.

local deployment = require "sim.nemesis.deployment"
local description = require "sim.options.description"
local from = require "sim.options.from"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local ROLLBACK_SHARE, CRASH_SHARE = 0.3, 0.3 -- of the runs
local OUTAGES = { 0.1, 0.5, 1.5 } -- seconds from SIGTERM until a node with a disk starts again
local GAPS = { 0.5, 1, 2 } -- seconds from then until the next node stops
-- Seconds of load after the last step. A client of a node that was down waits 5 s for its reply.
local AFTERWARDS = 6
-- A load is extended for the deployment until it has this many operations. The nodes that are left
-- get their script after the load.
local MAX_OPERATIONS = 1000

---@param seconds number
---@return number
local function in_whole_milliseconds(seconds)
  return math.floor(seconds * 1000 + 0.5) / 1000
end

-- Returns the name and the node of each step, in order.
---@param random hearsay.random.random
---@param nodes string[]
---@param may_roll_back boolean
---@return {name: sim.StepName, id: string}[]
local function draw_order(random, nodes, may_roll_back)
  local ids, steps = random:shuffle(lists.append({}, nodes)), {}
  local rolls_back = random:unit() < ROLLBACK_SHARE and may_roll_back
  if rolls_back and random:unit() < 0.5 then -- before all nodes have the new script
    ids = table.move(ids, 1, random:upto(#ids), 1, {})
  end
  for _, name in ipairs({ "deploy", rolls_back and "rollback" or nil }) do
    for _, id in ipairs(random:shuffle(ids)) do
      table.insert(steps, { name = name, id = id })
    end
  end
  return steps
end

-- A node without a disk gets all the time that a real host would give it to pass its data on.
---@param random hearsay.random.random
---@param opts sim.Description
---@param plan sim.Plan
---@param has_disk boolean
---@return sim.Scheduled[]
local function draw_steps(random, opts, plan, has_disk)
  local outage = has_disk and targets.pick(random, OUTAGES) or deployment.STOPPING
  local gap = targets.pick(random, GAPS) * plan.traits.clock.scale
  local at = (0.1 + 0.4 * random:unit()) * opts.time_limit
  return lists.map(draw_order(random, opts.nodes, plan.rolls_back), function(step)
    local begins = in_whole_milliseconds(at)
    at = at + outage + gap
    return { name = step.name, nodes = { step.id }, from = begins,
      to = in_whole_milliseconds(begins + outage) }
  end)
end

-- Kills the node of a step before it can stop cleanly, or another node meanwhile.
---@param random hearsay.random.random
---@param steps sim.Scheduled[]
---@param nodes string[]
---@return sim.Scheduled
local function draw_crash(random, steps, nodes)
  local step = targets.pick(random, steps)
  return { name = "kill", from = step.from, to = step.to,
    nodes = random:unit() < 0.5 and step.nodes or { targets.pick(random, nodes) } }
end

--- Returns a generated run with the steps of a deployment among its faults. If the user has listed
--- such steps, or if none fits into the load, the run stays as it is.
---@param opts sim.Description a run with --from
---@param plan sim.Plan
---@param has_disk boolean whether the nodes use a disk in this run
---@return sim.Description
return function(opts, plan, has_disk)
  if from.has_steps(opts) then
    return opts
  end
  local random = randoms.stream(opts.seed, "deployment")
  local steps, time_limit = draw_steps(random, opts, plan, has_disk), opts.time_limit
  if not plan.time_limit then
    time_limit = math.max(time_limit,
      math.ceil(math.min(steps[#steps].to + AFTERWARDS, MAX_OPERATIONS / opts.rate)))
  end
  steps = lists.filter(steps, function(step) return step.to < time_limit end)
  if not steps[1] then
    return opts
  end
  local faults = lists.append({}, opts.faults)
  local may_kill = lists.contains(plans.names(plans.faults(plan, has_disk), "mixed"), "kill")
  if random:unit() < CRASH_SHARE and may_kill then
    table.insert(faults, draw_crash(random, steps, opts.nodes))
  end
  return description.vary(opts, { faults = lists.append(faults, steps),
    ["time-limit"] = time_limit })
end
