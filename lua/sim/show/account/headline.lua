--- Puts the findings that decide a verdict into one line, such as "3 values lost".

local anomalies = require "sim.diagnosis.anomalies"
local causes = require "sim.show.account.causes"
local challenges = require "sim.options.challenges"
local convergence = require "sim.checkers.convergence"
local ending = require "sim.diagnosis.ending"
local exit_warnings = require "sim.run.exit_warnings"
local extension = require "sim.base.extension"
local fidelity = require "sim.diagnosis.fidelity"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local own_topology = require "sim.run.own_topology"
local records = require "sim.record"
local stale = require "sim.services.stale"
local timing = require "sim.show.account.timing"
local value = require "sim.base.value"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

---@class sim.HeadlineModule
local headline = {}

headline.CANNOT_JUDGE = "cannot judge, because of a simulator limit. "

---@param run sim.Run
---@return string
local function checker_of(run)
  return run.policy == "maelstrom" and "Maelstrom's checker" or "the checker"
end

---@param found sim.Finding
---@param run sim.Run
---@param beside integer? the number of other findings in the same headline
---@return string
local function refuted(found, run, beside)
  local wrong = {}
  words[run.workload].bad(found.evidence.result, wrong)
  local is_stale = stale.is_certain(stale.blamed(run) or {})
  return anomalies(wrong, beside)
    .. (is_stale and ", because seq-kv answered from an old state" or "")
end

---@param found sim.Finding
---@param run sim.Run
---@return string
local function unknown(found, run)
  local text = words[run.workload].unknown
  return type(text) == "function" and text(found.evidence.result) or text
end

-- Maps a finding's code to the function that describes it. For other codes, headline.phrase uses
-- the summary in the finding's evidence.
---@type table<sim.Code, fun(found: sim.Finding, run: sim.Run): string>
local PHRASES = {
  ["history"] = refuted, ["inconclusive"] = refuted, ["nothing to judge"] = refuted,
  ["undecided"] = unknown, ["too little"] = unknown,
  ["late"] = timing.delay, ["late recovery"] = timing.delay, ["slow reply"] = timing.slow_reply,
  ["over the limits"] = timing.limits,
  ["interrupted"] = function() return "interrupted; these results are incomplete" end,
  ["cannot judge"] = function(found) return found.node .. ": " .. found.evidence.incident.text end,
  ["diverged"] = function(found)
    local wrong = {}
    convergence.bad(found.evidence.result, wrong)
    return table.concat(wrong, ", ")
  end,
  ["availability"] = function(found, run)
    local asked = run.opts.availability
    return ("availability %.4f is below the required %s"):format(
      found.evidence.result["ok-fraction"], asked == "total" and "1" or tostring(asked))
  end,
  ["no success"] = function(found, run)
    return ("no %s succeeded"):format(workloads.message(run.workload, found.location))
  end,
  ["checker failed"] = function(found)
    return "the workload's checker failed: " .. found.evidence.result.error:match("^[^\n]*")
  end,
  ["contradiction"] = function(found)
    local field = found.evidence.result[found.location]
    local first = type(field) == "table" and field[1] or field
    return ('its result has "valid?" true, and also %s: %s'):format(found.location,
      format.cut(format.clean(type(first) == "string" and first or value.text(first)), 200))
  end,
  ["no final read"] = function()
    return "no final read succeeded, so nothing shows what the nodes have kept"
  end,
  ["hung"] = function(found)
    local ids = lists.map(found.evidence.silences, function(of) return of.node end)
    return ("%s stopped answering%s at %s"):format(format.nodes(ids),
      ids[2] and ", the first" or "", format.seconds(found.time))
  end,
  ["mostly fails"] = function(found, run)
    local failed, total = found.evidence.failed, found.evidence.total
    return ("%d%% of the %srequests failed without any fault%s (%s of %s)"):format(
      100 * failed // total,
      found.location and workloads.message(run.workload, found.location) .. " " or "",
      found.evidence.is_decline
        and (" from %s on"):format(format.seconds(found.evidence.first.invoke_us * 1000)) or "",
      format.whole(failed), format.whole(total))
  end,
}

