--- Groups the rows of compare by their condition, and finds the winner of each group. The screen,
--- the page, CSV, JSON and the exit status all show this one ranking.
---
--- A fault that the user has named is a condition, so each row then appears twice: with its figures
--- without the fault, and with those under it. The partitions that compare adds by default, and
--- those that it adds to 3d and 3e, only check that a row stays valid.

local aggregate = require "sim.verdict.aggregate"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local order = require "sim.compare.order"
local rows_of = require "sim.compare.rows"
local sorted = require "hearsay.sorted"

--- "cheapest" is the winner of a condition. If no choice is clearly ahead, the leading choices are
--- "tied" if they have the same figures, and otherwise "close". "within" meets the limits, "missed"
--- does not, and "failed" has a failure or a warning.
---@alias sim.compare.Standing
---| "cheapest" # the choice wins under its condition
---| "tied" # it is tied for the cheapest
---| "close" # it is among the leaders, which are too close to tell apart
---| "within" # it is good enough, but another choice is cheaper
---| "missed" # it misses a limit
---| "failed" # its verdict keeps it from winning

---@class sim.compare.Line one choice under one condition
---@field row sim.compare.Row
---@field side sim.compare.Side the runs under that condition
---@field condition string the title of the condition
---@field standing sim.compare.Standing
---@field missed sim.compare.Bound[]
---@field failed sim.compare.Side? the runs whose verdict keeps the choice from winning
---@field is_fragile boolean? true if it fails under the default partitions, which do not count
---@field fails_too boolean? true if its own runs are only doubtful, and it is invalid under the
---   default partitions, which count

---@class sim.compare.Group the choices under one condition
---@field title string such as "with 5% loss"; empty if there is only one condition
---@field lines sim.compare.Line[] the cheapest first
---@field leaders sim.compare.Line[] the winner, or the lines that are tied or close. A single
---   choice never wins
---@field may_be_chance boolean? true if the winner has beaten another good choice on a single seed

local standings = {}

-- Returns the limits that a set of runs misses. A metric that occurs only under faults, such as the
-- time to detect a crash, has no limit in the runs without them, and the other way round.
---@param row sim.compare.Row
---@param side sim.compare.Side
---@param goal sim.compare.Goal
---@return sim.compare.Bound[]
local function missed_by(row, side, goal)
  local other = side == row.plain and row.faulty or row.plain
  return limits.missed_bounds(side, lists.filter(goal.bounds, function(bound)
    local is_elsewhere = goal.needs_faults and bound.figure.measure
      and not limits.worst(side, bound.figure) and limits.worst(other, bound.figure)
    return goal.picks_winner and not is_elsewhere
  end))
end

-- Whether a row misses a limit under a challenge's faults. Only the limits on the nodes that values
-- reach, and those on metrics, apply there.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return boolean
local function misses_in_check(row, goal)
  return goal.needs_faults and lists.find(missed_by(row, row.faulty, goal), function(bound)
    return bound.figure.measure or bound.figure.is_gain
  end) ~= nil
end

---@param row sim.compare.Row
---@param side sim.compare.Side
---@param title string
---@param goal sim.compare.Goal
---@return sim.compare.Line
local function line_of(row, side, title, goal)
  local line = { row = row, side = side, condition = title, missed = missed_by(row, side, goal) }
  line.failed = limits.is_out(side, goal) and side or nil
  local is_invalid = line.failed and side.valid == "INVALID"
  if not (is_invalid or goal.names_faults) and limits.is_out(row.faulty, goal) then
    if goal.needs_faults or not goal.picks_winner then
      line.fails_too = line.failed and row.faulty.valid == "INVALID"
      line.failed = line.failed or row.faulty
    else
      line.is_fragile = row.faulty.valid == "INVALID" and not goal.has_challenge
    end
  elseif not (line.failed or goal.names_faults or line.missed[1]) and misses_in_check(row, goal)
  then
    line.failed = row.faulty
  end
  line.standing = line.failed and "failed" or line.missed[1] and "missed" or "within"
  return line
