--- Compares what a search planned to try with what it actually tried. The comparison reads only a
--- summary of the search (sim.Search), so it also works for merged searches of several machines.

local cells_of = require "sim.verdict.cells"
local effects = require "sim.nemesis.effects"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

--- How the calibration before the search ended, if it did not succeed.
---@alias sim.SurveyGap "failed"|"unfinished"

---@class sim.Search
---@field cells sim.Cell[] the result for each combination of role and fault in the checklist
---@field requested string[] the faults that the user has named
---@field effects sim.Effects[] the effects of each fault, summed over all seeds
---@field suspects sim.Suspect[] the faults that caused the failures of the search
---@field faultless integer[]? the seeds whose failures have shrunk to a run without faults
---@field survey sim.SurveyGap?

---@class sim.Coverage
---@field cells sim.Cell[] the result for each role and fault. A cell that has passed in its own
---   seeds is marked as failed if its fault caused a failure in another seed
---@field idle string[] the requested faults that never had an effect
---@field survey sim.SurveyGap?
---@field is_complete boolean true if the search has tried everything that it planned

local coverage = {}

-- Finds the checklist entry, and its variant, for a fault that caused a failure. If several
-- variants have that fault and role, it prefers a plain variant of the same length (long or short).
---@param cells sim.Cell[]
---@param suspect sim.Suspect
---@return sim.Cell?
---@return sim.CellRun?
local function cell_of(cells, suspect)
  local found, found_run
  for _, cell in ipairs(cells) do
    for _, run in ipairs(cell.runs) do
      if cell.role == suspect.role and run.fault == suspect.fault
        and (suspect.column or cell.column) == cell.column
        and (not found or not run.variation and run["is-long"] == suspect["is-long"]) then
        found = cell
        found_run = run
      end
    end
  end
  return found, found_run
end

-- Returns a copy of a checklist entry, with "unknown" in place of each failure that also occurs
-- without faults. Such a failure says nothing about the entry's fault.
---@param cell sim.Cell
---@param faultless integer[] the seeds whose failures also occur without faults
---@return sim.Cell
local function without_blame(cell, faultless)
  local copies = {}
  cells_of.add(copies, { cell })
  for _, run in ipairs(copies[1].runs) do
    if run.mark == "failed" and lists.contains(faultless, run.seed) then
      run.mark = "unknown"
    end
  end
  return copies[1]
end

---@param search sim.Search
---@return sim.Coverage
function coverage.of(search)
  local cells = json.array()
  cells_of.add(cells, lists.map(search.cells, function(cell)
    return without_blame(cell, search.faultless or {})
  end))
  for _, suspect in ipairs(search.suspects) do
    local cell, run = cell_of(cells, suspect)
    if cell and run and (cell.mark == "passed" or cell.mark == "partial"
      or cell.mark == "untried" and run.mark == "passed") then
      cell.mark, run.mark, run.seed = "failed", "failed", suspect.seed
    end
  end
  local idle = lists.map(search.effects, function(of)
    local is_idle = lists.contains(search.requested, of.fault) and not effects.has_any(of)
    return is_idle and of.fault or nil
  end)
  local open = cells_of.open(cells)
  return { cells = cells, idle = idle, survey = search.survey,
    is_complete = not (open[1] or idle[1] or search.survey) }
end

return coverage
