--- Renders two small tables for a broadcast run: why values took as long as they did, and which
--- messages were useful or wasted. The figures are `time-breakdown` and `message-types` of
--- sim.spread. The terminal and the report use the same cells, so they show the same names and
--- values.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local terminal = require "cli.terminal"
local waits = require "sim.show.waits"

local breakdown = {}

---@class sim.BreakdownColumn
---@field key string the key of its figure in results.json
---@field heading string
---@field short string the heading for a narrow table
---@field meaning string? a sentence that explains the heading

---@class sim.BreakdownRow
---@field label string
---@field cells string[] a text for each column, or fewer if `remark` replaces the remaining cells
---@field remark string?
---@field details string[]? lines that stand below the row

---@class sim.BreakdownTable
---@field title string
---@field short string the title for a narrow table
---@field columns sim.BreakdownColumn[]
---@field rows sim.BreakdownRow[] the rows; empty if the table has only notes
---@field notes string[]

---@class sim.BreakdownStyle
---@field room integer? the columns that a line may take; at most 78
---@field color boolean?

---@class (exact) sim.Breakdown the tables to show for a run
---@field spread table? the `spread` of the run's results
---@field limits table<string, number>? the limits that the run missed, by the key of their figure
---@field has_time boolean
---@field has_messages boolean
---@field has_all_types boolean? true to give every type of message a row of its own

local WIDTH = 78
local GAPS = { wide = 3, narrow = 2 }
local LABEL = 24 -- columns that the name of a type may take
local MAX_ROWS, ROWS_BESIDE_TIME = 8, 5 -- of the table of messages
local NOTABLE = 0.05 -- the share of all messages below which wasted messages get no note

-- These complete the sentence "Values could not be traced: ..".
---@type table<string, string>
local UNTRACED = {
  ["values-not-found"] = "no message between nodes has them as plain numbers",
  ["reads-disagree"] = "the numbers in the messages do not match what the reads show. The nodes "
    .. "may encode values, or show them late",
  ["too-few-reads"] = "there were too few reads to tell which messages carry them",
  ["through-services"] = "the nodes talk only to services",
  ["unclear-values"] = "the clients' values are not distinct whole numbers",
  ["too-many-fields"] = "too many fields of the messages look like values",
  ["unreadable-message"] = "a message could not be read",
  ["out-of-memory"] = "the simulator ran out of memory",
}

---@param reason string
---@return string
local function untraced_note(reason)
  return ("Values could not be traced: %s."):format(UNTRACED[reason] or format.clean(reason))
end

-- Where the time goes -----------------------------------------------------------------------------

---@type sim.BreakdownColumn[]
local TIME_PARTS = {
  { key = "network-ms", heading = "in the network", short = "network" },
  { key = "waiting-ms", heading = "waiting in nodes", short = "waiting" },
  { key = "dropped-ms", heading = "after drops", short = "after drops",
    meaning = "After drops: the value was stuck in a node after messages were dropped." },
}
-- `limit` is the key of the figure whose limit such a value has to meet.
local EXAMPLES = { { key = "typical", label = "a typical value", limit = "median" },
  { key = "slowest", label = "the slowest value", limit = "most" } }
local STABLE_NOTE = "Maelstrom measures stable latency only through its reads, so that figure can "
  .. "be lower than these times."

-- Rounds the total and its parts so that the printed parts add up to the printed total. The largest
-- part absorbs the rounding error.
---@param delay table an entry of `time-breakdown`
---@return table<string, string> # the text of each time, by its key
local function rounded_times(delay)
  local total = delay["total-ms"]
  local digits = total >= 100 and 0 or total >= 1 and 1 or 2
  local function in_steps(ms)
    return math.floor(ms * 10 ^ digits + 0.5)
  end
  local steps, largest = { ["total-ms"] = in_steps(total) }, TIME_PARTS[1].key
  local rest = steps["total-ms"]
  for _, part in ipairs(TIME_PARTS) do
    steps[part.key] = in_steps(delay[part.key])
    rest = rest - steps[part.key]
    largest = delay[part.key] > delay[largest] and part.key or largest
  end
  steps[largest] = steps[largest] + rest
  local texts = {}
  for key, count in pairs(steps) do
    local ms = count / 10 ^ digits
    texts[key] = (ms % 1 == 0 and format.whole(ms) or ("%." .. digits .. "f"):format(ms)) .. " ms"
  end
  return texts
