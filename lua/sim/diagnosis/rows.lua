--- Defines the rows of evidence in a verdict, and the page on which a workload writes its own rows.

--- The severity of a row in a verdict. An "error" shows what is wrong. A "warning" shows that the
--- program may be wrong, or a mistake that Maelstrom overlooks. A "remark" is about legal behaviour
--- or the conditions of the run. A "figure" is a measurement. A "limit" is a limit of the simulator
--- or of this machine that the run has hit.
---@alias sim.Severity "error"|"warning"|"remark"|"figure"|"limit"

--- Marks a row that only --verbose, the report and JSON have. A "full" row adds a detail, and an
--- "all" row is a further example of the same failure.
---@alias sim.Depth "full"|"all"

---@class sim.Row
---@field label string the row's heading; empty if the row continues the previous row
---@field text string
---@field severity sim.Severity
---@field quote string? an error message that `text` quotes, and that the headline or an earlier row
---   may already show
---@field brief string? a version of `text` without `quote`, for use if that was already shown
---@field about "nodes"|"history"|"scripts"|"simulator"|"options"
---@field kind string? the kind of the underlying warning, or a word such as "problem" or "no
---   success"
---@field depth sim.Depth? nil for a row that every screen shows
---@field log string? the path of a node's log with more details, relative to the run's folder
---@field case any the part of the checker's result that the row describes
---@field event sim.RowEvent? the same fact as `text`, for a screen to show as a line of a timeline

---@class (exact) sim.RowEvent
---@field time_us integer when the event happened, in microseconds since the load began
---@field text string

local format = require "sim.base.format"
local loss_timeline = require "sim.diagnosis.loss_timeline"
local records = require "sim.record"

--- Collects the rows with which a workload explains its checker's result. The functions in the
--- workload's `words` table receive this page and call page:row.
---@class sim.EvidencePage
---@field run sim.Run
---@field why_lost fun(lost: table, is_late: boolean?): string a function that explains why a value
---   was lost
---@field rows sim.Row[]
---@field is_late boolean? true if the missing values may arrive in a run that waits longer
---@field usual sim.Severity the severity of a row that is added without a severity
local Page = {}
Page.__index = Page

local rows = {}

local IS_SEVERITY = { error = true, warning = true, remark = true, figure = true }

--- Returns a row that continues the row `first` with one event of a timeline.
---@param first sim.Row
---@param event sim.RowEvent
---@return sim.Row
function rows.event(first, event)
  return { label = "", severity = first.severity, about = first.about, kind = first.kind,
    case = first.case, event = event,
    text = ("At %s, %s."):format(format.seconds(event.time_us * 1000), event.text) }
end

--- Adds a row about the history. Raises an error at the caller's line if the severity is unknown.
---@param label string
---@param text string
---@param severity sim.Severity?
---@param case any
---@param events sim.RowEvent[]? a timeline that follows the row; only our own workloads pass it
function Page:row(label, text, severity, case, events)
  local row = { label = label, text = text, severity = severity or self.usual, about = "history",
    case = case }
  if not IS_SEVERITY[row.severity] then
    error(('page:row: expected the severity "error", "warning", "remark" or "figure", got %s')
      :format(format.short(severity)), 2)
  end
  table.insert(self.rows, row)
  for _, event in ipairs(type(events) == "table" and events or {}) do
    table.insert(self.rows, rows.event(row, event))
  end
end

--- Returns an empty page, whose rows are errors unless they say otherwise.
---@param run sim.Run
---@return sim.EvidencePage
function rows.page(run)
  return setmetatable({ run = run and records.for_workload(run), rows = {}, usual = "error",
    why_lost = function(lost, is_late) return loss_timeline.text(run, lost, is_late) end }, Page)
end

--- Returns the text of a row, without an error message that already appears above it. If the run's
--- folder `store` is given, the text ends with the path of the log that has more details.
---@param row sim.Row
---@param store string?
---@return string
function rows.text(row, store)
  local text = row.brief or row.text
  return store and row.log and ("%s (%s/%s)"):format(text, store, row.log) or text
end

--- Returns a row as a sentence that begins with its label.
---@param row sim.Row
---@return string
function rows.sentence(row)
  return (row.label == "" and "" or row.label .. ": ") .. rows.text(row)
end

return rows
