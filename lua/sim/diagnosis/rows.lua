--- The rows of evidence in a verdict, and the page to which a workload adds its own.

--- error: it shows what is wrong. warning: the program may be wrong, or Maelstrom overlooks it.
--- remark: it is legal, or about the conditions of the run. figure: a measurement. limit: see
--- sim.diagnosis.our_limits.
---@alias sim.Severity "error"|"warning"|"remark"|"figure"|"limit"

---@class sim.Row
---@field label string empty if it continues the row before
---@field text string
---@field severity sim.Severity
---@field quote string? an error in its text, which the headline or an earlier row may have too
---@field brief string? the text without that repetition
---@field about "nodes"|"history"|"scripts"|"simulator"|"options"
---@field kind string? of the warning behind it; or "problem", or "no success"
---@field log string? the log of a node that has more, below the folder of the run
---@field case any the part of the checker's result that it is about
---@field color string? that a workload has asked for

local losses = require "sim.diagnosis.losses"
local records = require "sim.record"

--- What the `words` of a workload write on.
---@class sim.EvidencePage
---@field run sim.Run
---@field why_lost fun(lost: table): string? see sim.diagnosis.losses
---@field rows sim.Row[]
---@field is_late boolean? the missing values come after a longer wait
---@field usual sim.Severity of a row that names none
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
