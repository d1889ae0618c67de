--- Builds the evidence that comes from the history. A workload writes it as rows onto a page (see
--- sim.diagnosis.rows), and this file turns each page into items.

local convergence = require "sim.checkers.convergence"
local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local items_of = require "sim.show.account.items"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.diagnosis.loss_timeline"
local lost_update = require "sim.show.account.lost_update"
local pages = require "sim.diagnosis.rows"
local silence = require "sim.diagnosis.silence"
local stale = require "sim.services.stale"
local witness = require "sim.diagnosis.witness"
local words = require "sim.diagnosis.words"

local history = {}

---@type table<sim.LossFate, sim.Topic>
local LOSSES = { dropped = "dropped value", late = "late value", unknown = "lost value" }

-- If one of our checkers has found several examples of one kind of failure, screens show only the
-- first example. A user's workload keeps all its rows.
---@param rows sim.Row[]
local function mark_further_examples(rows)
  local first, is_further = rows[1], false
  for i, row in ipairs(rows) do
    local follows_timeline = i > 1 and rows[i - 1].event and not row.event
    if follows_timeline or row.case and first.case and row.case ~= first.case then
      is_further = true
    end
    row.depth = is_further and "all" or row.depth
  end
end

-- Returns the items for the rows that `write` puts onto a page. Only the run's first lost value
-- gets a timeline, and its fate is the topic of all lost values.
---@param judged sim.Judged
---@param write fun(page: sim.EvidencePage)
---@return sim.AccountItem[]
local function items_on_page(judged, write)
  local page = pages.page(judged.run)
  page.is_late = finding.with(judged.decision.findings, "delay") ~= nil
    or (judged.run.wait or {}).defect ~= nil
  write(page)
  local items = items_of.of_rows(page.rows)
  for _, item in ipairs(items) do
    if extension.is_file(judged.run.workload) then
      item.symptom = false
    else
      mark_further_examples(item.rows)
    end
    if loss_timeline.is_lost_value(item.rows[1].case) then
      if not judged.loss then
        item.timeline = loss_timeline.of(judged.run, item.rows[1].case, page.is_late)
        judged.loss = item.timeline.fate
      end
      item.topic = LOSSES[judged.loss]
    end
  end
  return items
end

-- Returns the mark that a finding gives the run, or nil if the decision has set the finding aside,
-- as it does if a simulator limit may have caused it.
---@param found sim.Finding
---@param decision sim.Decision
---@return sim.Ruling?
local function mark_of(found, decision)
  return lists.contains(decision.findings, found) and decision.policy[found.code] or nil
end

--- Explains the result of the workload's checker. That is one symptom, unless the workload says
--- which of its kinds of errors is the most direct.
---@type sim.Items
function history.checked(found, judged)
  local run, mark = judged.run, mark_of(found, judged.decision)
  if not mark or mark == "VALID" then
    return {}
  end
  local result, own = found.evidence.result, words[run.workload]
  local items = items_on_page(judged, function(page) own.explain(result, page) end)
  if own.direct_case and not (extension.is_file(run.workload) or found.evidence.summary) then
    local direct = own.direct_case(result)
    for i, item in ipairs(items) do
      item.symptom, item.is_direct = "error " .. i, direct and item.rows[1].case == direct or nil
    end
  end
  for _, item in ipairs(stale.blamed(run) and items_on_page(judged, function(page)
    stale.explain(run.stale_reads, page)
  end) or {}) do
    item.symptom = false -- a stale read explains the symptom
    table.insert(items, item)
  end
  return items
end

---@type sim.Items
function history.refuted(found, judged)
  local items = history.checked(found, judged)
  local update = mark_of(found, judged.decision) and lost_update.item(judged.run)
  local direct = lists.find(items, function(item) return item.is_direct end)
  -- If the timeline of the lost update ends with the direct symptom, a terminal needs no example.
  for _, row in ipairs(update and direct and judged.run.overwrites.shared and direct.rows or {}) do
    row.depth = row.depth or "full"
  end
  return lists.append(items, { update })
end

---@type sim.Items
function history.defect(found, judged)
  local rows = mark_of(found, judged.decision) and found.evidence.defect.evidence or {}
  local items = items_on_page(judged, function(page)
    for _, row in ipairs(rows) do
      page:row(row.label, row.text, nil, row.case)
    end
  end)
  for _, item in ipairs(finding.refutes_history(found) and {} or items) do
    if item.topic == "wrong result" then
      item.topic = found.evidence.ends_wait and "deciding defect" or "defect"
    end
  end
  return items
end

---@type sim.Items
function history.diverged(found, judged)
  return mark_of(found, judged.decision) ~= "INVALID" and {} or items_on_page(judged, function(page)
    convergence.explain(found.evidence.result, page)
  end)
end

-- Warns of a live node whose final operations failed, because the checker could not see its data.
---@param page sim.EvidencePage
---@param run sim.Run
local function note_unchecked(page, run)
  local failed = ending.unchecked(run)
  local op = failed[1]
  if op and not (finding.fatal(run.findings) or run.interrupted or silence.of(run, op.node)) then
    local lead = failed[2] and format.count(#failed, "node")
      .. ", because their last requests failed. For example," or "1 node, because"
    page:row("Not checked", ("the final state of %s the last %s at %s %s."):format(
      lead, op.f, op.node,
      op.error and "ended with the error " .. op.error.name or "got no reply"),
      "warning", witness.case(op))
  end
end

--- Returns the notes on a history, which belong to no finding. There are none if a simulator limit
--- may have distorted the history.
---@param judged sim.Judged
---@return sim.AccountItem[]
function history.notes(judged)
  local run, note = judged.run, words[judged.run.workload].note
  if finding.first(judged.decision.findings, "cannot judge") then
    return {}
  end
  return items_on_page(judged, function(page)
    note_unchecked(page, run)
    if note and not finding.first(run.findings, "checker failed") then
      page.usual = "figure"
      note(run.results.workload, page)
    end
  end)
end

return history
