--- Keeps the figures of each seed of a row, for paired comparisons. Two rows that ran the same seed
--- had the same load and faults, so taking their difference seed by seed removes the noise that
--- they share.

local estimates = require "sim.base.estimates"
local figures = require "sim.compare.figures"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local statistics = require "sim.compare.statistics"

--- The figures by name, for each seed in which the load began.
---@alias sim.compare.BySeed table<integer, table<string, number>>

local paired = {}

--- Returns the values of one run that can be compared with another row's run of the same seed. They
--- are the built-in figures, the mean and the count of each metric, and the cost.
---@param seed integer
---@param stats sim.compare.Statistics the statistics of that run alone
---@param cost sim.compare.Figure?
---@return sim.compare.BySeed
function paired.of(seed, stats, cost)
  local list, values = lists.append({ cost }, figures.all), {}
  for name in pairs(stats.measures) do
    lists.append(list, { figures.of_measure(name, "mean"), figures.of_measure(name, "count") })
  end
  for _, figure in ipairs(list) do
    values[figure.name] = (statistics.get(stats, figure) or {}).mean
  end
  return stats.not_started and {} or { [seed] = values }
end

--- Adds the seeds of `more` to `by_seed`, and returns `by_seed`.
---@param by_seed sim.compare.BySeed
---@param more sim.compare.BySeed
---@return sim.compare.BySeed
function paired.add(by_seed, more)
  for seed, values in pairs(more) do
    by_seed[seed] = values
  end
  return by_seed
end

---@param values table<string, number>?
---@param figure sim.compare.Figure
---@return number?
local function value_of(values, figure)
  local is_count = figure.measure and figure.key == "count"
  return values and (values[figure.name] or is_count and 0 or nil)
end

--- Returns the mean of a figure in the runs `b` minus its mean in the runs `a`. If both have the
--- figure for the same seeds, the confidence interval comes from the differences seed by seed.
--- Otherwise it is Welch's interval, so that no seed is left out.
---@param a sim.compare.Side
---@param b sim.compare.Side
---@param figure sim.compare.Figure
---@return {mean: number, ci95: number?}? # nil if `a` or `b` lacks the figure
function paired.difference(a, b, figure)
  local before, after = statistics.get(a.stats, figure), statistics.get(b.stats, figure)
  if not (before and after) then
    return nil
  end
  local sum
  for _, seed in ipairs(sorted.keys(b.by_seed and a.by_seed or {})) do
    local x, y = value_of(a.by_seed[seed], figure), value_of(b.by_seed[seed], figure)
    if x and y then
      sum = estimates.add(sum, estimates.of(estimates.gap(x, y)))
    end
  end
  if sum and sum.seeds == before.seeds and sum.seeds == after.seeds then
    return sum
  end
  return estimates.difference(before, after)
end

--- Converts to the JSON form, which has the list `seeds`, and for each figure a list of values in
--- the same order.
---@param by_seed sim.compare.BySeed
---@return table
function paired.encode(by_seed)
  local seeds, by_name = json.array(sorted.keys(by_seed)), {}
  for _, values in pairs(by_seed) do
    for name in pairs(values) do
      by_name[name] = by_name[name]
        or lists.map(seeds, function(seed) return by_seed[seed][name] or json.null end)
    end
  end
  return { seeds = seeds, figures = by_name }
end

--- The inverse of paired.encode.
---@param data table
---@return sim.compare.BySeed
function paired.decode(data)
  local by_seed = {}
  for i, seed in ipairs(data.seeds == json.null and {} or data.seeds) do
    by_seed[seed] = {}
    for name, list in pairs(data.figures) do
      local x = list ~= json.null and list[i]
      by_seed[seed][name] = type(x) == "number" and x or nil
    end
  end
  return by_seed
end

--- The schema of the form that paired.encode returns.
paired.schema = schema.object({ seeds = schema.list(schema.integer),
  figures = schema.map(schema.list(function(v, path)
    return v ~= json.null and (type(v) ~= "number" or math.abs(v) > 1e120)
      and path .. " is not a number in range" or nil
  end)) }, nil, schema.any)

return paired
