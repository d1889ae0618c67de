--- Groups the rows of compare by their condition, and finds the winner of each group.
---
--- A fault that the user has named is a condition, so each row then appears twice: with its figures
--- without the fault, and with those under it. The partitions that compare adds by default, and
--- those of a challenge, only check that a row stays valid.

local figures = require "sim.compare.figures"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"
local sorted = require "hearsay.sorted"

--- "cheapest" is the winner of a condition, and "tied" has the cost and the latencies of another
--- cheapest choice. "within" meets the limits, "missed" does not, and "failed" has a failure or a
--- warning.
---@alias sim.compare.Standing "cheapest"|"tied"|"within"|"missed"|"failed"

---@class sim.compare.Line: sim.compare.Entry one choice under one condition
---@field side sim.compare.Side the runs under that condition, which is the only item of `sides`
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
---@field cheapest sim.compare.Line[] the winner, or the lines that tie. A single choice never wins
---@field close sim.compare.Line[] the lines that are not clearly more expensive than the winner

local standings = {}

-- Returns the limits that a line misses. A metric that occurs only under faults, such as the time
-- to detect a crash, has no limit in the runs without them, and the other way round.
---@param line sim.compare.Line
---@param goal sim.compare.Goal
---@return sim.compare.Bound[]
local function missed_by(line, goal)
  local both = limits.entry_of(line.row, goal)
  return limits.missed_bounds(line, lists.filter(goal.bounds, function(bound)
    local is_elsewhere = bound.figure.measure and not limits.worst(line, bound.figure)
      and limits.worst(both, bound.figure)
    return goal.picks_winner and not is_elsewhere
  end))
end

---@param row sim.compare.Row
---@param side sim.compare.Side
---@param title string
---@param goal sim.compare.Goal
---@return sim.compare.Line
local function line_of(row, side, title, goal)
  local line = { row = row, side = side, sides = { side }, condition = title }
  line.missed = missed_by(line, goal)
  line.failed = limits.why_out(side, goal) and side or nil
  local is_invalid = line.failed and side.valid == "INVALID"
  if not (is_invalid or goal.names_faults) and limits.why_out(row.faulty, goal) then
    if goal.needs_faults or not goal.picks_winner then
      line.fails_too = line.failed and row.faulty.valid == "INVALID"
      line.failed = line.failed or row.faulty
    else
      line.is_fragile = row.faulty.valid == "INVALID" and not goal.shows_faults
    end
  elseif not (line.failed or goal.names_faults) and goal.picks_winner and not line.missed[1]
    and limits.missed_bounds(limits.entry_of(row, goal), goal.bounds)[1] then
    line.failed = row.faulty -- under a challenge's faults, it misses nodes or a limit on a metric
  end
  line.standing = line.failed and "failed" or line.missed[1] and "missed" or "within"
  return line
end

-- Whether two lines are equal in all figures by which they are ranked.
---@param a sim.compare.Line
---@param b sim.compare.Line
---@param cost sim.compare.Figure
---@return boolean
local function are_tied(a, b, cost)
  return not lists.find({ cost, figures.by_name.median, figures.by_name.max }, function(figure)
    return limits.worst(a, figure) ~= limits.worst(b, figure)
  end)
end

-- Sorts the lines of a group, and marks its winner.
---@param group sim.compare.Group
---@param cost sim.compare.Figure
local function rank(group, cost)
  limits.sort(group.lines, cost)
  local within = lists.filter(group.lines[2] and group.lines or {}, function(line)
    return line.standing == "within" and limits.worst(line, cost)
  end)
  for _, line in ipairs(within) do
    if are_tied(line, within[1], cost) then
      table.insert(group.cheapest, line)
    elseif limits.overlaps(line, within[1], cost) then
      table.insert(group.close, line)
    end
  end
  for _, line in ipairs(group.cheapest) do
    line.standing = group.cheapest[2] and "tied" or "cheapest"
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

--- Returns a group for each condition, and records the `standing` of each row's runs.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal
---@param faults string a description of the faults, in case the user has named them
---@return sim.compare.Group[]
function standings.rank(rows, goal, faults)
  local groups = {}
  local sides = { { key = "plain" } }
  if goal.names_faults then
    sides = { { key = "plain", faults = false }, { key = "faulty", faults = faults } }
  end
  for _, same in ipairs(by_condition(rows)) do
    for _, side in ipairs(sides) do
      local title = labels.of_condition(same[1].condition, side.faults)
      local group = { title = title, cheapest = {}, close = {},
        lines = lists.map(same, function(row) return line_of(row, row[side.key], title, goal) end) }
      rank(group, goal.cost)
      for _, line in ipairs(group.lines) do
        line.side.standing = line.standing
      end
      table.insert(groups, group)
    end
  end
  return groups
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
