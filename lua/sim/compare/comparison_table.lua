--- Builds the table of a comparison as text, for both the terminal and the page. It has a section
--- for each condition, and in it a line for each choice. If there is only one choice, it has a
--- single section with a line for each condition. Each figure is the worst of all seeds.

local challenges = require "sim.options.challenges"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"
local standings = require "sim.compare.standings"
local statistics = require "sim.compare.statistics"

---@class (exact) sim.compare.TableColumn
---@field figure sim.compare.Figure
---@field extreme "min"|"max" which of the seeds' values the column shows
---@field name string the name that `test` gives the figure
---@field limit string?
---@field is_needed boolean true for the cost, and for a figure that has a limit
---@field is_important boolean true for the first columns, which matter more than long names and
---   remarks: the needed ones, and those up to the latencies unless metrics come before these

---@class (exact) sim.compare.TableLine
---@field line sim.compare.Line
---@field labels string[] the cells that name the line
---@field name string the same as one phrase, which needs no headings
---@field cells string[] a cell for each column
---@field remark string such as "cheapest" or "too slow"; empty if the line does not stand out
---@field brief string a short form of the remark, for a narrow table
---@field footnote string? explains the short form, below a table that uses it

---@class (exact) sim.compare.Table
---@field headings string[] the headings of the cells that name a line
---@field unnamed string? the heading of the cell that a line's `name` leaves out
---@field columns sim.compare.TableColumn[] the most important first
---@field limit_label string? the name of the line of limits, if there are any
---@field sections {title: string, lines: sim.compare.TableLine[]}[]

local comparison_table = {}

local MIN_IMPORTANT = 3 -- this many columns are important, whatever their figures are
local FRAGILE, FRAGILE_BRIEF = "fails in partitions", "can fail"
local ONLY_IN_PARTITIONS = "* only in the extra runs with partitions"

-- The remark on a line that leads its condition, and the short form of that remark.
local LEADS = { cheapest = { "cheapest", "cheapest" }, tied = { "tied for cheapest", "tied" },
  close = { "too close", "too close" } }

-- How a line misses the limit on a built-in figure, in the words of `test`.
local MISSES = { messages = "too many messages", ["per-value"] = "too many messages",
  median = "too slow", max = "too slow", all = "too slow", ["all-median"] = "too slow",
  ["reach-ms"] = "too slow", reached = "misses nodes" }

---@param bound sim.compare.Bound
---@return string
local function limit_text(bound)
  local text = bound.figure.unit and figures.value_text(bound.figure, bound.number)
    or format.number(bound.number)
  return (bound.is_floor and (bound.is_open and "> " or ">= ") or "") .. text:gsub("%.0%%$", "%%")
end

-- Returns the figures that `test` shows for the workload. The share of the nodes that values reach
-- is among them only if a run missed some.
-- Metrics say more than the time of a reply does. So does the share of successful operations, since
-- a node that stops answering can have quick replies.
---@param compared sim.compare.Result
---@param lines sim.compare.Line[]
---@return sim.compare.Figure[]
local function usual_figures(compared, lines)
  local known = figures.by_name
  local misses_nodes = lists.find(lines, function(line)
    return (limits.worst(line.side, known.reached) or 1) < 1
  end)
  local list = { limits.message_figure(compared.rows, compared.goal),
    misses_nodes and known.reached }
  local latencies = lists.distinct(lists.append(lists.append({}, compared.goal.latencies),
    { known.median, known.max, known["all-median"] }))
  local metrics = statistics.main_figures(statistics.of_rows(compared.rows))
  if challenges.has_latency(compared.header) then
    return lists.append(lists.append(list, latencies), metrics)
  end
  local fails = lists.find(lines, function(line)
    return (limits.worst(line.side, known.ok) or 1) < 1
  end)
  lists.append(list, metrics)
  lists.append(list, { fails and known.ok })
  return lists.append(list, latencies)
end

