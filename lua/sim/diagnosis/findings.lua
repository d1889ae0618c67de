--- Puts the reasons for the verdict of a run into words, for its record (sim.verdict). Each
-- function takes a judged run, see sim.run.runner.
-- @module sim.diagnosis.findings

local convergence = require "sim.checkers.convergence"
local defects = require "sim.diagnosis.defects"
local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local ignored = require "sim.diagnosis.ignored"
local lists = require "sim.base.lists"
local replies = require "sim.diagnosis.replies"
local retries = require "sim.services.retries"
local rows = require "sim.diagnosis.rows"
local silence = require "sim.diagnosis.silence"
local sorted = require "hearsay.sorted"
local stale = require "sim.services.stale"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

local findings = {}

local QUOTED = 600 -- characters of a node's output

-- Kinds of warnings that are about the conditions of a run, and not about the program.
local IS_REMARK = { ["idle faults"] = true, ["lower rate"] = true, ["checks off"] = true }

local function is_invalid(result)
  return result and result["valid?"] == false
end

-- Whether the result of the workload's checker says something about the nodes. A checker that
-- relies on final operations takes a run that ended early for one that lost its data.
local function is_meaningful(run)
  local results = run.results
  return not (results.workload.error or results["too-little"] or results["cannot-judge"]
    or workloads.get(run.workload).final and ending.is_early(run))
end

-- The name of the message that an operation sends.
local function message_of(run, f)
  return (workloads.get(run.workload).operations[f] or {}).message or f
end

-- The summaries of a kind of warning.
local function summaries(run, kind)
  return lists.map(run.warnings, function(of) return of.kind == kind and of.summary or nil end)
end

-- Lists the behaviour of nodes that explains every time-out: endless retries, and silence.
local function stalls(run)
  return lists.append(summaries(run, retries.KIND), { (silence.summary(run)) })
end

-- Lists what causes the rest. That a node is no longer read counts if it did not stall before.
local function causes(run)
  local found = stalls(run)
  return (found[1] or run.problems[1]) and found or summaries(run, ignored.KIND)
end

