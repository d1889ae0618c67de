--- Words the evidence for each finding of a run, and the run's warnings, as rows. A row has a label
--- and a text; see sim.diagnosis.rows. sim.show.account.order decides which rows come first.

local causes = require "sim.show.account.causes"
local convergence = require "sim.checkers.convergence"
local dead_tasks = require "sim.diagnosis.dead_tasks"
local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local headline = require "sim.show.account.headline"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local lost_update = require "sim.show.account.lost_update"
local misreads = require "sim.diagnosis.misreads"
local pages = require "sim.diagnosis.rows"
local pending = require "sim.diagnosis.pending"
local remedies = require "sim.show.account.remedies"
local replies = require "sim.diagnosis.replies"
local script_errors = require "sim.diagnosis.script_errors"
local silence = require "sim.diagnosis.silence"
local stale = require "sim.services.stale"
local timing = require "sim.show.account.timing"
local unanswered = require "sim.diagnosis.unanswered"
local witness = require "sim.diagnosis.witness"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

---@alias sim.AddRow fun(label: string, severity: sim.Severity, text: string, more: table)

local QUOTED = 600 -- the maximum number of characters of a node's output in a row
local SILENCES, PENDING = 4, 10 -- the maximum rows for silent nodes, and for waiting tasks
local UNFINISHED = 3 -- the maximum rows for the handlers that keep clients waiting

-- The kinds of warnings that do not indicate a bug, and so are shown as remarks.
local REMARKS = { "idle faults", "lower rate", "checks off", "logged errors", "late values",
  "slow start" }
local FROM_LOGS = { "script errors", "logged errors", "restarts", "exits", "crashes",
  "data races" }

---@param text string
---@return string
local function printable(text)
  return format.cut(format.clean(text), QUOTED)
end

---@param run sim.Run
---@param severity sim.Severity
---@param add sim.AddRow
local function add_silences(run, severity, add)
  local hung = finding.first(run.findings, "hung")
  if not hung then
    return
  end
  for i, of in ipairs({ table.unpack(hung.evidence.silences, 1, SILENCES) }) do
    add(i == 1 and "Stopped" or "", severity,
      ("%s last answered at %s. %s later requests timed out, starting with a %s at %s."):format(
        of.node, format.seconds(of.last_us * 1000), format.whole(of.count),
        workloads.message(run.workload, of.first.f), format.seconds(of.first.invoke_us * 1000)),
      { kind = "silence", code = hung.code, log = ("node-logs/%s.log"):format(of.node),
        case = witness.case(of.first), depth = i > 1 and "full" or nil })
  end
  local ids = run.opts.nodes
  if #ending.live_nodes(run, ids) == #ids then -- otherwise a node may wait for a dead peer
    add("", severity, "No fault explains that. Does a handler return with a lock held, or wait "
      .. "without a time-out?", { kind = "silence" })
  end
end

-- Adds a row for each handler that never replies. If that is why the run fails, the row takes the
-- place of the first failed operation, whose time-out might be blamed on a fault. If all
-- requests came during faults, the handler may have meant to reply later, so the row is a remark.
---@param run sim.Run
---@param decision sim.Decision
---@param add sim.AddRow
---@return table<string, boolean> # true for each type whose missing replies no fault explains
local function add_unanswered(run, decision, add)
  local types = {}
  for _, of in ipairs(run.unanswered or {}) do
    local failed = lists.find(finding.all(run.findings, "no success"), function(found)
      return decision.policy[found.code] ~= "VALID"
        and workloads.message(run.workload, found.location) == of.type
    end)
    types[of.type] = unanswered.is_without_faults(run, of)
    if failed and not types[of.type] then
      add("No reply", "remark", unanswered.describe(of), { code = failed.code })
    else
      add("No reply", failed and "error" or "warning", unanswered.describe(of),
        { kind = "no reply", code = failed and failed.code })
    end
  end
  return types
end

