--- The screen of `watch`: the figures of a run beside those of the run before, and its verdict.

local accounts = require "sim.show.account"
local challenges = require "sim.options.challenges"
local figures_of = require "sim.show.account.figures"
local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local items_of = require "sim.show.account.items"
local key_figures = require "sim.show.key_figures"
local lists = require "sim.base.lists"
local pages = require "sim.show.page"
local result = require "sim.show.result"
local sorted = require "hearsay.sorted"

---@class sim.WatchedFigure: sim.Figure
---@field kind "ratio"|"ms"|"count"|"part"|"own" the format. "part" is a fraction, for which higher
---   is better. "own" is a custom metric, which is not rated. For the others, lower is better
---@field is_minor boolean? true if a screen may omit the figure to make room for other output

---@class sim.Watched the data that `watch` keeps of a run, to show it and to compare it with the
---   next
---@field account sim.Account
---@field figures sim.WatchedFigure[] the figures; empty if no operation succeeded
---@field graph {name: string, links: integer}?
---@field policy sim.graph.Policy?
---@field policy_note string? why the nodes do not use the gossip policy or options that the script
---   names
---@field fingerprint string?
---@field additions string? a sentence on the further checks that `challenge` would make
---@field note string? a note about the watched files
---@field hides_log boolean?
---@field step sim.NextStep?

local changes = {}

local WIDTH = 80
local NAME, CELL = 26, 11 -- the widths of the table's columns
local AFTER = 2 -- rows that `watch` prints after a result

local SHOW = {
  ratio = format.ratio, ms = format.milliseconds, count = format.whole, own = format.number,
  part = function(x) return ("%.2f %%"):format(x * 100) end,
}

--- Returns the figures that `watch` shows for a run, followed by the script's custom metrics.
---@param run sim.Run
---@return sim.WatchedFigure[]
function changes.figures(run)
  local numbers, longest = run.details.figures, run.results.net.servers["longest-line"]
  local messages, median, most = table.unpack((figures_of.judged(numbers, figures_of.task(run))))
  if not messages then
    return {}
  end
  local function with(figure, fields)
    return setmetatable(fields, { __index = figure })
  end
  local function minor(name, value, kind)
    return { name = name, value = value, kind = kind, is_minor = true }
  end
  local successes = figures_of.successes(run)
  local figures = {
    with(messages, { kind = "ratio" }),
    minor("the same, with clients", numbers.all, "ratio"),
    minor("longest message, bytes", longest and longest.bytes or 0, "count"),
    with(median, { kind = "ms" }),
    minor("p99 " .. challenges.latency_name(numbers), numbers.high, "ms"),
    with(most, { kind = "ms" }),
    with(successes, { kind = "part", is_minor = successes.value == 1 }),
  }
  for _, name in ipairs(gauges.without(sorted.keys(run.results.measures or {}))) do
    local measure = run.results.measures[name]
    local key = measure.min == 1 and measure.max == 1 and "count" or "mean"
    table.insert(figures, { name = name .. ", " .. key, value = measure[key], kind = "own" })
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

-- Describes how much a figure has changed: "▼ 71 %", or "▲ 12 x" for twelve times as much.
---@param before number?
---@param figure sim.WatchedFigure
---@param page sim.ScreenPage
---@return string text
---@return integer width
local function change(before, figure, page)
  local now, kind = figure.value, figure.kind
  if not before or SHOW[kind](before) == SHOW[kind](now) then
    return "", 0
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
  local text = page.signs[now > before and "more" or "less"] .. amount
  return "  " .. page:paint(kind ~= "own" and (is_better and "green" or "red") or nil, text),
    2 + format.columns(text)
end

---@param figures sim.WatchedFigure[]
---@return table<string, number>
local function values_of(figures)
  local values = {}
  for _, figure in ipairs(figures) do
    values[figure.name] = figure.value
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
    and not lists.find(now.figures, function(figure) return old[figure.name] ~= figure.value end)
end

