--- The screen of `watch`: the figures of a run beside those of the run before, and its verdict.

local challenges = require "sim.options.challenges"
local closing = require "sim.show.closing"
local explanation = require "sim.show.explanation"
local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local key_figures = require "sim.show.key_figures"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local sorted = require "hearsay.sorted"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

---@class sim.WatchedFigure
---@field label string the figure's identifier, also shown as its name outside a terminal
---@field name string the name of the figure in a terminal
---@field value number
---@field kind "ratio"|"ms"|"count"|"part"|"own" the format. "part" is a fraction, for which higher
---   is better. "own" is a custom metric, which is not rated. For the others, lower is better
---@field is_minor boolean? true if a terminal may omit the figure to make room for other output
---@field limit string? the challenge's limit for the figure, with its unit
---@field remark string? how the figure misses its limit, such as "too slow"

---@class sim.Watched the data that `watch` keeps of a run, to show it and to compare it with the
---   next
---@field verdict sim.Verdict
---@field explanation sim.Explanation
---@field figures sim.WatchedFigure[] the figures; empty if no operation succeeded
---@field spread table? the measurements of how values spread (sim.spread)
---@field graph {name: string, links: integer}?
---@field policy sim.graph.Policy?
---@field policy_note string? why the nodes do not use the gossip policy or options that the script
---   names
---@field fingerprint string?
---@field standing string? a sentence on whether the run meets the limits of its challenge
---@field additions string? a sentence on the further checks that `challenge` would make
---@field note string? a note about the watched files
---@field hides_log boolean?
---@field step sim.NextStep?

local changes = {}

local WIDTH = 80
local PLAIN = { label = 36, cell = 10 } -- the widths of the table's columns outside a terminal
local TERMINAL = { label = 26, cell = 11 }
local BELOW = 4 -- rows that are kept free below a result
local MESSAGE_ROWS = 5 -- the maximum rows for the message table, if the time table is shown too
local paint = terminal.paint

local SHOW = {
  ratio = format.ratio, ms = format.milliseconds, count = format.whole, own = format.number,
  part = function(x) return ("%.2f %%"):format(x * 100) end,
}

--- Returns the figures that `watch` shows for a run, followed by the script's custom metrics.
---@param run sim.Run
---@return sim.WatchedFigure[]
function changes.figures(run)
  local of, longest = run.details.figures, run.results.net.servers["longest-line"]
  if of.is_empty then
    return {}
  end
  local task = run.challenge and challenges.is_plain(run.opts) and challenges.tasks[run.challenge]
  local _, rows = challenges.judge(task or {}, of)
  local function judged(row, label, kind)
    return { label = label, name = row.name, value = of[row.key], kind = kind,
      limit = row.limit and row.limit .. row.unit, remark = key_figures.remark(row) }
  end
  local function minor(label, name, value, kind)
    return { label = label, name = name, value = value, kind = kind, is_minor = true }
  end
  local figures = {
    judged(rows[1], "messages/op between servers", "ratio"),
    minor("messages/op in all", "the same, with clients", of.all, "ratio"),
    minor("longest line, bytes", "longest message, bytes", longest and longest.bytes or 0, "count"),
    judged(rows[2], rows[2].label, "ms"),
    minor(of.unit .. ", p99 ms", "p99 " .. challenges.latency_name(of), of.high, "ms"),
    judged(rows[3], rows[3].label, "ms"),
    { label = "operations ok", name = "successful operations", value = of.ok, kind = "part",
      is_minor = of.ok == 1 },
  }
  for _, name in ipairs(gauges.without(sorted.keys(run.results.measures or {}))) do
    local measure = run.results.measures[name]
    local key = measure.min == 1 and measure.max == 1 and "count" or "mean"
    table.insert(figures, { label = name .. ", " .. key, name = name .. ", " .. key,
      value = measure[key], kind = "own" })
  end
  return figures
end

--- Returns the baseline with which the next run is compared. After a run without figures, such as a
--- run whose script failed at its start, the baseline keeps the earlier figures.
---@param before sim.Watched?
---@param now sim.Watched
---@return sim.Watched
function changes.baseline(before, now)
  if now.figures[1] or not before then
    return now
  end
  return setmetatable({ figures = before.figures, graph = before.graph or false,
    policy = before.policy or false }, { __index = now })
