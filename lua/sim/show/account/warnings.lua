--- Builds an item for each warning of a run. If a finding comes from the same incident or exit as
--- the warning, the item is that finding's evidence.

local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local items_of = require "sim.show.account.items"
local lists = require "sim.base.lists"
local misreads = require "sim.diagnosis.misreads"
local script_errors = require "sim.diagnosis.script_errors"

-- The kinds of warnings that do not indicate a bug, and so are shown as remarks.
local REMARKS = { "idle faults", "lower rate", "checks off", "logged errors", "late values",
  "later calls", "slow start" }
-- The remarks that say that a run tested less than was asked for, which no failure needs.
local SHORTFALLS = { "idle faults", "lower rate" }
local FROM_LOGS = { "script errors", "logged errors", "restarts", "exits", "crashes",
  "data races", "tracebacks" }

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

---@param warning sim.Warning
---@param run sim.Run
---@param is_quoted table<string, true> the source lines that earlier warnings have quoted
---@return sim.Row[]
local function rows_of(warning, run, is_quoted)
  local log = lists.contains(FROM_LOGS, warning.kind) and "node-logs/" .. warning.node .. ".log"
  local is_of_all = warning.node == "the cluster" and not warning.time
  local rows = { items_of.row((warning.kind:gsub("^%l", string.upper)),
    lists.contains(REMARKS, warning.kind) and "remark" or "warning",
    (is_of_all and "" or source_of(warning, run) .. ": ") .. items_of.printable(warning.text),
    { kind = warning.kind, log = log or nil,
      quote = log and (script_errors.split(warning.text) or warning.text) or nil }) }
  for _, line in ipairs(warning.excerpt or {}) do
    if not is_quoted[line] then
      table.insert(rows, items_of.row("", "remark", line, { kind = "excerpt" }))
    end
    is_quoted[line] = true
  end
  if warning.advice and not finding.with(run.findings, "stall") then
    table.insert(rows, items_of.row("", "warning", warning.advice, { kind = warning.kind }))
  end
  return rows
end

---@param warning sim.Warning
---@param judged sim.Judged
---@return boolean
local function is_shown(warning, judged)
  local fatal = finding.fatal(judged.run.findings)
  local is_in_headline = fatal and warning.text == fatal.evidence.problem.crash
  local is_harmless = warning.kind == misreads.FIELDS and judged.decision.mark == "VALID"
    -- the graph gets an item of its own if it is the cause
    or warning.kind == incidents.LABELS["disconnected graph"]
  -- An interrupted run has one row about its messages. A run that `challenge` has stopped and
  -- judged does not count as interrupted.
  local is_interrupted = finding.first(judged.decision.findings, "interrupted") ~= nil
  local is_other_row = warning.kind == (is_interrupted and "message storm" or "interrupted")
  return not (is_in_headline or is_harmless or is_other_row or warning["our-limit"])
end

---@param judged sim.Judged
---@param attribute fun(item: sim.AccountItem, found: sim.Finding) gives an item to a finding
---@return sim.AccountItem[]
return function(judged, attribute)
  local run, root, is_quoted = judged.run, judged.root, {}
  return lists.map(run.warnings, function(warning)
    if not is_shown(warning, judged) then
      return nil
    end
    local item = { rows = rows_of(warning, run, is_quoted) }
    local found = lists.find(run.findings, function(one)
      return finding.warning_kind(one) == warning.kind
    end)
    if not found then
      item.topic = items_of.topic_of_warning(item.rows[1])
      item.qualifies_pass = lists.contains(SHORTFALLS, warning.kind) or nil
      return item
    elseif root and root.found == found then
      item.topic, item.known = "script error", root.known
    end
    attribute(item, found)
    return item
  end)
end
