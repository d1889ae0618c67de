--- Turns the results of the checkers into findings.

local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local histories = require "sim.record.history"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local workloads = require "sim.workloads"

-- Returns whether the checker withheld a pass merely because the history has too few operations.
-- Unless the workload has its own test for that, every "unknown" result is taken to mean so.
---@param workload table
---@param result table
---@return boolean
local function has_too_little(workload, result)
  if workload.has_too_little then
    return workload.has_too_little(result)
  end
  return result["valid?"] == "unknown"
end

-- Whether a value of a checker's result reports an error. A count of 0 does not, and neither do
-- empty lists, such as those in { lost = {}, stale = {} }.
---@param value any
---@return boolean
local function reports_error(value)
  if type(value) ~= "table" or value == json.null then
    return value and value ~= 0 and value ~= "" and value ~= json.null
  end
  for _, entry in pairs(value) do
    if reports_error(entry) then
      return true
    end
  end
  return false
end

-- Looks for a field that contradicts a checker's "valid?" = true, such as a non-empty `errors`.
-- Returns the name of that field, or nil.
---@param result table
---@return string?
local function contradicting_field(result)
  if result.valid == false then
    return "valid"
  end
  return lists.find({ "errors", "error" }, function(name)
    local is_metric = name == "error" and type(result.error) == "number"
    return not is_metric and reports_error(result[name])
  end)
end

---@param run sim.Run
---@param report sim.Report
---@param result table
local function judge_result(run, report, result)
  local workload = workloads.get(run.workload)
  local evidence = { result = result } ---@type sim.Evidence
  if result.error and result["valid?"] == "unknown" then
    report("checker failed", { evidence = evidence })
  elseif result["valid?"] == true then
    local field = extension.is_file(run.workload) and contradicting_field(result)
    if field then
      report("contradiction", { location = field, evidence = evidence })
    end
  elseif ending.lacks_final_phase(run) then
    return
  elseif result["valid?"] == "unknown" then
    report(has_too_little(workload, result) and "too little" or "undecided",
      { evidence = evidence })
  elseif has_too_little(workload, result) then
    report("nothing to judge", { evidence = evidence })
  elseif run.wait and run.wait.is_undecided then
    report("unsettled", { evidence = evidence })
  else
    evidence.summary = workload.excuse and workload.excuse(result) or nil
    evidence.symptoms = workload.symptoms and workload.symptoms(result)
    report(evidence.summary and "inconclusive" or "history", { evidence = evidence })
  end
end

---@param run sim.Run
---@param result table
---@return boolean
local function lacks_final_read(run, result)
  local finals = lists.filter(histories.for_checker(run.history), function(op)
    return op.final and not op.planned
  end)
  local is_needed = finals[1] or result["final-reads"] and not ending.is_early(run)
  return run.has_no_read_back
    or is_needed and not lists.find(finals, function(op) return op.outcome == "ok" end)
end

-- Reports each node whose final read failed, and that has completed other operations but never a
-- read. A follower that refuses every operation has completed none, so it is not reported.
---@param run sim.Run
---@param report sim.Report
local function find_unread(run, report)
  for _, read in ipairs((ending.unchecked(run))) do
    local served = lists.filter(run.history, function(op)
      return op.node == read.node and op.outcome == "ok"
    end)
    if served[1] and not lists.find(served, function(op) return op.f == read.f end) then
      local summary = ("%s never answered a %s, so nothing shows what it has"):format(read.node,
        workloads.message(run.workload, read.f))
      report("unread node", { node = read.node, evidence = { summary = summary } })
    end
  end
end

-- Reports registers whose reads all return null, although writes were acknowledged before. The
-- linearizability checker accepts that, since null matches any value, as it does in Knossos. The
-- workload lin-kv reports such reads as a defect itself.
---@param run sim.Run
---@param report sim.Report
---@param result table
local function find_empty_register(run, report, result)
  if not (result["valid?"] == true and result["null-read"] and extension.is_file(run.workload)) then
    return
  end
  local function has_value(value) return value ~= nil and value ~= json.null end
  local is_written, is_shown = false, false
  for _, op in ipairs(run.history) do
    if op.outcome == "ok" and op.f == "read" then
      is_shown = is_shown or has_value(op.result)
    elseif op.outcome == "ok" and type(op.value) == "table" then
      is_written = is_written or has_value(op.value.value) or has_value(op.value.to)
    end
  end
  if is_written and not is_shown then
    report("empty register", { evidence = { summary = "every read returned null, also after "
      .. "acknowledged writes, and the checker lets null match any value" } })
  end
end

---@param run sim.Run
---@param report sim.Report
---@param checked sim.Checked
return function(run, report, checked)
  judge_result(run, report, checked.workload)
  find_empty_register(run, report, checked.workload)
  local converged = checked.converged
  if converged and converged["valid?"] == false then
    report("diverged", { class = converged["different-count"] == 0 and "hang" or nil,
      evidence = { result = converged } })
  end
  local commits = incidents.first(run, "different commits")
  if commits then
    report("different commits",
      { node = commits.node, evidence = { incident = commits, summary = commits.summary } })
  end
  if checked.availability["valid?"] == false then
    report("availability", { evidence = { result = checked.availability } })
  end
  local by_f = checked.stats["by-f"]
  for _, f in ipairs(sorted.keys(by_f)) do
    if not by_f[f]["valid?"] then
      local first = lists.find(run.history, function(op) return op.f == f and op.error end)
      report("no success", { location = f, evidence = { first = first } })
    end
  end
  if lacks_final_read(run, checked.workload) then
    report("no final read", {})
  else
    find_unread(run, report)
  end
end
