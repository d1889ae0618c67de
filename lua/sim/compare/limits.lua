--- Parses the limits of --limits, and judges a set of runs by them or by those of --challenge.
-- @module sim.compare.limits

local estimates = require "sim.base.estimates"
local figures = require "sim.compare.figures"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local network = require "sim.network"
local statistics = require "sim.compare.statistics"

local limits = {}

---@class sim.compare.Bound one limit, such as messages=20
---@field name string the name of the figure, as the user wrote it
---@field figure sim.compare.Figure
---@field number number
---@field is_floor boolean? true if `number` is a minimum; otherwise it is a maximum
---@field is_open boolean? true if a value equal to `number` misses the limit, as in the challenges

---@class sim.compare.Goal the criteria by which the rows of compare are judged
---@field asked sim.compare.Asked
---@field has_lost_limits boolean? true if the files of --merge had limits, and do not store them
---@field bounds sim.compare.Bound[]
---@field cost sim.compare.Figure the figure by which the rows are ranked
---@field latencies sim.compare.Figure[] the median and the maximum; see limits.latency_figures
---@field picks_winner boolean? true if the user has given --limits or --challenge
---@field challenge string? the challenge that has set all limits
---@field names_faults boolean? true if the user has named the faults
---@field needs_faults boolean whether a row's runs under faults must pass too
---@field has_challenge boolean? true if the runs are those of a challenge, which says whether
---   faults count

--- Returns the figures that --cost and --limits name, beginning with the cost.
---@param goal sim.compare.Goal
---@return sim.compare.Figure[]
function limits.named_figures(goal)
  return lists.append({ goal.cost },
    lists.map(goal.bounds, function(bound) return bound.figure end))
end

--- Lets a script's own metric win over a built-in figure whose `typed` name it has, such as
--- "redundancy".
---@param goal sim.compare.Goal
---@param has_metric fun(name: string): any
function limits.prefer_metrics(goal, has_metric)
  local function chosen(figure, name)
    local is_own = name and name == figure.typed and has_metric(name)
    return is_own and figures.of_measure(name, "mean") or figure
  end
  goal.cost = chosen(goal.cost, goal.asked.cost)
  for _, bound in ipairs(goal.bounds) do
    bound.figure = chosen(bound.figure, bound.name)
  end
end

--- Returns the figure by which to count messages. Where values spread, that is messages per value,
--- because each node's final read counts as an operation, and so makes a large cluster look cheap.
--- It is messages per operation if a limit or the cost names those, or if a row lacks the other.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal its `cost` may still be nil
---@return sim.compare.Figure
function limits.message_figure(rows, goal)
  local per_operation, per_value = figures.by_name.messages, figures.by_name["per-value"]
  local is_named = goal.cost == per_operation
    or lists.find(goal.bounds, function(bound) return bound.figure == per_operation end)
  local has_values = lists.find(rows, function(row) return limits.worst(row.plain, per_value) end)
  local lacks_values = lists.find(rows, function(row)
    return row.plain.valid == "valid" and not limits.worst(row.plain, per_value)
  end)
  return has_values and not (is_named or lacks_values) and per_value or per_operation
end

--- Returns the median and the maximum by which to judge speed. Where all rows have it, that is the
--- time to all nodes, because reads sample only a few nodes, which makes the stable latency of a
--- large cluster far too low. It is the stable latency if a limit or the cost names only that.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal
---@return sim.compare.Figure[]
function limits.latency_figures(rows, goal)
  local known, named = figures.by_name, limits.named_figures(goal)
  local stable, delivery = { known.median, known.max }, { known["all-median"], known.all }
  local function is_named(pair)
    return lists.contains(named, pair[1]) or lists.contains(named, pair[2])
  end
  local has_delivery = lists.find(rows, function(row) return row.plain.worst.all end)
  local lacks_delivery = lists.find(rows, function(row)
    return row.plain.valid == "valid" and not row.plain.worst.all
  end)
  local is_true = is_named(delivery) or has_delivery and not (lacks_delivery or is_named(stable))
  return is_true and delivery or stable
end

--- Returns the worst value of a figure among the seeds, or nil if the runs do not have it.
---@param side sim.compare.Side
---@param figure sim.compare.Figure
---@param extreme? "min"|"max" which extreme is the worst; by default "min" if more is better
---@return number?
function limits.worst(side, figure, extreme)
  extreme = extreme or figure.is_gain and "min" or "max"
  local worst = side.worst
  if side.is_empty and not figure.measure then
    return nil
  elseif figure.name == "reached" and extreme == "min" then
    -- Both the traced messages and the final reads give this share, and the lower one counts.
    return (worst.reached or worst.shown) and math.min(worst.reached or 1, worst.shown or 1)
  elseif figure.is_detail or not figure.measure and extreme == "max" then
    return worst[figure.name]
  end
  return (statistics.get(side.stats, figure) or {})[extreme]
end

--- Returns the worst value of a figure. If the figure has a limit, such as peers:min>=2, the limit
--- says which extreme is the worst.
---@param side sim.compare.Side
---@param figure sim.compare.Figure
---@param goal sim.compare.Goal
---@return number?
function limits.deciding_value(side, figure, goal)
  local bound = lists.find(goal.bounds, function(one) return one.figure.name == figure.name end)
  return limits.worst(side, figure, bound and (bound.is_floor and "min" or "max"))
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

--- Whether a failure or a warning keeps a set of runs from winning, whatever its figures. Values
--- may miss some nodes if a limit such as reached=99% judges that.
---@param side sim.compare.Side
---@param goal sim.compare.Goal
---@return boolean
function limits.is_out(side, goal)
  local allows_misses = lists.find(goal.bounds, function(bound)
    return bound.figure.is_gain and bound.is_floor
  end)
  if allows_misses and side.stats and side.stats.not_only_misses == 0 then
    return false
  end
  return side.valid ~= "valid" or side.defect ~= nil
end

--- Returns the limits that a set of runs misses. A figure that the runs lack misses its limit.
---@param side sim.compare.Side
---@param bounds sim.compare.Bound[]
---@return sim.compare.Bound[]
function limits.missed_bounds(side, bounds)
  return lists.filter(bounds, function(bound)
    local worst = limits.worst(side, bound.figure, bound.is_floor and "min" or "max")
    local margin = worst and estimates.gap(bound.number, worst) * (bound.is_floor and 1 or -1)
    return not margin or margin < 0 or margin == 0 and bound.is_open
  end)
end

return limits