end

-- Sorts the lines of a group, and marks its leaders: the first line that is good enough, and each
-- other such line that it is not clearly ahead of.
---@param group sim.compare.Group
---@param goal sim.compare.Goal
local function rank(group, goal)
  order.sort(group.lines, goal)
  local within = lists.filter(group.lines[2] and group.lines or {}, function(line)
    return line.standing == "within" and limits.worst(line.side, goal.cost)
  end)
  local standing = "cheapest"
  group.leaders[1] = within[1]
  for i = 2, #within do
    local lead = order.lead(within[1].side, within[i].side, goal)
    if lead ~= "ahead" then
      table.insert(group.leaders, within[i])
      standing = lead == "same" and standing ~= "close" and "tied" or "close"
    end
  end
  group.may_be_chance = within[2] and not group.leaders[2]
    and (within[1].side.stats or {}).seeds == 1
  for _, line in ipairs(group.leaders) do
    line.standing = standing
  end
end

-- Returns a list of rows for each swept condition, in the order of the conditions' values.
---@param rows sim.compare.Row[]
---@return sim.compare.Row[][]
local function by_condition(rows)
  local by_key = {}
  for _, row in ipairs(rows) do
    lists.add(by_key, table.concat(lists.map(sorted.keys(row.condition), function(option)
      return row.condition[option] == "none" and "" or tostring(row.condition[option])
    end), "\0"), row)
  end
  return lists.map(rows_of.by_name(sorted.keys(by_key), tostring),
    function(key) return by_key[key] end)
end

--- Returns a group for each condition, and records in each row's runs their `standing`, and the
--- limits that they have `missed`. It also chooses the goal's `latencies`.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal
---@param faults string a description of the faults, in case the user has named them
---@return sim.compare.Group[]
function standings.rank(rows, goal, faults)
  local groups = {}
  goal.latencies = limits.latency_figures(rows, goal)
  local sides = { { key = "plain" } }
  if goal.names_faults then
    sides = { { key = "plain", faults = false }, { key = "faulty", faults = faults } }
  end
  for _, same in ipairs(by_condition(rows)) do
    for _, side in ipairs(sides) do
      local title = labels.of_condition(same[1].condition, side.faults)
      local group = { title = title, leaders = {},
        lines = lists.map(same, function(row) return line_of(row, row[side.key], title, goal) end) }
      rank(group, goal)
      for _, line in ipairs(group.lines) do
        line.side.standing = line.standing
        if goal.picks_winner then
          line.side.missed = lists.map(line.missed, function(bound) return bound.figure.name end)
        end
      end
      table.insert(groups, group)
    end
  end
  return groups
end

-- Whether a line is valid and within the limits. That is unknown if its runs could not be judged,
-- unless a figure that they do have misses a limit.
---@param line sim.compare.Line
---@return sim.Validity
local function validity_of(line)
  if not line.failed then
    return not line.missed[1]
  end
  local has_missed = lists.find(line.missed, function(bound)
    return limits.worst(line.side, bound.figure)
  end)
  return line.failed.valid == "unknown" and not (has_missed or line.fails_too) and "unknown"
end

--- Whether every condition has a choice that is valid and within the limits.
---@param groups sim.compare.Group[]
---@return sim.Validity
function standings.validity(groups)
  return aggregate.all(lists.map(groups, function(group)
    return aggregate.any(lists.map(group.lines, validity_of))
  end))
end

--- Whether the user has more than one choice under some condition.
---@param groups sim.compare.Group[]
---@return boolean
function standings.has_choices(groups)
  return lists.find(groups, function(group) return group.lines[2] end) ~= nil
end

--- Returns the lines of all groups in one list.
---@param groups sim.compare.Group[]
---@return sim.compare.Line[]
function standings.lines(groups)
  local all = {}
  for _, group in ipairs(groups) do
    lists.append(all, group.lines)
  end
  return all
end

return standings
