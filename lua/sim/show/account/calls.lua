--- Builds the items for mistakes in the calls and replies of scripts. None of them is a finding, so
--- they change no mark. Each function is a sim.Observation.

local finding = require "sim.verdict.finding"
local ignored_cas = require "sim.diagnosis.ignored_cas"
local items_of = require "sim.show.account.items"
local late_replies = require "sim.diagnosis.late_replies"
local lists = require "sim.base.lists"
local mute_nodes = require "sim.diagnosis.mute_nodes"
local stale = require "sim.services.stale"

local calls = {}

local row = items_of.row

-- Returns an item of one row. The row's kind restores the topic when it is read from a file.
---@param topic sim.Topic
---@param label string
---@param severity sim.Severity
---@param text string
---@return sim.AccountItem
local function item(topic, label, severity, text)
  return { topic = topic, rows = { row(label, severity, text, { kind = topic }) } }
end

--- Names the nodes whose handlers leave clients without a reply. Missing replies do not explain a
--- wrong history, and a correct node may stay silent if the network loses messages.
---@type sim.Observation
function calls.mute_nodes(judged)
  local run, decision = judged.run, judged.decision
  if decision.mark == "VALID" and (run.opts.loss or 0) > 0 then
    return {}
  end
  local is_refuted = lists.find(decision.findings, finding.refutes_history)
  return lists.map(run.mute_nodes or {}, function(of)
    return item(is_refuted and "mute nodes" or "no reply", "No reply",
      is_refuted and "remark" or "warning", mute_nodes.describe(of))
  end)
end

--- Names the calls whose replies come too late, unless the run passes. No run proves that they have
--- caused its failure, so they follow the other evidence.
---@type sim.Observation
function calls.late_replies(judged)
  local found = judged.decision.mark ~= "VALID" and judged.run.late_replies or {}
  return lists.map(late_replies.describe(found), function(text)
    return item("time-outs", "Time-outs", "remark", text)
  end)
end

--- Names the writes that were acknowledged after a failed cas, if the history is wrong and no stale
--- read explains that. They follow the other evidence, since a script may finish a write later.
---@type sim.Observation
function calls.ignored_cas(judged)
  local is_tied = lists.find(judged.decision.findings, finding.refutes_history)
    and not stale.blamed(judged.run)
  return lists.map(is_tied and judged.run.ignored_cas or {}, function(of)
    return item("failed cas", "Failed cas", "remark", ignored_cas.describe(of))
  end)
end

return calls
