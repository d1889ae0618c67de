--- Defines the figures by which compare judges runs: the built-in figures, and the statistics of
--- the user's own metrics ("measures").

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local spread = require "sim.show.spread"

local figures = {}

---@class sim.compare.Figure
---@field name string the figure's name in --limits, --cost, CSV and JSON
---@field typed string? another name that --limits and --cost accept
---@field about string? a description for readers, such as "messages per operation"
---@field heading string? the heading of its column in the tables of --verbose
---@field title string? its name on the screen of `test`, if that is not `about`. "%s" stands for
---   the workload's kind of latency
---@field unit "ms"|"bytes"|"share"|nil
---@field is_true boolean? true for a delivery figure, such as the hops of a value. The simulator
---   traces those from the messages, whereas the others come from Maelstrom's checkers
---@field is_gain boolean? true if a higher value is better
---@field is_detail boolean? true if only the worst value is kept, so that the figure has no mean
---   and cannot be used in --limits
---@field from string[]? the path of keys to the value in a run's results, such as { "hops", "1" }.
---   For a delivery figure, the path starts at the field `spread`
---@field output_key string? the key under which a file for --merge stores the worst value
---@field measure string? the name of a custom metric, if this figure is a statistic of one
---@field key string? the name of that statistic, such as p99

--- The built-in figures that compare records for each row of its table.
---@type sim.compare.Figure[]
figures.kept = {
  { name = "messages", from = { "servers" }, output_key = "msgs_per_op",
    about = "messages per operation", heading = "messages/op" },
  { name = "median", from = { "median" }, output_key = "median", about = "median ms",
    heading = "median ms", unit = "ms", title = "median %s" },
  { name = "max", from = { "most" }, output_key = "most", about = "max ms", heading = "max ms",
    unit = "ms", title = "maximum %s" },
  { name = "reached", from = { "reached-fraction" }, output_key = "reached", is_true = true,
    about = "nodes that a value reaches", heading = "reached", unit = "share", is_gain = true,
    title = "nodes reached" },
  { name = "reach-ms", from = { "mean-ms" }, output_key = "mean_ms", is_true = true,
    about = "mean delivery time in ms", heading = "mean ms", unit = "ms",
    title = "mean time to a node" },
  { name = "all-median", from = { "all-ms", "0.5" }, output_key = "all_median", is_true = true,
    about = "median ms to reach all nodes", heading = "all: median ms", unit = "ms",
    title = "median time to all nodes" },
  { name = "all", from = { "all-ms", "1" }, output_key = "all_max", is_true = true,
    about = "max ms to reach all nodes", heading = "all: max ms", unit = "ms",
    title = "maximum time to all nodes" },
  { name = "hops", from = { "hops", "1" }, output_key = "hops", is_true = true, about = "hops",
    heading = "hops" },
  { name = "per-value", from = { "messages-per-value" }, output_key = "msgs_per_value",
    is_true = true, about = "messages per value", heading = "messages/value" },
  { name = "copies", from = { "redundancy" }, output_key = "redundancy", is_true = true,
    about = "redundancy", heading = "redundancy", typed = "redundancy" },
  { name = "bytes", from = { "bytes-per-value" }, output_key = "bytes_per_value", is_true = true,
    about = "bytes per value", heading = "bytes/value", unit = "bytes" },
  { name = "busiest", from = { "node-bytes", "busiest" }, output_key = "busiest_bytes",
    is_true = true, about = "bytes at the busiest node", heading = "busiest node", unit = "bytes" },
  { name = "ok", from = { "ok" }, output_key = "ok_fraction", about = "successful operations",
    heading = "ops ok", unit = "share", is_gain = true, is_detail = true },
  { name = "shown", from = { "shown-fraction" }, output_key = "shown", is_true = true,
    is_gain = true, is_detail = true },
  { name = "half-median", from = { "half-ms", "0.5" }, output_key = "half_median", is_true = true,
    is_detail = true },
  { name = "p99-median", from = { "p99-ms", "0.5" }, output_key = "p99_median", is_true = true,
    is_detail = true },
  { name = "busiest-messages", from = { "node-messages", "busiest" }, is_true = true,
    output_key = "busiest_messages", is_detail = true },
  { name = "median-messages", from = { "node-messages", "median" }, is_true = true,
    output_key = "median_messages", is_detail = true },
  { name = "median-bytes", from = { "node-bytes", "median" }, output_key = "median_bytes",
    heading = "median node", unit = "bytes", is_true = true, is_detail = true },
}

--- The figures that have a mean, and can be a limit or the cost.
figures.all = lists.filter(figures.kept, function(figure) return not figure.is_detail end)

--- The figures of `figures.kept`, by name.
---@type table<string, sim.compare.Figure>
figures.by_name = {}
for _, figure in ipairs(figures.kept) do
  figures.by_name[figure.name] = figure
