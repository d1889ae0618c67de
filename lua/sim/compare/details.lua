--- Prints the tables that --verbose adds to a comparison: every figure and metric of each row,
--- without and with faults, first from the worst seed and then as means.

local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local paired = require "sim.compare.paired"
local rows_of = require "sim.compare.rows"
local statistics = require "sim.compare.statistics"

---@class (exact) sim.compare.DetailLine
---@field name string
---@field side sim.compare.Side? the runs of the line; nil for a group of --mix
---@field sample sim.compare.Sample? the statistics of those runs, or of the group
---@field unmixed sim.compare.Side? the same runs without --mix

---@alias sim.compare.DetailCell fun(line: sim.compare.DetailLine, figure: sim.compare.Figure):
---   string?

local details = {}

local SIDES = { { key = "plain", title = "" }, { key = "faulty", title = " under faults" } }
local GAP = "  "

-- The verdict has a column among the figures of the worst seed. So has the graph, if the scripts
-- chose different ones.
---@type sim.compare.Figure
local VERDICT = { name = "verdict", heading = "verdict" }
---@type sim.compare.Figure
local GRAPH = { name = "topology", heading = "topology" }

---@param cells string[]
---@param pad fun(text: string, width: integer): string
---@return string[] # the cells, padded to the same width
local function aligned(cells, pad)
  local width = 0
  for _, cell in ipairs(cells) do
    width = math.max(width, format.columns(cell))
  end
  return lists.map(cells, function(cell) return pad(cell, width) end)
end

