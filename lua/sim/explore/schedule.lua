--- Maps seeds to styles. Nothing else does.
---
--- First each style gets its opening seeds, in the order of the table. Then the styles take turns
--- by their weights, evenly spread. The style of a seed depends only on its number and the plan, so
--- threads and machines can share the seeds. Some styles borrow turns of the style swarm instead.
---
--- A run of servers takes seconds, so their first runs are sorted: the promising ones, the other
--- openings, the rotation. Each run keeps its own --seed, so the order cannot change what it finds.

local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local sources = require "sim.nemesis.sources"
local strategies = require "sim.explore.strategies"
local swarm = require "sim.explore.strategies.swarm"

--- A style in one search.
---@class sim.Seat
---@field style sim.Style
---@field why_off string? why it does not suit the program
---@field conflict string? which option of the user turns it off
---@field lacks_time boolean that option is --time-limit

---@class sim.Deal
---@field style sim.Style
---@field turn integer from 0
---@field seed integer? of its run, if the deals are sorted

--- The deals of the first seeds, and of the round that repeats after them.
---@class sim.Deck
---@field first sim.Deal[]
---@field round sim.Deal[] of its first pass
---@field per_round table<sim.Style, integer>
---@field borrowers sim.Style[]

local schedule = {}

local LATE_AFTER = 100 -- seeds
local SCHEDULING = lists.append({ "load" }, sources.options)

---@param style sim.Style
---@param plan sim.Plan
---@return string? conflict
---@return boolean? lacks_time
local function conflict_of(style, plan)
  local names = lists.append(lists.append({}, style.conflicts or {}),
    style.is_scheduled and SCHEDULING or {})
  local given = lists.find(names, function(name) return plan.fixed[name] end)
  local seconds = style.min_seconds and math.ceil(style.min_seconds(plan.traits, plan)) or 0
  if given then
    return ("you set --%s"):format(given)
  elseif plan.time_limit and plan.time_limit < seconds then
    return ("needs --time-limit %d"):format(seconds), true
  end
  return nil
end

---@param style sim.Style
---@param plan sim.Plan
---@return string?
local function why_off(style, plan)
  if plan.is_challenge and not style.suits_challenge then
    return "this cannot happen under Maelstrom"
  end
  return style.why_not and style.why_not(plan, style.faults(plans.faults(plan), plan))
end

--- All styles, and why some get no seeds.
---@param plan sim.Plan
---@return sim.Seat[]
function schedule.seats(plan)
  return lists.map(strategies, function(style)
    local conflict, lacks_time = conflict_of(style, plan)
    return { style = style, why_off = why_off(style, plan), conflict = conflict,
      lacks_time = lacks_time == true }
  end)
end

-- One round of the smooth weighted round-robin that nginx uses.
---@param players sim.Style[]
---@param cost sim.Cost
---@return sim.Style[]
local function round_of(players, cost)
  local round, credit, total = {}, {}, 0
  for i, style in ipairs(players) do
    credit[i], total = 0, total + (style.weight[cost] or 0)
  end
  for place = 1, total do
    local best = 1
    for i, style in ipairs(players) do
      credit[i] = credit[i] + (style.weight[cost] or 0)
      best = credit[i] > credit[best] and i or best
    end
    round[place], credit[best] = players[best], credit[best] - total
  end
  return round
end

-- Numbers the deals, those of late styles last, and moves the promising ones to the front.
---@param deals sim.Deal[]
---@param plan sim.Plan
---@return sim.Deal[]
local function sort_by_promise(deals, plan)
  local function first_those(test)
    return lists.append(lists.filter(deals, test),
      lists.filter(deals, function(deal) return not test(deal) end))
  end
  local numbered = first_those(function(deal) return not deal.style.is_late end)
  for seed, deal in ipairs(lists.filter(numbered, function(one) return not one.style.is_extra end))
  do
    deal.seed = seed
  end
  return first_those(function(deal)
    return deal.style.is_promising and deal.style.is_promising(plan, deal.turn)
  end)
end

---@param plan sim.Plan
---@return sim.Deck
local function new_deck(plan)
  local players = lists.map(schedule.seats(plan), function(seat)
    return not (seat.why_off or seat.conflict) and seat.style or nil
  end)
  local deck, turns = { first = {}, round = {}, per_round = {} }, {}
  deck.borrowers = lists.filter(players, function(style) return style.borrows ~= nil end)
  local function deal(to, style)
    table.insert(to, { style = style, turn = turns[style] or 0 })
    turns[style] = (turns[style] or 0) + 1
  end
  for _, style in ipairs(players) do
    for _ = 1, style.opening and style.opening(plan, players) or 0 do
      deal(deck.first, style)
    end
  end
  local early = round_of(lists.filter(players, function(style) return not style.is_late end),
    plan.traits.cost)
  assert(early[1], "no style suits this search")
  while #deck.first < LATE_AFTER do
    for _, style in ipairs(early) do
      deal(deck.first, style)
    end
  end
  if plan.traits.cost == "costly" then
    deck.first = sort_by_promise(deck.first, plan)
  end
  for _, style in ipairs(round_of(players, plan.traits.cost)) do
    deal(deck.round, style)
    deck.per_round[style] = (deck.per_round[style] or 0) + 1
  end
  return deck
end

-- Passes a deal on to the style that borrows it, if there is one.
---@param deck sim.Deck
---@param deal sim.Deal
---@return sim.Deal
local function lend(deck, deal)
  if deal.style ~= swarm then
    return deal
  end
  for _, style in ipairs(deck.borrowers) do
    local borrows = assert(style.borrows)
    local since = deal.turn - borrows.first
    local turn = since // borrows.step
    if since >= 0 and since % borrows.step == 0 and turn < (borrows.count or math.huge) then
      return { style = style, turn = turn }
    end
  end
  return deal
end

---@type table<sim.Plan, sim.Deck>
local decks = setmetatable({}, { __mode = "k" })

--- The style of a seed.
---@param plan sim.Plan with its traits, which must not change afterwards
---@param seed integer
---@return sim.Deal
function schedule.deal(plan, seed)
  decks[plan] = decks[plan] or new_deck(plan)
  local deck = decks[plan]
  if seed == plan.first_seed and deck.first[1].style.opens_any_search then
    return deck.first[1]
  elseif deck.first[seed] then
    return lend(deck, deck.first[seed])
  end
  local place = math.max(0, seed - #deck.first - 1) -- seed 0 is dealt as the first of a round
  local deal = deck.round[place % #deck.round + 1]
  return lend(deck, { style = deal.style,
    turn = deal.turn + place // #deck.round * deck.per_round[deal.style] })
end

return schedule
