--- Assigns a strategy to each seed. No other module makes that choice.
---
--- First each strategy gets its opening seeds, which it needs at the start of a search. Then the
--- strategies take turns, in proportion to their weights. A few strategies have no weight, and take
--- over some seeds of the `swarm` strategy instead. The strategy of a seed depends only on the seed
--- and the plan, so threads and machines can split the seeds among them.
---
--- A run of servers takes seconds, so for servers the runs that are most likely to find a bug move
--- to the front. Each run keeps its original --seed, so the order cannot change what the run finds.

local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local sources = require "sim.nemesis.sources"
local strategies = require "sim.explore.strategies"
local swarm = require "sim.explore.strategies.swarm"

--- Whether a strategy takes part in a search. It does unless `why_off` or `conflict` is set.
---@class sim.StrategyStatus
---@field strategy sim.Strategy
---@field why_off string? why the strategy does not suit the program
---@field conflict string? says which of the user's options turns the strategy off
---@field lacks_time boolean whether that option is --time-limit

---@class sim.Assignment
---@field strategy sim.Strategy
---@field index integer how many earlier seeds this strategy has had
---@field seed integer? the --seed of the run, if the runs were reordered

--- The strategy of every seed: a list for the first seeds, and then a round that repeats forever.
---@class sim.SeedOrder
---@field first sim.Assignment[]
---@field round sim.Assignment[] the first pass of the repeating round
---@field per_round table<sim.Strategy, integer>
---@field borrowers sim.Strategy[]

local schedule = {}

local LATE_AFTER = 100 -- seeds
local SCHEDULING = lists.append({ "load" }, sources.options)

---@param strategy sim.Strategy
---@param plan sim.Plan
---@return string? conflict
---@return boolean? lacks_time
local function conflict_of(strategy, plan)
  local names = lists.append(lists.append({}, strategy.conflicts or {}),
    strategy.is_scheduled and SCHEDULING or {})
  local given = lists.find(names, function(name) return plan.fixed[name] end)
  local seconds = strategy.min_seconds and math.ceil(strategy.min_seconds(plan.traits, plan)) or 0
  if given then
    return ("you set --%s"):format(given)
  elseif plan.time_limit and plan.time_limit < seconds then
    return ("needs --time-limit %d"):format(seconds), true
  end
  return nil
end

---@param strategy sim.Strategy
---@param plan sim.Plan
---@return string?
local function why_off(strategy, plan)
  if plan.is_challenge and not strategy.suits_challenge then
    return "this cannot happen under Maelstrom"
  end
  return strategy.why_not and strategy.why_not(plan, strategy.faults(plans.faults(plan), plan))
end

--- Returns the status of every strategy, which says why some get no seeds.
---@param plan sim.Plan
---@return sim.StrategyStatus[]
function schedule.statuses(plan)
  return lists.map(strategies, function(strategy)
    local conflict, lacks_time = conflict_of(strategy, plan)
    return { strategy = strategy, why_off = why_off(strategy, plan), conflict = conflict,
      lacks_time = lacks_time == true }
  end)
end

-- Returns one round of turns, in which each strategy occurs as often as its weight. The turns are
-- spread evenly, by nginx's smooth weighted round-robin.
---@param enabled sim.Strategy[]
---@param cost sim.Cost
---@return sim.Strategy[]
local function round_of(enabled, cost)
  local round, credit, total = {}, {}, 0
  for i, strategy in ipairs(enabled) do
    credit[i], total = 0, total + (strategy.weight[cost] or 0)
  end
  for place = 1, total do
    local best = 1
    for i, strategy in ipairs(enabled) do
      credit[i] = credit[i] + (strategy.weight[cost] or 0)
      best = credit[i] > credit[best] and i or best
    end
    round[place], credit[best] = enabled[best], credit[best] - total
  end
  return round
end