end

--- Wraps each line of `text` that is too long for the terminal, breaking it at spaces.
---@param text string
---@param style table see cli.terminal
---@param taken integer? the number of columns that precede the text on its first line
---@return string
function changes.wrapped(text, style, taken)
  local width = (style.width or math.huge) - 2 - (taken or 0)
  return (text:gsub("[^\n]+", function(line)
    return format.columns(line) > width
      and table.concat(format.wrap(line, width), "\n " .. (" "):rep(taken or 0))
  end))
end

local wrapped = changes.wrapped

-- Describes how much a figure has changed: "▼ 71 %", or "▲ 12 x" for twelve times as much.
---@param before number?
---@param figure sim.WatchedFigure
---@param style table
---@return string
local function change(before, figure, style)
  local now, kind = figure.value, figure.kind
  if not before or SHOW[kind](before) == SHOW[kind](now) then
    return ""
  end
  local amount
  if before == 0 then
    amount = "from 0"
  elseif now / before >= 10 then
    amount = format.whole(now / before) .. " x"
  else
    local percent = math.abs(now / before - 1) * 100
    amount = (percent >= 10 and format.whole(percent) or ("%.1f"):format(percent)) .. " %"
  end
  local is_better = (now > before) == (kind == "part")
  return "  " .. paint(style, kind ~= "own" and (is_better and "green" or "red") or nil,
    terminal.signs(style)[now > before and "more" or "less"] .. amount)
end

---@param figures sim.WatchedFigure[]
---@return table<string, number>
local function values_of(figures)
  local values = {}
  for _, figure in ipairs(figures) do
    values[figure.label] = figure.value
  end
  return values
end

-- Returns whether two runs have the same fingerprint and the same figures. Metrics are not part of
-- a fingerprint, so they may differ between runs with the same messages.
---@param before sim.Watched?
---@param now sim.Watched
---@return boolean
local function is_same_run(before, now)
  if not (before and now.fingerprint and before.fingerprint == now.fingerprint) then
    return false
  end
  local old = values_of(before.figures)
  return not now.figures[1] or #before.figures == #now.figures
    and not lists.find(now.figures, function(figure) return old[figure.label] ~= figure.value end)
end

-- Returns the table of figures. In a terminal, the table also has units and the challenge's limits.
---@param before sim.Watched?
---@param figures sim.WatchedFigure[]
---@param style table
---@return string[]
local function table_lines(before, figures, style)
  local form = style.is_terminal and TERMINAL or PLAIN
  local old = values_of(before and before.figures or {})
  local has_limits = style.is_terminal and figures[1].limit and (style.width or WIDTH) >= WIDTH
  local function cell(text, is_there)
    return is_there and format.pad_left(text or "", form.cell) or ""
  end
  local lines = { paint(style, "dim", format.pad("", form.label) .. cell("limit", has_limits)
    .. cell("before", next(old)) .. cell("now", true)) }
  for _, figure in ipairs(figures) do
    local function text_of(value)
      return value and SHOW[figure.kind](value)
        .. (style.is_terminal and figure.kind == "ms" and " ms" or "")
    end
    local moved = change(old[figure.label], figure, style)
    local name = format.cut(style.is_terminal and figure.name or figure.label, form.label - 1)
    table.insert(lines, format.pad(name, form.label)
      .. paint(style, "dim", cell(figure.limit, has_limits)
        .. cell(text_of(old[figure.label]), next(old)))
      .. paint(style, moved ~= "" and "bold" or nil, cell(text_of(figure.value), true)) .. moved
      .. (has_limits and figure.remark and " " .. paint(style, "UNKNOWN", figure.remark) or ""))
  end
  return lines
end

