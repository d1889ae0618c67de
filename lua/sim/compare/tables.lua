--- Renders the tables of compare that have the worst figures of each row.
-- @module sim.compare.tables

local challenges = require "sim.options.challenges"
local columns = require "sim.compare.columns"
local format = require "sim.base.format"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"
local shown = require "sim.show.spread"

local tables = {}

-- How a row misses the limit on a built-in figure, in the words of `test`.
local MISSES = { messages = "too many messages", median = "too slow", max = "too slow" }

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

local LIMITS = { heading = "limits",
  text = function(row) return row.is_tied and "tie" or format.clean(row.limits) end }

--- Returns the columns of the main table that follow the rows' names: the figures and the verdicts.
---@param rows sim.compare.Row[]
---@return sim.compare.Column[]
function tables.figure_columns(rows)
  return lists.append(lists.append({}, FIGURES), { rows[1].limits and LIMITS })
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

--- Renders the main table with all its columns, and the tables of how values spread.
---@param rows sim.compare.Row[]
---@param style table the terminal's `color` and `width`
---@return string main
---@return string delivery # empty unless the workload spreads values
function tables.wide(rows, style)
  local list = lists.append({ tables.policy_column(rows) }, tables.figure_columns(rows))
  local delivery = ""
  if lists.find(rows, function(row) return row.plain.graph and not row.plain.is_empty end) then
    delivery = "\nDelivery figures\n" .. columns.render(rows, true_columns("plain"), style)
      .. "\nDelivery figures under faults\n" .. columns.render(rows, true_columns("faulty"), style)
  end
  return columns.render(rows, list, style), delivery
end

-- Returns the worst verdict among the runs of a row that count. Returns nil if all are valid.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return string?
local function verdict_of(row, goal)
  local do_faults_count = goal.needs_faults or not row.limits
  local function word_of(side)
    return side.valid ~= "valid" and side.valid:upper() or side.defect and "WARNING"
  end
  for _, word in ipairs({ "INVALID", "UNKNOWN", "WARNING" }) do
    if word_of(row.plain) == word then
      return word
    elseif do_faults_count and word_of(row.faulty) == word then
      return word .. " under faults"
    end
  end
  return not goal.shows_faults and row.faulty.valid == "INVALID" and "fails under faults" or nil
end

-- Says in a few words how a row has fared. Returns "" if there is nothing special to say.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return string
local function remark_of(row, goal)
  local remarks = { verdict_of(row, goal) }
  local has_limits = row.limits and row.plain.valid == "valid"
  for _, bound in ipairs(has_limits and limits.missed_bounds(row, goal) or {}) do
    table.insert(remarks, MISSES[bound.figure.name]
      or format.clean(bound.name) .. (bound.is_floor and " too low" or " too high"))
  end
  if row.is_tied or row.limits == "best" then
    table.insert(remarks, row.is_tied and "tied for cheapest" or "cheapest")
  end
  return table.concat(lists.distinct(remarks), ", ")
end

--- Renders the table that a terminal gets by default. It has the figures of `test` with their
--- limits, and a remark for each row that stands out.
---@param compared sim.compare.Result
---@param style table the terminal's `color` and `width`
---@param challenge string? the challenge that has set the limits
---@return string
function tables.brief(compared, style, challenge)
  local goal, has_limit = compared.goal, false
  local kind, latency = (compared.unit and challenges.latency_name(compared) or "latency")
    :match("^(.-) ?(%S+)$")
  local function column(name, above, heading, show)
    local bound = lists.find(goal.bounds, function(bound) return bound.figure.name == name end)
    has_limit = has_limit or bound ~= nil
    return { above = above:gsub(" $", ""), heading = heading, is_number = true,
      short_above = above:match("^%S+"), short = name == "messages" and "per op" or nil,
      limit = bound and format.number(bound.number) .. (name == "messages" and "" or " ms"),
      text = function(row) return row.plain.is_empty and "" or show(row.plain.worst[name]) end }
  end
  local function in_ms(value)
    return format.milliseconds(value) .. " ms"
  end
  local list = { column("messages", "messages per", "operation", format.ratio),
    column("median", "median " .. kind, latency, in_ms),
    column("max", "maximum " .. kind, latency, in_ms),
    { heading = "", text = function(row) return remark_of(row, goal) end } }
  return columns.render(compared.rows, list, style,
    has_limit and (challenge and "limit of " .. challenge or "limit") or nil)
end

return tables
