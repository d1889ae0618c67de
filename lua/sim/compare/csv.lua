--- Writes a comparison as CSV (RFC 4180, with line feeds). It has a row for each line of the table
--- on the screen, so for each choice under each condition. A figure's heading is its name in
--- --limits. The columns of the check under partitions have the prefix `fault_`.
---
--- A figure's own column has its worst value, and `NAME.mean` and `NAME.ci95` have its statistics
--- over the seeds. `topology` is the graph that the values travelled along without faults, and
--- `spread.graph` is the graph in this line's runs. `verdict` is that of `test`, so a line that
--- loses values is INVALID even if a limit such as reached=99% lets it win.

local escape = require "sim.base.escape"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local mix = require "sim.options.mix"
local rows_of = require "sim.compare.rows"
local sorted = require "hearsay.sorted"
local standings = require "sim.compare.standings"
local statistics = require "sim.compare.statistics"

---@class (exact) sim.compare.CsvColumn
---@field heading string
---@field value_of fun(line: sim.compare.Line): number|string|nil

---@class (exact) sim.compare.CsvRuns one of the two sets of runs that a line may have
---@field prefix string the prefix of their headings
---@field side_of fun(line: sim.compare.Line): sim.compare.Side

local csv = {}

---@type sim.compare.CsvRuns
local OWN = { prefix = "", side_of = function(line) return line.side end }
---@type sim.compare.CsvRuns
local CHECK = { prefix = "fault_", side_of = function(line) return line.row.faulty end }

-- These columns come first, and the others follow in the order in which they are made.
local LEADING = { "script", "topology", "messages", "median", "max", "verdict", "fault_messages",
  "fault_max", "fault_verdict", "standing", "missed", "choice", "condition", "faults", "cost" }

---@param heading string
---@param value_of fun(line: sim.compare.Line): number|string|nil
---@return sim.compare.CsvColumn
local function column(heading, value_of)
  return { heading = format.clean(heading), value_of = value_of }
end

-- Returns the columns that say what ran, and how it fares.
---@param compared sim.compare.Result
---@return sim.compare.CsvColumn[]
local function naming_columns(compared)
  local rows, swept = compared.rows, {}
  local has_graphs = lists.find(rows, function(row) return row.topology ~= rows[1].topology end)
  local list = {
    column("script", function(line) return line.row.script end),
    column("topology", function(line) return rows_of.used_graph(line.row) end),
    column("choice", function(line)
      return line.row.choice .. (has_graphs and " --topology " .. line.row.topology or "")
    end),
    column("condition", function(line) return line.condition end),
    column("faults", function(line)
      return line.side == line.row.faulty and (compared.header.faults or "faults") or nil
    end),
    column("cost", function() return compared.goal.cost.name end),
    column("standing", function(line) return line.standing end),
    column("missed", function(line) return table.concat(line.side.missed or {}, ",") end),
  }
  if lists.find(rows, function(row) return row.policy and row.policy.asked end) then
    table.insert(list, column("policy used", function(line)
      return line.row.policy and line.row.policy.name
    end))
  end
  for _, row in ipairs(rows) do
    for name in pairs(row.setting or {}) do
      swept[name] = true
    end
  end
  return lists.append(list, lists.map(sorted.keys(swept), function(name)
    return column("setting." .. name, function(line) return (line.row.setting or {})[name] end)
  end))
end

-- Returns the columns for the mean of each figure that some line has. With several seeds, a figure
-- also gets columns for its confidence interval, its worst value and its number of seeds.
---@param lines sim.compare.Line[]
---@param prefix string
---@param list sim.compare.Figure[]
---@param sample_of fun(line: sim.compare.Line): sim.compare.Sample?
---@return sim.compare.CsvColumn[]
local function mean_columns(lines, prefix, list, sample_of)
  local has_seeds = lists.find(lines, function(line)
    return (sample_of(line) or { seeds = 1 }).seeds > 1
  end)
  local columns = {}
  for _, figure in ipairs(list) do
    local function estimate_of(line)
      return statistics.get(sample_of(line), figure)
    end
    local fields = has_seeds and { "mean", "ci95", figure.is_gain and "min" or "max", "seeds" }
      or { "mean" }
    for _, field in ipairs(lists.find(lines, estimate_of) and fields or {}) do
      table.insert(columns, column(prefix .. figure.name .. (has_seeds and "." .. field or ""),
        function(line) return (estimate_of(line) or {})[field] end))
    end
  end
  return columns
