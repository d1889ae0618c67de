-- The task of `challenge`, see sim.batch.worker: it returns all that a grade needs of a run.

local challenges = require "sim.options.challenges"
local decide = require "sim.verdict.decide"
local description = require "sim.options.description"
local doubts = require "sim.grade.doubts"
local explanation = require "sim.show.explanation"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local headline = require "sim.show.verdict.headline"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local misreads = require "sim.diagnosis.misreads"
local next_step = require "sim.show.next_step"
local overload = require "sim.grade.overload"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local results = require "sim.run.results"
local timing = require "sim.record.timing"
local verdicts = require "sim.show.verdict"
local words = require "sim.show.verdict.timing"
local workloads = require "sim.workloads"

-- A run is given up if it exceeds both: messages in all, and on each link for each operation.
local STORM, ON_LINK = 100000, 40
-- A run ends at this multiple of the messages that its challenge allows. Up to there it is cheap,
-- and its figures show the user how far off it is.
local HOPELESS = 10
local MARGIN = 1.2 -- times the planned operations, for chance and the final reads
local TICK = 0.05 -- simulated seconds between two looks at these
local SAMPLING = 0.25 -- seconds between two looks at the load of this machine
local EVIDENCE = 4 -- rows about the history
local MAX_WORK = 24e6 -- of a run in virtual time, in messages of a script; a few minutes
local AFTER_QUIET = "%g s after the load and the faults ended, "
local SLOW = "The run has too many messages and timers for virtual time"
local STORMY = "The nodes flood the network, which would take too long in virtual time"
local OVERLOADED = "It failed in real time, but this machine was overloaded. Try again when it "
  .. "is idle, or with --virtual-time"

---@class sim.Attempt: sim.Served one run of a challenge
---@field seed integer
---@field verdict sim.Verdict under the policy of a challenge
---@field passes sim.Validity it is valid, and within the limits of its challenge
---@field doubt string? why its mark is "!"
---@field shortfall string? the limits that it misses, with their figures
---@field brief_shortfall string? the same without the figures
---@field explanation sim.Explanation? if it does not pass
---@field evidence string? the first case of what is wrong
---@field missing table<string, sim.Attempt>? the run as each challenge sees it whose limits it
--- misses. Two challenges may share a run
---@field limit string? a limit of virtual time that may be why it did not pass
---@field figures table see sim.run.results
---@field messages integer
---@field is_judged boolean the checker had enough to judge, and each kind of operation worked
---@field agree boolean? whether the nodes have the same data in the end; nil if nobody asked
---@field has_diverged boolean? they differ in more than commits, which they may all lack
---@field difference string? if they do not agree, and no other finding says so
---@field notes string[] why the run ended early, why no operation succeeded, warnings, and the
--- first case of what is wrong
---@field warnings string[] the warnings among them, except what `doubt` says
---@field hints string[] likely typos, and the warnings that nodes have logged
---@field exit_place string? if a node has exited: "file:line" of its error, or "" without one
---@field has_defects boolean
---@field is_enough boolean more seeds would only repeat it: a node ended before init, or an invalid
--- run had endless retries or late values, or it was cut short
---@field is_cut_short boolean? it failed by its messages alone, so its figures are incomplete
---@field has_idle_fault boolean the faults of the challenge never struck
---@field command string repeats the run
---@field arguments string[] the same, as those of `test`
---@field step sim.StepKind?

local is_slow -- why on_start has interrupted the last run of this thread
local machine_load = overload.new() -- during that run

-- The first case that shows what is wrong with the history, and what the checker says of its cause.
---@param verdict sim.Verdict with the cases of its rows
---@return string[]
local function first_evidence(verdict)
  local rows = lists.filter(verdict.rows, function(row)
    return row.about == "history" and row.severity == "error"
  end)
  local case = (lists.filter(rows, function(row) return row.case end)[1] or {}).case
  return lists.map(lists.filter(rows, function(row)
    return row.case == case and (case or row.label ~= "") or not row.case and row.label ~= ""
  end), function(row)
    return (row.label ~= "" and row.label .. ": " or "") .. row.text
  end, EVIDENCE)
end

-- Kinds of warnings that a pass shows, and that cast no doubt on it.
local HINTS = { misreads.NAMES, misreads.FIELDS, "node warnings" }

