--- Builds the items for mistakes in the calls and replies of scripts. None of them is a finding, so
--- they change no mark. Each function is a sim.Observation.

local finding = require "sim.verdict.finding"
local ignored_cas = require "sim.diagnosis.ignored_cas"
local items_of = require "sim.show.account.items"
local late_replies = require "sim.diagnosis.late_replies"
local lists = require "sim.base.lists"
local mute_nodes = require "sim.diagnosis.mute_nodes"

local calls = {}

local row = items_of.row

-- Returns an item of one row. The row's kind restores the topic when it is read from a file.
---@param label string
---@param text string
---@param is_cause boolean
---@return sim.AccountItem
local function item(label, text, is_cause)
  return { topic = is_cause and "cause" or "remark",
    rows = { row(label, "remark", text, { kind = is_cause and "cause" or nil }) } }
end

--- Names the nodes that answer none of their clients' requests of a type.
---@type sim.Observation
function calls.mute_nodes(judged)
  return lists.map(judged.run.mute_nodes or {}, function(of)
    return { topic = "no reply",
      rows = { row("No reply", "warning", mute_nodes.describe(of), { kind = "no reply" }) } }
  end)
end

--- Names the calls whose replies come too late, unless the run passes, or its script has failed
--- anyway. They are a cause if no reply is ever in time, and otherwise only a remark.
---@type sim.Observation
function calls.late_replies(judged)
  local is_due = judged.decision.mark ~= "VALID" and not judged.root
  return lists.map(is_due and judged.run.late_replies or {}, function(of)
    return item("Time-outs", late_replies.describe(of), of.is_always)
  end)
end

-- Returns whether a wrong history lacks a write. A growing counter that is only too high does not.
---@param judged sim.Judged
---@return boolean
local function lacks_write(judged)
  local run, result = judged.run, judged.run.results.workload
  if not lists.find(judged.decision.findings, finding.refutes_history) then
    return false
  end
  return run.workload ~= "g-counter" or lists.find(result.errors or {}, function(wrong)
    return wrong.value < result.acceptable[1][1]
  end) ~= nil
end

--- Names the writes that were acknowledged after a failed cas, if the run lacks a write. They are
--- only a remark if an earlier cas had stored something each time, since the last cas may then just
--- move a hint, such as the end of a log.
---@type sim.Observation
function calls.ignored_cas(judged)
  local found = judged.run.ignored_cas
  return lists.map(found and lacks_write(judged) and found or {}, function(of)
    return item("Failed cas", ignored_cas.describe(of), of.unwritten > 0)
  end)
end

return calls
