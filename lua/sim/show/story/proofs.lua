--- Finds the evidence for a run's failure: the problem that ended it, such as a crash, or else the
--- rows of the verdict and the operations that they name.

local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"
local verdicts = require "sim.show.verdict"
local witness = require "sim.diagnosis.witness"

--- The operations that prove a failure.
---@class sim.Witness
---@field case table the checker's description of the anomaly; empty if there is none
---@field has table<sim.Operation, true> the set of those operations
---@field end_us integer? when the last of them ended; nil if later operations may matter too
---@field final_us integer? the time just before the final operations, if none is in `has`

local proofs = {}

--- Returns the problem that ended the run, such as a crash, if the run fails because of it.
---@param run sim.Run
---@return sim.Problem?
function proofs.problem(run)
  local cause = finding.symptom(run.decision.cause)
  return cause and cause.evidence.problem
end

--- Returns the rows of the verdict that say why the run fails. Returns none if a problem, such as a
--- crash, ended the run.
---@param run sim.Run
---@return sim.Row[]
function proofs.evidence(run)
  if proofs.problem(run) then
    return {}
  end
  local verdict, cause = verdicts.of(run), finding.symptom(run.decision.cause)
  local kind = cause and finding.warning_kind(cause)
  if kind then
    return lists.filter(verdict.rows, function(row) return row.kind == kind end)
  end
  local rows = lists.filter(verdict.rows, function(row)
    return row.severity == "error" and not row.event -- a story has a timeline of its own
      and (verdict.kind == "no success" or row.kind ~= "no success")
  end)
  for _, row in ipairs(rows[1] and rows[1].label == "" and verdict.rows or {}) do
    if row.case and row.case == rows[1].case and row.label ~= "" then -- the heading of an anomaly
      table.insert(rows, 1, row)
      break
    end
  end
  if not rows[1] then -- a defect whose evidence is a warning
    rows = lists.filter(verdict.rows, function(row)
      return row.about == "nodes" and row.severity == "warning"
    end)
  end
  return rows
end

-- Picks at most one operation to illustrate a failure for which the checker names no operation.
-- That is usually the first one that ended with an error.
---@param run sim.Run
---@return sim.Operation[]
local function failed_operations(run)
  local cause = finding.symptom(run.decision.cause)
  if not cause or proofs.problem(run) then
    return {}
  end
  local is_in_the_end = finding.refutes_history(cause) and not ending.is_early(run)
  local ops = lists.filter(run.history, function(op)
    return not op.planned and (op.final or not is_in_the_end)
  end)
  return { cause.evidence.first or lists.find(ops, function(op) return op.error end)
    or is_in_the_end and ops[#ops] or nil }
end

--- Returns the first anomaly in the evidence, the operations that prove it, and when the last of
--- them ended.
---@param run sim.Run
---@param evidence sim.Row[]
---@return sim.Witness
function proofs.witness(run, evidence)
  local row = lists.find(evidence, function(of)
    return of.about == "history" and type(of.case) == "table"
  end)
  local found = { case = row and row.case or {}, has = {} }
  local places = witness.places(found.case, witness.finder(run.history))
  for _, place in ipairs(places) do
    local op = run.history[place]
    local is_known = op.outcome == "ok" or op.outcome == "fail"
    found.has[op] = true
    found.end_us = math.max(found.end_us or 0, is_known and op.complete_us or op.invoke_us)
  end
  for _, op in ipairs(places[1] and {} or failed_operations(run)) do
    found.has[op] = true
  end
  -- Without a `witness` list, the checker may name only a lost write, and not the final read that
  -- lacks it. The story must then go on past that write, so `end_us` is cleared.
  local is_whole = found.case.witness
    or places[2] and (not run.rules.final or run.history[places[#places]].final)
  if not is_whole then
    local final = places[1] and not run.history[places[#places]].final
      and lists.find(run.history, function(op) return op.final end)
    found.end_us, found.final_us = nil, final and final.invoke_us - 1 or nil
  end
  return found
end

-- Returns the last read of --converge in which a node showed an entry. If the node never showed
-- that entry, this returns its last read.
---@param run sim.Run
---@param node string
---@param name any
---@return sim.ContentRead?
local function content_read(run, node, name)
  local reads = lists.filter(run.content_reads or {}, function(op) return op.node == node end)
  local showing = lists.filter(reads, function(op)
    return lists.find(op.shown, function(pair) return value.equal(pair[1], name) end) ~= nil
  end)
  return showing[#showing] or reads[#reads]
end

--- Returns the reads of --converge that prove an anomaly. If nodes differ, there is one read for
--- each of the different values.
---@param run sim.Run
---@param case table the checker's description of the anomaly
---@return sim.ContentRead[]
function proofs.content_reads(run, case)
  local is_proof, has_value = {}, {}
  local function take(node, name)
    local read = content_read(run, node, name)
    if read then
      is_proof[read] = true
    end
  end
  if case["after-run"] then
    take(case.writer.node, case.key)
  elseif run.contents and case.name ~= nil and type(case.shown) == "table" then
    for _, node in ipairs(sorted.keys(case.shown)) do
      local text = value.text(case.shown[node])
      if not has_value[text] then
        has_value[text] = true
        take(node, case.name)
      end
    end
  end
  return lists.filter(run.content_reads or {}, function(op) return is_proof[op] end)
end

return proofs
