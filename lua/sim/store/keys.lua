--- Adds keys such as `exceptions` and `doubt` to results.json. They repeat parts of the verdict, in
--- the flat form of Maelstrom's results.

local copy_of = require "sim.base.copy"
local finding = require "sim.verdict.finding"
local headline = require "sim.show.account.headline"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local verdicts = require "sim.show.verdict"

local keys = {}

-- Returns the problems to list under `exceptions` in results.json. An error that a script raised is
-- listed only if it makes `valid?` false.
---@param run sim.Run
---@return sim.Problem[]
local function exceptions_of(run)
  return lists.map(run.findings, function(found)
    local raised = found.code == "script error" and found.evidence.incident
    if raised and run.decision.policy[found.code] == "INVALID" then
      return { node = raised.node, time = raised.time or run.duration_us * 1000, text = raised.text,
        rule = incidents.label(raised), code = found.code, summary = found.evidence.summary }
    end
    return found.evidence.problem
  end)
end

--- Returns a copy of a judged run's results, plus the keys that summarise the verdict, such as
--- `exceptions` and `doubt`.
---@param run sim.Run
---@return table
function keys.results(run)
  local all, decision, exceptions = copy_of(run.results), run.decision, exceptions_of(run)
  local gap = finding.with(decision.findings, "too short")
  local limit = decision.mark == "UNKNOWN" and finding.first(decision.findings, "cannot judge")
  all.exceptions = { ["valid?"] = not exceptions[1], exceptions = exceptions }
  all["too-little"] = gap and decision.policy[gap.code] == "VALID" or nil
  all["cannot-judge"] = limit and headline.phrase(limit, run) or nil
  all.doubt = decision.mark == "DOUBT" and headline.reservation(run, decision) or nil
  return all
end

--- Returns the content of results.json: the run's results, the keys that summarise the verdict,
--- and the full verdict record.
---@param run sim.Run
---@return table
function keys.with_record(run)
  local all = keys.results(run)
  all[verdicts.KEY] = verdicts.plain(verdicts.of(run))
  return all
end

--- Returns what --json prints for a run: the content of results.json, the command that repeats the
--- run, and the folder of its files.
---@param run sim.Run
---@return table
function keys.printed(run)
  return copy_of(keys.with_record(run), { command = run.command, folder = run.store })
end

--- Returns a run's key figures, such as messages per operation, plus `valid`. If the verdict is a
--- defect or a doubt, `defect` usually describes it.
---@param run sim.Run
---@param decision sim.Decision? the verdict to use; by default the run's own
---@return table
function keys.figures(run, decision)
  decision = decision or run.decision
  local figures = copy_of(run.details.figures)
  figures.valid = decision.valid
  -- Exceeding a challenge's limits is not listed as a defect, since the figures already show it.
  if not finding.first({ decision.cause }, "over the limits") then
    figures.defect = headline.reservation(run, decision)
  end
  return figures
end

--- Returns the verdict in a results.json as a word such as "DEFECT".
---@param stored table
---@return sim.Mark? # nil if the results have no verdict
function keys.mark(stored)
  local record = stored[verdicts.KEY]
  if type(record) == "table" and lists.contains(marks.all, record.mark) then
    return record.mark
  elseif stored.defects and stored["valid?"] ~= false and not stored["cannot-judge"] then
    return "DEFECT"
  elseif stored.doubt and stored["valid?"] == true then
    return "DOUBT"
  end
  return marks.word(stored["valid?"])
end

return keys