end

---@param label string
---@param delay table an entry of `time-breakdown`
---@param columns sim.BreakdownColumn[]
---@return sim.BreakdownRow
local function time_row(label, delay, columns)
  if delay["missed-nodes"] > 0 then
    return { label = label, cells = { "never" },
      remark = "it missed " .. format.count(delay["missed-nodes"], "node") }
  end
  local texts = rounded_times(delay)
  texts.hops = format.whole(delay.hops)
  return { label = label, cells = lists.map(columns, function(of) return texts[of.key] end) }
end

-- Returns a note if a value would have exceeded a missed limit even without waiting in any node.
---@param delays table `time-breakdown`
---@param limits table<string, number>
---@return string?
local function network_note(delays, limits)
  for _, example in ipairs(EXAMPLES) do
    local delay, limit = delays[example.key], limits[example.limit]
    if limit and delay["missed-nodes"] == 0 and delay["network-ms"] > limit then
      return ("The %s in the network alone exceed the limit of %s ms."):format(
        rounded_times(delay)["network-ms"], format.whole(limit))
    end
  end
  return nil
end

--- Builds the table that splits a value's delivery time into time in the network and time in nodes.
--- Returns nil if the run has no such figures, or only one node.
---@param spread table? the `spread` of a run's results
---@param limits table<string, number>? the limits that the run missed
---@return sim.BreakdownTable?
function breakdown.time_table(spread, limits)
  local delays = spread and spread["time-breakdown"]
  local built = { title = "Time to reach every node", short = "Time to all nodes", rows = {},
    columns = { { key = "total-ms", heading = "total", short = "total" },
      { key = "hops", heading = "hops", short = "hops" }, TIME_PARTS[1], TIME_PARTS[2] },
    notes = {} }
  if spread and spread.untraced then
    built.notes[1] = untraced_note(spread.untraced)
    return built
  elseif not delays or delays.slowest.hops + delays.slowest["missed-nodes"] == 0 then
    return nil
  end
  built.notes[1] = network_note(delays, limits or {})
  local complete = lists.filter({ delays.typical, delays.slowest }, function(delay)
    return delay["missed-nodes"] == 0
  end)
  if lists.find(complete, function(delay) return delay["dropped-ms"] > 0 end) then
    table.insert(built.columns, TIME_PARTS[3])
    table.insert(built.notes, TIME_PARTS[3].meaning)
  end
  if complete[1] then
    table.insert(built.notes, STABLE_NOTE)
  end
  built.rows = lists.map(EXAMPLES, function(example)
    local delay = delays[example.key]
    local row = time_row(example.label, delay, built.columns)
    row.details = waits.lines(delay, example.key == "typical" and delays.slowest or nil)
    return row
  end)
  return built
end

-- Where the messages go ---------------------------------------------------------------------------

local SENT = { key = "sent", heading = "sent", short = "sent" }
local NEW = { key = "new", heading = "new value", short = "new value" }
local WASTES = {
  { key = "resent", heading = "resent", short = "resent",
    meaning = "Resent: the sender had already sent these values to that node." },
  { key = "sent-back", heading = "sent back", short = "sent back",
    meaning = "Sent back: these values went back to the node that they came from." },
}
-- Each of these columns appears only if it would show more than 0% for some message type.
local RARER_WASTES = {
  { key = "duplicate", heading = "duplicate", short = "duplicate",
    meaning = "Duplicate: the receiver already had these values from another node." },
  { key = "without-values", heading = "empty", short = "empty",
    meaning = "Empty: these messages had no values." },
  { key = "undelivered", heading = "lost", short = "lost",
    meaning = "Lost: the network dropped these messages, or the run ended first." },
}
local ROUTES = { service = "to or from a service", self = "from a node to itself" }

