--- Builds the HTML page of a comparison. It prepares the data that report/page/heading.js,
--- frontier.js and curves.js show: the table of the terminal, a plot for each condition, and the
--- means of all figures. The worst seed decides a comparison, so the table, those plots and the
--- curves of the deciding figures all show the worst seed.

local challenges = require "sim.options.challenges"
local comparison_table = require "sim.compare.comparison_table"
local conclusion = require "sim.compare.conclusion"
local figures = require "sim.compare.figures"
local json = require "hearsay.json"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local notes = require "sim.compare.notes"
local pages = require "sim.report.page"
local rows_of = require "sim.compare.rows"
local standings = require "sim.compare.standings"
local statistics = require "sim.compare.statistics"

local page = {}

-- The latencies that frontier.js always offers as an axis, and its names for them.
local AXES = { median = "median", max = "most", all = "all" }

-- Returns the challenge whose conditions a line has, if the cost is messages. Only then can the
-- line be compared with the challenge's limits and its public solutions.
---@param line sim.compare.Line
---@param compared sim.compare.Result
---@return table?
local function challenge_of(line, compared)
  local is_plain = line.side == line.row.plain and compared.goal.cost.name == "messages"
  return is_plain and lists.find(challenges.list, function(challenge)
    return challenge.name == line.row.challenge
  end) or nil
end

-- Returns the figure that a plot first sets against the cost: the limit that its cheapest loser has
-- missed, or else the first limit. Returns nil if only the cost has a limit.
---@param section {lines: sim.compare.TableLine[]}
---@param goal sim.compare.Goal
---@return sim.compare.Figure?
local function deciding_figure(section, goal)
  local bounds = {}
  for _, shown in ipairs(section.lines) do
    lists.append(bounds, shown.line.missed)
  end
  return (lists.find(lists.append(bounds, goal.bounds), function(bound)
    return bound.figure.name ~= goal.cost.name
  end) or {}).figure
end

-- Returns the limits of --limits or --challenge, which the page draws as lines.
---@param goal sim.compare.Goal
---@param axes table<string, sim.compare.Figure> the figures of the plot, by their names there
---@return table[]
local function limits_of(goal, axes)
  ---@type table<string, string|number>
  local drawn = { name = goal.challenge or "limits" }
  for key, figure in pairs(axes) do
    for _, bound in ipairs(goal.bounds) do
      if bound.figure.name == figure.name and (key == "other" or not bound.is_floor) then
        drawn[key] = bound.number
      end
    end
  end
  return { goal.bounds[1] and drawn }
end

---@param shown sim.compare.TableLine
---@param name string
---@param goal sim.compare.Goal
---@param columns sim.compare.TableColumn[]
---@param axes table<string, sim.compare.Figure>
---@return table? # the line's point in the plot that frontier.js draws; nil if it has no cost
local function point_of(shown, name, goal, columns, axes)
  local line, side = shown.line, shown.line.side
  local failed = line.failed or line.is_fragile and line.row.faulty
  ---@type table<string, any>
  local point = { kind = "ours", name = name, standing = line.standing, remark = shown.remark,
    why = failed and (statistics.why_invalid(failed.stats) or failed.defect) or nil,
    missed = json.array(lists.distinct(lists.map(columns, function(column)
      return lists.contains(side.missed or {}, column.figure.name) and column.name or nil
    end))) }
  for key, figure in pairs(axes) do
    point[key] = limits.deciding_value(side, figure, goal)
  end
  return point.servers and point or nil
end

---@param figure sim.compare.Figure
---@return table # the fields of the figure that frontier.js needs
local function axis_figure(figure)
  return { name = figure.measure and figure.about or figure.name, about = figure.about,
    unit = figure.unit, isGain = figure.is_gain }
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
  local deciding = deciding_figure(section, goal)
  local other = deciding and not AXES[deciding.name] and deciding or nil
  local axes = { servers = cost, other = other }
  for name, key in pairs(AXES) do
    axes[key] = figures.by_name[name]
  end
  ---@type string?
  local first = other and "other" or AXES[(deciding or goal.latencies[2]).name]
  if not deciding and challenge.limits then -- its public solutions have only stable latencies
    first = nil
  end
  local title = section.title ~= "" and section.title
    or ("%s against %s"):format(cost.about, other and other.about or "latency")
  return { title = title:gsub("^%l", string.upper), unit = compared.header.unit,
    limits = json.array(goal.picks_winner and limits_of(goal, axes) or challenge.limits or {}),
    published = challenge.published, hasChoices = has_choices, axis = first,
    isWorst = (section.lines[1].line.side.stats or {}).seeds ~= 1,
    cost = axis_figure(cost), other = other and axis_figure(other),
    points = lists.map(section.lines, function(shown)
      local name = compared.choices.names[shown.line.row]
      return point_of(shown, (has_choices or shown.line.condition == "") and name
        or shown.line.condition, goal, columns, axes)
    end) }
end

