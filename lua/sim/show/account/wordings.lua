--- The words of each finding: its phrase for the headline, its evidence, and the command to try
--- next. Its marks are in sim.verdict.codes, and a test checks that both tables have every code.
---
--- Every field has a default, so `{}` is a complete record for a finding whose evidence has a
--- `summary`. The headline then names the finding if it fails the run, and otherwise a row does.

local history = require "sim.show.account.history"
local nodes = require "sim.show.account.nodes"
local phrases = require "sim.show.account.phrases"
local remedies = require "sim.show.account.remedies"
local timing = require "sim.show.account.timing"

--- How a headline treats a finding.
---@alias sim.HeadlinePart
---| "alone" # if it decides the verdict, the headline names nothing else
---| "history" # the checker's verdict, which is named even if a crash has ended the run early
---| "success" # common in a short load, where it is named only if it decides the verdict
---| "weak stall" # named like a stall, but only if nothing else explains the time-outs
---| "caveat" # may explain a failure but cannot fail a run, so it ends the headline
---| "doubt" # named even if another finding has already given the run the mark "!"

---@alias sim.Phrase fun(found: sim.Finding, run: sim.Run, beside: integer?): string
---@alias sim.Items fun(found: sim.Finding, judged: sim.Judged): sim.AccountItem[]

---@class (exact) sim.Wording
---@field phrase sim.Phrase? describes the finding in a few words; `beside` counts the other
---   findings in the headline. Default: the summary in the finding's evidence
---@field headline sim.HeadlinePart?
---@field evidence sim.Items? returns the items that show the finding. The problem or the warning
---   that a finding comes from gets its item without this
---@field topic sim.Topic? the topic of its items, unless they name another. The topic gives them
---   their role and their place; see sim.show.account.order. Default: "warning"
---@field explains sim.Code[]? the findings whose evidence adds nothing once this finding is shown
---@field remedies (fun(found: sim.Finding, run: sim.Run): string[])? returns sentences on how to
---   accept the behaviour if it is intended; used if the finding decides the verdict
---@field next sim.StepKind|"none"|nil the command to suggest if the finding decides the verdict;
---   default: "report"

---@type sim.Items
local function no_items()
  return {}
end

---@type table<sim.Code, sim.Wording>
return {
  ["interrupted"] = { phrase = phrases.interrupted, next = "none" },
  ["cannot judge"] = { phrase = phrases.limit, evidence = nodes.limit, topic = "simulator limit" },
  ["broken fact"] = { headline = "alone", next = "story" },
  ["endless loop"] = {},
  ["exited"] = { phrase = phrases.exit, remedies = remedies.of_exit, next = "inside" },
  ["long line"] = {},
  ["storm"] = {},
  ["standstill"] = {},
  ["no answer"] = {},
  ["unstored replica"] = { headline = "alone", topic = "problem" },
  ["script error"] = { headline = "alone", topic = "other script error", next = "story" },
  ["endless start"] = { headline = "alone", topic = "start" },
  ["slow reply"] = { phrase = timing.slow_reply },
  ["late"] = { phrase = timing.delay, next = "story" },
  ["late recovery"] = { phrase = timing.delay, next = "story" },
  ["stuck"] = { headline = "alone", remedies = remedies.of_recovery, next = "story" },
  ["history"] = { phrase = phrases.refuted, headline = "history", evidence = history.refuted,
    explains = { "different commits" }, remedies = remedies.of_history, next = "story" },
  ["defect"] = { evidence = history.defect, remedies = remedies.of_history, next = "story" },
  ["replicas differ"] = { next = "story" },
  ["inconclusive"] = { phrase = phrases.refuted, headline = "history", evidence = history.checked,
    next = "story" },
  ["availability"] = { phrase = phrases.availability, evidence = no_items, next = "story" },
  ["diverged"] = { phrase = phrases.diverged, headline = "doubt", evidence = history.diverged,
    next = "story" },
  ["no success"] = { phrase = phrases.no_success, headline = "success",
    evidence = nodes.no_success, topic = "no success", next = "story" },
  ["nothing to judge"] = { phrase = phrases.refuted, headline = "history",
    evidence = history.checked },
  ["checker failed"] = { phrase = phrases.checker_failed, evidence = nodes.checker_failed,
    topic = "remark" },
  ["unsettled"] = { phrase = timing.unsettled, evidence = history.checked },
  ["undecided"] = { phrase = phrases.unknown, evidence = history.checked },
  ["too little"] = { phrase = phrases.unknown, evidence = history.checked },
  ["no final read"] = { phrase = phrases.no_final_read, headline = "doubt" },
  ["contradiction"] = { phrase = phrases.contradiction },
  ["misnamed"] = { headline = "caveat" },
  ["census failed"] = {},
  ["other program"] = { headline = "caveat" },
  ["different graphs"] = { headline = "caveat" },
  ["graph fails"] = { headline = "caveat" },
  ["different commits"] = { topic = "aside" },
  ["data race"] = { next = "none" },
  ["traceback"] = {},
  ["no handler"] = { topic = "refused message" },
  ["bad field"] = { topic = "refused message" },
  ["endless retries"] = {},
  ["deadlock"] = { phrase = phrases.hung, evidence = nodes.hung, topic = "silence" },
  ["keeps refusing"] = { headline = "doubt" },
  ["hung"] = { phrase = phrases.hung, evidence = nodes.hung, topic = "silence" },
  ["ignored"] = { headline = "weak stall" },
  ["mostly fails"] = { phrase = phrases.mostly_fails, evidence = nodes.mostly_fails,
    topic = "remark", remedies = remedies.of_failures },
  ["restarted"] = { phrase = phrases.exit, headline = "doubt" },
  ["unclean shutdown"] = { phrase = phrases.exit, headline = "doubt" },
  ["crashed child"] = { phrase = phrases.exit, headline = "doubt" },
  ["degraded"] = { headline = "doubt", remedies = remedies.of_recovery },
  ["late start"] = { topic = "start" },
  ["unread node"] = {},
  ["empty register"] = {},
  ["few answers"] = {},
  ["rejected requests"] = {},
  ["over the limits"] = { phrase = timing.limits, evidence = timing.missed_limit,
    topic = "missed limit" },
  ["logged problem"] = { evidence = nodes.logged, topic = "problem" },
  ["defects failed"] = {},
}
