--- Collects the measures of a run: named numbers that come from its nodes, from its workload's
--- census or from its checker. In results.json, each is a sim.Measure over all nodes and the whole
--- run, including --warm-up. The quantiles of a long series come from a sample. A name that is
--- taken becomes "NAME (census)" or "NAME (checker)".

local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local stats = require "sim.base.stats"
local warnings = require "sim.base.warnings"

--- The numbers that were recorded under one name, such as "detection ms".
---@class sim.Series
---@field name string
---@field values number[] all recorded values, or a sample of them
---@field times integer[]? the time of each value, in microseconds on the world's clock
---@field nodes string[]? the node that recorded each value
---@field group integer?
---@field count integer? the count of all values; like `sum`, `min` and `max`, it is set if `values`
---   may be only a sample
---@field sum number?
---@field min number?
---@field max number?

---@alias sim.Measure {count: integer, sum: number, mean: number, min: number, median: number,
---  p95: number, p99: number, max: number, last: table<string, number>?}

local measures = {
  --- The statistics that summarise a measure.
  KEYS = { "mean", "count", "sum", "min", "median", "p95", "p99", "max" },
}

-- the maximum numbers of histogram bars, time spans and dots in a chart
local BARS, STEPS, DOTS = 40, 60, 500
local LARGEST = 1e100 -- as in core/sim/observers/measures.c

-- A number in a checker's result becomes a measure, but a list under one of these keys does not.
-- Our checkers list elements there, such as lost values, and custom checkers may reuse them.
local NO_MEASURES = { errors = true, lost = true, stale = true, ["never-read"] = true,
  unexpected = true, ["final-reads"] = true, range = true, failures = true }

--- Whether a value is a number that a measure can have.
---@param v any
---@return boolean
function measures.is_number(v)
  return type(v) == "number" and math.abs(v) <= LARGEST
end

--- Returns `v` as a list if it is a number or a non-empty list of numbers, and nil otherwise.
---@param v any
---@return number[]?
function measures.numbers_of(v)
  local list = type(v) == "table" and v or { v }
  return list[1] and #lists.filter(list, measures.is_number) == #list and list or nil
end

--- Returns the count, sum, mean and quantiles of a series.
---@param series sim.Series
---@return sim.Measure
function measures.summary(series)
  local summary, sum = assert(stats.summary(series.values)), 0.0
  for _, x in ipairs(series.sum and {} or series.values) do
    sum = sum + x
  end
  summary.count, summary.sum = series.count or summary.count, series.sum or sum
  summary.min, summary.max = series.min or summary.min, series.max or summary.max
  summary.mean = summary.sum / summary.count
  for key, x in pairs(summary) do
    summary[key] = math.tointeger(x) or x
  end
  return summary
end

