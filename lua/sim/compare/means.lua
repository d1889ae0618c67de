--- Renders compare's tables of means and confidence intervals: for the built-in figures, for the
--- user's metrics, and for the groups of a mixed cluster. The rows are sorted by name, so that the
--- values of a sweep are in order down each column.

local columns = require "sim.compare.columns"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local lists = require "sim.base.lists"
local pages = require "sim.show.page"
local paired = require "sim.compare.paired"
local rows_of = require "sim.compare.rows"
local statistics = require "sim.compare.statistics"

local means = {}

local SIDES = { { key = "plain", title = "" }, { key = "faulty", title = " under faults" } }

--- Returns a short name for each row. The name omits the script if all rows share it, and omits the
--- topology if all rows share that.
---@param rows sim.compare.Row[]
---@return table<table, string> # the name of each row
function means.names(rows)
  local first = rows[1].script:match("^%S*")
  local has_one_script, has_one_topology, names = true, true, {}
  for _, row in ipairs(rows) do
    has_one_script = has_one_script and row.script:match("^%S*") == first and first:find("%.%a+$")
    has_one_topology = has_one_topology and row.topology == rows[1].topology
  end
  for _, row in ipairs(rows) do
    local name = has_one_script and row.script:sub(#first + 2) or row.script
    if name == "" and has_one_topology then
      name = row.unmixed and "without --mix" or row.script
    end
    names[row] = format.clean(has_one_topology and name
      or name .. (name == "" and "" or ", ") .. row.topology)
  end
  return names
end

---@class sim.compare.Line one line of a table of means
---@field name string
---@field group string?
---@field sample sim.compare.Sample?
---@field before sim.compare.Side? in a table of differences, the runs without --mix
---@field after sim.compare.Side? in a table of differences, the runs with --mix

-- Returns a column of means with their intervals. If some seeds lack the figure, the cell says how
-- many seeds have it.
---@param figure sim.compare.Figure
---@param style table
---@param heading? string
---@return sim.compare.Column
local function column_of(figure, style, heading)
  local title = style.is_terminal and not heading and figure.title or {}
  heading = format.clean(heading or title[2] or figure.heading)
  return { heading = heading, above = title[1], is_number = true, text = function(line)
    local estimate = statistics.get(line.sample, figure)
    return estimate and figures.text(estimate, figure.unit, style.ascii and "+-" or nil)
      .. (estimate.seeds < line.sample.seeds and (" (n=%d)"):format(estimate.seeds) or "") or "-"
  end }
end

-- Returns a column of differences. A star marks a difference whose confidence interval excludes 0.
---@param figure sim.compare.Figure
---@param style table
---@param heading? string
---@return sim.compare.Column
local function change_of(figure, style, heading)
  heading = format.clean(heading or figure.heading)
  return { heading = heading, is_number = true, text = function(line)
    local change = paired.difference(line.before, line.after, figure)
    if not change then
      return "-"
    end
    return (change.mean > 0 and "+" or "")
      .. figures.text(change, figure.unit, style.ascii and "+-" or nil)
      .. (change.ci95 and math.abs(change.mean) > change.ci95 and " *" or "  ")
  end }
end

-- Renders a table with a title, and omits the columns without values. Returns "" if no column has a
-- value.
---@param title string
---@param lines sim.compare.Line[]
---@param list sim.compare.Column[]
---@param style table
---@return string
local function titled(title, lines, list, style)
  local filled = lists.filter(list, function(column)
    return lists.filter(lines, function(line) return column.text(line) ~= "-" end)[1]
  end)
  local names = { columns.of_text("", "name") }
  names[2] = lines[1] and lines[1].group and columns.of_text("group", "group")
  local page = pages.new(style, { margin = 0, pipe_width = pages.UNBOUNDED })
  page:paragraph(title)
  return filled[1] and ("\n%s%s"):format(page:text(),
    columns.render_in_parts(lines, names, filled, style)) or ""
end

--- Whether a metric only counts events, which means that every value recorded for it is 1.
---@param samples sim.compare.Sample[]
---@param name string
---@return boolean
function means.is_event(samples, name)
  return not lists.filter(samples, function(sample)
    local measure = sample.measures[name]
    return measure and not (measure.min.min == 1 and measure.max.max == 1)
  end)[1]
end

--- Returns the figure that best summarizes each custom metric: its mean, or its count if the metric
--- only counts events. Gauges, such as a node's Raft term, are left out.
---@param samples sim.compare.Sample[]
---@return sim.compare.Figure[]
function means.main_figures(samples)
  return lists.map(gauges.without(statistics.measure_names(samples)), function(name)
    return figures.of_measure(name, means.is_event(samples, name) and "count" or "mean")
  end)
end

-- Returns the columns that `make` builds for the built-in figures in `ours`, and then for the
-- statistics of custom metrics in `measured`.
---@param make fun(figure: sim.compare.Figure, style: table, heading: string?): sim.compare.Column
---@param ours sim.compare.Figure[]
---@param measured sim.compare.Figure[]
---@param style table
---@return sim.compare.Column[]
local function all_columns(make, ours, measured, style)
  return lists.append(lists.map(ours, function(figure) return make(figure, style) end),
    lists.map(measured, function(figure) return make(figure, style, figure.about) end))
end

-- Renders the table of one metric, without and with faults. A metric with a single value per run,
-- such as a checker's number, gets no columns for p99 and count.
---@param main sim.compare.Figure
---@param rows sim.compare.Row[]
---@param names table<table, string>
---@param style table
---@return string
local function measure_table(main, rows, names, style)
  local name, list = main.measure --[[@as string]], {}
  local is_single = main.key == "count" or not lists.filter(statistics.of_rows(rows), function(side)
    local count = statistics.measure(side, name, "count")
    return count and count.max > 1
  end)[1]
  for _, side in ipairs(SIDES) do
    local own = { column_of(main, style), { heading = "worst", is_number = true,
      text = function(line)
        local estimate = statistics.get(line.sample, main)
        return estimate and line.sample.seeds > 1 and format.number(estimate.max) or "-"
      end } }
    for _, key in ipairs(is_single and {} or { "p99", "count" }) do
      own[#own + 1] = column_of(figures.of_measure(name, key), style)
    end
    local is_there = lists.filter(rows, function(row)
      return statistics.get(row[side.key].stats, main)
    end)[1]
    for i, column in ipairs(is_there and own or {}) do
      list[#list + 1] = { is_number = true,
        heading = (side.title == "" and "" or i == 1 and "under faults: " or "faults: ")
          .. column.heading,
        text = function(line) return column.text({ sample = line.row[side.key].stats }) end }
    end
  end
  return titled("Metric: " .. name,
    lists.map(rows, function(row) return { name = names[row], row = row } end), list, style)
end

---@param rows sim.compare.Row[]
---@param names table<table, string>
---@param side {key: string, title: string}
---@param style table
---@return string
local function mix_tables(rows, names, side, style)
  local changes, groups = {}, {}
  for _, row in ipairs(rows) do
    local base, stats = rows_of.unmixed(row, rows), row[side.key].stats
    if base then
      changes[#changes + 1] = { name = names[row], before = base[side.key], after = row[side.key] }
    end
    for i, group in ipairs(stats and stats.groups or {}) do
      table.insert(groups, { name = i == 1 and names[row] or "", group = group.name,
        sample = group })
    end
  end
  local of_groups = means.main_figures(lists.map(groups, function(line) return line.sample end))
  local stars = rows[1].plain.stats.seeds > 1 and " (* significant at 95% confidence)" or ""
  return titled("Effect of --mix" .. side.title .. stars, changes,
    all_columns(change_of, figures.all, means.main_figures(statistics.of_rows(rows)), style), style)
    .. titled("Groups" .. side.title, groups,
      all_columns(column_of, figures.of_group, of_groups, style), style)
end

-- Returns the figures to show for gauges, such as a node's Raft term. They are the maximum of each
-- gauge, and any other statistic of it that --limits or --cost names.
---@param rows sim.compare.Row[]
---@param goal sim.compare.Goal
---@return sim.compare.Figure[]
local function gauge_figures(rows, goal)
  local named = lists.append(lists.map(goal.bounds or {}, function(bound) return bound.figure end),
    { goal.cost })
  local list = {}
  for _, name in ipairs(lists.filter(statistics.measure_names(statistics.of_rows(rows)),
    gauges.has)) do
    table.insert(list, figures.of_measure(name, "max"))
    lists.append(list, lists.filter(named, function(figure)
      return figure.measure == name and figure.key ~= "max"
    end))
  end
  return list
end

--- Renders all tables of means for which the rows have data.
---@param all sim.compare.Row[]
---@param style table the terminal's `color`, `width` and `ascii`
---@param goal sim.compare.Goal
---@return string
function means.text(all, style, goal)
  local rows = rows_of.by_name(lists.filter(all, function(row) return row.plain.stats end))
  if not rows[1] then
    return ""
  end
  local names, texts, seeds = means.names(rows), {}, rows[1].plain.stats.seeds
  local function lines_of(side)
    return lists.map(rows, function(row)
      return { name = names[row], sample = row[side.key].stats }
    end)
  end
  for _, side in ipairs(seeds > 1 and SIDES or {}) do
    texts[#texts + 1] = titled(("Means of %s%s, with 95%% confidence intervals"):format(
      format.count(seeds, "seed"), side.title),
      lines_of(side), all_columns(column_of, figures.all, {}, style), style)
  end
  for _, side in ipairs(SIDES) do
    texts[#texts + 1] = titled("Raft's metrics" .. side.title, lines_of(side),
      all_columns(column_of, {}, gauge_figures(rows, goal), style), style)
  end
  for _, main in ipairs(means.main_figures(statistics.of_rows(rows))) do
    texts[#texts + 1] = measure_table(main, rows, names, style)
  end
  local has_faults = goal.needs_faults or goal.shows_faults
  for _, side in ipairs({ SIDES[1], has_faults and SIDES[2] or nil }) do
    texts[#texts + 1] = mix_tables(rows, names, side, style)
  end
  return table.concat(texts)
end

return means
