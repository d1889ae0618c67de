--- Prints the tables that `compare` writes into a pipe: the worst figures of each row, how values
--- spread, and the means with their confidence intervals. Scripts read these tables, so their
--- labels and columns are a fixed format. A terminal gets them only with --wide.

local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local kinds = require "sim.base.kinds"
local labels = require "sim.compare.labels"
local lists = require "sim.base.lists"
local notes = require "sim.compare.notes"
local pages = require "sim.show.page"
local paired = require "sim.compare.paired"
local rows_of = require "sim.compare.rows"
local shown = require "sim.show.spread"
local statistics = require "sim.compare.statistics"
local terminal = require "cli.terminal"

---@class sim.compare.Column
---@field heading string
---@field first? string the heading when the column comes first in a table that was split
---@field csv? string the heading in CSV
---@field text fun(row: table): string
---@field is_number? boolean

local piped = {}

local WIDE = 132 -- the width at which a table of means is split in a pipe
local NAMED = 5 -- the most rows that a sentence names
local SIDES = { { key = "plain", title = "" }, { key = "faulty", title = " under faults" } }

-- Columns -----------------------------------------------------------------------------------------

--- Returns a column that shows one string field of each row.
---@param heading string
---@param key string
---@return sim.compare.Column
function piped.text_column(heading, key)
  return { heading = heading, text = function(row) return format.clean(row[key]) end }
end

-- Aligns rows in columns. Returns the lines, beginning with the headings, and the table's width.
---@param rows table[]
---@param list sim.compare.Column[]
---@return string[]
---@return integer
local function align(rows, list)
  local lines, total = {}, -2
  for _, one in ipairs(list) do
    local cells, width = lists.append({ one.heading }, lists.map(rows, one.text)), 0
    for _, cell in ipairs(cells) do
      width = math.max(width, format.columns(cell))
    end
    for r, cell in ipairs(cells) do
      lines[r] = (lines[r] and lines[r] .. "  " or "")
        .. (one.is_number and format.pad_left or format.pad)(cell, width)
    end
    total = total + 2 + width
  end
  return lines, total
end

-- Shortens a name to a width by cutting its start, since the names of rows differ at their ends.
---@param name string
---@param width integer
---@return string
local function cut_start(name, width)
  local over = format.columns(name) - width
  return over > 0 and ".." .. name:sub(utf8.offset(name, over + 3)) or name
end