---@param part number?
---@param whole number
---@return integer
local function percent(part, whole)
  return whole > 0 and math.floor((part or 0) / whole * 100 + 0.5) or 0
end

-- Whether a type had values, but never a new one, and did not merely repeat earlier messages. Such
-- messages are usually acknowledgements that name their values, so we do not call them resent.
---@param row table an entry of `message-types`
---@return boolean
local function may_acknowledge(row)
  local with_values = row.sent - row.undelivered - (row["without-values"] or 0)
  return row.new == 0 and (row.resent or 0) < with_values
end

-- Returns the remark that replaces the percentages of a message type, if they would be meaningless.
---@param row table an entry of `message-types`
---@return string?
local function remark_on(row)
  local delivered = row.sent - row.undelivered
  if ROUTES[row.route] then
    return ROUTES[row.route]
  elseif delivered > 0 and row["without-values"] == delivered then
    return (row["is-reply"] and "replies" or "messages")
      .. (row["may-repeat-values"] and " without new values" or " without values")
  elseif may_acknowledge(row) then
    return "messages without new values"
  end
  return nil
end

-- Shortens the name of a message type by cutting out its middle. The end is kept because it
-- distinguishes a request from its reply, as in "gossip" and "gossip_ok".
---@param name string printable text
---@param width integer the columns that the name may take
---@return string
local function shorten_type(name, width)
  if format.columns(name) <= width then
    return name
  end
  local ending = ""
  for _, code in utf8.codes(name) do
    ending = ending .. utf8.char(code)
    while format.columns(ending) > (width - 2) // 2 do
      ending = ending:sub(utf8.offset(ending, 2))
    end
  end
  return format.cut(name, width - format.columns(ending)) .. ending
end

---@param row table an entry of `message-types`
---@return string
local function label_of(row)
  if not row.type then
    return "other types"
  end
  return row.type == "" and "(no type)" or shorten_type(format.clean(row.type), LABEL)
end

---@param types table[] the entries of `message-types` that are shown with percentages
---@param column sim.BreakdownColumn
---@return boolean
local function is_needed(types, column)
  return lists.find(types, function(row) return percent(row[column.key], row.sent) > 0 end) ~= nil
end

---@param types table[]
---@param key string
---@return number
local function sum_of(types, key)
  local sum = 0
  for _, row in ipairs(types) do
    sum = sum + (row[key] or 0)
  end
  return sum
end

-- Says how soon values were resent, if that was no later than a reply could arrive, to the
-- millisecond. A later resend proves nothing: the sender may have timed out early, and then
-- paused.
---@param types table[] the entries of `message-types` that are shown with percentages
---@param round_trip_ms number?
---@return string?
local function resend_note(types, round_trip_ms)
  local soonest = math.huge
  for _, row in ipairs(types) do
    if percent(row.resent, row.sent) > 0 then
      soonest = math.min(soonest, row["resent-after-ms"] or math.huge)
    end
  end
  return round_trip_ms and soonest < round_trip_ms + 1
    and ("The quickest resend came after %s ms, and the mean round trip is %s ms."):format(
      format.milliseconds(soonest), format.milliseconds(round_trip_ms)) or nil
end

-- Returns a note that explains the largest group of wasted messages, unless that group is small.
-- The group is either one kind of waste, such as "resent", or a message type that never brought a
-- new value.
---@param types table[] the entries of `message-types` that are shown with percentages
---@param others table[] the entries that had values, but are shown with a remark
---@param columns sim.BreakdownColumn[]
---@param total number the number of all messages
---@return string?
local function largest_waste(types, others, columns, total)
  local meaning, most = nil, NOTABLE * total
  for _, row in ipairs(lists.append(lists.append({}, types), others)) do
    if row.new == 0 and row.sent - row.undelivered > most then
      meaning, most = ("No message of type %s brought a new value."):format(label_of(row)), row.sent
    end
  end
  for _, column in ipairs(columns) do
    if column.meaning and sum_of(types, column.key) >= most then
      meaning, most = column.meaning, sum_of(types, column.key)
    end
  end
  return meaning