-- Returns the lines that name the graph over which the values travelled. They also name the gossip
-- policy if it has changed since the last run, or if the script asked for another policy.
---@param before sim.Watched?
---@param now sim.Watched
---@param style table
---@return string[]
local function setup_lines(before, now, style)
  local lines, old_graph, old_policy = {}, before and before.graph, before and before.policy
  local function text_of(graph)
    return ("%s, %s"):format(format.clean(graph.name), format.count(graph.links, "link"))
  end
  if now.graph then
    local is_new = old_graph and text_of(old_graph) ~= text_of(now.graph)
    table.insert(lines, "topology " .. paint(style, is_new and "bold" or nil, text_of(now.graph))
      .. (is_new and (" (was %s)"):format(text_of(old_graph)) or ""))
  end
  if now.policy and old_policy and old_policy.name ~= now.policy.name and not now.policy.asked then
    table.insert(lines, ("policy %s (was %s)"):format(
      paint(style, "bold", format.clean(now.policy.name)), format.clean(old_policy.name)))
  end
  return lists.append(lines, { now.policy_note and wrapped(now.policy_note, style) })
end

-- Returns the lines with the verdict, its cause, and any notes about the run.
---@param before sim.Watched?
---@param now sim.Watched
---@param style table
---@return string[]
local function mark_lines(before, now, style)
  local verdict, explained = now.verdict, now.explanation
  -- if the table shows the limits, the headline need not repeat their figures
  local has_limits = style.is_terminal and (style.width or WIDTH) >= WIDTH
  local word, text = verdicts.words(verdict, has_limits and explained.headline or nil)
  local was = before and verdicts.words(before.verdict)
  local mark = terminal.signs(style)[verdict.mark] .. " " .. word
    .. (was and was ~= word and " (was " .. was .. ")" or "")
  local lines = { paint(style, verdict.mark, mark) .. "  "
    .. wrapped(text, style, format.columns(mark) + 2) }
  lists.append(lines, explanation.cause(explained, (style.width or WIDTH) - 2, 0))
  local is_over = lists.find(now.figures, function(figure) return figure.remark end)
  if now.standing and not (has_limits and is_over) then
    table.insert(lines, wrapped(now.standing, style))
  end
  if now.additions and not (before and before.additions) then
    table.insert(lines, paint(style, "dim", wrapped(now.additions, style)))
  end
  if now.note then
    table.insert(lines, paint(style, "yellow", wrapped("Note: " .. now.note, style)))
  end
  if now.hides_log then
    table.insert(lines, paint(style, "dim", "the nodes logged something; --log-stderr shows it"))
  end
  return lines
end

---@param explained sim.Explanation
---@param style table
---@return string[][]
local function evidence_of(explained, style)
  local width = (style.width or math.maxinteger) - 2
  local blocks = { explained.timeline and explanation.loss(explained, style, width) }
  return lists.append(blocks, lists.map(explained.blocks, function(block)
    return block.severity ~= "figure" and explanation.block(block, style, width) or nil
  end))
end

--- Shows a run beside the run before.
---@param before sim.Watched?
---@param now sim.Watched
---@param style table? see cli.terminal
---@return string # the text of the screen, which ends with a line feed
function changes.render(before, now, style)
  style = style or {}
  local lines, explained = setup_lines(before, now, style), now.explanation
  local breakdowns = explanation.breakdowns(explained, now.spread, style,
    explained.is_too_slow and MESSAGE_ROWS or nil)
  local needs_room = style.is_terminal and (breakdowns[1] or now.verdict.mark ~= "VALID")
  if is_same_run(before, now) then
    table.insert(lines,
      paint(style, "dim", "No change: every message is the same as in the last run."))
  elseif now.figures[1] then
    local was_major = {} -- such a figure stays, since its change may show that a fix has worked
    for _, figure in ipairs(before and before.figures or {}) do
      was_major[figure.label] = not figure.is_minor
    end
    lists.append(lines, table_lines(before, lists.filter(now.figures, function(figure)
      return not (needs_room and figure.is_minor) or was_major[figure.label]
    end), style))
  end
  for _, breakdown in ipairs(breakdowns) do
    lists.append(lines, breakdown)
  end
  lists.append(lines, closing.lines({ mark = mark_lines(before, now, style),
    evidence = evidence_of(explained, style),
    step = next_step.lines(now.step, (style.width or math.huge) - 1),
    width = style.width and style.width - 1, spare = BELOW }))
  return " " .. table.concat(lines, "\n ") .. "\n"
end

return changes
