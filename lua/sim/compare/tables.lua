--- Renders the rows of compare as text: the worst figures of each row, and the tables of
--- sim.compare.means.
-- @module sim.compare.tables

local columns = require "sim.compare.columns"
local effects = require "sim.nemesis.effects"
local format = require "sim.base.format"
local labels = require "sim.compare.labels"
local lists = require "sim.base.lists"
local means = require "sim.compare.means"
local rows_of = require "sim.compare.rows"
local shown = require "sim.show.spread"
local sorted = require "hearsay.sorted"
local statistics = require "sim.compare.statistics"
local verdicts = require "sim.show.verdict"

local tables = {}

local REASONS = 12 -- the maximum number of reasons, or of rows in one sentence

-- Returns a column with the worst value of a figure. The cell is empty if some seed had no
-- successful operation.
---@param heading string
---@param side "plain"|"faulty"
---@param name string the name of the figure
---@param form string
---@param more? { short: string?, csv: string?, first: string? }
---@return sim.compare.Column
local function figure(heading, side, name, form, more)
  return { heading = heading, short = more and more.short, csv = more and more.csv,
    first = more and more.first, is_number = true, text = function(row)
      return row[side].is_empty and "" or form:format(row[side].worst[name])
    end }
end

local FIGURES = {
  figure("messages/op", "plain", "messages", "%.3f", { short = "msgs/op" }),
  figure("median ms", "plain", "median", "%.0f"),
  figure("max ms", "plain", "max", "%.0f", { csv = "most ms" }),
  { heading = "verdict", text = function(row) return rows_of.verdict(row.plain) end },
  figure("under faults: messages/op", "faulty", "messages", "%.3f", { short = "faults: msgs/op" }),
  figure("max ms", "faulty", "max", "%.0f", { csv = "most ms", first = "faults: max ms" }),
  { heading = "verdict", first = "faults: verdict",
    text = function(row) return rows_of.verdict(row.faulty) end },
}

local BRIEF = { FIGURES[1], FIGURES[2], FIGURES[3], FIGURES[4],
  { heading = "under faults", text = FIGURES[7].text } }

local LIMITS = { heading = "limits",
  text = function(row) return row.is_tied and "tie" or format.clean(row.limits) end }

--- Returns the columns of the main table that follow the rows' names: the figures and the verdicts.
---@param rows sim.compare.Row[]
---@param is_brief boolean? if true, the runs under faults get only a column for their verdict
---@return sim.compare.Column[]
function tables.figure_columns(rows, is_brief)
  return lists.append(lists.append({}, is_brief and BRIEF or FIGURES),
    { rows[1].limits and LIMITS })
end

--- Returns the column with the gossip policy that the nodes used. Returns nil unless the nodes of
--- some row had to fall back to another policy, because their graph has no hub.
---@param rows sim.compare.Row[]
---@return sim.compare.Column?
function tables.policy_column(rows)
  return lists.find(rows, function(row) return row.policy and row.policy.asked end)
    and { heading = "policy used",
      text = function(row) return row.policy and format.clean(row.policy.name) or "" end }
end

---@param side "plain"|"faulty"
---@return sim.compare.Column[]
local function true_columns(side)
  local function of(heading, name, show, short)
    return { heading = heading, short = short, is_number = true, text = function(row)
      local worst = row[side].is_empty and {} or row[side].worst
      local is_never = worst.hops and (name == "all" or name == "all-median")
      return worst[name] and show(worst[name]) or is_never and "never" or "?"
    end }
  end
  return {
    { heading = "graph used", short = "graph",
      text = function(row) return format.clean(row[side].graph or "?") end },
    of("all: median ms", "all-median", format.whole, "all ms"),
    of("max ms", "all", format.whole, "max"), of("reached", "reached", format.percent),
    of("hops", "hops", format.whole),
    of("redundancy", "copies", function(x) return ("%.2f"):format(x) end, "redund."),
    of("per value", "bytes", shown.bytes, "a value"),
    of("busiest node", "busiest", shown.bytes, "busiest"),
    of("median node", "median-bytes", shown.bytes, "median"),
    of("messages/value", "per-value", format.number, "msgs"),
  }
end

---@param side sim.compare.Side
---@param prefix string
---@return string?
local function why_unknown(side, prefix)
  local verdict = side[verdicts.KEY]
  return verdict and verdict.mark == "UNKNOWN"
    and ("%sseed %d: %s"):format(prefix, verdict.seed, verdict.headline) or nil
end

