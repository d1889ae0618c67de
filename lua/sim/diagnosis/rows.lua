--- Defines the rows of evidence in a verdict, and the page on which a workload writes its own rows.

--- The severity of a row. error: the row shows what is wrong. warning: the program may be wrong, or
--- Maelstrom overlooks the mistake. remark: the behaviour is legal, or the row is about the
--- conditions of the run. figure: a measurement. limit: see sim.diagnosis.our_limits.
---@alias sim.Severity "error"|"warning"|"remark"|"figure"|"limit"

---@class sim.Row
---@field label string empty if the row continues the previous row
---@field text string
---@field severity sim.Severity
---@field quote string? an error message within `text` that the headline or an earlier row may have
---   too
---@field brief string? a shorter `text` that does not repeat this error message
---@field about "nodes"|"history"|"scripts"|"simulator"|"options"
---@field kind string? the kind of the underlying warning, or a word such as "problem" or "no
---   success"
---@field log string? the path of a node's log with more details, relative to the run's folder
---@field case any the part of the checker's result that the row describes
---@field color string? the colour that a workload has asked for

local losses = require "sim.diagnosis.losses"
local records = require "sim.record"

--- The page that the functions in a workload's `words` fill with rows.
---@class sim.EvidencePage
---@field run sim.Run
---@field why_lost fun(lost: table): string? see sim.diagnosis.losses
---@field rows sim.Row[]
---@field is_late boolean? the missing values arrive if the run waits longer
---@field usual sim.Severity the severity of a row that is added without a severity
local Page = {}
Page.__index = Page

local rows = {}

local IS_SEVERITY = { error = true, warning = true, remark = true, figure = true }

--- Adds a row about the history. Workloads of earlier releases name a colour in place of the
--- severity: "yellow" with a case is a warning, and any other colour a remark.
---@param label string
---@param text string
---@param severity sim.Severity|string?
---@param case any
function Page:row(label, text, severity, case)
  local row = { label = label, text = text, severity = severity or self.usual, about = "history",
    case = case }
  if not IS_SEVERITY[row.severity] then
    row.color, row.severity = severity, severity == "yellow" and case and "warning" or "remark"
  end
  table.insert(self.rows, row)
end

--- Returns an empty page, whose rows are errors unless they say otherwise.
---@param run sim.Run
---@return sim.EvidencePage
function rows.page(run)
  return setmetatable({ run = run and records.for_workload(run), rows = {}, usual = "error",
    why_lost = function(lost) return losses.find(run, lost) end }, Page)
end

return rows
