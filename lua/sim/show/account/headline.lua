--- Puts the findings that decide a verdict into one line, such as "3 values lost". The record of
--- each finding has its phrase, and says how a headline treats it (sim.show.account.wordings).

local causes = require "sim.show.account.causes"
local challenges = require "sim.options.challenges"
local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local own_topology = require "sim.run.own_topology"
local phrases_of = require "sim.show.account.phrases"
local records = require "sim.record"
local timing = require "sim.show.account.timing"
local wordings = require "sim.show.account.wordings"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

---@class (exact) sim.Headline
---@field text string the text that follows the word VALID, INVALID or UNKNOWN
---@field short string? the same without the figures of missed limits, if it has any
---@field defect string? the same beginning with the defect, if the checker overlooks one
---@field named table<sim.Finding, true> the findings that it names

--- A headline that is being written.
---@class (exact) sim.Draft
---@field run sim.Run
---@field decision sim.Decision
---@field named table<sim.Finding, true> the findings that it names so far

---@class sim.HeadlineModule
local headline = {}

headline.CANNOT_JUDGE = "cannot judge, because of a simulator limit. "

---@param run sim.Run
---@return string
local function checker_of(run)
  return run.policy == "maelstrom" and "Maelstrom's checker" or "the checker"
end

--- Describes a finding in a few words.
---@param found sim.Finding
---@param run sim.Run
---@param beside integer? the number of other findings in the same headline
---@return string
function headline.phrase(found, run, beside)
  return (wordings[found.code].phrase or phrases_of.summary)(found, run, beside)
end