---@param side sim.compare.Side
---@return string?
local function idle_faults(side)
  local names = lists.map(side.tried and side.tried.faults or {}, function(of)
    return not effects.has_any(of) and of.fault or nil
  end)
  return names[1] and "these faults had no effect: " .. table.concat(names, ", ")
end

-- Returns the notes below the table. They say why a row is invalid or doubtful, which faults had no
-- effect, and which rows ignored --topology. Notes beyond REASONS are only counted.
---@param rows sim.compare.Row[]
---@param style table
---@param ignores_faults boolean? true if the challenge has no faults, so that a failure under
---   faults is only a note
---@return string
local function reasons(rows, style, ignores_faults)
  local lines, names = {}, style.width and labels.names(rows) or {}
  local function fitted(line)
    return (style.width and table.concat(format.wrap(line, style.width - 2), "\n  ") or line)
      .. "\n"
  end
  local function add(row, sign, text)
    if text then
      local name = names[row] or ("%s on %s"):format(row.script, rows_of.topology(row))
      local line = format.clean(("%s %s: %s"):format(sign, name, text))
      lines[#lines + 1] = fitted(format.cut(line, 2 * (style.width or 200)))
    end
  end
  for _, row in ipairs(rows) do
    local plain = statistics.why_invalid(row.plain.stats)
    local faulty = statistics.why_invalid(row.faulty.stats)
    if ignores_faults and not plain and (faulty or row.faulty.defect) then
      add(row, "note:", "the challenge has no faults, so this does not count: "
        .. (faulty or ("under faults, " .. row.faulty.defect)))
    end
    add(row, "!", not plain and (row.plain.defect
      or not (faulty or ignores_faults) and row.faulty.defect
        and "under faults, " .. row.faulty.defect))
    add(row, "INVALID", plain or not ignores_faults and faulty)
    add(row, "unknown", why_unknown(row.plain, "") or why_unknown(row.faulty, "under faults, "))
    add(row, "note:", row.faulty.valid == "valid" and idle_faults(row.faulty) or nil)
    if row.unused_topology then
      lines[#lines + 1] = fitted(format.clean(("! %s %s"):format(row.script, row.unused_topology)))
    end
  end
  return table.concat(lines, "", 1, math.min(#lines, REASONS))
    .. (#lines > REASONS and ("and %d more; --json has them all\n"):format(#lines - REASONS) or "")
end

-- Returns sentences that name the rows whose nodes fell back to another gossip policy, because
-- their graph has no hub. A brief table needs them, since it has no room for the policy's column.
---@param rows sim.compare.Row[]
---@param style table
---@return string
local function changed_policies(rows, style)
  local names, by_change = labels.columns(rows), {}
  for _, row in ipairs(rows) do
    if row.policy and row.policy.asked then
      lists.add(by_change, ("Without a hub, the nodes use the %s policy"):format(
        format.clean(row.policy.name)),
        table.concat(lists.map(names, function(name) return name.text(row) end), " "))
    end
  end
  return table.concat(lists.map(sorted.keys(by_change), function(change)
    local line = ("%s: %s"):format(change, format.list(by_change[change], REASONS, tostring))
    return table.concat(format.wrap(line, (style.width or 100) - 2), "\n  ") .. "\n"
  end))
end

--- Renders all tables: Maelstrom's figures, how values spread in broadcast and sets, and the means.
--- If there are means, a terminal gets the main table last, so that its verdicts do not scroll
--- away.
---@param rows sim.compare.Row[]
---@param style table the terminal's `color` and `width`
---@param goal {needs_faults: boolean?, shows_faults: boolean?} whether the runs under faults must
---   pass, or are only shown
---@param is_brief boolean? true to omit how values spread, and the figures under faults
---@return string
function tables.text(rows, style, goal, is_brief)
  local policy = not is_brief and tables.policy_column(rows) or nil
  local text = columns.render(rows, lists.append({ policy }, tables.figure_columns(rows, is_brief)),
    style) .. (is_brief and changed_policies(rows, style) or "")
  local delivery = ""
  if not is_brief
    and lists.find(rows, function(row) return row.plain.graph and not row.plain.is_empty end) then
    delivery = "\nDelivery figures\n" .. columns.render(rows, true_columns("plain"), style)
      .. "\nDelivery figures under faults\n"
      .. columns.render(rows, true_columns("faulty"), style)
  end
  local why = reasons(rows, style, goal.shows_faults and not goal.needs_faults)
  why = why ~= "" and "\n" .. why or ""
  local averages = means.text(rows, style, goal)
  if style.width and averages ~= "" then
    return (delivery .. averages):gsub("^\n", "") .. "\n" .. text .. why
  end
  return text .. delivery .. why .. averages
end

return tables