-- Renders a table. The columns that do not fit into `width` continue in another table below.
---@param rows table[]
---@param names sim.compare.Column[] the columns that are repeated at the start of each table
---@param list sim.compare.Column[]
---@param style table the terminal's `color` and `width`
---@param width number the width in a pipe
---@return string
local function render(rows, names, list, style, width)
  local room = style.width and style.width // (#names + 1) or math.maxinteger
  names = lists.map(names, function(column)
    return { heading = column.heading,
      text = function(row) return cut_start(column.text(row), room) end }
  end)
  local parts, lines = { lists.append({}, names) }, {}
  for _, column in ipairs(list) do
    local part = lists.append(parts[#parts], { column })
    if #part > #names + 1 and select(2, align(rows, part)) > (style.width or width) then
      part[#part] = nil
      table.insert(parts, lists.append(lists.append({}, names), { { text = column.text,
        heading = column.first or column.heading, is_number = column.is_number } }))
    end
  end
  for _, part in ipairs(parts) do
    for r, line in ipairs((align(rows, part))) do
      local is_strong = r == 1 or rows[r - 1].limits == "best" or rows[r - 1].is_tied
      table.insert(lines, terminal.paint(style, is_strong and "bold", (line:gsub(" +$", ""))))
    end
  end
  return table.concat(lines, "\n") .. "\n"
end

-- The worst figures -------------------------------------------------------------------------------

local NAMES = { piped.text_column("script", "script"),
  { heading = "topology", text = function(row) return format.clean(rows_of.topology(row)) end } }

-- Returns a column with the worst value of a figure. The cell is empty if some seed had no
-- successful operation.
---@param heading string
---@param side "plain"|"faulty"
---@param name string the name of the figure
---@param more? { csv: string?, first: string? }
---@return sim.compare.Column
local function worst_column(heading, side, name, more)
  local form = name == "messages" and "%.3f" or "%.0f"
  return { heading = heading, csv = more and more.csv, first = more and more.first,
    is_number = true, text = function(row)
      return row[side].is_empty and "" or form:format(row[side].worst[name])
    end }
end

local FIGURES = {
  worst_column("messages/op", "plain", "messages"),
  worst_column("median ms", "plain", "median"),
  worst_column("max ms", "plain", "max", { csv = "most ms" }),
  { heading = "verdict", text = function(row) return rows_of.verdict(row.plain) end },
  worst_column("under faults: messages/op", "faulty", "messages"),
  worst_column("max ms", "faulty", "max", { csv = "most ms", first = "faults: max ms" }),
  { heading = "verdict", first = "faults: verdict",
    text = function(row) return rows_of.verdict(row.faulty) end },
}

local LIMITS = { heading = "limits",
  text = function(row) return row.is_tied and "tie" or format.clean(row.limits) end }

--- Returns the columns of the main table that follow the rows' names: the figures and the verdicts.
---@param rows sim.compare.Row[]
---@return sim.compare.Column[]
function piped.figure_columns(rows)
  return lists.append(lists.append({}, FIGURES), { rows[1].limits and LIMITS })
end

--- Returns the column with the gossip policy that the nodes used. Returns nil unless the nodes of
--- some row had to fall back to another policy, because their graph has no hub.
---@param rows sim.compare.Row[]
---@return sim.compare.Column?
function piped.policy_column(rows)
  return lists.find(rows, function(row) return row.policy and row.policy.asked end)
    and { heading = "policy used",
      text = function(row) return row.policy and format.clean(row.policy.name) or "" end }
end

---@param side "plain"|"faulty"
---@return sim.compare.Column[]
local function delivery_columns(side)
  local function of(heading, name, show)
    return { heading = heading, is_number = true, text = function(row)
      local worst = not row[side].is_empty and row[side].worst[name]
      return worst and show(worst) or rows_of.is_never(row[side], name) and "never" or "?"
    end }
  end
  return {
    of("all: median ms", "all-median", format.whole), of("max ms", "all", format.whole),
    of("reached", "reached", format.percent), of("hops", "hops", format.whole),
    of("redundancy", "copies", function(x) return ("%.2f"):format(x) end),
    of("per value", "bytes", shown.bytes), of("busiest node", "busiest", shown.bytes),
    of("median node", "median-bytes", shown.bytes),
    of("messages/value", "per-value", format.number),
  }
end

-- Renders the tables of how values spread. Returns "" unless the workload spreads values.
---@param rows sim.compare.Row[]
---@param names_of fun(side: string): sim.compare.Column[] returns the columns that name the rows
---@param style table
---@return string
local function delivery_tables(rows, names_of, style)
  local spreads = lists.find(rows, function(row)
    return row.plain.graph and not row.plain.is_empty
  end)
  return table.concat(lists.map(spreads and SIDES or {}, function(side)
    return ("\nDelivery figures%s\n%s"):format(side.title,
      render(rows, names_of(side.key), delivery_columns(side.key), style, math.huge))
  end))
end

-- The means ---------------------------------------------------------------------------------------

-- Returns a short name for each row. The name omits the script if all rows share it, and omits the
-- topology if all rows share that.
---@param rows sim.compare.Row[]
---@return table<table, string> # the name of each row
local function short_names(rows)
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

---@class sim.compare.MeanLine one line of a table of means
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
  heading = format.clean(heading or figure.heading)
  return { heading = heading, is_number = true, text = function(line)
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
---@param lines sim.compare.MeanLine[]
---@param list sim.compare.Column[]
---@param style table
---@return string
local function titled(title, lines, list, style)
  local filled = lists.filter(list, function(column)
    return lists.find(lines, function(line) return column.text(line) ~= "-" end)
  end)
  local names = { piped.text_column("", "name") }
  names[2] = lines[1] and lines[1].group and piped.text_column("group", "group")
  local page = pages.new(style, { margin = 0, pipe_width = pages.UNBOUNDED })
  page:paragraph(title)
  return filled[1] and ("\n%s%s"):format(page:text(),
    render(lines, names, filled, style, WIDE)) or ""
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
  local is_single = main.key == "count" or not lists.find(statistics.of_rows(rows), function(side)
    local count = statistics.measure(side, name, "count")
    return count and count.max > 1
  end)
  for _, side in ipairs(SIDES) do
    local own = { column_of(main, style), { heading = "worst", is_number = true,
      text = function(line)
        local estimate = statistics.get(line.sample, main)
        return estimate and line.sample.seeds > 1 and format.number(estimate.max) or "-"
      end } }
    for _, key in ipairs(is_single and {} or { "p99", "count" }) do
      own[#own + 1] = column_of(figures.of_measure(name, key), style)
    end
    local is_there = lists.find(rows, function(row)
      return statistics.get(row[side.key].stats, main)
    end)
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
  local of_groups = statistics.main_figures(
    lists.map(groups, function(line) return line.sample end))
  local measured = statistics.main_figures(statistics.of_rows(rows))
  local stars = rows[1].plain.stats.seeds > 1 and " (* significant at 95% confidence)" or ""
  return titled("Effect of --mix" .. side.title .. stars, changes,
    all_columns(change_of, figures.all, measured, style), style)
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

-- Renders all tables of means for which the rows have data. The rows are sorted by name, so that
-- the values of a sweep are in order down each column.
---@param all sim.compare.Row[]
---@param style table the terminal's `color`, `width` and `ascii`
---@param goal sim.compare.Goal
---@return string
local function mean_tables(all, style, goal)
  ---@type sim.compare.Row[]
  local rows = rows_of.by_name(lists.filter(all, function(row) return row.plain.stats end))
  if not rows[1] then
    return ""
  end
  local names = style.is_terminal and labels.of_rows(rows) or short_names(rows)
  local texts, seeds = {}, rows[1].plain.stats.seeds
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
  for _, main in ipairs(statistics.main_figures(statistics.of_rows(rows))) do
    texts[#texts + 1] = measure_table(main, rows, names, style)
  end
  local has_faults = goal.needs_faults or goal.shows_faults
  for _, side in ipairs({ SIDES[1], has_faults and SIDES[2] or nil }) do
    texts[#texts + 1] = mix_tables(rows, names, side, style)
  end
  return table.concat(texts)
end

-- The whole text ----------------------------------------------------------------------------------

---@param text string
---@return string[]
local function split_lines(text)
  return lists.matches(text, "([^\n]*)\n")
end

-- Says which row is the cheapest of all within the limits.
---@param compared sim.compare.Result
---@return string sentence
---@return string? doubt # names the rows that may be as cheap
local function conclusion(compared)
  local best = lists.find(compared.rows, function(row) return row.limits == "best" end)
  local tied = lists.filter(compared.rows, function(row) return row.is_tied end)
  if not best then
    return "No row stays within the limits."
  end
  local has_graphs = compared.sweeps_topology and not best.unused_topology
  if best.is_tied then
    has_graphs = lists.find(tied, function(row) return row.topology ~= tied[1].topology end) ~= nil
  end
  local function name_of(row)
    return row.script .. (has_graphs and " --topology " .. kinds.quote(row.topology) or "")
  end
  if best.is_tied then
    return ("No winner: the %d cheapest rows within the limits have the same figures: %s"):format(
      #tied, format.list(tied, NAMED, name_of))
  end
  local seeds = compared.seeds and format.count(compared.seeds, "seed") or "all seeds"
  return ("The cheapest within the limits, on %s: %s"):format(seeds, name_of(best)),
    best.overlaps and not best.unused_topology and ("It is not clearly cheaper than %s: the "
      .. "difference is within the 95%% confidence interval. More --seeds may tell them apart.")
      :format(format.list(best.overlaps, 3, name_of, ", or ")) or nil
end

--- Returns the text for a pipe.
---@param compared sim.compare.Result
---@param style table see cli.terminal
---@return string
function piped.text(compared, style)
  local rows, page = compared.rows, pages.new(style, { margin = 0, pipe_width = pages.UNBOUNDED })
  local main = render(rows, NAMES,
    lists.append({ piped.policy_column(rows) }, piped.figure_columns(rows)), style, math.huge)
  local delivery = delivery_tables(rows, function(side)
    return { NAMES[1], NAMES[2], { heading = "graph used",
      text = function(row) return format.clean(row[side].graph or "?") end } }
  end, style)
  local all = notes.of(compared, function(row)
    return ("%s on %s"):format(row.script, rows_of.topology(row))
  end)
  page:add(split_lines(main .. delivery .. (all[1] and "\n" or "")))
  for i = 1, math.min(#all, notes.SHOWN) do
    page:paragraph(all[i].sign .. " " .. all[i].text, { indent = 2 })
  end
  page:paragraph(notes.further(all))
  page:add(split_lines(mean_tables(rows, style, compared.goal)))
  if compared.goal.picks_winner then
    local sentence, doubt = conclusion(compared)
    page:line()
    page:paragraph(sentence)
    page:paragraph(doubt or "")
  end
  return page:text()
end

--- Returns the tables that --wide adds in a terminal. They have short names for the rows, and are
--- split at the terminal's width.
---@param compared sim.compare.Result
---@param style table see cli.terminal
---@return string[] lines
function piped.further_tables(compared, style)
  local rows, names = rows_of.by_name(compared.rows), labels.of_rows(compared.rows)
  local lines = lists.map(rows, function(row)
    return { name = names[row], plain = row.plain, faulty = row.faulty }
  end)
  local name = { piped.text_column("", "name") }
  return split_lines(render(lines, name, FIGURES, style, WIDE)
    .. delivery_tables(lines, function() return name end, style)
    .. mean_tables(rows, style, compared.goal))
end

return piped
