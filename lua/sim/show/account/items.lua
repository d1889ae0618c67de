--- Groups the rows of evidence into items, and gives each item its topic. A topic follows from the
--- typed fields of the rows, so this works for the rows of a run and for those of a stored record.

local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local misreads = require "sim.diagnosis.misreads"

---@class (exact) sim.AccountItem one piece of the evidence for a result
---@field topic sim.Topic
---@field role sim.ItemRole? the role that sim.show.account.order gives to the topic
---@field explained_by sim.Topic? the topic of the item that makes this item redundant
---@field code sim.Code? the finding that this item supports
---@field rows sim.Row[] the item in sentences; only the first row has a label
---@field phrase string? the item's finding in a few words
---@field short_phrase string? the same without figures, for a screen whose table has them
---@field known sim.KnownCause? what a terminal shows below the headline, in place of the rows
---@field timeline sim.LossTimeline? what a screen shows in place of the rows
---@field breakdown sim.Breakdown? the tables that explain a missed limit
---@field lines string[]? lines that keep their indentation, shown after the rows
---@field step sim.NextStep? a command that belongs to this item, shown last

local items = {}

local LABELS = incidents.LABELS

-- Pairs the `kind` of a row with its topic. A row of any other kind gets a topic by its severity.
---@type [string, sim.Topic][]
local KINDS = {
  { LABELS["script error"], "other script error" },
  { LABELS["disconnected graph"], "disconnected graph" },
  { LABELS["no handler"], "refused message" },
  { LABELS["bad field"], "refused message" },
  { LABELS["different commits"], "aside" },
  { misreads.NAMES, "misread" },
  { misreads.FIELDS, "misread" },
  { "problem", "problem" },
  { "no reply", "no reply" },
  { "unfinished", "unfinished" },
  { "lost update", "lost update" },
  { "overwrites", "overwrites" },
  { "journal", "aside" },
  { "node warnings", "node warning" },
  { "dead tasks", "dead tasks" },
  { "pending", "pending" },
  { "waited", "waited" },
}

---@param rows sim.Row[]
---@param severity sim.Severity
---@return boolean
local function has(rows, severity)
  return lists.find(rows, function(row) return row.severity == severity end) ~= nil
end

-- Returns the topic of rows about the history. The rows of a user's workload get their topic here.
---@param rows sim.Row[]
---@return sim.Topic
local function of_history(rows)
  if has(rows, "error") then
    return "wrong result"
  elseif has(rows, "warning") then
    return "history warning"
  end
  return rows[1].severity == "figure" and "figure" or "history note"
end

---@param rows sim.Row[]
---@return sim.Topic
local function topic_of(rows)
  local first = rows[1]
  local by_kind = lists.find(KINDS, function(pair) return pair[1] == first.kind end)
  if first.about == "options" then
    return "remedy"
  elseif first.severity == "limit" then
    return "simulator limit"
  elseif by_kind then
    return by_kind[2]
  elseif first.about == "history" then
    return of_history(rows)
  elseif first.severity == "error" then
    return first.kind == "silence" and "silence" or "no success"
  end
  return first.severity == "warning" and "warning" or "remark"
end

--- Groups rows into items. An item begins at each row that has a label, or another subject.
---@param rows sim.Row[]
---@return sim.AccountItem[]
function items.of_rows(rows)
  local groups = {}
  for i, row in ipairs(rows) do
    if i == 1 or row.label ~= "" or row.about ~= rows[i - 1].about then
      table.insert(groups, {})
    end
    table.insert(groups[#groups], row)
  end
  return lists.map(groups, function(group)
    return { topic = topic_of(group), code = group[1].code, rows = group }
  end)
end

--- Returns an item with one sentence, for a command to add to an account.
---@param topic sim.Topic
---@param label string the heading of the sentence; may be empty
---@param text string
---@param step sim.NextStep? a command to show after the sentence
---@return sim.AccountItem
function items.new(topic, label, text, step)
  local is_warning = topic == "doubt" or topic == "simulator limit"
  return { topic = topic, step = step, rows = { { label = label, text = text, about = "simulator",
    severity = is_warning and "warning" or "remark" } } }
end

return items