-- Lists why a run is invalid, in a few words each.
local function reasons(run)
  local results, wrong = run.results, causes(run)
  if run.problems[1] and run.problems[1].summary then -- it says more than anything else
    return { run.problems[1].summary }
  end
  if is_invalid(results.exceptions) then -- first, since it causes the rest
    table.insert(wrong, 1, run.problems[1].headline
      or format.count(#run.problems, "problem") .. " in the nodes")
  end
  if is_invalid(results.workload) and is_meaningful(run) then
    words[run.workload].bad(results.workload, wrong)
    if run.stale_reads and stale.is_certain(run.stale_reads) then
      wrong[#wrong] = wrong[#wrong] .. ", because seq-kv answered from an old state"
    end
  end
  if is_invalid(results.converged) then
    convergence.bad(results.converged, wrong)
  end
  -- In a short load or a run that ended early, some kind often has no success. That is no news
  -- beside another reason.
  local is_usual = ending.is_early(run) or (run.opts.load or run.opts.operations)
    and (wrong[1] or run.opts.strict and results.defects)
  for _, f in ipairs(sorted.keys(results.stats["by-f"])) do
    if is_invalid(results.stats["by-f"][f]) and not is_usual then
      wrong[#wrong + 1] = "no " .. message_of(run, f) .. " succeeded"
    end
  end
  if is_invalid(results.availability) and not ending.is_early(run) then
    local asked = run.opts.availability
    wrong[#wrong + 1] = string.format("availability %.4f is below the required %s",
      results.availability["ok-fraction"], asked == "total" and "1" or tostring(asked))
  end
  if (run.opts.strict or results.workload["valid?"] ~= false) and not ending.is_early(run) then
    wrong[#wrong + 1] = defects.summary(results)
  end
  return wrong
end

local function good(run)
  local caveat = ending.caveat(run)
  local text = run.results["too-little"]
    and ("nothing is wrong in %s, which is too little for Maelstrom's checker"):format(
      format.count(#run.history, "operation"))
    or words[run.workload].good(run.results.workload, run)
  return caveat and text .. "; " .. caveat or text
end

--- Returns the reason for the verdict in one line, such as "3 values lost".
function findings.headline(run)
  local valid, result = run.results["valid?"], run.results.workload
  local wrong = defects.summary(run.results)
  local cause = table.concat(causes(run), ", ")
  if valid == true then
    local doubts = lists.append(causes(run), { run.results.doubt })
    return wrong and "for Maelstrom, which overlooks a defect: " .. wrong
      or doubts[1] and "for Maelstrom, but " .. table.concat(doubts, ", and ") or good(run)
  elseif valid == false then
    return table.concat(reasons(run), ", ")
  elseif run.interrupted then
    return "interrupted; these results are incomplete"
  end
  if wrong then
    return ("%s. That is wrong, but Maelstrom's checker gives no verdict on this run"):format(wrong)
  elseif result.error then
    return "the workload's checker failed: " .. result.error:match("^[^\n]*")
  end
  local unknown = words[run.workload].unknown
  return (cause ~= "" and cause .. "; " or "")
    .. (type(unknown) == "function" and unknown(result) or unknown)
end

local function printable(text)
  return format.cut(format.clean(text), QUOTED)
end

-- Returns the rows about nodes: why the run ended early, why no operation of some kind succeeded,
-- and warnings.
local function of_nodes(run)
  local found, by_f = {}, run.results.stats["by-f"]
  local function add(row)
    row.about = "nodes"
    found[#found + 1] = row
  end
  for _, problem in ipairs(run.problems) do
    if not problem["our-limit"] then -- else the verdict has said it
      add({ label = "Nodes", severity = "error", kind = "problem", text = ("%s at %s: %s"):format(
        problem.node, format.seconds(problem.time), printable(problem.brief or problem.text)),
        log = problem.log })
    end
  end
  for _, row in ipairs(silence.rows(run)) do
    add(row)
  end
  for _, f in ipairs(sorted.keys(by_f)) do
    local first = by_f[f]["first-error"]
    if first and first.name ~= "malformed_reply" then -- a warning covers it
      local cause = not stalls(run)[1] and replies.of_first(run, f)
      add({ label = "No " .. message_of(run, f), severity = "error", kind = "no success",
        text = ("%s: %s%s"):format(first.node, printable(first.text),
          cause and "; " .. printable(cause) or "") })
    end
  end
  for _, mistake in ipairs(replies.mistakes(run)) do
    add({ label = mistake.label, text = printable(mistake.text), severity = "warning",
      case = mistake.case })
  end
  local mistakes = lists.filter(run.warnings, function(of)
    return not of["our-limit"] and of.text ~= (run.problems[1] or {}).crash -- the headline has it
  end)
  for _, warning in ipairs(mistakes) do
    local count = warning.count > 1 and format.whole(warning.count) .. ", first: " or ""
    local when = warning.time and " at " .. format.seconds(warning.time) or ""
    add({ label = (warning.kind:gsub("^%l", string.upper)), kind = warning.kind,
      text = count .. warning.node .. when .. ": " .. printable(warning.text),
      severity = IS_REMARK[warning.kind] and "remark" or "warning",
      log = warning.kind == "script errors" and ("node-logs/%s.log"):format(warning.node) or nil })
    if warning.advice and not stalls(run)[1] then -- else that has its own advice
      add({ label = "", kind = warning.kind, severity = "warning", text = warning.advice })
    end
  end
  return found
end

-- Warns of a live node whose final operations failed. The verdict says nothing about its data.
local function note_unchecked(page, run)
  local failed = not run.problems[1] and not run.interrupted and ending.unchecked(run) or {}
  local op = failed[1]
  if op and not silence.of(run, op.node) then
    page:row("Not checked", ("%sthe last %s at %s got %s."):format(
      failed[2] and format.count(#failed, "node") .. ", first: " or "", op.f, op.node,
      op.error and op.error.name or "no reply"), "warning",
      { op = { process = op.process, time = op.invoke_us * 1000 } })
  end
end

--- Returns all rows, see sim.diagnosis.rows. Those about nodes come first, since an error in a
-- script may cause all the rest.
function findings.rows(run)
  local page, results, phrases = rows.page(run), run.results, words[run.workload]
  page.rows = of_nodes(run)
  if results["cannot-judge"] then -- the history is cut short, or shows the effects of the limit
    return page.rows
  end
  if results.workload["valid?"] ~= true and is_meaningful(run) then
    phrases.explain(results.workload, page)
  end
  if run.stale_reads and is_invalid(results.workload) then
    stale.explain(run.stale_reads, page)
  end
  for _, defect in ipairs(results.defects or {}) do
    for _, row in ipairs(defect.evidence or {}) do
      page:row(row.label, row.text, nil, row.case)
    end
  end
  if is_invalid(results.converged) then
    convergence.explain(results.converged, page)
  end
  note_unchecked(page, run)
  if phrases.note and not results.workload.error then
    page.usual = "figure"
    phrases.note(results.workload, page)
  end
  return page.rows
end

return findings
