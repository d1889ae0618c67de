--- Builds the HTML page of a comparison. It prepares the data that report/page/heading.js,
--- frontier.js and curves.js show: the table of the terminal, a plot for each condition, and the
--- means of all figures.

local challenges = require "sim.options.challenges"
local comparison_table = require "sim.compare.comparison_table"
local conclusion = require "sim.compare.conclusion"
local figures = require "sim.compare.figures"
local json = require "hearsay.json"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local nemesis = require "sim.nemesis"
local pages = require "sim.report.page"
local rows_of = require "sim.compare.rows"
local standings = require "sim.compare.standings"
local statistics = require "sim.compare.statistics"

local page = {}

-- Returns the challenge whose conditions a line has, if the cost is messages. Only then can the
-- line be compared with the challenge's limits and its public solutions.
---@param line sim.compare.Line
---@param compared sim.compare.Result
---@return table?
local function challenge_of(line, compared)
  local run = compared.runs[line.row]
  local is_plain = line.side == line.row.plain and (run.loss or 0) == 0
    and not (run.network or run.mix) and compared.goal.cost.name == "messages"
  return is_plain and challenges.find(compared.header.workload, run) or nil
end

-- Returns the limits of --limits or --challenge, which the page draws as lines.
---@param goal sim.compare.Goal
---@return table[]
local function limits_of(goal)
  local by_name = {}
  for _, bound in ipairs(goal.bounds) do
    by_name[bound.figure.name] = not bound.is_floor and bound.number or nil
  end
  return { goal.bounds[1] and { name = goal.challenge or "limits",
    servers = by_name[goal.cost.name], median = by_name.median, most = by_name.max,
    all = by_name.all } }
end

---@param shown sim.compare.TableLine
---@param name string
---@param goal sim.compare.Goal
---@param columns sim.compare.TableColumn[]
---@return table? # the line's point in the plot that frontier.js draws; nil if it has no cost
local function point_of(shown, name, goal, columns)
  local line, side = shown.line, shown.line.side
  local cost = statistics.get(side.stats, goal.cost)
  if not (cost and limits.worst(line.side, goal.cost)) then
    return nil
  end
  local failed, own = line.failed or line.is_fragile and line.row.faulty, side.stats.figures
  ---@type table<string, any>
  local point = { kind = "ours", name = name, standing = line.standing, remark = shown.remark,
    why = failed and (statistics.why_invalid(failed.stats) or failed.defect) or nil, errors = {},
    missed = json.array(lists.distinct(lists.map(columns, function(column)
      return lists.contains(side.missed or {}, column.figure.name) and column.name or nil
    end))) }
  for key, estimate in pairs({ servers = cost, median = side.worst.median and own.median,
    most = side.worst.max and own.max, all = side.worst.all and own.all }) do
    point[key], point.errors[key] = estimate.mean, estimate.ci95
  end
  return point
end

-- Returns the data of the plot that frontier.js draws for one section of the table.
---@param section {title: string, lines: sim.compare.TableLine[]}
---@param compared sim.compare.Result
---@param columns sim.compare.TableColumn[]
---@return table
local function plot_of(section, compared, columns)
  local goal, cost = compared.goal, compared.goal.cost
  local has_choices = standings.has_choices(compared.groups)
  local found = lists.map(section.lines, function(shown)
    return challenge_of(shown.line, compared)
  end)
  local challenge = #found == #section.lines and found[1] or {}
  local drawn = goal.picks_winner and limits_of(goal) or challenge.limits or {}
  local title = section.title == "" and cost.about .. " against latency" or section.title
  return { title = title:gsub("^%l", string.upper),
    unit = compared.header.unit, limits = json.array(drawn), published = challenge.published,
    hasChoices = has_choices,
    axis = not (drawn[1] and (drawn[1].median or drawn[1].most)) and "all" or nil,
    cost = { name = cost.measure and cost.about or cost.name, about = cost.about, unit = cost.unit,
      isGain = cost.is_gain },
    points = lists.map(section.lines, function(shown)
      local name = compared.choices.names[shown.line.row]
      return point_of(shown, (has_choices or shown.line.condition == "") and name
        or shown.line.condition, goal, columns)
    end) }
end

---@param figure sim.compare.Figure
---@return table # the fields of the figure that curves.js needs
local function plotted_figure(figure)
  return { name = figure.name, about = figure.about, heading = figure.heading, unit = figure.unit,
    is_true = figure.is_true, is_gain = figure.is_gain }
end

-- Returns the name of a row's curve for the legend: its program and topology, without the swept
-- values.
---@param row sim.compare.Row
---@param bins string[]
---@param has_graphs boolean?
---@return string
local function series_of(row, bins, has_graphs)
  local bin = ""
  for _, text in ipairs(bins[2] and bins or {}) do
    bin = #text > #bin and (row.script .. " "):sub(1, #text + 1) == text .. " " and text or bin
  end
  local words = { bin ~= "" and bin:match("[^/]*$") or nil }
  return table.concat(lists.append(words, { has_graphs and row.topology or nil }), ", ")
end

---@param compared sim.compare.Result
---@param bins string[] the programs, as the user has typed them
---@return table # the data that curves.js plots
local function study_of(compared, bins)
  local goal, names = compared.goal, labels.of_rows(compared.rows)
  local faults = lists.distinct(nemesis.names(compared.runs[compared.rows[1]]))
  return {
    seeds = compared.seeds, faults = table.concat(faults, " and "), showsFaults = goal.names_faults,
    figures = lists.map(figures.all, plotted_figure),
    ofGroup = lists.map(figures.of_group, plotted_figure), cost = goal.cost.name,
    measures = statistics.main_figures(statistics.of_rows(compared.rows)),
    bounds = lists.map(goal.bounds, function(bound)
      return { name = bound.figure.name, number = bound.number }
    end),
    rows = lists.map(rows_of.by_name(compared.rows), function(row)
      return { name = names[row], series = series_of(row, bins, compared.sweeps_topology),
        setting = row.setting or {}, sides = { row.plain.stats, row.faulty.stats },
        isBest = { row.plain.standing == "cheapest", row.faulty.standing == "cheapest" } }
    end),
  }
end

---@param shown sim.compare.Table
---@return table # the table as heading.js draws it
local function table_of(shown)
  return { headings = json.array(shown.headings), limitLabel = shown.limit_label,
    columns = lists.map(shown.columns, function(column)
      return { name = column.name, limit = column.limit, isNeeded = column.is_needed }
    end),
    sections = lists.map(shown.sections, function(section)
      return { title = section.title, lines = lists.map(section.lines, function(line)
        return { labels = line.labels, cells = line.cells, remark = line.remark,
          standing = line.line.standing }
      end) }
    end) }
end

--- Returns the HTML of the page.
---@param compared sim.compare.Result
---@param bins string[] the programs, as the user has typed them
---@return string
function page.render(compared, bins)
  local shown = comparison_table.of(compared)
  local plots = lists.map(shown.sections, function(section)
    return plot_of(section, compared, shown.columns)
  end)
  local mark, sentences = conclusion.of(compared)
  if not compared.goal.picks_winner then
    lists.append(sentences, conclusion.winners(compared))
  end
  local facts = { compared.header.workload, compared.title.program:match(".+") }
  lists.append(facts, compared.header.facts)
  plots[1].study = study_of(compared, bins)
  plots[1].summary = { mark = mark, sentences = sentences, table = table_of(shown),
    facts = lists.append(facts, { compared.title.remark }) }
  return pages.render(bins[2] and "A comparison" or bins[1]:match("[^/]*$"),
    { "heading", "frontier", "curves" }, plots)
end

return page
