--- Marks the rows of compare that stay within limits, and the cheapest of them.
-- @module sim.compare.limits

local aggregate = require "sim.verdict.aggregate"
local estimates = require "sim.base.estimates"
local figures = require "sim.compare.figures"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local network = require "sim.network"
local paired = require "sim.compare.paired"
local rows_of = require "sim.compare.rows"
local statistics = require "sim.compare.statistics"

local limits = {}

---@class sim.compare.Bound
---@field name string the name of the figure, as the user wrote it
---@field figure sim.compare.Figure
---@field number number
---@field is_floor boolean? `number` is a minimum; otherwise it is a maximum
---@field is_open boolean? a value equal to `number` misses the limit, as in the challenges

---@class sim.compare.Goal
---@field bounds sim.compare.Bound[]
---@field cost sim.compare.Figure
---@field needs_faults boolean whether the runs under faults count too
---@field shows_faults boolean? whether to print the means under faults even if those runs do not
---   count
---@field doubts_faults boolean? a failure under faults is reported as "has a defect" and not as
---   "not valid", as in challenge 3d

-- Returns the sides of a row that count for a figure. The runs under faults count for `reached`,
-- and for a user's metric, which may occur only under faults. The other built-in figures count only
-- without faults.
---@param row sim.compare.Row
---@param figure sim.compare.Figure
---@param goal sim.compare.Goal
---@return sim.compare.Side[]
local function sides_of(row, figure, goal)
  if goal.needs_faults and (figure.measure or figure.is_gain) then
    return { row.plain, row.faulty }
  end
  return { row.plain }
end

-- Returns the lowest share of the nodes that a value reached. The share of nodes whose reads show
-- the value at the end counts too, if it is lower.
---@param sides sim.compare.Side[]
---@return number?
local function reached(sides)
  local share = 1
  for _, side in ipairs(sides) do
    if not (side.worst.reached or side.worst.shown) then
      return nil
    end
    share = math.min(share, side.worst.reached or 1, side.worst.shown or 1)
  end
  return share
end

--- The worst value of a figure in a row; nil if the row does not have it.
---@param row sim.compare.Row
---@param figure sim.compare.Figure
---@param goal sim.compare.Goal
---@param extreme? "min"|"max" which extreme is the worst; by default "min" if more is better
---@return number?
function limits.worst(row, figure, goal, extreme)
  extreme = extreme or figure.is_gain and "min" or "max"
  if row.plain.is_empty and not figure.measure then
    return nil
  elseif figure.is_gain and extreme == "min" then
    return reached(sides_of(row, figure, goal))
  elseif not figure.measure and extreme == "max" then
    return row.plain.worst[figure.name]
  end
  local values = lists.map(sides_of(row, figure, goal), function(side)
    return (statistics.get(side.stats, figure) or {})[extreme]
  end)
  return values[1] and math[extreme](table.unpack(values))
end

--- Returns the mean cost of a row. If both sides count, this returns the worse mean, and its side.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return sim.Estimate?
---@return sim.compare.Side? side
function limits.cost(row, goal)
  local figure, found, costlier = goal.cost, nil, nil
  for _, side in ipairs(sides_of(row, figure, goal)) do
    local estimate = statistics.get(side.stats, figure)
    if estimate and (not found or (estimate.mean < found.mean) == (figure.is_gain == true)) then
      found, costlier = estimate, side
    end
  end
  return found, costlier
end

--- Sorts rows by the worst value of their cost, the cheapest first. Among rows of equal cost, the
--- row with the lower median latency comes first, and then the row with the lower max latency.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal
function limits.sort(rows, goal)
  local function rank(row, figure)
    local worst = limits.worst(row, figure, goal)
    if not worst then
      return math.huge
    end
    return figure.is_gain and -worst or worst
  end
  local keys = {}
  for _, row in ipairs(rows) do
    keys[row] = { rank(row, goal.cost),
      row.unused_topology and 1 or 0, -- a row whose --topology was used comes first
      rank(row, figures.by_name.median), rank(row, figures.by_name.max),
      row.script .. row.topology }
  end
  table.sort(rows, function(a, b)
    for i, key in ipairs(keys[a]) do
      if key ~= keys[b][i] then
        return key < keys[b][i]
      end
    end
    return false
  end)
end

---@param figure sim.compare.Figure
---@param text string
---@return number? number
---@return string? hint
local function number_for(figure, text)
  if figure.unit == "share" then
    return kinds.share(text)
  end
  local may_be_measure = figure.measure or figure.typed
  local number, hint = kinds.number(may_be_measure and -1e15 or 0, 1e15)(text)
  return number or figure.unit == "bytes" and network.payload(text)
    or may_be_measure and text:find("%%$") and kinds.share(text) or nil, hint
end