end

--- The figures that are measured separately for each group of nodes of --mix.
---@type sim.compare.Figure[]
figures.of_group = {
  { name = "reached", from = { "reached-fraction" }, about = "nodes that a value reaches",
    heading = "reached", unit = "share" },
  { name = "reach-ms", from = { "mean-ms" }, about = "mean delivery time in ms",
    heading = "mean ms", unit = "ms" },
  { name = "sent", from = { "messages-sent" }, about = "messages that a node sends",
    heading = "sent/node" },
  { name = "received", from = { "messages-received" }, about = "messages that a node receives",
    heading = "received/node" },
  { name = "bytes", from = { "bytes-sent" }, about = "bytes that a node sends",
    heading = "bytes/node", unit = "bytes" },
  { name = "ok", from = { "ok-fraction" }, about = "operations that succeed", heading = "ops ok",
    unit = "share" },
}

--- Reads figures from the results of one run or group. A figure that is not known is left out.
---@param list sim.compare.Figure[]
---@param source table the figures of a run (see sim.run.results), or a group
---@return table<string, number> # the value of each figure, by name
function figures.read(list, source)
  local values = {}
  for _, figure in ipairs(list) do
    local found = source
    if figure.is_true then
      found = source.spread
    end
    for _, key in ipairs(figure.from) do
      found = found and found[key]
    end
    values[figure.name] = found
  end
  return values
end

--- The names of the built-in figures that can be a limit or the cost.
figures.names = lists.map(figures.all, function(figure) return figure.name end)

--- Returns a list with only the first figure of each name.
---@param list sim.compare.Figure[]
---@return sim.compare.Figure[]
function figures.distinct(list)
  local first = {}
  return lists.distinct(lists.map(list, function(figure)
    first[figure.name] = first[figure.name] or figure
    return first[figure.name]
  end))
end

--- Returns the figure for one statistic of a user's metric.
---@param measure string
---@param key string the statistic, such as mean, count or p99
---@return sim.compare.Figure
function figures.of_measure(measure, key)
  return { name = measure .. ":" .. key, key = key, measure = measure, heading = key,
    about = key == "mean" and measure or measure .. ", " .. key }
end

--- Returns the figure that a name stands for. A name that is not built in means the mean of a
--- user's metric, or another statistic if it has a suffix, as in "NAME:p99".
---@param name string
---@return sim.compare.Figure
function figures.named(name)
  local measure, key = name:match("^(.+):(%w+)$")
  if not lists.contains(measures.KEYS, key) then
    measure, key = name, "mean"
  end
  return lists.find(figures.all, function(figure)
    return figure.name == name or figure.typed == name
  end) or figures.of_measure(measure, key)
end

--- Formats one value of a figure, with its unit, as `test` does.
---@param figure sim.compare.Figure
---@param value number
---@return string
function figures.value_text(figure, value)
  if figure.unit == "ms" then
    return format.milliseconds(value) .. " ms"
  elseif figure.unit == "share" then
    return format.percent(value)
  elseif figure.unit == "bytes" then
    return spread.bytes(value)
  end
  local is_ratio = figure.name == "messages" or figure.name == "copies"
  return (is_ratio and format.ratio or format.number)(value)
end

local BYTES = { "B", "kB", "MB", "GB", "TB", "PB" }

--- Formats a mean and its confidence interval, as in "12.35 ± 0.41". The width of the interval
--- decides the number of digits.
---@param estimate {mean: number, ci95: number?}
---@param unit string? "share" prints a percentage, and "bytes" scales to kB, MB and so on
---@param sign string? the text to print in place of "±"
---@return string
function figures.text(estimate, unit, sign)
  local scale, suffix = 1, ""
  if unit == "share" then
    scale, suffix = 0.01, "%"
  elseif unit == "bytes" then
    local power = math.min(#BYTES - 1, math.floor(math.log(math.max(1, math.abs(estimate.mean)),
      1000)))
    scale, suffix = 1000.0 ^ power, " " .. BYTES[power + 1]
  end
  local mean, half = estimate.mean / scale, estimate.ci95 and estimate.ci95 / scale
  local function plain(x)
    return unit == "share" and format.percent(x * scale):sub(1, -2) or format.number(x)
  end
  if not half then
    return plain(mean) .. suffix
  end
  local is_exact = half <= math.abs(mean) * 1e-6
  local digits = is_exact and 0 or math.max(0, 1 - math.floor(math.log(half, 10)))
  local function rounded(x)
    return (is_exact or digits > 6 or math.abs(x) > 1e12) and plain(x)
      or digits == 0 and format.whole(x) or ("%." .. digits .. "f"):format(x)
  end
  return ("%s %s %s%s"):format(rounded(mean), sign or "±", is_exact and "0" or rounded(half),
    suffix)
end

return figures
