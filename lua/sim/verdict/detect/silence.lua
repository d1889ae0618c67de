--- Finds nodes that do not serve, although no fault keeps them from it.

local extension = require "sim.base.extension"
local ignored = require "sim.diagnosis.ignored"
local lists = require "sim.base.lists"
local silence = require "sim.diagnosis.silence"
local warnings = require "sim.base.warnings"
local workloads = require "sim.workloads"

local MIN_OPERATIONS = 10 -- of which a share is taken

-- With these errors a node has done its work: a register or a transaction may say no.
local ANSWERS = { "key_does_not_exist", "key_already_exists", "precondition_failed", "txn_conflict",
  "abort" }

-- A user's operation may be refused by design, like taking a lock.
---@param run sim.Run
---@param op sim.Operation
---@return boolean
local function has_failed(run, op)
  local err = op.error
  if not err then
    return false
  end
  local answers = (workloads.get(run.workload).operations[op.f] or {}).answers
  if not answers and extension.is_file(run.workload) then
    return not err.definite
  end
  return not lists.contains(answers or ANSWERS, err.name)
end

-- The operations that should succeed. With --may-refuse, a node that serves none is a follower.
---@param run sim.Run
---@return sim.Operation[]
local function expected(run)
  local has_served = {}
  for _, op in ipairs(run.opts.may_refuse and run.history or {}) do
    if op.outcome == "ok" then
      has_served[op.node .. " " .. op.f] = true
    end
  end
  return lists.filter(run.history, function(op)
    local is_by_design = run.opts.may_refuse and op.error and op.error.definite
      and not has_served[op.node .. " " .. op.f]
    return op.outcome and not (op.planned or op.final or is_by_design)
  end)
end

---@param run sim.Run
---@return boolean
local function is_calm(run)
  return not (run.faults[1] or run.has_unknown_faults) and (run.opts.loss or 0) == 0
end

-- Most of the last quarter must fail too: a cluster may need a while to elect its first leader.
---@param run sim.Run
---@param report sim.Report
local function judge_failures(run, report)
  local ops, failed, late = expected(run), {}, 0
  local quarter = #ops // 4
  for at, op in ipairs(ops) do
    if has_failed(run, op) then
      table.insert(failed, op)
      late = late + (at > #ops - quarter and 1 or 0)
    end
  end
  if #ops >= MIN_OPERATIONS and 2 * #failed > #ops and 2 * late > quarter then
    report("mostly fails", { evidence = { first = failed[1], failed = #failed, total = #ops } })
  end
end

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local silences, first_us = silence.find(run), math.maxinteger
  for _, of in ipairs(silences) do
    first_us = math.min(first_us, of.last_us)
  end
  if silences[1] then
    report("hung", { node = silences[1].node, time = first_us * 1000,
      evidence = { silences = silences } })
  end
  local warning = warnings.find(run.warnings, ignored.KIND) ---@type sim.Warning?
  if warning and warning.summary then
    report("ignored", { node = warning.node, time = warning.time,
      evidence = { warning = warning, summary = warning.summary } })
  end
  if is_calm(run) then
    judge_failures(run, report)
  end
end