---@param run sim.Run
---@param decision sim.Decision
---@param add sim.AddRow
local function add_failures(run, decision, add)
  local has_stalled = finding.first(run.findings, "endless retries", "hung")
  local is_unanswered = add_unanswered(run, decision, add)
  for _, found in ipairs(finding.all(run.findings, "no success")) do
    local op, message = found.evidence.first, workloads.message(run.workload, found.location)
    if decision.policy[found.code] == "VALID" then
      add("No success", "warning", headline.phrase(found, run),
        { kind = found.code, code = found.code })
    elseif op and not is_unanswered[message]
      and op.error.name ~= workloads.MALFORMED then -- a malformed reply has its own warning
      local cause = not has_stalled and replies.why_timed_out(run, op)
      add("No " .. message, "error", ("%s: %s%s"):format(op.node, printable(op.error.text),
        cause and "; " .. printable(cause) or ""),
        { kind = found.code, code = found.code,
          quote = op.error.name == "crash" and op.error.text or nil })
    end
  end
  local cause = decision.cause
  if cause and cause.code == "mostly fails" then
    local op = assert(cause.evidence.first)
    add("First failure", "remark", ("%s at %s: %s"):format(op.node,
      format.seconds(op.invoke_us * 1000), printable(op.error.text)),
      { code = cause.code, case = witness.case(op) })
  end
end

-- Says where and how often a warning occurred.
---@param warning sim.Warning
---@param run sim.Run
---@return string
local function source_of(warning, run)
  if warning.count > 1 and warning["same-count"] == warning.count then
    return ("%s%s nodes logged this warning"):format(
      warning.count == run.opts.node_count and "All " or "", format.whole(warning.count))
  end
  return (warning.count > 1 and format.whole(warning.count) .. ", starting with " or "")
    .. warning.node .. (warning.time and " at " .. format.seconds(warning.time) or "")
end

---@param run sim.Run
---@param decision sim.Decision
---@param add sim.AddRow
local function add_warnings(run, decision, add)
  local fatal = finding.fatal(run.findings)
  local crash = fatal and fatal.evidence.problem.crash -- the headline already quotes a crash
  local is_quoted = {}
  for _, warning in ipairs(run.warnings) do
    local is_harmless = warning.kind == misreads.FIELDS and decision.mark == "VALID"
      -- of_nodes adds its own row if the graph is the cause
      or warning.kind == incidents.LABELS["disconnected graph"]
    if warning.text ~= crash and not warning["our-limit"] and not is_harmless then
      local log = lists.contains(FROM_LOGS, warning.kind) and "node-logs/" .. warning.node .. ".log"
      local found = lists.find(run.findings, function(one)
        return finding.warning_kind(one) == warning.kind
      end)
      add((warning.kind:gsub("^%l", string.upper)),
        lists.contains(REMARKS, warning.kind) and "remark" or "warning",
        source_of(warning, run) .. ": " .. printable(warning.text),
        { kind = warning.kind, code = found and found.code, log = log or nil,
          quote = log and (script_errors.split(warning.text) or warning.text) or nil })
      for _, line in ipairs(warning.excerpt or {}) do
        if not is_quoted[line] then
          add("", "remark", line, { kind = "excerpt" })
        end
        is_quoted[line] = true
      end
      if warning.advice and not finding.first(run.findings, "endless retries", "hung") then
        add("", "warning", warning.advice, { kind = warning.kind })
      end
    end
  end
end