-- Shortens a name to a width by cutting its start, since the names of rows differ at their ends.
---@param name string
---@param width integer
---@return string
local function cut_start(name, width)
  local over = format.columns(name) - width
  if over <= 0 then
    return name
  end
  local dropped = format.start(name, over + 2)
  if format.columns(dropped) < over + 2 then -- the cut would split a wide character
    dropped = format.start(name, over + 3)
  end
  return ".." .. name:sub(#dropped + 1)
end

-- Adds a table with a column for each figure that some line has. The columns that do not fit
-- continue in another table below. Adds nothing if no line has any figure.
---@param page sim.ScreenPage
---@param title string
---@param lines sim.compare.DetailLine[]
---@param list sim.compare.Figure[]
---@param cell_of sim.compare.DetailCell
local function add_table(page, title, lines, list, cell_of)
  local names = aligned(lists.append({ "" }, lists.map(lines, function(line)
    return cut_start(format.clean(line.name), page.room // 2)
  end)), format.pad)
  local filled = lists.filter(list, function(figure)
    return lists.find(lines, function(line) return cell_of(line, figure) end)
  end)
  local parts = {}
  for _, figure in ipairs(filled) do
    local heading = format.clean(not figure.measure and figure.heading or figure.about)
    local cells = aligned(lists.append({ heading }, lists.map(lines, function(line)
      return cell_of(line, figure) or "-"
    end)), format.pad_left)
    if not parts[1] or format.columns(parts[#parts][1] .. GAP .. cells[1]) > page.room then
      table.insert(parts, lists.append({}, names))
    end
    for i, cell in ipairs(cells) do
      parts[#parts][i] = parts[#parts][i] .. GAP .. cell
    end
  end
  page:paragraph(parts[1] and title or "", { color = "bold" })
  for _, part in ipairs(parts) do
    part[1] = page:paint("dim", part[1])
    page:add(lists.append(part, { "" }))
  end
end

-- Returns the statistics to show for the metrics: the maximum of a gauge such as Raft's term, and
-- otherwise the main figure. A metric with several values in a run also gets its p99 and its count.
---@param compared sim.compare.Result
---@return sim.compare.Figure[]
local function metric_figures(compared)
  local samples, list = statistics.of_rows(compared.rows), {}
  for _, main in ipairs(statistics.main_figures(samples)) do
    local name = main.measure --[[@as string]]
    local has_several = main.key == "mean" and lists.find(samples, function(sample)
      local count = statistics.measure(sample, name, "count")
      return count and count.max > 1
    end)
    table.insert(list, main)
    if has_several then
      lists.append(list, { figures.of_measure(name, "p99"), figures.of_measure(name, "count") })
    end
  end
  for _, name in ipairs(lists.filter(statistics.measure_names(samples), gauges.has)) do
    table.insert(list, figures.of_measure(name, "max"))
  end
  return list
end

---@param line sim.compare.DetailLine
---@param figure sim.compare.Figure
---@param goal sim.compare.Goal
---@return string?
local function worst_cell(line, figure, goal)
  local side = assert(line.side)
  if figure == VERDICT then
    return rows_of.verdict(side)
  elseif figure == GRAPH then
    return side.graph and format.clean(side.graph)
  end
  local value = limits.deciding_value(side, figure, goal)
  if value and figure.unit == "ms" then -- the heading has the unit
    return format.milliseconds(value)
  elseif value then
    return figures.value_text(figure, value)
  end
  return rows_of.is_never(side, figure.name) and "never" or nil
end

-- Returns a mean with its interval. If some seeds lack the figure, it says how many have it.
---@param line sim.compare.DetailLine
---@param figure sim.compare.Figure
---@param sign string?
---@return string?
local function mean_cell(line, figure, sign)
  local estimate = statistics.get(line.sample, figure)
  return estimate and figures.text(estimate, figure.unit, sign)
    .. (estimate.seeds < line.sample.seeds and (" (n=%d)"):format(estimate.seeds) or "")
end

-- Returns the effect of --mix. A star marks a difference whose confidence interval excludes 0.
---@param line sim.compare.DetailLine
---@param figure sim.compare.Figure
---@param sign string?
---@return string?
local function change_cell(line, figure, sign)
  local change = paired.difference(assert(line.unmixed), assert(line.side), figure)
  return change and (change.mean > 0 and "+" or "") .. figures.text(change, figure.unit, sign)
    .. (change.ci95 and math.abs(change.mean) > change.ci95 and " *" or "")
end

-- Returns a line for each row, and a line for each group of --mix. The rows are sorted by name, so
-- that the values of a sweep are in order down each column.
---@param all sim.compare.Row[]
---@param key "plain"|"faulty"
---@return sim.compare.DetailLine[] lines
---@return sim.compare.DetailLine[] groups
local function lines_of(all, key)
  local names, lines, groups = labels.of_rows(all), {}, {}
  for i, row in ipairs(rows_of.by_name(all)) do
    local side, unmixed = row[key], rows_of.unmixed(row, all)
    lines[i] = { name = names[row], side = side, sample = side.stats,
      unmixed = unmixed and unmixed[key] }
    for _, group in ipairs(side.stats and side.stats.groups or {}) do
      table.insert(groups, { name = names[row] .. ": " .. (group.number == 0 and "others"
        or group.name), sample = group })
    end
  end
  return lines, groups
end

--- Adds the tables to a page.
---@param page sim.ScreenPage
---@param compared sim.compare.Result
---@param sign string? the text to print in place of "±"
function details.add(page, compared, sign)
  local metrics = figures.distinct(lists.append(metric_figures(compared),
    lists.filter(limits.named_figures(compared.goal), function(one) return one.measure end)))
  local leading = { VERDICT, compared.choices.has_own_graphs and GRAPH or nil }
  local shown = lists.append(lists.append(leading,
    lists.filter(figures.kept, function(figure) return figure.heading end)), metrics)
  local function worst(line, figure) return worst_cell(line, figure, compared.goal) end
  local function mean(line, figure) return mean_cell(line, figure, sign) end
  local function change(line, figure) return change_cell(line, figure, sign) end
  for _, side in ipairs(SIDES) do
    local lines, groups = lines_of(compared.rows, side.key)
    local seeds = lines[1].sample and lines[1].sample.seeds or 1
    add_table(page, (seeds > 1 and "Worst figures" or "Figures") .. side.title, lines, shown, worst)
    if seeds > 1 then
      add_table(page, ("Means of %s%s, with 95%% confidence intervals")
        :format(format.count(seeds, "seed"), side.title), lines, shown, mean)
    end
    add_table(page, "Effect of --mix" .. side.title
      .. (seeds > 1 and " (* significant at 95% confidence)" or ""),
      lists.filter(lines, function(line) return line.unmixed end), shown, change)
    add_table(page, "Groups" .. side.title, groups,
      lists.append(lists.append({}, figures.of_group), metrics), mean)
  end
end

return details
