--- Builds the items for mistakes in the calls and replies of scripts. None of them is a finding, so
--- they change no mark. Each function is a sim.Observation.

local finding = require "sim.verdict.finding"
local frozen = require "sim.record.frozen"
local ignored_cas = require "sim.diagnosis.ignored_cas"
local items_of = require "sim.show.account.items"
local late_replies = require "sim.diagnosis.late_replies"
local lists = require "sim.base.lists"
local mute_nodes = require "sim.diagnosis.mute_nodes"
local workloads = require "sim.workloads"

local calls = {}

local row = items_of.row

--- How the recorded facts tie an observation to a result. A "note" may have contributed to it. A
--- terminal leaves out what is "unrelated", unless the user asks for everything.
---@alias sim.Tie "cause"|"note"|"unrelated"

---@type sim.Tie[]
local TIES = { "cause", "note", "unrelated" }

-- Returns an item of one row. The row's kind restores the topic when it is read from a file.
---@param label string
---@param text string
---@param tie sim.Tie
---@param topic sim.Topic the topic if it is a cause
---@return sim.AccountItem
local function item(label, text, tie, topic)
  return { topic = tie == "cause" and topic or "remark", rows = { row(label, "remark", text,
    { kind = tie == "cause" and topic or nil, depth = tie == "unrelated" and "full" or nil }) } }
end

---@param judged sim.Judged
---@return boolean
local function is_refuted(judged)
  return lists.find(judged.decision.findings, finding.refutes_history) ~= nil
end

--- Names the nodes whose handlers leave clients without a reply. A few missing replies do not
--- explain a wrong history.
---@type sim.Observation
function calls.mute_nodes(judged)
  return lists.map(judged.run.mute_nodes or {}, function(of)
    if of.count and is_refuted(judged) then
      return item("No reply", mute_nodes.describe(of), "note", "no reply")
    end
    return { topic = "no reply",
      rows = { row("No reply", "warning", mute_nodes.describe(of), { kind = "no reply" }) } }
  end)
end

-- Returns whether requests of a type have failed, and such failures count against the run.
---@param judged sim.Judged
---@param request string?
---@return any
local function fails_requests(judged, request)
  local run, decision = judged.run, judged.decision
  local do_they_count = judged.root or lists.find(decision.findings, function(found)
    return (found.class == "hang" or found.class == "gap") and not finding.has(found, "delay")
      and decision.policy[found.code] ~= "VALID"
  end)
  return request and do_they_count and lists.find(frozen.original(run.history), function(op)
    return op.outcome ~= "ok" and workloads.message(run.workload, op.f) == request
  end)
end

-- Returns whether the nodes send too many messages, and repeat some. A timer may repeat a line's
-- calls in a new task, which only the count of resent messages shows.
---@param judged sim.Judged
---@param of sim.LateReplies
---@return any
local function resends_too_much(judged, of)
  local types = (judged.run.results.spread or {})["message-types"] or {}
  if not (of.has_retries or lists.find(types, function(one) return (one.resent or 0) > 0 end)) then
    return false
  end
  local over = finding.first(judged.decision.findings, "over the limits")
  return over and (not over.evidence.missed or over.evidence.missed[1].key == "servers")
    or finding.first(judged.decision.findings, "storm")
end

-- Returns whether a growing counter ends higher than all its adds can make it.
---@param judged sim.Judged
---@return any
local function counts_twice(judged)
  local result = judged.run.results.workload
  return judged.run.workload == "g-counter" and is_refuted(judged)
    and lists.find(result.errors or {}, function(wrong)
      return wrong.value > result.acceptable[#result.acceptable][2]
    end)
end

-- A late reply proves that the request has arrived, so it loses no value. It does harm only through
-- what the caller does next: the caller fails its own client, or sends the request again.
---@param of sim.LateReplies
---@param judged sim.Judged
---@return sim.Tie? # nil if a fault may have delayed the replies, and they did no harm
local function tie_of_late_replies(of, judged)
  if of.has_retries and counts_twice(judged) then
    return "cause"
  elseif not of.is_undisturbed then
    return nil
  elseif fails_requests(judged, of.request) or resends_too_much(judged, of) then
    local is_too_short = of.is_always or late_replies.is_just_missed(of)
    return is_too_short and not judged.root and "cause" or "note"
  end
  local may_matter = of.request or of.has_retries
  return may_matter and is_refuted(judged) and not (judged.loss or judged.root) and "note"
    or "unrelated"
end

--- Names the calls whose replies come too late, unless the run passes.
---@type sim.Observation
function calls.late_replies(judged)
  local by_tie, items = {}, {}
  for _, of in ipairs(judged.decision.mark ~= "VALID" and judged.run.late_replies or {}) do
    local tie = tie_of_late_replies(of, judged)
    if tie then
      lists.add(by_tie, tie, of)
    end
  end
  for _, tie in ipairs(TIES) do
    for _, text in ipairs(late_replies.describe(by_tie[tie] or {})) do
      table.insert(items, item("Time-outs", text, tie, "time-outs"))
    end
  end
  return items
end

-- Returns whether a wrong history lacks a write. A growing counter that is only too high does not.
---@param judged sim.Judged
---@return boolean
local function lacks_write(judged)
  local run, result = judged.run, judged.run.results.workload
  if not is_refuted(judged) then
    return false
  end
  return run.workload ~= "g-counter" or lists.find(result.errors or {}, function(wrong)
    return wrong.value < result.acceptable[1][1]
  end) ~= nil
end

--- Names the writes that were acknowledged after a failed cas, if the run lacks a write. They are
--- the cause only if that cas was the request's write. Another cas may just move a hint, such as
--- the end of a log, or elect a leader.
---@type sim.Observation
function calls.ignored_cas(judged)
  local found = judged.run.ignored_cas
  return lists.map(found and lacks_write(judged) and found or {}, function(of)
    return item("Failed cas", ignored_cas.describe(of), of.is_dropped and "cause" or "unrelated",
      "cause")
  end)
end

return calls