-- Returns the rows about the nodes: why the run ended early, why operations failed, and warnings.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.Row[]
local function of_nodes(run, decision)
  local rows = {}
  ---@type sim.AddRow
  local function add(label, severity, text, more)
    table.insert(rows, { label = label, severity = severity, text = text, about = "nodes",
      kind = more.kind, code = more.code, log = more.log, case = more.case, quote = more.quote,
      depth = more.depth })
  end
  local root = causes.find(run, decision)
  if root and root.incident.kind == "disconnected graph" then
    add("Graph", "error", root.known.sentence, { kind = incidents.label(root.incident) })
  end
  for _, found in ipairs(run.findings) do
    local problem = found.evidence.problem
    local is_repeated = problem and (problem["our-limit"] or root and root.explains == problem)
    if problem and not is_repeated then
      add("Nodes", "error", ("%s at %s: %s"):format(problem.node, format.seconds(problem.time),
        printable(problem.brief or problem.text)),
        { kind = "problem", code = found.code, log = problem.log, quote = problem.headline })
    end
  end
  local failed = finding.first(run.findings, "checker failed")
  for line in (failed and failed.evidence.result.error or ""):gmatch("\n  (> [^\n]*)") do
    add("", "remark", printable(line), { kind = "excerpt" })
  end
  add_silences(run, decision.valid == true and "warning" or "error", add)
  add_failures(run, decision, add)
  for _, mistake in ipairs(replies.mistakes(run)) do
    add(mistake.label, "warning", printable(mistake.text), mistake)
  end
  add_warnings(run, decision, add)
  for i, task in ipairs(decision.mark ~= "VALID" and run.dead_tasks or {}) do
    add(i == 1 and "Dead tasks" or "", "remark", dead_tasks.describe(task),
      { kind = "dead tasks", log = ("node-logs/%s.log"):format(task.node) })
  end
  return rows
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
    page:row("Not checked", ("the final state of %s the last %s at %s got %s."):format(
      lead, op.f, op.node,
      op.error and op.error.name or "no reply"), "warning", witness.case(op))
  end
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.Row[]
local function of_history(run, decision)
  local page, phrases, findings = pages.page(run), words[run.workload], decision.findings
  page.is_late = finding.first(findings, "late", "late recovery") ~= nil
  local judged = finding.first(findings, "history", "inconclusive", "nothing to judge", "undecided",
    "too little")
  local function attribute_to(found) -- the rows that the page has got since the last call
    for _, row in ipairs(page.rows) do
      row.code = row.code or found.code
    end
  end
  if judged and decision.policy[judged.code] ~= "VALID" then
    phrases.explain(judged.evidence.result, page)
    if stale.blamed(run) then
      stale.explain(run.stale_reads, page)
    end
    attribute_to(judged)
    lists.append(page.rows, finding.refutes_history(judged) and lost_update.rows(run, judged.code)
      or {})
  end
  for _, found in ipairs(finding.all(findings, "defect")) do
    for _, row in ipairs(found.evidence.defect.evidence or {}) do
      page:row(row.label, row.text, nil, row.case)
    end
    attribute_to(found)
  end
  local diverged = finding.first(findings, "diverged")
  if diverged and decision.policy[diverged.code] == "INVALID" then
    convergence.explain(diverged.evidence.result, page)
    attribute_to(diverged)
  end
  -- skip these notes if a simulator limit may have distorted the history
  if not finding.first(findings, "cannot judge") then
    note_unchecked(page, run)
    if phrases.note and not finding.first(run.findings, "checker failed") then
      page.usual = "figure"
      phrases.note(run.results.workload, page)
    end
  end
  return page.rows
end

-- Returns whether values or replies are missing without a good reason. Faults explain time-outs, so
-- in a run with faults this considers time-outs only if the run shows too little to judge.
---@param run sim.Run
---@param decision sim.Decision
---@return any
local function lacks_results(run, decision)
  local has_time_outs = run.results.stats["by-error"].timeout
  return run.wait or has_time_outs and (not run.faults[1] or decision.cause.class == "gap")
    or lists.find(decision.findings, function(found) return found.class == "hang" end)
end

-- Names the handlers of clients' requests that still ran when the run ended.
---@param run sim.Run
---@return sim.Row[]
local function of_unfinished(run)
  local rows, sentences = {}, pending.describe_requests(run.pending or {})
  for i, sentence in ipairs(sentences) do
    rows[i] = { label = i == 1 and "Unfinished" or "", text = sentence, severity = "remark",
      about = "scripts", kind = "unfinished", depth = i > UNFINISHED and "full" or nil }
  end
  return rows
end

-- Lists the timers and tasks that were still waiting when the run ended. They are shown only if the
-- run lost values or left requests unanswered, since they may explain that. Any other run gets
-- only the handlers of clients' requests.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.Row[]
local function of_pending(run, decision)
  local rows, is_due = {}, run.pending and decision.cause and lacks_results(run, decision)
  for i, of in ipairs(is_due and { table.unpack(run.pending, 1, PENDING) } or {}) do
    local rest = i == PENDING and run.pending[i + 1]
      and (", and more at %s"):format(format.count(#run.pending - i, "line")) or ""
    rows[i] = { label = i == 1 and "Timers and tasks still waiting at the end" or "",
      text = pending.describe(of) .. rest, severity = "remark", about = "scripts",
      kind = "pending" }
  end
  return is_due and rows or of_unfinished(run)
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.Row[]
return function(run, decision)
  local rows = lists.map(finding.all(run.findings, "cannot judge"), function(limit)
    return limit ~= decision.cause and { label = "Simulator limit", severity = "limit",
      text = headline.phrase(limit, run), about = "simulator", code = limit.code } or nil
  end)
  lists.append(lists.append(rows, of_nodes(run, decision)), of_history(run, decision))
  lists.append(lists.append(rows, of_pending(run, decision)), timing.rows(run))
  return lists.append(rows, lists.map(remedies(run, decision), function(text)
    return { label = "If intended", severity = "remark", text = text, about = "options" }
  end))
end