end

--- Builds the table that shows, for each message type, how many messages were useful or wasted.
--- Returns nil if the run has no such figures, or no messages.
---@param spread table? the `spread` of a run's results
---@param max_types integer the maximum number of rows; the rarest types share the last row
---@return sim.BreakdownTable?
function breakdown.message_table(spread, max_types)
  local all = spread and spread["message-types"]
  if not (spread and all and all[1]) then
    return nil
  end
  local shown = table.move(all, 1, #all > max_types and max_types - 1 or #all, 1, {})
  local shared = lists.filter(shown, function(row) return row.new and not remark_on(row) end)
  local columns = shared[1] and { SENT, NEW, WASTES[1], WASTES[2] } or { SENT }
  lists.append(columns, lists.filter(RARER_WASTES, function(column)
    return is_needed(shared, column)
  end))
  local rows = lists.map(shown, function(row)
    local built = { label = label_of(row), cells = { format.whole(row.sent) },
      remark = remark_on(row) }
    for at = 2, (row.new and not built.remark) and #columns or 1 do
      built.cells[at] = percent(row[columns[at].key], row.sent) .. "%"
    end
    return built
  end)
  if #shown < #all then
    local rest = table.move(all, #shown + 1, #all, 1, {})
    table.insert(rows, { label = format.count(#rest, "more type"),
      cells = { format.whole(sum_of(rest, "sent")) } })
  end
  local note = spread.untraced and untraced_note(spread.untraced)
    or largest_waste(shared, lists.filter(shown, may_acknowledge), columns, sum_of(all, "sent"))
  return { title = "Messages between nodes", short = "Messages", columns = columns, rows = rows,
    notes = { note,
      note == WASTES[1].meaning and resend_note(shared, spread["round-trip-ms"]) or nil } }
end

-- Lines for the terminal --------------------------------------------------------------------------

---@class sim.BreakdownLayout
---@field title string
---@field headings string[]
---@field widths integer[] the width of each column, including the gap before it
---@field label integer the width of the labels
---@field total integer

---@param built sim.BreakdownTable
---@param title string
---@param is_narrow boolean
---@return sim.BreakdownLayout
local function layout_of(built, title, is_narrow)
  local layout = { title = title, headings = {}, widths = {}, label = #title }
  for _, row in ipairs(built.rows) do
    layout.label = math.max(layout.label, 2 + format.columns(row.label))
  end
  layout.total = layout.label
  for at, column in ipairs(built.columns) do
    layout.headings[at] = is_narrow and column.short or column.heading
    local width = #layout.headings[at]
    for _, row in ipairs(built.rows) do
      width = math.max(width, #(row.cells[at] or ""))
    end
    layout.widths[at] = width + (is_narrow and GAPS.narrow or GAPS.wide)
    layout.total = layout.total + layout.widths[at]
  end
  return layout
end

-- Returns the widest layout that fits. If none fits, this shortens long labels, and then drops the
-- last columns.
---@param built sim.BreakdownTable
---@param width integer
---@return sim.BreakdownLayout
local function fitting_layout(built, width)
  local layout = layout_of(built, built.title, false)
  for _, title in ipairs({ built.title, built.short }) do
    if layout.total > width then
      layout = layout_of(built, title, true)
    end
  end
  local cut = math.max(0, math.min(layout.total - width, layout.label - #layout.title))
  layout.label, layout.total = layout.label - cut, layout.total - cut
  while layout.total > width and layout.widths[2] do
    layout.total = layout.total - table.remove(layout.widths)
  end
  return layout
end

-- Indents and wraps a line that stands below a row. Words in parentheses at its end stay together.
---@param detail string
---@param width integer
---@return string[]
local function detail_lines(detail, width)
  local first_indent, indent = "    ", "      "
  if #first_indent + format.columns(detail) <= width then
    return { first_indent .. detail }
  end
  local room = width - #indent
  local main, aside = detail:match("^(.*) (%b())$")
  local lines = format.wrap(main or detail, room)
  if aside and format.columns(lines[#lines] .. " " .. aside) <= room then
    lines[#lines] = lines[#lines] .. " " .. aside
  elseif aside then
    lists.append(lines, format.wrap(aside, room))
  end
  for at, line in ipairs(lines) do
    lines[at] = format.cut((at == 1 and first_indent or indent) .. line, width)
  end
  return lines
end

---@param built sim.BreakdownTable?
---@param style sim.BreakdownStyle
---@param shorten fun(label: string, width: integer): string a function that cuts a wide label
---@return string[]
local function lines_of(built, style, shorten)
  local lines, width = {}, math.min(style.room or WIDTH, WIDTH)
  if not built then
    return lines
  end
  local layout = fitting_layout(built, width)
  local function cells(texts)
    local padded = {}
    for at = 1, math.min(#texts, #layout.widths) do
      padded[at] = format.pad_left(texts[at], layout.widths[at])
    end
    return table.concat(padded)
  end
  if built.rows[1] then
    lines[1] = terminal.paint(style, "bold", format.pad(layout.title, layout.label))
      .. terminal.paint(style, "dim", cells(layout.headings))
  end
  for _, row in ipairs(built.rows) do
    local line = format.pad("  " .. shorten(row.label, layout.label - 2), layout.label)
      .. cells(row.cells) .. (row.remark and (" "):rep(GAPS.wide) .. row.remark or "")
    table.insert(lines, format.cut(line, width))
    for _, detail in ipairs(row.details or {}) do
      lists.append(lines, detail_lines(detail, width))
    end
  end
  for _, note in ipairs(built.notes) do
    for _, line in ipairs(format.wrap(note, width)) do
      table.insert(lines, terminal.paint(style, "dim", line))
    end
  end
  return lines
end

--- Returns the lines of the table of delivery times, or a note on why values could not be traced.
--- The list may be empty.
---@param spread table? the `spread` of a run's results
---@param style sim.BreakdownStyle
---@param limits table<string, number>? the limits that the run missed
---@return string[]
function breakdown.time(spread, style, limits)
  return lines_of(breakdown.time_table(spread, limits), style, format.cut)
end

--- Returns the lines of the table of useful and wasted messages. The list may be empty.
---@param spread table? the `spread` of a run's results
---@param style sim.BreakdownStyle
---@param max_rows integer? the number of lines to aim for, by merging rare types; default 8
---@return string[]
function breakdown.messages(spread, style, max_rows)
  max_rows = max_rows or MAX_ROWS
  local max_types = max_rows - 1
  local lines = lines_of(breakdown.message_table(spread, max_types), style, shorten_type)
  while #lines > max_rows and max_types > 2 do
    max_types = max_types - 1
    lines = lines_of(breakdown.message_table(spread, max_types), style, shorten_type)
  end
  return lines
end

--- Returns the wanted tables that the run has figures for, each as a list of lines.
---@param wanted sim.Breakdown
---@param style sim.BreakdownStyle
---@return string[][]
function breakdown.tables(wanted, style)
  local spread, max_rows = wanted.spread, wanted.has_time and ROWS_BESIDE_TIME or MAX_ROWS
  local messages = wanted.has_messages
    and breakdown.messages(spread, style, wanted.has_all_types and math.maxinteger or max_rows)
    or {}
  local repeats_note = messages[1] and spread and spread.untraced
  local time = wanted.has_time and not repeats_note
    and breakdown.time(spread, style, wanted.limits) or {}
  return lists.filter({ time, messages }, function(lines) return lines[1] end)
end

return breakdown