--- Describes a finding in a few words.
---@param found sim.Finding
---@param run sim.Run
---@return string
function headline.phrase(found, run)
  if found.evidence.exit then
    return exit_warnings.summary(run, found.evidence.exit)
  end
  local phrase = PHRASES[found.code]
  return phrase and phrase(found, run) or found.evidence.summary or "1 problem in the nodes"
end

---@param findings sim.Finding[]
---@param run sim.Run
---@param separator string?
---@return string
local function phrases(findings, run, separator)
  return table.concat(lists.map(findings, function(found)
    return found.code == "history" and refuted(found, run, #findings - 1)
      or headline.phrase(found, run)
  end), separator or ", ")
end

-- Returns the findings that explain time-outs. A node whose output was ignored is returned only if
-- no node hung or retried endlessly, and no problem ended the run.
---@param findings sim.Finding[]
---@return sim.Finding[]
local function stalls_in(findings)
  local stalls = finding.all(findings, "endless retries", "hung")
  return (stalls[1] or finding.fatal(findings)) and stalls or finding.all(findings, "ignored")
end

---@param findings sim.Finding[]
---@return sim.Finding[]
local function defects_in(findings)
  return lists.filter(findings, function(found) return found.evidence.defect end)
end

---@param run sim.Run
---@param decision sim.Decision
---@param known sim.RootCause? the cause that the headline names first; it is not repeated here
---@return sim.Finding[] # the findings that the headline of an invalid run names
local function symptoms(run, decision, known)
  local cause = assert(decision.cause)
  local findings = lists.filter(finding.unexplained(decision.findings), function(found)
    return not known or found.evidence.incident ~= known.incident
  end)
  if finding.first({ cause }, "broken fact", "script error", "stuck") then -- enough on its own
    return { cause }
  end
  local failing = lists.filter(findings, function(found)
    return decision.policy[found.code] == "INVALID"
  end)
  local refutations = finding.all(failing, "history", "inconclusive", "nothing to judge")
  local named = lists.append({ finding.fatal(findings) }, stalls_in(findings))
  lists.append(named, refutations)
  if finding.fatal(findings) and ending.is_early(run) then -- the other findings are consequences
    return named
  end
  -- In a short load, it is common that some kind of operation never succeeds. So for such a load,
  -- mention that only if it decides the verdict.
  if not (run.opts.load or run.opts.operations) or cause.code == "no success" then
    lists.append(named, finding.all(failing, "no success"))
  end
  lists.append(named, finding.all(failing, "availability"))
  lists.append(named, defects_in(refutations[1] and failing or findings))
  lists.append(named, finding.all(failing, "diverged"))
  return lists.contains(named, cause) and named or { cause, table.unpack(named) }
end

---@param run sim.Run
---@param decision sim.Decision
---@return string
local function invalid(run, decision)
  local known = causes.find(run, decision)
  if not known then
    return phrases(symptoms(run, decision), run)
  elseif known.explains then
    return known.phrase
  end
  local named = symptoms(run, decision, known)
  local is_set = workloads.get(run.workload).spreads and not extension.is_file(run.workload)
  if is_set and #named == 1 and named[1].code == "history" and not run.stale_reads then
    return ("%s, and %s lost"):format(known.phrase,
      format.count(named[1].evidence.result["lost-count"], "value was", "values were"))
  end
  return known.phrase .. "; " .. phrases(named, run)
end

---@param run sim.Run
---@param decision sim.Decision
---@return string
local function unjudged(run, decision)
  local cause, stalls = assert(decision.cause), stalls_in(decision.findings)
  if cause.code == "cannot judge" then
    return headline.CANNOT_JUDGE .. headline.phrase(cause, run)
  elseif cause.code == "inconclusive" then
    return cause.evidence.summary
  end
  local text = phrases(finding.all(decision.findings, cause.code), run)
  local absent = cause.code == "no success" and ending.mostly_down(run) or {}
  if absent[1] then
    text = ("%s; faults kept %s down for most of the load"):format(text, format.nodes(absent))
  end
  local misnamed = finding.first(decision.findings, "misnamed")
  if misnamed then
    text = text .. "; " .. headline.phrase(misnamed, run)
  end
  return stalls[1] and phrases(stalls, run) .. "; " .. text or text
end

---@param run sim.Run
---@param decision sim.Decision
---@return string
local function good(run, decision)
  local text
  if finding.first(decision.findings, "too little", "nothing to judge") then
    text = ("nothing is wrong in %s, which is too little for %s"):format(
      format.count(#run.history, "operation"), checker_of(run))
  else
    text = words[run.workload].good(run.results.workload, records.for_workload(run))
  end
  local failed, unasked = ending.unchecked(run)
  local ids = lists.append(lists.map(failed, function(op) return op.node end), unasked)
  return ids[1] and ("%s; %s %s not checked in the end"):format(text, format.nodes(ids),
    ids[2] and "were" or "was") or text
end

-- Appends to a headline the findings that may explain a failure but cannot fail a run by
-- themselves, such as nodes that build different graphs.
---@param text string
---@param run sim.Run
---@param decision sim.Decision
---@return string
local function with_caveats(text, run, decision)
  local caveats = finding.all(decision.findings, "misnamed",
    table.unpack(fidelity.KINDS --[[@as sim.Code[] ]]))
  return caveats[1] and text .. "; " .. phrases(caveats, run, "; ") or text
end

--- Says why a run has the mark "!". Returns nil if the run has another mark.
---@param run sim.Run
---@param decision sim.Decision
---@return string?
function headline.reservation(run, decision)
  if decision.mark ~= "DEFECT" and decision.mark ~= "DOUBT" then
    return nil
  end
  local findings, cause = finding.unexplained(decision.findings), assert(decision.cause)
  local named = decision.mark == "DEFECT" and defects_in(findings)
    or lists.append(stalls_in(findings), finding.all(findings, "restarted", "unclean shutdown",
      "crashed child", "degraded", "diverged", "no final read"))
  if not lists.contains(named, cause) then
    table.insert(named, 1, cause)
  end
  return decision.mark == "DEFECT" and with_caveats(phrases(named, run), run, decision)
    or phrases(named, run, ", and ")
end

--- Says whether a run meets the limits of its challenge, such as "within the limits of 3d". Returns
--- nil if the headline already reports a missed limit, or if there is nothing to compare.
---@param run sim.Run
---@param decision sim.Decision
---@return string?
function headline.standing(run, decision)
  local missed = finding.first(run.findings, "over the limits")
  if not run.challenge or run.details.figures.is_empty then
    return nil
  elseif missed then
    return not headline.reservation(run, decision) and headline.phrase(missed, run) or nil
  end
  if not challenges.is_plain(run.opts) then
    return ("%s's limits do not apply to a run with faults"):format(run.challenge)
  elseif not challenges.has_latency(run.details.figures) then
    return nil
  end
  return ("within the limits of %s%s"):format(run.challenge,
    own_topology.warning(run) and ", but without using --topology " .. run.opts.topology or "")
end

-- Returns the headline of a run with the mark "!".
---@param run sim.Run
---@param decision sim.Decision
---@param reservation string
---@return string
local function qualified(run, decision, reservation)
  if decision.valid == "unknown" then
    return ("%s. That is wrong, but %s gives no verdict on this run"):format(reservation,
      checker_of(run))
  end
  return ("%s, %s %s"):format(run.policy == "maelstrom" and "in Maelstrom" or "for the checker",
    decision.mark == "DEFECT" and "which overlooks a defect:" or "but", reservation)
end

--- Returns the headline, which is the text that follows the word VALID, INVALID or UNKNOWN.
---@param run sim.Run
---@param decision sim.Decision
---@return string headline
---@return string? short # the same without the figures of missed limits, if it has any
function headline.of(run, decision)
  if decision.mark == "VALID" then
    return good(run, decision)
  elseif decision.mark == "INVALID" then
    return with_caveats(invalid(run, decision), run, decision)
  elseif decision.mark == "UNKNOWN" then
    return unjudged(run, decision)
  end
  local reservation = assert(headline.reservation(run, decision))
  local missed = finding.first(decision.findings, "over the limits")
  if not missed then
    return qualified(run, decision, reservation)
  end
  local before = missed == decision.cause and "" or reservation .. "; "
  return qualified(run, decision, before .. timing.limits(missed)),
    qualified(run, decision, before .. timing.brief_limits(missed))
end

return headline