-- Moves the runs that are likely to find a bug to the front. Before that, it records each run's
-- --seed, so that moving a run does not change it. Runs of `is_late` strategies are numbered last,
-- and those of `is_extra` strategies get no number.
---@param assignments sim.Assignment[]
---@param plan sim.Plan
---@return sim.Assignment[]
local function sort_by_promise(assignments, plan)
  local function to_front(test)
    return lists.append(lists.filter(assignments, test),
      lists.filter(assignments, function(assignment) return not test(assignment) end))
  end
  local numbered = to_front(function(assignment) return not assignment.strategy.is_late end)
  for seed, assignment in ipairs(lists.filter(numbered, function(one)
    return not one.strategy.is_extra
  end)) do
    assignment.seed = seed
  end
  return to_front(function(assignment)
    return assignment.strategy.is_promising
      and assignment.strategy.is_promising(plan, assignment.index)
  end)
end

---@param plan sim.Plan
---@return sim.SeedOrder
local function new_order(plan)
  local enabled = lists.map(schedule.statuses(plan), function(status)
    return not (status.why_off or status.conflict) and status.strategy or nil
  end)
  local order, counts = { first = {}, round = {}, per_round = {} }, {}
  order.borrowers = lists.filter(enabled, function(strategy) return strategy.borrows ~= nil end)
  local function assign(to, strategy)
    table.insert(to, { strategy = strategy, index = counts[strategy] or 0 })
    counts[strategy] = (counts[strategy] or 0) + 1
  end
  for _, strategy in ipairs(enabled) do
    for _ = 1, strategy.opening and strategy.opening(plan, enabled) or 0 do
      assign(order.first, strategy)
    end
  end
  local early = round_of(lists.filter(enabled, function(strategy) return not strategy.is_late end),
    plan.traits.cost)
  assert(early[1], "no style suits this search")
  while #order.first < LATE_AFTER do
    for _, strategy in ipairs(early) do
      assign(order.first, strategy)
    end
  end
  if plan.traits.cost == "costly" then
    order.first = sort_by_promise(order.first, plan)
  end
  for _, strategy in ipairs(round_of(enabled, plan.traits.cost)) do
    assign(order.round, strategy)
    order.per_round[strategy] = (order.per_round[strategy] or 0) + 1
  end
  return order
end

-- Some strategies take over seeds of the `swarm` strategy. Returns the new assignment if this seed
-- is one of those, and otherwise the given assignment.
---@param order sim.SeedOrder
---@param assignment sim.Assignment
---@return sim.Assignment
local function lend(order, assignment)
  if assignment.strategy ~= swarm then
    return assignment
  end
  for _, strategy in ipairs(order.borrowers) do
    local borrows = assert(strategy.borrows)
    local since = assignment.index - borrows.first
    local index = since // borrows.step
    if since >= 0 and since % borrows.step == 0 and index < (borrows.count or math.huge) then
      return { strategy = strategy, index = index }
    end
  end
  return assignment
end

---@type table<sim.Plan, sim.SeedOrder>
local orders = setmetatable({}, { __mode = "k" })

--- Returns the strategy of a seed, and the seed's position among the runs of that strategy.
---@param plan sim.Plan a plan whose `traits` are set; the result is cached, so they must not change
---   afterwards
---@param seed integer
---@return sim.Assignment
function schedule.assignment(plan, seed)
  orders[plan] = orders[plan] or new_order(plan)
  local order = orders[plan]
  if seed == plan.first_seed and order.first[1].strategy.opens_any_search then
    return order.first[1]
  elseif order.first[seed] then
    return lend(order, order.first[seed])
  end
  local place = math.max(0, seed - #order.first - 1) -- seed 0 counts as the first seed of a round
  local assignment = order.round[place % #order.round + 1]
  return lend(order, { strategy = assignment.strategy,
    index = assignment.index + place // #order.round * order.per_round[assignment.strategy] })
end

return schedule