local function collect_notes(run, decision, attempt)
  local verdict = attempt.verdict
  for _, row in ipairs(verdict.rows) do
    local is_warning = row.severity == "warning" and row.label ~= "" and row.kind ~= "journal"
      and row.kind ~= incidents.LABELS["different commits"] -- see `difference`
      and not (row.kind == incidents.LABELS["data race"] and verdict.kind == "data race")
    local is_cause = row.about == "nodes" and row.severity == "error"
      or row.kind == incidents.LABELS["ignored node"]
    if is_warning or is_cause or row.kind == "excerpt" then
      table.insert(attempt.notes, verdicts.sentence(row))
    end
    if is_warning and lists.contains(HINTS, row.kind) then
      table.insert(attempt.hints, attempt.notes[#attempt.notes])
    elseif is_warning and not row.brief then
      table.insert(attempt.warnings, attempt.notes[#attempt.notes])
    end
  end
  for _, note in ipairs(run.favours) do
    table.insert(attempt.hints, "Note: " .. note)
  end
  local evidence = run.interrupted and {} or first_evidence(verdicts.of(run, decision))
  lists.append(attempt.notes, evidence)
  for _, row in ipairs(verdict.rows) do
    if row.kind == "dead tasks" or row.kind == "pending" or row.kind == "not waited" then
      table.insert(attempt.notes, verdicts.sentence(row))
    end
  end
  attempt.doubt, attempt.evidence = headline.reservation(run, decision), evidence[1]
  if verdict.kind == "different commits" then
    attempt.evidence = "First: " .. decision.cause.evidence.incident.text
  end
  if attempt.doubt and finding.first({ decision.cause }, "diverged") then
    attempt.doubt = AFTER_QUIET:format(timing.QUIET) .. attempt.doubt
  end
  attempt.has_idle_fault =
    lists.filter(verdict.faults, function(of) return of.windows == 0 end)[1] ~= nil
end

-- With more messages between nodes, a run fails each challenge that has its conditions.
---@param opts sim.Description
---@return number
local function allowed_messages(opts)
  local limits = (challenges.find(opts.workload, opts) or {}).limits
  if not (limits and challenges.is_plain(opts)) then
    return math.huge
  end
  local per_operation = lists.map(limits, function(limit) return limit.servers end)
  return math.max(table.unpack(per_operation)) * MARGIN * opts.rate * opts.time_limit
end

-- Only on_start interrupts a run; after ^C or the deadline nobody takes the outcome.
---@param run sim.Run
---@return sim.Decision
local function decision_of(run)
  local sent = run.counts.servers.sent
  if not (run.interrupted and sent > allowed_messages(run.opts)) then
    return decide(run.findings, policy.of(run, "challenge"))
  end
  local summary = ("%s messages between nodes in the first %.1f s, which is more than the "
    .. "challenge allows for the whole run"):format(format.whole(sent), run.duration_us / 1e6)
  return decide({ finding.new("over the limits", { evidence = { summary = summary } }) },
    policy.of(run, "challenge", "hopeless"))
end

---@param decision sim.Decision
---@return sim.Validity
local function passes(decision)
  if decision.valid == true then
    return not finding.first(decision.findings, "over the limits")
  end
  return decision.valid
end

-- Says why a run gets no verdict. If real time was our choice, the time-outs and latencies of an
-- overloaded machine prove nothing.
---@param run sim.Run
---@param decision sim.Decision
---@param has_fallen_back boolean?
---@return string?
local function why_given_up(run, decision, has_fallen_back)
  if run.interrupted and decision.valid ~= false then
    return is_slow and SLOW or STORMY
  end
  local has_crashed = lists.find(run.findings, function(found) return found.class == "crash" end)
  return has_fallen_back and overload.is_shown(machine_load) and passes(decision) == false
    and not has_crashed and OVERLOADED or nil
end

-- Whether only the reads of --converge prove a defect.
---@param found sim.Finding?
---@return boolean
local function is_proven_after_run(found)
  local defect = found and found.evidence.defect
  return lists.find(defect and defect.evidence or {}, function(row)
    return row.case and row.case["after-run"]
  end) ~= nil
end

-- The run that leads with the same finding. Under `test`, nodes that differ would come first.
-- A node may also fail while the nodes are compared.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.Description
local function repeat_of(run, decision)
  local symptom = finding.symptom(decision.cause)
  local compares = finding.fatal(run.findings)
    or finding.first({ symptom }, "diverged", "different commits") or is_proven_after_run(symptom)
    or decision.valid == true and symptom and symptom.evidence.incident
      and not finding.first(run.findings, "diverged")
  local changes = { converge = compares and run.opts.converge or false }
  if run.interrupted and decision.valid == false then
    changes["time-limit"] = math.min(run.opts.time_limit, run.duration_us // 1000000 + 1)
  end
  return description.vary(run.opts, changes)
end

---@param run sim.Run
---@param has_fallen_back boolean?
---@return sim.Attempt
local function attempt_of(run, has_fallen_back)
  local decision = decision_of(run)
  local findings, given_up = decision.findings, why_given_up(run, decision, has_fallen_back)
  local again, counts = repeat_of(run, decision), doubts.count_served(run)
  local attempt = { seed = run.opts.seed, figures = keys.figures(run, decision),
    operations = counts.operations, ok = counts.ok, served = counts.served,
    messages = run.results.net.all["msg-count"],
    notes = json.array(), warnings = json.array(), hints = json.array(),
    command = results.command(run, again, decision), arguments = printer.words(again),
    step = next_step.kind(run, decision), passes = given_up and "unknown" or passes(decision),
    is_cut_short = run.interrupted and decision.valid == false or nil,
    verdict = given_up and verdicts.given_up("cannot judge", given_up)
      or verdicts.plain(verdicts.of(run, decision)) }
  local exit = finding.first(run.findings, "exited")
  attempt.exit_place = exit and (((exit.evidence.problem or {}).crash or ""):match("^.-:%d+") or "")
  if run.contents and not finding.first(findings, "cannot judge") then
    if run.opts.node_count > 1 then
      attempt.agree = not finding.first(findings, "diverged", "different commits")
    end
    attempt.has_diverged = finding.first(findings, "diverged") ~= nil
    local apart = finding.first(finding.unexplained(findings), "diverged", "different commits")
    local is_news = apart ~= decision.cause and not lists.find(findings, finding.refutes_history)
    if apart and is_news then
      attempt.difference = (apart.code == "diverged" and AFTER_QUIET:format(timing.QUIET) or "")
        .. headline.phrase(apart, run)
    end
  end
  collect_notes(run, decision, attempt)
  local missed = finding.first(findings, "over the limits")
  if missed then
    attempt.shortfall, attempt.brief_shortfall = words.limits(missed), words.brief_limits(missed)
    attempt.step = decision.valid == true and "report" or attempt.step -- the limit fails it
  end
  if attempt.passes ~= true then
    attempt.explanation = given_up and { source = {}, blocks = {} } or explanation.of(run, decision)
  end
  local wide = decision.valid ~= true and lists.find(run.findings, function(found)
    return found.evidence.excuses == "run" or found.evidence.excuses == "all"
  end)
  attempt.limit = attempt.verdict.limit or wide and headline.phrase(wide, run) or nil
  attempt.has_defects = finding.first(findings, "broken fact", "script error", "defect") ~= nil
  attempt.is_enough = not run.workers[1] or attempt.is_cut_short
    or decision.valid == false and finding.first(findings, "endless retries", "late") ~= nil
  attempt.is_judged = not finding.first(run.findings, "no success", "checker failed", "undecided",
    "too little")
  return attempt
end

---@param run sim.Run
---@param has_fallen_back boolean? the run is in real time, which the user did not ask for
---@return sim.Attempt
local function summarize(run, has_fallen_back)
  run = follow_up.of(run)
  local attempt = attempt_of(run, has_fallen_back)
  for _, limits in ipairs((challenges.find(run.workload, run.opts) or {}).limits or {}) do
    local held = results.for_challenge(run, limits.name)
    if finding.first(held.findings, "over the limits") then
      attempt.missing = attempt.missing or {}
      attempt.missing[limits.name] = attempt_of(held, has_fallen_back)
    end
  end
  return attempt
end

-- It counts events, so it is the same on a busy machine.
---@param run sim.Driver with all its nodes
---@param messages integer so far
---@return number
local function work_of(run, messages)
  local opts, events = run.opts, messages
  for _, id in ipairs(not opts.engine.is_script and opts.nodes or {}) do
    events = events + run.world:activity(id).turns
  end
  return events * opts.engine.cost
end

-- Virtual time waits for each message, so an endless storm could take hours there. This interrupts
-- such a run of a process, which real time can judge in its usual seconds, and any run that is
-- too much work for another reason. It also keeps the messages that explain a lost value.
---@param world table
---@param opts sim.Description
---@param get_run fun(): sim.Driver?
local function on_start(world, opts, get_run)
  local hopeless = HOPELESS * allowed_messages(opts)
  local function look()
    local counts = world:counts()
    local usual = ON_LINK * opts.node_count ^ 2 * opts.rate * world:now_us() / 1e6
    local messages = counts.servers.sent + counts.clients.sent
    local run = get_run()
    is_slow = run and run.has_begun and work_of(run, messages) > MAX_WORK
    if is_slow or run and not run.counts and counts.servers.sent > hopeless
      or opts.engine.is_process and messages > math.max(STORM, usual) then
      machine.deadline(machine.now())
    else
      world:after(TICK, look)
    end
  end
  local function sample()
    overload.sample(machine_load)
    world:after(SAMPLING, sample)
  end
  machine_load = overload.new()
  if opts.engine.is_virtual then
    look()
  else
    sample()
  end
  if workloads.get(opts.workload).spreads then
    world:journal() -- turns it on
  end
end

---@type sim.Task
return { summarize = summarize, on_start = on_start }
