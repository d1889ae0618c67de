--- Judges runs by the limits of --limits or --challenge, and ranks them by their cost.
---
--- sim.compare.standings uses this to find the winner of each condition. limits.mark ranks all rows
--- together, which decides the exit status and the column `limits` of pipes, CSV and JSON.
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
---@field picks_winner boolean? true if the user has given --limits or --challenge
---@field challenge string? the challenge that has set all limits
---@field names_faults boolean? true if the user has named the faults
---@field needs_faults boolean whether a row's runs under faults must pass too
---@field shows_faults boolean? whether to print the means under faults although those runs need not
---   pass

---@class sim.compare.Entry a row in a ranking
---@field row sim.compare.Row
---@field sides sim.compare.Side[] the runs that give it its figures. The built-in figures come from
---   the first set. `reached` and custom metrics, which may occur only under faults, come from all

--- Returns the figures that --cost and --limits name, beginning with the cost.
---@param goal sim.compare.Goal
---@return sim.compare.Figure[]
function limits.named_figures(goal)
  return lists.append({ goal.cost },
    lists.map(goal.bounds, function(bound) return bound.figure end))
end

--- Returns the entry with which a row is ranked among all rows.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return sim.compare.Entry
function limits.entry_of(row, goal)
  return { row = row, sides = { row.plain, goal.needs_faults and row.faulty or nil } }
end

---@param entry sim.compare.Entry
---@param figure sim.compare.Figure
---@return sim.compare.Side[]
local function sides_of(entry, figure)
  return (figure.measure or figure.is_gain) and entry.sides or { entry.sides[1] }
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

--- The worst value of a figure; nil if the entry does not have it.
---@param entry sim.compare.Entry
---@param figure sim.compare.Figure
---@param extreme? "min"|"max" which extreme is the worst; by default "min" if more is better
---@return number?
function limits.worst(entry, figure, extreme)
  extreme = extreme or figure.is_gain and "min" or "max"
  if entry.sides[1].is_empty and not figure.measure then
    return nil
  elseif figure.name == "reached" and extreme == "min" then
    return reached(entry.sides)
  elseif figure.is_detail or not figure.measure and extreme == "max" then
    return entry.sides[1].worst[figure.name]
  end
  local values = lists.map(sides_of(entry, figure), function(side)
    return (statistics.get(side.stats, figure) or {})[extreme]
  end)
  return values[1] and math[extreme](table.unpack(values))
end

--- Returns an entry's mean cost, and the set of runs that it comes from. If the cost is judged both
--- without and with faults, this returns the worse of the two means.
---@param entry sim.compare.Entry
---@param cost sim.compare.Figure
---@return sim.Estimate?
---@return sim.compare.Side? side
function limits.cost(entry, cost)
  local found, costlier = nil, nil
  for _, side in ipairs(sides_of(entry, cost)) do
    local estimate = statistics.get(side.stats, cost)
    if estimate and (not found or (estimate.mean < found.mean) == (cost.is_gain == true)) then
      found, costlier = estimate, side
    end
  end
  return found, costlier
end

--- Sorts entries by the cost of their worst seed, the cheapest first. Ties go to a row whose nodes
--- used the given --topology, then to the lower median latency, then to the lower max latency.
---@param entries sim.compare.Entry[]
---@param cost sim.compare.Figure
function limits.sort(entries, cost)
  local function rank(entry, figure)
    local worst = limits.worst(entry, figure)
    if not worst then
      return math.huge
    end
    return figure.is_gain and -worst or worst
  end
  local keys = {}
  for _, entry in ipairs(entries) do
    keys[entry] = { rank(entry, cost),
      entry.row.unused_topology and 1 or 0, -- a row whose --topology was used comes first
      rank(entry, figures.by_name.median), rank(entry, figures.by_name.max),
      entry.row.script .. entry.row.topology }
  end
  table.sort(entries, function(a, b)
    for i, key in ipairs(keys[a]) do
      if key ~= keys[b][i] then
        return key < keys[b][i]
      end
    end
    return false
  end)
end

