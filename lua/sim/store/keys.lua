--- Adds the keys of results.json that restate the verdict, in the form that Maelstrom and earlier
--- releases use.

local finding = require "sim.verdict.finding"
local headline = require "sim.show.verdict.headline"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local verdicts = require "sim.show.verdict"

local keys = {}

---@param from table
---@return table
local function copy_of(from)
  local copy = {}
  for key, field in pairs(from) do
    copy[key] = field
  end
  return copy
end

-- Returns the entries of the key `exceptions`. A script error is included if it fails the run.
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

--- Returns a copy of a judged run's results, with the keys that restate the verdict.
---@param run sim.Run
---@return table
function keys.results(run)
  local all, decision, exceptions = copy_of(run.results), run.decision, exceptions_of(run)
  local gap = finding.first(decision.findings, "too little", "nothing to judge")
  local limit = decision.mark == "UNKNOWN" and finding.first(decision.findings, "cannot judge")
  all.exceptions = { ["valid?"] = not exceptions[1], exceptions = exceptions }
  all["too-little"] = gap and decision.policy[gap.code] == "VALID" or nil
  all["cannot-judge"] = limit and headline.phrase(limit, run) or nil
  all.doubt = decision.mark == "DOUBT" and headline.reservation(run, decision) or nil
  return all
end

--- Returns keys.results plus the full verdict record, which is what results.json and --json
--- contain.
---@param run sim.Run
---@return table
function keys.with_record(run)
  local all = keys.results(run)
  all[verdicts.KEY] = verdicts.plain(verdicts.of(run))
  return all
end

--- Returns a run's figures (see sim.run.results) plus `valid`, and `defect` if the mark is "!".
---@param run sim.Run
---@param decision sim.Decision? default: the run's own
---@return table
function keys.figures(run, decision)
  decision = decision or run.decision
  local figures = copy_of(run.details.figures)
  figures.valid = decision.valid
  -- the figures already show missed limits
  if not finding.first({ decision.cause }, "over the limits") then
    figures.defect = headline.reservation(run, decision)
  end
  return figures
end

--- Returns the mark of stored results, including results that an earlier release wrote.
---@param stored table
---@return sim.Mark? mark nil if the results have no verdict
function keys.mark(stored)
  if stored.defects and stored["valid?"] ~= false and not stored["cannot-judge"] then
    return "DEFECT"
  elseif stored.doubt and stored["valid?"] == true then
    return "DOUBT"
  end
  return marks.word(stored["valid?"])
end

return keys