---@param figure sim.compare.Figure
---@return table # the fields of the figure that curves.js needs
local function plotted_figure(figure)
  return { name = figure.name, about = figure.about, heading = figure.heading, unit = figure.unit,
    is_true = figure.is_true, is_gain = figure.is_gain }
end

---@param rows sim.compare.Row[]
---@param field "program"|"topology"
---@return boolean
local function differ(rows, field)
  return lists.find(rows, function(row) return row[field] ~= rows[1][field] end) ~= nil
end

-- Returns a row's program without its folder, and without a leading ./node.
---@param row sim.compare.Row
---@return string
local function program_of(row)
  return (row.program:gsub("^%S*node ", ""):gsub("^[^%s=]*/", ""))
end

-- Returns the worst values of some figures in a set of runs, by name.
---@param side sim.compare.Side
---@param list sim.compare.Figure[]
---@param goal sim.compare.Goal
---@return table<string, number>
local function worst_values(side, list, goal)
  local values = {}
  for _, figure in ipairs(list) do
    values[figure.name] = limits.deciding_value(side, figure, goal)
  end
  return values
end

---@param compared sim.compare.Result
---@return table # the data that curves.js plots
local function study_of(compared)
  local goal, rows, names = compared.goal, compared.rows, labels.of_rows(compared.rows)
  local deciding = figures.distinct(limits.named_figures(goal))
  local has_programs, has_graphs = differ(rows, "program"), differ(rows, "topology")
  return {
    faults = compared.header.fault_names or "faults", showsFaults = goal.names_faults,
    deciding = lists.map(deciding, function(figure)
      local plotted = plotted_figure(figure)
      plotted.isWorst, plotted.measure, plotted.key = true, figure.measure, figure.key
      return plotted
    end),
    figures = lists.map(figures.all, plotted_figure),
    ofGroup = lists.map(figures.of_group, plotted_figure),
    measures = statistics.main_figures(statistics.of_rows(rows)),
    bounds = lists.map(goal.bounds, function(bound)
      return { name = bound.figure.name, number = bound.number }
    end),
    rows = lists.map(rows_of.by_name(rows), function(row)
      -- A curve has the name of its program and its topology, without the swept values.
      local series = lists.append({ has_programs and program_of(row) or nil },
        { has_graphs and row.topology or nil })
      return { name = names[row], series = table.concat(series, ", "), setting = row.setting or {},
        sides = { row.plain.stats, row.faulty.stats },
        worst = { worst_values(row.plain, deciding, goal),
          worst_values(row.faulty, deciding, goal) },
        isBest = { row.plain.standing == "cheapest", row.faulty.standing == "cheapest" } }
    end),
  }
end

-- Whether the cell of a line in a column misses the limit of that column.
---@param line sim.compare.Line
---@param column sim.compare.TableColumn
---@return boolean
local function misses(line, column)
  return lists.find(line.missed, function(bound)
    return bound.figure.name == column.figure.name
      and column.extreme == (bound.is_floor and "min" or "max")
  end) ~= nil
end

-- Returns the terminal's notes, except for those on failures and defects, which the plots explain.
---@param compared sim.compare.Result
---@return string[]
local function notes_of(compared)
  local texts, names = notes.changed_policies(compared.rows), labels.of_rows(compared.rows)
  for _, note in ipairs(notes.of(compared, function(row) return names[row] end)) do
    if note.is_about_option or note.kind == "Note" or note.kind == "Unknown" then
      table.insert(texts, ("%s: %s"):format(note.kind, note.text))
    end
  end
  return json.array(lists.distinct(texts))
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
        local is_missed = {}
        for i, column in ipairs(shown.columns) do
          is_missed[i] = misses(line.line, column)
        end
        return { labels = line.labels, cells = line.cells, remark = line.remark,
          isMissed = is_missed, standing = line.line.standing }
      end) }
    end) }
end

--- Returns the HTML of the page.
---@param compared sim.compare.Result
---@return string
function page.render(compared)
  local shown = comparison_table.of(compared)
  local plots = lists.map(shown.sections, function(section)
    return plot_of(section, compared, shown.columns)
  end)
  local mark, sentences = conclusion.of(compared)
  if not compared.goal.picks_winner then
    lists.append(sentences, conclusion.winners(compared))
  end
  lists.append(sentences, { conclusion.doubt(compared) })
  local facts = lists.append({ compared.header.workload }, { compared.title.program:match(".+") })
  lists.append(facts, compared.header.facts)
  -- The files of early releases have only the worst figures.
  local has_means = not lists.find(compared.rows, function(row)
    return not (row.plain.stats and row.faulty.stats)
  end)
  plots[1].study = has_means and study_of(compared) or nil
  plots[1].summary = { mark = mark, sentences = sentences, table = table_of(shown),
    notes = notes_of(compared), facts = lists.append(facts, { compared.title.remark }) }
  return pages.render(differ(compared.rows, "program") and "A comparison"
    or program_of(compared.rows[1]),
    { "heading", "frontier", has_means and "curves" or nil }, plots)
end

return page
