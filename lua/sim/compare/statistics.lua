--- Keeps the statistics of a row's seeds: the mean and the confidence interval of each figure, and
--- the first failure. The worst values are kept by sim.compare.rows.

local estimates = require "sim.base.estimates"
local figures = require "sim.compare.figures"
local gauges = require "sim.base.gauges"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"

---@alias sim.compare.Measures table<string, table<string, sim.Estimate>> the estimates of custom
---   metrics, by the metric's name and then by statistic, such as p99

---@class sim.compare.Sample the statistics of the whole cluster, or of one group of --mix
---@field seeds integer
---@field not_started integer? the number of seeds whose load never began, and which have no metrics
---@field figures table<string, sim.Estimate> the estimate of each built-in figure, by name, over
---   the seeds that have that figure
---@field measures sim.compare.Measures
---@field name string? the name of the group
---@field number integer? the number of the group

---@class sim.compare.Statistics: sim.compare.Sample
---@field groups sim.compare.Sample[]?
---@field invalid integer the number of invalid seeds
---@field not_only_misses integer the number of seeds with a problem other than values that did not
---   reach every node
---@field failure {seed: integer, text: string, faults: string[], command: string}? the invalid run
---   with the lowest seed

local statistics = {}

---@param list sim.compare.Figure[]
---@param values table<string, number> by name
---@param measured table<string, sim.Measure>?
---@return table
local function sample_of(list, values, measured)
  local sample = { seeds = 1, figures = {}, measures = {} }
  for _, figure in ipairs(list) do
    local x = values[figure.name]
    sample.figures[figure.name] = x and estimates.of(x)
  end
  for name, measure in pairs(measured or {}) do
    sample.measures[name] = {}
    for _, key in ipairs(measures.KEYS) do
      sample.measures[name][key] = estimates.of(measure[key])
    end
  end
  return sample
end

--- The statistics of one run.
---@param outcome table the summary of the run that sim.compare.task made
---@param values table<string, number> the run's figures, by name
---@return sim.compare.Statistics
function statistics.of(outcome, values)
  local function sample_if_started(list, of_list, measured)
    if outcome.has_started then
      return sample_of(list, of_list, measured)
    end
    return { seeds = 1, not_started = 1, figures = {}, measures = {} }
  end
  local self = sample_if_started(figures.all, values, outcome.measures)
  self.figures.reached = self.figures.reached or values.shown and estimates.of(values.shown)
  self.groups = outcome.groups and lists.map(outcome.groups, function(group)
    local sample = sample_if_started(figures.of_group, figures.read(figures.of_group, group),
      group.measures)
    sample.name, sample.number = group.name, group.number
    return sample
  end)
  self.failure, self.invalid = outcome.failure, outcome.failure and 1 or 0
  self.not_only_misses = outcome.has_only_misses and 0 or 1
  return self
end

--- Returns one statistic of a metric in a sample. If the load began but the metric was never
--- recorded, its count and its sum are 0.
---@param sample sim.compare.Sample
---@param name string
---@param key string
---@return sim.Estimate?
function statistics.measure(sample, name, key)
  local found, started = sample.measures[name], sample.seeds - (sample.not_started or 0)
  return found and found[key]
    or (key == "count" or key == "sum") and started > 0 and estimates.of(0, started) or nil
end

--- Returns the estimate of a figure in a sample, whether it is built in or belongs to a metric.
---@param sample sim.compare.Sample?
---@param figure sim.compare.Figure
---@return sim.Estimate?
function statistics.get(sample, figure)
  if sample and figure.measure then
    return statistics.measure(sample, figure.measure, figure.key)
  end
  return sample and sample.figures[figure.name]
end

--- Returns the sorted names of all metrics in some samples.
---@param samples sim.compare.Sample[]
---@return string[]
function statistics.measure_names(samples)
  local is_there = {}
  for _, sample in ipairs(samples) do
    for name in pairs(sample.measures) do
      is_there[name] = true
    end
  end
  return sorted.keys(is_there)
end