-- Builds a histogram whose bar width is 1, 2 or 5 times a power of ten. Integers in a small range
-- get one bar each, centred on the integer.
---@param values number[]
---@return {from: number, width: number, counts: integer[]}
local function histogram(values)
  local low, high, is_whole = math.huge, -math.huge, true
  for _, x in ipairs(values) do
    low, high, is_whole = math.min(low, x), math.max(high, x), is_whole and x % 1 == 0
  end
  local from, width = low - 0.5, 1.0
  if high > low and not (is_whole and high - low < BARS) then
    local least = math.max((high * 1.0 - low) / BARS, 1e-300)
    local unit = 10.0 ^ math.floor(math.log(least, 10))
    width = unit * (least <= unit and 1 or least <= 2 * unit and 2 or least <= 5 * unit and 5 or 10)
    from = low // width * width
  end
  local counts = json.array()
  for _, x in ipairs(values) do
    local bar = math.max(1, math.min(BARS + 2, (x - from) // width + 1))
    for i = #counts + 1, bar do
      counts[i] = 0
    end
    counts[bar] = counts[bar] + 1
  end
  return { from = from, width = width, counts = counts }
end

--- Returns the data for a series' charts in the report. `histogram` is always there. A series with
--- times also gets `dots`, a sample of its values, and `means`, the mean of each short time span.
--- Both are lists of {microseconds, value}.
---@param series sim.Series
---@param start_us integer when the load began
---@return table
function measures.picture(series, start_us)
  local values, times = series.values, series.times
  local picture = { histogram = histogram(values) }
  if not times then
    return picture
  end
  local first_us, last_us = math.huge, -math.huge
  for _, time_us in ipairs(times) do
    first_us, last_us = math.min(first_us, time_us), math.max(last_us, time_us)
  end
  local span_us, spans = (last_us - first_us) // STEPS + 1, {}
  picture.dots = json.array()
  for i, x in ipairs(values) do
    local at = (times[i] - first_us) // span_us
    local span = spans[at] or { count = 0, time_us = 0.0, sum = 0.0 }
    spans[at], span.count = span, span.count + 1
    span.time_us, span.sum = span.time_us + times[i] - start_us, span.sum + x
    if i * 0.618034 % 1 < DOTS / #values then -- a fixed stride could pick the same node every time
      table.insert(picture.dots, { times[i] - start_us, x })
    end
  end
  picture.means = lists.map(sorted.keys(spans), function(at)
    return { math.floor(spans[at].time_us / spans[at].count), spans[at].sum / spans[at].count }
  end)
  return picture
end

--- Sets `measures` and `measure_pictures` of a run that has ended, if it has any.
---@param run sim.Run
---@return table<integer, table<string, sim.Measure>> # the measures of each --mix group, by group
---   number
function measures.collect(run)
  local all, refused = run.world:measures()
  if refused then
    warnings.add(run.warnings, "measures", refused.node, nil, "not recorded: " .. refused.text,
      refused.count)
  end
  local found, pictures, by_group = {}, {}, {}
  for _, series in ipairs(lists.append(all, run.census or {})) do
    local name = format.clean(series.name)
    if series.group then
      by_group[series.group] = by_group[series.group] or {}
      by_group[series.group][name] = measures.summary(series)
    else
      name = found[name] and name .. " (census)" or name
      found[name], pictures[name] = measures.summary(series), measures.picture(series, run.start_us)
      if series.nodes and gauges.has(name) then
        pictures[name].steps = gauges.steps(series, run.start_us)
        found[name].last = gauges.last(pictures[name].steps)
      end
    end
  end
  if next(found) then
    run.measures, run.measure_pictures = found, pictures
  end
  return by_group
end

--- Returns a series for each field of a checker's result that is a number or a list of numbers.
---@param result table
---@param taken table<string, any> the names that other measures have
---@return sim.Series[]
function measures.of_checker(result, taken)
  local names = {}
  for name in pairs(result) do
    if type(name) == "string" and not (NO_MEASURES[name] and type(result[name]) == "table") then
      names[#names + 1] = name
    end
  end
  table.sort(names)
  return lists.map(names, function(name)
    local values = measures.numbers_of(result[name])
    return values
      and { name = format.clean(taken[name] and name .. " (checker)" or name), values = values }
  end)
end

--- Merges the recorded measures with those in a checker's result. Returns nil if there are none.
---@param recorded table<string, sim.Measure>? the measures from the nodes and the census
---@param result table? the checker's result, if its numbers should become measures
---@return table<string, sim.Measure>?
function measures.with_checker(recorded, result)
  local all = {}
  for name, measure in pairs(recorded or {}) do
    all[name] = measure
  end
  for _, series in ipairs(measures.of_checker(result or {}, all)) do
    all[series.name] = measures.summary(series)
  end
  return next(all) and all or nil
end

local fields = {}
for _, key in ipairs(measures.KEYS) do
  fields[key] = schema.number
end
local POINTS = schema.list(schema.tuple(schema.integer, schema.number))
local NODE_STEPS = schema.list(schema.tuple(schema.integer, schema.integer, schema.number))

--- The schemas of `measures` and of `measure_pictures` in a stored run.
measures.schema = schema.map(
  schema.object(fields, { last = schema.map(schema.number) }, schema.any))
measures.pictures_schema = schema.map(schema.object({
  histogram = schema.object({ from = schema.number, width = schema.number,
    counts = schema.list(schema.integer) }),
}, { dots = POINTS, means = POINTS, steps = schema.map(NODE_STEPS) }, schema.any))

return measures
