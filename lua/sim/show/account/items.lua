--- Makes the items of an account, and their rows. The items of a run come from its findings, in
--- sim.show.account.build. Two sources have only rows, which this file groups into items: the page
--- of a workload, and a verdict record in a file.

local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local misreads = require "sim.diagnosis.misreads"

---@class (exact) sim.AccountItem one piece of the evidence for a result
---@field topic sim.Topic? nil only until the record of its finding has supplied the topic
---@field role sim.ItemRole? the role that sim.show.account.order gives to the topic
---@field explained_by sim.Topic? the topic of the item that makes this item redundant
---@field code sim.Code? the finding that this item supports
---@field is_named true? true if the headline names that finding
---@field explains sim.Code[]? the findings whose items this item makes redundant
---@field symptom string|false|nil names the symptom that the item shows, since several items may
---   show one symptom together. An item without this name is never left out for another symptom
---@field qualifies_pass true? true if the item only says that a pass proves less than it seems to
---@field is_direct true? true for the symptom from which the others follow
---@field rows sim.Row[] the item in sentences; only the first row has a label
---@field phrase string? the item's finding in a few words
---@field short_phrase string? the same without figures, for a screen whose table has them
---@field known sim.KnownCause? what a screen shows below the headline, in place of the rows
---@field timeline sim.LossTimeline? what a screen shows in place of the rows
---@field breakdown sim.Breakdown? the tables that explain a missed limit
---@field lines string[]? lines that keep their indentation, shown after the rows
---@field options table<string, string>? the options that a remedy says to add, with their texts
---@field step sim.NextStep? a command that belongs to this item, shown last

local items = {}

local LABELS = incidents.LABELS
local QUOTED = 600 -- the maximum number of characters of a node's output in a row

-- The topics of the warnings that no finding claims, and of the rows in a file, by their `kind`.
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
  { "time-outs", "time-outs" },
  { "failed cas", "failed cas" },
  { "mute nodes", "mute nodes" },
  { "no reply", "no reply" },
  { "unfinished", "unfinished" },
  { "lost update", "lost update" },
  { "overwrites", "overwrites" },
  { "journal", "journal" },
  { "node warnings", "node warning" },
  { "dead tasks", "dead tasks" },
  { "pending", "pending" },
  { "waited", "waited" },
}

--- Cleans a text that comes from a node, and cuts it to the length that a row may quote.
---@param text string
---@return string
function items.printable(text)
  return format.cut(format.clean(text), QUOTED)
end

--- Returns a row. It is about the nodes, unless `more` says otherwise.
---@param label string
---@param severity sim.Severity
---@param text string
---@param more table? any other fields of a sim.Row
---@return sim.Row
function items.row(label, severity, text, more)
  local row = more or {}
  row.label, row.severity, row.text, row.about = label, severity, text, row.about or "nodes"
  return row
end

---@param rows sim.Row[]
---@param severity sim.Severity
---@return boolean
local function has(rows, severity)
  return lists.find(rows, function(row) return row.severity == severity end) ~= nil
end

-- Returns the topic of the rows that a workload has written.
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

--- Returns the topic of a warning that belongs to no finding.
---@param row sim.Row the warning's first row
---@return sim.Topic
function items.topic_of_warning(row)
  return topic_of({ row })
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
    return { topic = topic_of(group), rows = group }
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
  return { topic = topic, step = step, rows = {
    items.row(label, is_warning and "warning" or "remark", text, { about = "simulator" }) } }
end

return items
