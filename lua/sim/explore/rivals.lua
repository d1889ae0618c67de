--- Looks for signs that a shrunk run shows another bug than the run that it came from.
--
-- The shrinker keeps any run that breaks the same rule in the same way, and two bugs may do that.
-- Then fixing the bug of the story leaves the first seed red.

local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local nemesis = require "sim.nemesis"
local reach = require "sim.diagnosis.reach"
local scenario = require "sim.explore.scenario"

local rivals = {}

local SEEDS = 4

-- What a window does to the nodes. Faults with the same effect tend to show the same bugs.
---@param window sim.Window
---@return string
local function effect_of(window)
  local traits = faults.get(window.fault)
  if traits.erases_memory then
    return "erases memory"
  elseif window.cut or traits.loses_messages then
    return "loses messages"
  elseif traits.copies_messages then
    return "copies messages"
  end
  return (traits.strikes == "clocks" or traits.strikes == "disks") and traits.strikes or "delays"
end

-- The kinds of faults of a run whose effects another run does not have.
---@param run sim.Run
---@param other sim.Run
---@return string[]
local function kinds_beyond(run, other)
  local effects, kinds = lists.map(other.faults, effect_of), {}
  for _, window in ipairs(run.faults) do
    local is_new = not lists.contains(effects, effect_of(window))
    if is_new and not lists.contains(kinds, window.fault) then
      kinds[#kinds + 1] = window.fault
    end
  end
  return kinds
end

-- Whether the shrinker may have put a kind of fault in the place of an outage of a run. It then
-- has only a part of that one's effect: a node that is down is cut off too.
---@param kind string
---@param run sim.Run
---@return boolean
local function stands_in(kind, run)
  return lists.find(run.faults, function(window)
    local name = window.fault ---@type string|false?
    while name and name ~= kind do
      name = faults.get(name).shrink.simpler
    end
    return name == kind and faults.get(window.fault).erases_memory
  end) ~= nil
end

-- Whether the first run still fails with only the faults that are unlike those of the shrunk one.
---@param trials sim.Trials
---@param first sim.Scenario
---@param original sim.Run
---@return string?
local function by_other_faults(trials, first, original)
  local others = kinds_beyond(original, trials.run)
  local alike = lists.filter(reach.kinds(original), function(name)
    return not lists.contains(others, name)
  end)
  local rest = scenario.without(first, lists.filter(nemesis.names(first.opts), function(name)
    return not lists.contains(others, name) -- also those that have not struck yet
  end))
  if others[1] and alike[1] and trials:count_failing(rest, 1) > 0 then
    return ("the first run also fails without %s, under %s"):format(format.join(alike, " and "),
      format.join(others, " and "))
  end
end

-- Whether the first run needs its faults, while the shrunk one fails reliably without any.
---@param trials sim.Trials
---@param first sim.Scenario
---@param original sim.Run
---@return string?
local function by_need_of_faults(trials, first, original)
  local kinds = reach.kinds(original)
  if kinds[1] and not trials.run.faults[1]
    and trials:count_failing(scenario.without(first, nemesis.names(first.opts)), SEEDS) == 0
    and trials:count_failing(trials.best, SEEDS) == SEEDS then
    return ("the first run passes without %s, and this one needs no fault"):format(
      format.join(kinds, " and "))
  end
end

--- Says why there may be two bugs; nil if nothing suggests it.
---@param trials sim.Trials when it has shrunk the run
---@param first sim.Scenario the run that it began with
---@param original sim.Run the same
---@return string?
function rivals.find(trials, first, original)
  local new = lists.filter(kinds_beyond(trials.run, original), function(kind)
    return not stands_in(kind, original)
  end)
  if new[1] then
    return ("the first run fails without any %s"):format(format.join(new, " or "))
  end
  return by_other_faults(trials, first, original) or by_need_of_faults(trials, first, original)
end

return rivals