--- Returns the figure that best summarizes each custom metric: its mean, or its count if every
--- value recorded for it is 1. Gauges, such as a node's Raft term, are left out.
---@param samples sim.compare.Sample[]
---@return sim.compare.Figure[]
function statistics.main_figures(samples)
  return lists.map(gauges.without(statistics.measure_names(samples)), function(name)
    local has_values = lists.find(samples, function(sample)
      local measure = sample.measures[name]
      return measure and not (measure.min.min == 1 and measure.max.max == 1)
    end)
    return figures.of_measure(name, has_values and "mean" or "count")
  end)
end

--- Returns one list with the statistics of all rows: first those without faults, then those with
--- them.
---@param rows sim.compare.Row[]
---@return sim.compare.Statistics[]
function statistics.of_rows(rows)
  return lists.append(lists.map(rows, function(row) return row.plain.stats end),
    lists.map(rows, function(row) return row.faulty.stats end))
end

---@param a sim.compare.Sample
---@param b sim.compare.Sample
---@return table
local function add_samples(a, b)
  local sum = { seeds = a.seeds + b.seeds, figures = {}, measures = {}, name = a.name,
    number = a.number }
  if a.not_started or b.not_started then
    sum.not_started = (a.not_started or 0) + (b.not_started or 0)
  end
  for _, sample in ipairs({ a, b }) do
    for name in pairs(sample.figures) do
      sum.figures[name] = sum.figures[name] or estimates.add(a.figures[name], b.figures[name])
    end
  end
  for _, name in ipairs(statistics.measure_names({ a, b })) do
    sum.measures[name] = {}
    for _, key in ipairs(measures.KEYS) do
      sum.measures[name][key] = estimates.add(statistics.measure(a, name, key),
        statistics.measure(b, name, key))
    end
  end
  return sum
end

--- Combines the statistics of two sets of seeds.
---@param a sim.compare.Statistics
---@param b sim.compare.Statistics
---@return sim.compare.Statistics
function statistics.add(a, b)
  local sum = add_samples(a, b)
  for i, group in ipairs(a.groups or {}) do
    lists.add(sum, "groups", b.groups and b.groups[i] and add_samples(group, b.groups[i]) or group)
  end
  sum.invalid, sum.not_only_misses = a.invalid + b.invalid, a.not_only_misses + b.not_only_misses
  sum.failure = a.failure
  if b.failure and not (a.failure and a.failure.seed <= b.failure.seed) then
    sum.failure = b.failure
  end
  return sum
end

--- Says how the first invalid run failed: "under partition, in 3 of 10 seeds; seed 2: ..".
---@param self sim.compare.Statistics?
---@return string?
function statistics.why_invalid(self)
  local failure = self and self.failure
  return self and failure and ("%s, %sseed %d: %s"):format(
    failure.faults[1] and "under " .. table.concat(failure.faults, " and ") or "without faults",
    self.seeds > 1 and ("in %d of %d seeds; "):format(self.invalid, self.seeds) or "",
    failure.seed, failure.text)
end

local function count(v, path)
  return schema.integer(v, path) or (v < 0 or v > 1e12) and path .. " is out of range" or nil
end

local function seeds(v, path)
  return count(v, path) or v == 0 and path .. " is 0" or nil
end

local function sample_schema(fields, optional)
  local keys = {}
  for _, key in ipairs(measures.KEYS) do
    keys[key] = estimates.schema
  end
  fields.seeds, fields.figures = seeds, schema.map(estimates.schema)
  fields.measures = schema.map(schema.object(keys, nil, schema.any))
  optional = optional or {}
  optional.not_started = count
  return schema.object(fields, optional, schema.any)
end

--- The schema of the statistics in a file for --merge.
statistics.schema = sample_schema({ invalid = count, not_only_misses = count }, {
  groups = schema.list(sample_schema({ name = schema.text })),
  failure = schema.object({ seed = schema.integer, text = schema.text, command = schema.text,
    faults = schema.list(schema.text) }, nil, schema.any),
})

return statistics