--- Returns all rows in one list, the cheapest first.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal
---@return sim.compare.Row[]
function limits.sorted_rows(rows, goal)
  local entries = lists.map(rows, function(row) return limits.entry_of(row, goal) end)
  limits.sort(entries, goal.cost)
  return lists.map(entries, function(entry) return entry.row end)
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

--- Says why a set of runs cannot win, whatever its figures. Values may miss some nodes if a limit
--- such as reached=99% judges that.
---@param side sim.compare.Side
---@param goal sim.compare.Goal
---@return "not valid"|"has a defect"|nil
function limits.why_out(side, goal)
  local allows_misses = lists.find(goal.bounds, function(bound)
    return bound.figure.is_gain and bound.is_floor
  end)
  if allows_misses and side.stats and side.stats.not_only_misses == 0 then
    return nil
  end
  return side.valid ~= "valid" and "not valid" or side.defect and "has a defect" or nil
end

--- Returns the limits that an entry misses.
---@param entry sim.compare.Entry
---@param bounds sim.compare.Bound[]
---@return sim.compare.Bound[]
function limits.missed_bounds(entry, bounds)
  return lists.filter(bounds, function(bound)
    local worst = limits.worst(entry, bound.figure, bound.is_floor and "min" or "max")
    local margin = worst and estimates.gap(bound.number, worst) * (bound.is_floor and 1 or -1)
    return not margin or margin < 0 or margin == 0 and bound.is_open
  end)
end

-- Names the limits that a row misses, as in "over: median max". Returns nil if it misses none.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return string?
local function missed(row, goal)
  local failed = { over = {}, under = {} }
  for _, bound in ipairs(limits.missed_bounds(limits.entry_of(row, goal), goal.bounds)) do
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
  local plain = limits.why_out(row.plain, goal)
  local faulty = goal.needs_faults and limits.why_out(row.faulty, goal)
  if plain or faulty then
    return faulty == "not valid" and faulty or plain or faulty --[[@as string]]
  end
  return missed(row, goal) or "within"
end

--- Whether the seeds fail to prove that an entry costs more than the best entry. That is the case
--- if its mean cost is lower, or higher by no more than the confidence interval. Returns false if
--- there is no interval, as with a single seed.
---@param entry sim.compare.Entry
---@param best sim.compare.Entry
---@param cost sim.compare.Figure
---@return boolean
function limits.overlaps(entry, best, cost)
  local a, b = select(2, limits.cost(best, cost)), select(2, limits.cost(entry, cost))
  local more = a and b and paired.difference(a, b, cost)
  if not (more and more.ci95) then
    return false
  end
  return more.mean * (cost.is_gain and -1 or 1) <= more.ci95
end

--- Whether two entries have the same cost, traffic and latencies, as they do if an option or a
--- parameter had no effect. Their metrics and their successful operations may still differ.
---@param a sim.compare.Entry
---@param b sim.compare.Entry
---@param cost sim.compare.Figure
---@return boolean
function limits.are_same(a, b, cost)
  for i, side in ipairs(a.sides) do
    for _, figure in ipairs(figures.kept) do
      if figure.name ~= "ok" and side.worst[figure.name] ~= b.sides[i].worst[figure.name] then
        return false
      end
    end
  end
  local mean, other = limits.cost(a, cost) or {}, limits.cost(b, cost) or {}
  return mean.mean == other.mean and limits.worst(a, cost) == limits.worst(b, cost)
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
    local entry = limits.entry_of(row, goal)
    local competes = row.limits == "within" and row.unmixed ~= row.script
    if competes and not best then
      best, row.limits = entry, "best"
    elseif competes then
      if limits.overlaps(entry, best, goal.cost) then
        lists.add(best.row, "overlaps", { script = row.script, topology = row.topology })
      end
      if limits.are_same(entry, best, goal.cost) then
        row.is_tied, best.row.is_tied = true, true
      end
    end
  end
  return best and best.row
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
    return row.limits == "best" or valid == "unknown" and not missed(row, goal) and "unknown"
  end))
end

return limits