--- Parses the value of --limits, see sim.base.kinds. It accepts any name, since only the runs show
--- which metrics the user's program records.
---@param text string such as messages=20,reached=99%,peers:min>=2
---@return sim.compare.Bound[]?
---@return string? hint
function limits.kind(text)
  local bounds = {}
  for i, item in ipairs(kinds.split(text)) do
    local name, sign, digits = item:match("^(.-)%s*([<>]?=?)%s*([^<>=]+)$")
    if not name or name == "" or sign == "" then
      return nil, "expected limits such as messages=20,median=1000"
    end
    local figure = figures.named(name)
    local number, hint = number_for(figure, digits)
    if not number then
      return nil, hint .. " for " .. name
    end
    bounds[i] = { name = name, figure = figure, number = number, is_open = not sign:find("="),
      is_floor = sign:find(">") ~= nil or sign == "=" and figure.is_gain }
  end
  return bounds
end

---@param side sim.compare.Side
---@param allowed {misses: boolean} whether a limit says how many nodes a value must reach
---@return string? why the reason why the runs of this side disqualify the row
local function why_out(side, allowed)
  if allowed.misses and side.stats and side.stats.not_only_misses == 0 then
    return nil
  end
  return side.valid ~= "valid" and "not valid" or side.defect and "has a defect" or nil
end

--- Names the limits that a row misses, as in "over: median max". Returns nil if it misses none.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return string?
function limits.missed(row, goal)
  local failed = { over = {}, under = {} }
  for _, bound in ipairs(goal.bounds) do
    local figure = bound.figure
    local worst = limits.worst(row, figure, goal, bound.is_floor and "min" or "max")
    local margin = worst and estimates.gap(bound.number, worst) * (bound.is_floor and 1 or -1)
    if not margin or margin < 0 or margin == 0 and bound.is_open then
      table.insert(failed[bound.is_floor and "under" or "over"], bound.name)
    end
  end
  local texts = lists.map({ "over", "under" }, function(direction)
    return failed[direction][1] and direction .. ": " .. table.concat(failed[direction], " ")
  end)
  return texts[1] and table.concat(texts, "; ")
end

---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return string # "within", or the reason why the row does not qualify
local function judge(row, goal)
  local allowed = { misses = lists.find(goal.bounds, function(bound)
    return bound.figure.is_gain and bound.is_floor
  end) ~= nil }
  local plain = why_out(row.plain, allowed)
  local faulty = goal.needs_faults and why_out(row.faulty, allowed)
  if faulty and goal.doubts_faults then
    faulty = "has a defect"
  end
  if plain or faulty then
    return faulty == "not valid" and faulty or plain or faulty --[[@as string]]
  end
  return limits.missed(row, goal) or "within"
end

-- Whether a row's extra cost over the best row is within the confidence interval, so that the seeds
-- do not prove a difference.
---@param row sim.compare.Row
---@param best sim.compare.Row
---@param goal sim.compare.Goal
---@return boolean
local function overlaps(row, best, goal)
  local a, b = select(2, limits.cost(best, goal)), select(2, limits.cost(row, goal))
  local more = a and b and paired.difference(a, b, goal.cost)
  if not (more and more.ci95) then
    return false
  end
  return more.mean * (goal.cost.is_gain and -1 or 1) <= more.ci95
end

--- Whether two rows have the same figures, as they do if an option or a parameter had no effect.
---@param a sim.compare.Row
---@param b sim.compare.Row
---@param goal sim.compare.Goal
---@return boolean
function limits.are_same(a, b, goal)
  for _, side in ipairs({ "plain", goal.needs_faults and "faulty" or nil }) do
    for _, figure in ipairs(figures.kept) do
      if a[side].worst[figure.name] ~= b[side].worst[figure.name] then
        return false
      end
    end
  end
  local cost, other = limits.cost(a, goal) or {}, limits.cost(b, goal) or {}
  return cost.mean == other.mean
    and limits.worst(a, goal.cost, goal) == limits.worst(b, goal.cost, goal)
end

--- Sets `limits` in each row to "best", "within", "over: median max", "under: reached", "not valid"
--- or "has a defect". If the best row is not clearly cheaper than other rows within the limits, its
--- `overlaps` lists their `script` and `topology`. If other rows have the same figures as the best
--- row, all of them get `is_tied`. The unmixed row that --mix adds is never the best.
---@param rows sim.compare.Row[] the cheapest first
---@param goal sim.compare.Goal
---@return table? best
function limits.mark(rows, goal)
  local best
  for _, row in ipairs(rows) do
    row.limits = judge(row, goal)
    if row.limits == "within" and row.unmixed ~= row.script then
      if not best then
        best, row.limits = row, "best"
      elseif overlaps(row, best, goal) then
        lists.add(best, "overlaps", { script = row.script, topology = row.topology })
      end
      if row ~= best and limits.are_same(row, best, goal) then
        row.is_tied, best.is_tied = true, true
      end
    end
  end
  return best
end

--- Whether some row is within the limits. The answer is "unknown" if only a row without a verdict
--- might be.
---@param rows sim.compare.Row[] rows that limits.mark has marked
---@param goal sim.compare.Goal
---@return sim.Validity
function limits.validity(rows, goal)
  return aggregate.any(lists.map(rows, function(row)
    local valid = goal.needs_faults and rows_of.validity(row)
      or not goal.needs_faults and row.plain.valid
    return row.limits == "best" or valid == "unknown" and not limits.missed(row, goal) and "unknown"
  end))
end

return limits
