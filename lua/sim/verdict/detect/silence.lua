--- Finds nodes that do not serve requests, although no fault prevents it, and runs in which faults
--- let almost no operation succeed.

local answers = require "sim.record.answers"
local extension = require "sim.base.extension"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local idle = require "sim.options.idle"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local silence = require "sim.diagnosis.silence"
local sorted = require "hearsay.sorted"
local timeline = require "sim.record.timeline"
local workloads = require "sim.workloads"

local MIN_OPERATIONS = 10 -- a failure rate over fewer operations is not meaningful
-- A decline is a run that works at first, and mostly fails from some point on. At least the share
-- MIN_DECLINE of the operations must follow that point, and at most the share FEW of the earlier
-- operations may have failed.
local MIN_DECLINE, FEW = 0.1, 0.1
local MANY_PLANNED = 200 -- only a run that planned this many operations can have "few answers"
local MALFORMED = 12

---@param run sim.Run
---@param op sim.Operation
---@return boolean
local function has_failed(run, op)
  if not op.error then
    return false
  end
  local asker = { workload = run.workload, rules = workloads.get(run.workload) }
  return answers.of(asker, op.f, op.error) == "failed"
end

-- Returns the operations that should succeed. With --may-refuse, a node that never serves some kind
-- of operation is taken for a follower, so its refusals of that kind are left out.
---@param run sim.Run
---@return sim.Operation[]
local function expected(run)
  local has_served = {}
  for _, op in ipairs(run.opts.may_refuse and run.history or {}) do
    if op.outcome == "ok" then
      has_served[op.node .. " " .. op.f] = true
    end
  end
  return lists.filter(frozen.original(run.history), function(op)
    local is_by_design = run.opts.may_refuse and op.error and op.error.definite
      and not has_served[op.node .. " " .. op.f]
    return op.outcome and not (op.planned or op.final or is_by_design)
  end)
end

-- Finds the point from which a run that worked at first mostly fails, and returns the operations
-- from there on. It picks the point that maximizes failures minus non-failures after it. Returns an
-- empty list if few operations follow that point, or if the run had not worked before it.
---@param run sim.Run
---@param ops sim.Operation[]
---@return sim.Operation[]
local function declining_end(run, ops)
  local failed, from, lead, failed_in_end = 0, #ops + 1, 0, 0
  for at = #ops, 1, -1 do
    failed = failed + (has_failed(run, ops[at]) and 1 or 0)
    if 2 * failed - (#ops - at + 1) > lead then
      from = at
      lead = 2 * failed - (#ops - at + 1)
      failed_in_end = failed
    end
  end
  local is_long = #ops - from + 1 >= math.max(2 * MIN_OPERATIONS, MIN_DECLINE * #ops)
  local has_worked = from > MIN_OPERATIONS and failed - failed_in_end <= FEW * (from - 1)
  return is_long and has_worked and table.move(ops, from, #ops, 1, {}) or {}
end

-- Checks whether most operations failed. Failures at the start alone are not enough, since a
-- cluster may need a while to elect its first leader. So most of the last quarter must have failed
-- too.
---@param run sim.Run
---@param ops sim.Operation[]
---@return sim.Evidence? # the counts and the first failure; nil unless most operations failed
local function find_failures(run, ops)
  local failed, late, quarter = {}, 0, #ops // 4
  for at, op in ipairs(ops) do
    if has_failed(run, op) then
      table.insert(failed, op)
      late = late + (at > #ops - quarter and 1 or 0)
    end
  end
  if #ops >= MIN_OPERATIONS and 2 * #failed > #ops and 2 * late > quarter then
    return { first = failed[1], failed = #failed, total = #ops }
  end
end

---@param run sim.Run
---@param ops sim.Operation[]
---@return sim.Evidence?
local function find_decline(run, ops)
  local evidence = find_failures(run, declining_end(run, ops))
  if evidence then
    evidence.is_decline = true
  end
  return evidence
end

---@param run sim.Run
---@param report sim.Report
---@param find fun(run: sim.Run, ops: sim.Operation[]): sim.Evidence?
---@return boolean is_found
local function judge_failures(run, report, find)
  local ops, by_kind, is_found = expected(run), {}, false
  local evidence = find(run, ops)
  if evidence then
    report("mostly fails", { evidence = evidence })
    return true
  end
  for _, op in ipairs(ops) do
    lists.add(by_kind, op.f, op)
  end
  for _, f in ipairs(sorted.keys(by_kind)) do
    evidence = find(run, by_kind[f])
    if evidence then
      report("mostly fails", { location = f, evidence = evidence })
      is_found = true
    end
  end
  return is_found
end

-- Reports a run in which almost no operation was answered. Faults can keep nodes down for so long
-- that the history proves almost nothing.
---@param run sim.Run
---@param report sim.Report
local function count_answers(run, report)
  local opts = run.opts
  local seconds = opts.time_limit and idle.busy_seconds(opts) or 0
  local planned = math.min((opts.rate or 0) * seconds, opts.operations or math.huge)
  if opts.load or planned < MANY_PLANNED or run.problems[1] then
    return
  end
  local answered = lists.filter(expected(run), function(op) return not has_failed(run, op) end)
  if #answered < MIN_OPERATIONS then
    report("few answers", { evidence = { summary = ("the faults let only %d of about %s planned "
      .. "operations succeed"):format(#answered, format.whole(math.floor(planned))) } })
  end
end

-- Reports requests that a node has called malformed. Our workloads send none, so that node serves
-- only a part of its workload, and the checker never sees the rest.
---@param run sim.Run
---@param report sim.Report
local function find_rejections(run, report)
  if extension.is_file(run.workload) or run.opts.load then
    return
  end
  local rejected = lists.filter(frozen.original(run.history), function(op)
    return op.error and op.error.code == MALFORMED
  end)
  local first = rejected[1]
  if first then
    local why = first.error.text and ": " .. format.cut(format.clean(first.error.text), 100) or ""
    report("rejected requests", { node = first.node, location = first.f, evidence = {
      summary = ("%s got error 12%s"):format(
        format.count(#rejected, "valid request", "valid requests"), why) } })
  end
end

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local silences, first_us = silence.find(run), math.maxinteger
  for _, of in ipairs(silences) do
    first_us = math.min(first_us, of.last_us or of.first.invoke_us)
  end
  if silences[1] then
    report(silence.is_deadlock(run) and "deadlock" or "hung",
      { node = silences[1].node, time = first_us * 1000, evidence = { silences = silences } })
  end
  local incident = incidents.first(run, "ignored node")
  if incident and incident.summary then
    report("ignored", { node = incident.node, time = incident.time,
      evidence = { incident = incident, summary = incident.summary } })
  end
  if timeline.is_fault_free(run) then
    if lists.find(frozen.original(run.history), function(op) return op.error end)
      and not judge_failures(run, report, find_failures) then
      judge_failures(run, report, find_decline)
    end
  elseif timeline.effective(run)[1] then
    count_answers(run, report)
  end
  find_rejections(run, report)
end