-- Returns the columns: the cost, the figures that have limits, and then the usual figures.
---@param compared sim.compare.Result
---@param lines sim.compare.Line[]
---@return sim.compare.TableColumn[]
local function columns_of(compared, lines)
  local goal, columns = compared.goal, {}
  local latency = challenges.latency_name(compared.header) or "latency"
  local function column_for(figure, is_needed, extreme)
    extreme = extreme or figure.is_gain and "min" or "max"
    local column = lists.find(columns, function(other)
      return other.figure.name == figure.name and other.extreme == extreme
    end)
    if not column then
      column = { figure = figure, extreme = extreme, is_needed = is_needed,
        is_important = is_needed or #columns < MIN_IMPORTANT,
        name = format.clean(figure.title and figure.title:format(latency) or figure.about) }
      table.insert(columns, column)
    end
    return column
  end
  column_for(goal.cost, true)
  for _, bound in ipairs(goal.picks_winner and goal.bounds or {}) do
    column_for(bound.figure, true, bound.is_floor and "min" or "max").limit = limit_text(bound)
  end
  for _, figure in ipairs(usual_figures(compared, lines)) do
    if lists.find(lines, function(line) return limits.worst(line.side, figure) end) then
      column_for(figure, false)
    end
  end
  for _, column in ipairs(columns) do
    local is_other_latency = column.figure.unit == "ms"
      and not lists.contains(goal.latencies, column.figure)
    if not column.is_needed and (column.figure.measure or is_other_latency) then
      break
    end
    column.is_important = true
  end
  return columns
end

---@param line sim.compare.Line
---@param column sim.compare.TableColumn
---@return string
local function cell_of(line, column)
  local value = limits.worst(line.side, column.figure, column.extreme)
  if value then
    return figures.value_text(column.figure, value)
  end
  return rows_of.is_never(line.side, column.figure.name) and "never" or "-"
end

-- Says how a line misses a limit.
---@param line sim.compare.Line
---@param bound sim.compare.Bound
---@return string
local function shortfall(line, bound)
  local figure, name = bound.figure, format.clean(bound.name)
  if rows_of.is_never(line.side, figure.name) then
    return MISSES.reached
  elseif not limits.worst(line.side, figure) then
    return name .. " not measured"
  elseif bound.is_floor then
    return figure.is_gain and MISSES.reached or name .. " too low"
  end
  return not figure.is_gain and MISSES[figure.name] or name .. " too high"
end

-- Returns the remark on a line, and its short form.
---@param line sim.compare.Line
---@return string remark
---@return string brief
---@return string? footnote # explains the short form
local function remark_of(line)
  local failed, missed = line.failed, line.missed[1]
  local shortfalls = lists.distinct(lists.map(line.missed, function(bound)
    return shortfall(line, bound)
  end))
  if failed and (failed.valid ~= "valid" or failed.defect) then
    local word = failed.valid == "valid" and "WARNING" or failed.valid:upper()
    if failed == line.side and failed.valid ~= "valid" then
      shortfalls = {} -- the figures of a wrong run mean little
    end
    local words = { failed == line.side and word or word .. " in partitions",
      line.fails_too and "INVALID in partitions" or line.is_fragile and FRAGILE or nil }
    local remark = table.concat(lists.append(words, shortfalls), ", ")
    if failed == line.side and not line.fails_too then
      return remark, word
    end
    return remark, (line.fails_too and "INVALID" or word) .. "*", ONLY_IN_PARTITIONS
  elseif missed then
    return table.concat(shortfalls, ", "), missed.is_floor and "too low" or "over limit"
  elseif LEADS[line.standing] then
    local remark, brief = table.unpack(LEADS[line.standing])
    if line.is_fragile then
      return remark .. ", " .. FRAGILE, brief .. ", " .. FRAGILE_BRIEF
    end
    return remark, brief
  elseif failed or line.is_fragile then
    return FRAGILE, FRAGILE_BRIEF
  end
  return "", ""
end

--- Returns the table of a comparison.
---@param compared sim.compare.Result
---@return sim.compare.Table
function comparison_table.of(compared)
  local goal, groups, choices = compared.goal, compared.groups, compared.choices
  local lines = standings.lines(groups)
  -- Graph files of different sizes are choices too, although each may be alone in its group.
  local has_choices = lists.find(lines, function(line)
    return rows_of.choice_id(line.row) ~= rows_of.choice_id(lines[1].row)
  end) ~= nil or standings.has_choices(groups)
  local columns = columns_of(compared, lines)
  local function section_of(group)
    return { title = group.title, lines = lists.map(group.lines, function(line)
      local remark, brief, footnote = remark_of(line)
      return { line = line, remark = remark, brief = #brief < #remark and brief or remark,
        footnote = footnote, name = has_choices and choices.names[line.row] or line.condition,
        labels = has_choices and choices.cells[line.row] or { line.condition },
        cells = lists.map(columns, function(column) return cell_of(line, column) end) }
    end) }
  end
  local has_limits = lists.find(columns, function(column) return column.limit end)
  return { columns = columns, headings = has_choices and choices.headings or {},
    unnamed = choices.has_own_graphs and choices.headings[#choices.headings] or nil,
    limit_label = has_limits and (goal.challenge and "limit of " .. goal.challenge or "limit"),
    sections = lists.map(has_choices and groups or { { title = "", lines = lines } }, section_of) }
end

return comparison_table