---@param draft sim.Draft
---@param findings sim.Finding[]
---@param separator string?
---@return string
local function name(draft, findings, separator)
  return table.concat(lists.map(findings, function(found)
    draft.named[found] = true
    return headline.phrase(found, draft.run, #findings - 1)
  end), separator or ", ")
end

---@param findings sim.Finding[]
---@param part sim.HeadlinePart
---@return sim.Finding[]
local function in_part(findings, part)
  return lists.filter(findings, function(found) return wordings[found.code].headline == part end)
end

-- Returns the findings that explain time-outs.
---@param findings sim.Finding[]
---@return sim.Finding[]
local function stalls_in(findings)
  local stalls = lists.filter(findings, function(found) return finding.has(found, "stall") end)
  return (stalls[1] or finding.fatal(findings)) and stalls or in_part(findings, "weak stall")
end

---@param findings sim.Finding[]
---@return sim.Finding[]
local function defects_in(findings)
  return lists.filter(findings, function(found) return found.evidence.defect end)
end

-- A client discards a malformed reply, so the checker then misses whatever that reply had.
---@param found sim.Finding
---@return boolean
local function is_malformed_reply(found)
  return found.evidence.incident ~= nil and found.evidence.incident.kind == "malformed reply"
end

-- Returns the findings that the headline of an invalid run names: what ended or stalled the run,
-- malformed replies, the checker's verdict, and every other finding that fails the run.
---@param draft sim.Draft
---@param known sim.RootCause? the cause that the headline names first; it is not repeated here
---@return sim.Finding[]
local function symptoms(draft, known)
  local run, decision = draft.run, draft.decision
  local cause = assert(decision.cause)
  if wordings[cause.code].headline == "alone" then
    return { cause }
  end
  local findings = lists.filter(finding.unexplained(decision.findings), function(found)
    return not known or found ~= known.found
  end)
  local failing = lists.filter(findings, function(found)
    return decision.policy[found.code] == "INVALID"
  end)
  local refutations = in_part(failing, "history")
  local named = lists.append({ finding.fatal(findings) }, stalls_in(findings))
  lists.append(lists.append(named, lists.filter(findings, is_malformed_reply)), refutations)
  if finding.fatal(findings) and ending.is_early(run) then -- the other findings are consequences
    return named
  end
  if not (run.opts.load or run.opts.operations) or wordings[cause.code].headline == "success" then
    lists.append(named, in_part(failing, "success"))
  end
  local others = lists.filter(failing, function(found)
    return not (found.evidence.problem or found.evidence.effects
      or wordings[found.code].headline == "success")
  end)
  lists.append(lists.append(named, defects_in(refutations[1] and failing or findings)), others)
  local keeps_place = lists.contains(named, cause) and not cause.evidence.ends_wait
  return lists.distinct(keeps_place and named or { cause, table.unpack(named) })
end

---@param draft sim.Draft
---@return string
local function invalid(draft)
  local run = draft.run
  local known = causes.find(run, draft.decision)
  if not known then
    return name(draft, symptoms(draft))
  elseif known.found then
    draft.named[known.found] = true
  end
  if known.explains then
    return known.phrase
  end
  local named = symptoms(draft, known)
  local is_set = workloads.get(run.workload).spreads and not extension.is_file(run.workload)
  if is_set and #named == 1 and named[1].code == "history" and not run.stale_reads then
    draft.named[named[1]] = true
    local result = assert(named[1].evidence.result)
    return ("%s, and %s lost%s"):format(known.phrase,
      format.count(result["lost-count"], "value was", "values were"),
      known.found and "" or require("sim.workloads.set").also_missed(result))
  end
  return known.phrase .. "; " .. name(draft, named)
end

---@param draft sim.Draft
---@return string
local function unjudged(draft)
  local run, decision = draft.run, draft.decision
  local cause, stalls = assert(decision.cause), stalls_in(decision.findings)
  if cause.code == "cannot judge" then
    return headline.CANNOT_JUDGE .. name(draft, { cause })
  elseif cause.code == "inconclusive" then
    return cause.evidence.summary
  end
  local text = name(draft, finding.all(decision.findings, cause.code))
  local absent = cause.code == "no success" and ending.mostly_down(run) or {}
  if absent[1] then
    text = ("%s; faults kept %s down for most of the load"):format(text, format.nodes(absent))
  end
  local misnamed = finding.first(decision.findings, "misnamed")
  if misnamed then
    text = text .. "; " .. name(draft, { misnamed })
  end
  return stalls[1] and name(draft, stalls) .. "; " .. text or text
end

---@param run sim.Run
---@param decision sim.Decision
---@return string
local function good(run, decision)
  local text
  if finding.with(decision.findings, "too short") then
    text = ("nothing is wrong in %s, which is too little for %s"):format(
      format.count(#run.history, "operation"), checker_of(run))
  elseif not workloads.has_checker(run.workload) then
    text = workloads.only_checked(run.has_compared_replicas)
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
---@param draft sim.Draft
---@return string
local function with_caveats(text, draft)
  local caveats = in_part(draft.decision.findings, "caveat")
  return caveats[1] and text .. "; " .. name(draft, caveats, "; ") or text
end

---@param named sim.Finding[]
---@param cause sim.Finding
---@return sim.Finding[]
local function with_cause(named, cause)
  return lists.contains(named, cause) and named or { cause, table.unpack(named) }
end

-- Names the bugs that the checker overlooks.
---@param draft sim.Draft
---@return string
local function defects(draft)
  local decision = draft.decision
  local named = defects_in(finding.unexplained(decision.findings))
  return with_caveats(name(draft, with_cause(named, assert(decision.cause))), draft)
end

-- Names the doubts about a run, beginning with `first`.
---@param draft sim.Draft
---@param first sim.Finding
---@return string
local function doubts(draft, first)
  local findings = finding.unexplained(draft.decision.findings)
  local named = lists.append(stalls_in(findings), in_part(findings, "doubt"))
  return name(draft, with_cause(named, first), ", and ")
end

---@param draft sim.Draft
---@return string?
local function reservation_of(draft)
  local decision = draft.decision
  if decision.mark == "DEFECT" then
    return defects(draft)
  end
  return decision.mark == "DOUBT" and doubts(draft, assert(decision.cause)) or nil
end

--- Says why a run has the mark "!". Returns nil if the run has another mark.
---@param run sim.Run
---@param decision sim.Decision
---@return string?
function headline.reservation(run, decision)
  return reservation_of({ run = run, decision = decision, named = {} })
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
    local is_named = decision.is_overlooked or headline.reservation(run, decision)
    return not is_named and headline.phrase(missed, run) or nil
  end
  if not challenges.is_plain(run.opts) then
    return ("%s's limits do not apply to a run with faults"):format(run.challenge)
  elseif not challenges.has_latency(run.details.figures) then
    return nil
  end
  return ("within the limits of %s%s"):format(run.challenge,
    own_topology.warning(run) and ", but without using --topology " .. run.opts.topology or "")
end

--- Says that the checker overlooks the reason why a run fails. Returns nil for any other run.
---@param run sim.Run
---@param decision sim.Decision
---@return string?
function headline.overlooked(run, decision)
  if not decision.is_overlooked then
    return nil
  end
  local checker = checker_of(run):gsub("^%l", string.upper)
  if decision.checker_valid == "unknown" then
    return checker .. " gives no verdict on this run."
  end
  return ("%s %s, and would say valid."):format(checker,
    finding.first({ decision.cause }, "over the limits") and "has no limits" or "overlooks this")
end

-- Whether a run fails for values that never reach a node. Their latency says nothing of speed.
---@param decision sim.Decision
---@return boolean
local function is_loss(decision)
  local cause = assert(decision.cause)
  return cause.code == "defect" and cause.location == "workload"
    and not finding.first(decision.findings, "late")
end

-- Returns the headline of a run that fails although the checker accepts it. A doubt is named before
-- a missed limit, since it may be the reason for the figures.
---@param draft sim.Draft
---@return string text
---@return string? short
local function overlooked(draft)
  local decision = draft.decision
  local missed = finding.first(decision.findings, "over the limits")
  if not missed or is_loss(decision) then
    return defects(draft)
  end
  local doubt = lists.find(decision.findings, function(found)
    return decision.policy[found.code] == "DOUBT"
  end)
  local reason = missed ~= decision.cause and defects(draft) or doubt and doubts(draft, doubt)
  local before = reason and reason .. "; " or ""
  draft.named[missed] = true
  return before .. timing.limits(missed), before .. timing.brief_limits(missed)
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

---@param draft sim.Draft
---@return string text
---@return string? short
---@return string? defect
local function write(draft)
  local run, decision = draft.run, draft.decision
  if decision.mark == "VALID" then
    return good(run, decision)
  elseif decision.is_overlooked then
    return overlooked(draft)
  elseif decision.mark == "INVALID" then
    return with_caveats(invalid(draft), draft)
  elseif decision.mark == "UNKNOWN" then
    return unjudged(draft)
  end
  local reservation = assert(reservation_of(draft))
  local missed = finding.first(decision.findings, "over the limits")
  if not missed then
    local is_overlooked = decision.mark == "DEFECT" and decision.valid == true
    return qualified(run, decision, reservation), nil, is_overlooked
      and ("%s %s would not notice."):format(reservation:gsub("[^.?]$", "%0."),
        run.policy == "maelstrom" and "Maelstrom" or "The checker") or nil
  end
  local before = missed == decision.cause and "" or reservation .. "; "
  return qualified(run, decision, before .. timing.limits(missed)),
    qualified(run, decision, before .. timing.brief_limits(missed))
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.Headline
function headline.of(run, decision)
  local draft = { run = run, decision = decision, named = {} }
  local text, short, defect = write(draft)
  return { text = text, short = short, defect = defect, named = draft.named }
end

return headline