-- Adds the table of figures, with the challenge's limits if `has_limits` is true.
---@param page sim.ScreenPage
---@param before sim.Watched?
---@param figures sim.WatchedFigure[]
---@param has_limits boolean
local function add_table(page, before, figures, has_limits)
  local old = values_of(before and before.figures or {})
  local function text_of(figure, value)
    return value and SHOW[figure.kind](value) .. (figure.kind == "ms" and " ms" or "")
  end
  local columns = {}
  local function add_column(heading, color, cell)
    table.insert(columns, { headings = { heading }, width = CELL, color = color, cell = cell })
  end
  if has_limits then
    add_column("limit", "dim", function(figure)
      return figure.limit and figure.limit .. figure.unit
    end)
  end
  if next(old) then
    add_column("before", "dim", function(figure) return text_of(figure, old[figure.name]) end)
  end
  add_column("now", nil, function(figure) return text_of(figure, figure.value) end)
  key_figures.add_table(page, figures, { title = "", columns = columns, has_remarks = has_limits,
    name_width = math.min(NAME, page.room - #columns * CELL),
    name = function(figure) return figure.name end,
    after = function(figure)
      return change(old[figure.name], figure --[[@as sim.WatchedFigure]], page)
    end })
end

-- Names the graph over which the values travelled. It also names the gossip policy if that has
-- changed since the last run, or if the script asked for another policy.
---@param page sim.ScreenPage
---@param before sim.Watched?
---@param now sim.Watched
local function add_setup(page, before, now)
  local old_graph, old_policy = before and before.graph, before and before.policy
  local function text_of(graph)
    return ("%s, %s"):format(graph.name, format.count(graph.links, "link"))
  end
  if now.graph and old_graph and text_of(old_graph) ~= text_of(now.graph) then
    page:paragraph(("%s (was %s)"):format(text_of(now.graph), text_of(old_graph)),
      { lead = "topology ", color = "bold" })
  elseif now.graph then
    page:paragraph("topology " .. text_of(now.graph))
  end
  if now.policy and old_policy and old_policy.name ~= now.policy.name and not now.policy.asked then
    page:paragraph(("%s (was %s)"):format(now.policy.name, old_policy.name),
      { lead = "policy ", color = "bold" })
  end
  page:paragraph(now.policy_note or "")
end

-- Returns the figures to show. If a run needs the room to explain itself, a screen omits the
-- minor figures. A figure that was not minor in the last run stays, since its change may show that
-- a fix has worked.
---@param page sim.ScreenPage
---@param before sim.Watched?
---@param now sim.Watched
---@return sim.WatchedFigure[]
local function shown_figures(page, before, now)
  local needs_room, was_major = not page.is_verbose and now.account.mark ~= "VALID", {}
  for _, figure in ipairs(before and before.figures or {}) do
    was_major[figure.name] = not figure.is_minor
  end
  return lists.filter(now.figures, function(figure)
    return not (needs_room and figure.is_minor) or was_major[figure.name]
  end)
end

-- Returns the items that only `watch` has.
---@param before sim.Watched?
---@param now sim.Watched
---@return sim.AccountItem[]
local function own_items(before, now)
  local items = {}
  if now.note then
    table.insert(items, items_of.new("condition", "Note", now.note))
  end
  if now.hides_log then
    table.insert(items,
      items_of.new("condition", "", "the nodes logged something; --log-stderr shows it"))
  end
  if now.additions and not (before and before.additions) then
    table.insert(items, items_of.new("figure", "", now.additions))
  end
  return items
end

--- Shows a run beside the run before.
---@param before sim.Watched?
---@param now sim.Watched
---@param style table? see cli.terminal
---@return string # the text of the screen, which ends with a line feed
function changes.render(before, now, style)
  local page, is_same = pages.new(style or {}), is_same_run(before, now)
  local has_limits = page.width >= WIDTH and not is_same and now.figures[1] ~= nil
    and now.figures[1].limit ~= nil
  add_setup(page, before, now)
  if is_same then
    page:paragraph("No change: every message is the same as in the last run.", { color = "dim" })
  else
    add_table(page, before, shown_figures(page, before, now), has_limits)
  end
  local account = page.is_verbose and now.account or accounts.focused(now.account)
  result.add(page, accounts.with(account, own_items(before, now)), { shows_limits = has_limits,
    step = now.step, reserved = AFTER, was = before and accounts.words(before.account) })
  return page:text()
end

return changes
