--- Marks the rows of compare that stay within the limits of --limits or --challenge, and picks the
--- cheapest of those rows as the best.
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

---@class sim.compare.Bound one limit, such as messages=20
---@field name string the name of the figure, as the user wrote it
---@field figure sim.compare.Figure
---@field number number
---@field is_floor boolean? true if `number` is a minimum; otherwise it is a maximum
---@field is_open boolean? true if a value equal to `number` misses the limit, as in the challenges

---@class sim.compare.Goal the criteria by which the rows of compare are judged
---@field bounds sim.compare.Bound[]
---@field cost sim.compare.Figure the figure by which the rows are ranked
---@field needs_faults boolean whether a row's runs under faults must pass too
---@field shows_faults boolean? whether to print the means under faults although those runs need not
---   pass
---@field doubts_faults boolean? true to report a failure under faults as "has a defect" in place of
---   "not valid", as challenge 3d does

-- Returns the sets of runs ("sides") on which a row's figure is judged. That is usually just the
-- runs without faults. If the goal includes faults, the runs under faults are added for `reached`,
-- and for a custom metric, which may occur only under faults.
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

-- Returns the lowest share of the nodes that a value reached, or nil if it is unknown. The share is
-- measured both by tracing messages and by the nodes' final reads, and the lower result is used.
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

--- Returns a row's mean cost, and the set of runs that it comes from. If the cost is judged both
--- without and with faults, this returns the worse of the two means.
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

--- Sorts rows by the cost of their worst seed, the cheapest first. Ties go to a row whose nodes
--- used the given --topology, then to the lower median latency, then to the lower max latency.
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

--- Parses the value of --limits. It accepts any name for a figure, since only the runs show which
--- metrics the user's program records.
---@param text string a list such as messages=20,reached=99%,peers:min>=2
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
---@param allowed {misses: boolean} `misses` is true if values may miss some nodes, because a limit
---   such as reached=99% judges that
---@return string? # "not valid" or "has a defect" if these runs disqualify their row
local function why_out(side, allowed)
  if allowed.misses and side.stats and side.stats.not_only_misses == 0 then
    return nil
  end
  return side.valid ~= "valid" and "not valid" or side.defect and "has a defect" or nil
end

--- Returns the limits that a row misses.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return sim.compare.Bound[]
function limits.missed_bounds(row, goal)
  return lists.filter(goal.bounds, function(bound)
    local worst = limits.worst(row, bound.figure, goal, bound.is_floor and "min" or "max")
    local margin = worst and estimates.gap(bound.number, worst) * (bound.is_floor and 1 or -1)
    return not margin or margin < 0 or margin == 0 and bound.is_open
  end)
end

--- Names the limits that a row misses, as in "over: median max". Returns nil if it misses none.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return string?
function limits.missed(row, goal)
  local failed = { over = {}, under = {} }
  for _, bound in ipairs(limits.missed_bounds(row, goal)) do
    table.insert(failed[bound.is_floor and "under" or "over"], bound.name)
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

-- Whether the seeds fail to prove that a row costs more than the best row. That is the case if its
-- mean cost is lower, or higher by no more than the confidence interval. Returns false if there is
-- no interval, as with a single seed.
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

--- Judges the rows, and returns the best: the cheapest row within the limits, except for the
--- baseline row that --mix adds. Each row's `limits` becomes "best", "within", "not valid", "has a
--- defect", or the missed limits, as in "over: median max".
---
--- The best row's `overlaps` lists the other rows within the limits that are not clearly more
--- expensive. If some of them have the same figures as the best row, they and the best row get
--- `is_tied`.
---@param rows sim.compare.Row[] the rows, sorted with the cheapest first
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

--- Whether some row is valid and within the limits. Returns "unknown" if none is, but a row whose
--- runs could not be judged meets the limits.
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