end

-- Returns the columns of one set of runs: their verdict, their worst figures and their means.
---@param compared sim.compare.Result
---@param runs sim.compare.CsvRuns
---@param is_verbose boolean?
---@return sim.compare.CsvColumn[]
local function figure_columns(compared, runs, is_verbose)
  local goal, lines, metrics = compared.goal, standings.lines(compared.groups), {}
  for _, name in ipairs(statistics.measure_names(statistics.of_rows(compared.rows))) do
    for _, key in ipairs(is_verbose and measures.KEYS or { "mean", "count", "p99" }) do
      table.insert(metrics, figures.of_measure(name, key))
    end
  end
  local all = figures.distinct(lists.append(lists.append(lists.append({}, figures.kept), metrics),
    limits.named_figures(goal)))
  local function stats_of(line)
    return runs.side_of(line).stats
  end
  local list = {
    column(runs.prefix .. "verdict", function(line) return rows_of.verdict(runs.side_of(line)) end),
    column(runs.prefix .. "seeds", function(line) return (stats_of(line) or {}).seeds end),
    column(runs.prefix .. "spread.graph", function(line) return runs.side_of(line).graph end),
  }
  for _, figure in ipairs(all) do
    table.insert(list, column(runs.prefix .. figure.name, function(line)
      return limits.deciding_value(runs.side_of(line), figure, goal)
    end))
  end
  if (stats_of(lines[1]) or { seeds = 1 }).seeds > 1 then
    lists.append(list, mean_columns(lines, runs.prefix, all, stats_of))
  end
  for number = 0, is_verbose and mix.MAX_GROUPS or -1 do
    lists.append(list, mean_columns(lines, ("%sgroup%d."):format(runs.prefix, number),
      lists.append(lists.append({}, figures.of_group), metrics), function(line)
        return lists.find((stats_of(line) or {}).groups or {}, function(group)
          return group.number == number
        end)
      end))
  end
  return list
end

-- Puts the leading columns first, and makes the headings unique. They can collide only through the
-- names of the user's metrics, such as "x" and "fault_x".
---@param list sim.compare.CsvColumn[]
---@return sim.compare.CsvColumn[]
local function arranged(list)
  local by_heading = {}
  for _, one in ipairs(list) do
    while by_heading[one.heading] do
      one.heading = one.heading .. "_"
    end
    by_heading[one.heading] = one
  end
  local leading = lists.map(LEADING, function(heading) return by_heading[heading] end)
  return lists.distinct(lists.append(leading, list))
end

---@param values (number|string)[]
---@return string
local function record(values)
  return table.concat(lists.map(values, function(value)
    return escape.csv(type(value) == "number" and ("%.10g"):format(value) or format.clean(value))
  end), ",") .. "\n"
end

--- Returns the CSV text.
---@param compared sim.compare.Result
---@param is_verbose boolean? true to add the groups of --mix, and all statistics of the metrics
---@return string
function csv.text(compared, is_verbose)
  local list = lists.append(naming_columns(compared), figure_columns(compared, OWN, is_verbose))
  if not compared.goal.names_faults then -- named faults are a condition, with rows of their own
    lists.append(list, figure_columns(compared, CHECK, is_verbose))
  end
  list = arranged(list)
  local records = { record(lists.map(list, function(one) return one.heading end)) }
  for _, line in ipairs(standings.lines(compared.groups)) do
    table.insert(records, record(lists.map(list, function(one)
      return one.value_of(line) or ""
    end)))
  end
  return table.concat(records)
end

return csv
