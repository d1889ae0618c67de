--- Finds the bugs that a run proves although its checker overlooks them, such as malformed replies.
--- A mere suspicion stays a warning. A workload can report further bugs from its function
--- `defects(result, proof)`.

local anomalies = require "sim.diagnosis.anomalies"
local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local histories = require "sim.record.history"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.diagnosis.loss_timeline"
local records = require "sim.record"
local replies = require "sim.diagnosis.replies"
local timeline = require "sim.record.timeline"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

---@class sim.Defect
---@field kind string the rule that is broken, which becomes the `location` of the finding
---@field summary string a few words for the headline
---@field evidence {label: string, text: string, case: table?}[]? the rows that show the defect; nil
---   if a warning already shows it

--- The object through which a workload's `defects` function reports defects.
---@class sim.Proof
---@field run sim.Run
---@field details table the second result of the checker
---@field why_lost fun(lost: table): string? a function that explains why a value was lost
---@field found sim.Defect[]
local Proof = {}
Proof.__index = Proof

--- Reports a defect. The rows that are added after this call are its evidence.
---@param kind string
---@param summary string
function Proof:defect(kind, summary)
  table.insert(self.found, { kind = kind, summary = format.clean(summary) })
end

--- Adds a row of evidence to the defect that was reported last. The arguments are those of Page:row
--- in sim.diagnosis.rows.
---@param label string
---@param text string
---@param _ string? an ignored severity; the evidence of a defect is always an error
---@param case table?
function Proof:row(label, text, _, case)
  local defect = self.found[#self.found]
  lists.add(defect, "evidence", { label = label, text = text, case = case })
end

---@param run sim.Run
---@return boolean
local function had_copies(run)
  return lists.filter(timeline.effective(run), function(window)
    return faults.traits(window.fault).copies_messages
  end)[1] ~= nil
end

-- For each kind of incident that can prove a defect, a function that returns the summary of the
-- defect, or nil if this run does not prove it.
---@type table<sim.IncidentKind, fun(incident: sim.Incident, run: sim.Run): string?>
local OF_INCIDENTS = {
  ["malformed reply"] = function(incident)
    return format.count(incident.count, "reply is", "replies are") .. " malformed"
  end,
  ["second reply"] = function(incident, run)
    if not had_copies(run) then -- otherwise a fault may have duplicated a forwarded request
      return format.count(incident.count, "request was", "requests were") .. " answered again"
    end
  end,
  ["unknown request"] = function(incident)
    return format.count(incident.count, "request has", "requests have")
      .. " a type that the service does not know"
  end,
}

-- Returns the function that proves what sim.checkers.linearizable overlooks, if a user's workload
-- returns that checker's result. Any other change, such as a delete, could explain a null.
---@param run sim.Run
---@param result table
---@return function?
local function register_defects(run, result)
  local function is_unknown(op)
    local is_read = (workloads.get(run.workload).operations[op.f] or {}).is_read
    return op.f ~= "write" and op.f ~= "cas" and op.f ~= "read" and not is_read
  end
  return result["contradiction-count"] and not lists.find(run.history, is_unknown)
    and workloads.get("lin-kv").defects or nil
end

---@param proof sim.Proof
---@param result table
---@param report sim.Report
local function find_in_history(proof, result, report)
  local name, misfit = proof.run.workload, replies.misfit(proof.run)
  if misfit then
    proof:defect("wrong replies", format.count(misfit.count, "reply does not fit its request",
      "replies do not fit their requests"))
  end
  if result.error then -- the checker has failed
    return
  end
  if result["valid?"] == "unknown" and words[name].known
    and not ending.lacks_final_phase(proof.run) then
    local wrong = {}
    words[name].known(result, wrong)
    if wrong[1] then
      proof:defect("workload", anomalies(wrong))
    end
  end
  local prove = workloads.get(name).defects or register_defects(proof.run, result)
  -- a custom workload may copy our `defects` but use another checker, so the call may raise
  if prove and extension.is_file(name) then
    local is_done, why = pcall(prove, result, proof)
    if not is_done then
      report("defects failed", { evidence = {
        summary = "the workload's function defects failed: " .. tostring(why) } })
    end
  elseif prove then
    prove(result, proof)
  end
end

---@param run sim.Run
---@param report sim.Report
---@param checked sim.Checked
return function(run, report, checked)
  if run.interrupted then
    return
  end
  for _, incident in ipairs(run.incidents or {}) do
    local summary = OF_INCIDENTS[incident.kind] and OF_INCIDENTS[incident.kind](incident, run)
    if summary then
      local label = incidents.label(incident)
      report("defect", { node = incident.node, time = incident.time, location = label,
        evidence = { incident = incident, summary = summary,
          defect = { kind = label, summary = summary } } })
    end
  end
  local history = histories.for_checker(records.for_workload(run).history)
  local seen = setmetatable({ history = history }, { __index = run })
  local proof = setmetatable({ run = seen, details = checked.details, found = {},
    why_lost = function(lost) return loss_timeline.text(run, lost) end }, Proof)
  find_in_history(proof, checked.workload, report)
  for _, defect in ipairs(proof.found) do
    report("defect", { location = defect.kind,
      evidence = { defect = defect, summary = defect.summary } })
  end
end
