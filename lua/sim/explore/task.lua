--- The task that each thread of a search runs (see sim.batch.worker). It generates the run for a
--- seed, and turns the finished run into an outcome.

local accounts = require "sim.show.account"
local blind_spots = require "sim.workloads.blind_spots"
local cells = require "sim.verdict.cells"
local schedule = require "sim.explore.schedule"
local decide = require "sim.verdict.decide"
local draw = require "sim.explore.draw"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local headline = require "sim.show.account.headline"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local repetition = require "sim.run.repetition"
local runs = require "sim.run"
local scales = require "sim.calibration.scales"
local timeline = require "sim.record.timeline"
local unused = require "sim.options.unused"
local verdicts = require "sim.show.verdict"
local warnings = require "sim.base.warnings"
local workloads = require "sim.workloads"

---@class sim.Outcome
---@field verdict sim.Verdict the verdict by the rules of a search, which may differ from that of
---   `test`
---@field account sim.Account? the same verdict with all its evidence; set only for an invalid run
---@field words string[]? `command` in words; set only for an invalid run
---@field workload string? nil if the run was stopped for taking too long
---@field doubt string? why the run's mark is "!"
---@field outage integer? the longest time for which nodes were down or cut off, in seconds
---@field aftermath sim.Aftermath?
---@field suspects sim.Suspect[]? the faults that may have caused an invalid run
---@field unplanned sim.Omission? set if the run had a slow timer that the search does not test
---@field checker_error string? an error that the checker raised, which ends the search
---@field parting sim.Parting? the first difference between an invalid run of a native program and
---   its repeat
---@field may_not_repeat boolean? the run is invalid, and it ran in real time or was not repeated
---@field provenance sim.Provenance? set only for an invalid run
---@field command string?
---@field is_invalid_in_test true? set if running `command` reports INVALID, whatever verdict the
---   search gives
---@field fingerprint string?
---@field nodes integer?
---@field operations integer
---@field messages integer
---@field sometimes table<string, boolean>? whether each situation of node.sometimes happened
---@field goes_on boolean? the run had a single node, so a failure does not end the search
---@field mistakes sim.Mistake[]? the warnings about a custom workload or custom faults
---@field reached sim.Reached? what the requests of a generated workload have reached
---@field has_no_checker boolean? the workload has no checker
---@field has_compared_replicas boolean? the run has compared the library's replicas
---@field is_slow boolean? the run took too long and was stopped, see sim.batch.sweep

--- A warning about a mistake in one of the user's files, such as a custom workload. `test` shows
--- the same warning.
---@class sim.Mistake
---@field kind string the kind of the warning
---@field source string the path of the workload or fault, or the id of the node that the warning is
---   about
---@field text string

local search ---@type sim.Plan? the plan of this thread's search
local strategy ---@type sim.Strategy? the strategy of the current seed

-- The kinds of doubt for which this thread has repeated a run without its faults. Once is enough,
-- because a thread gets its seeds in order, and a search prints only the first doubt of each kind.
local has_reviewed = {} ---@type table<string, boolean> by kind

---@param opts sim.Description
---@param seed integer
---@param plan sim.Plan
---@return sim.Description
local function vary(opts, seed, plan)
  search, strategy = plan, schedule.assignment(plan, seed).strategy
  return draw(opts, seed, plan)
end

-- Collects the size of a run, and the facts that can be read only while its world is open. `review`
-- adds the verdict later.
---@param run sim.Run
---@return table
local function summarize(run)
  local outcome = { fingerprint = run.fingerprint, operations = #run.history, sometimes = {},
    messages = run.results.net.all["msg-count"], nodes = #run.opts.nodes,
    workload = run.workload, has_no_checker = not workloads.has_checker(run.workload) or nil,
    has_compared_replicas = run.has_compared_replicas, reached = blind_spots.of(run, run.rules) }
  local effective = timeline.effective(run)
  outcome.outage = math.floor(timeline.longest(lists.filter(effective, function(window)
    return window.cut or window.silenced
  end)) + 0.5)
  outcome.goes_on = #run.opts.nodes == 1 and search and search.node_counts[2] ~= nil or nil
  if search and search.traits.is_virtual then
    outcome.unplanned = scales.unplanned(search.traits.scales, run)
  end
  for _, statement in ipairs(run.world:facts("sometimes")) do
    outcome.sometimes[format.clean(statement.subject)] = statement.has_held
  end
  local mistakes = lists.map(warnings.MISTAKES, function(kind)
    local warning = warnings.find(run.warnings, kind)
    return warning and { kind = kind, source = warning.node, text = warning.text }
  end)
  outcome.mistakes = mistakes[1] and mistakes
  return outcome
end

-- Describes a condition that the search chose and that may explain slow replies, such as "a latency
-- of 50 ms" or "7 nodes". Returns nil if there is none.
---@param run sim.Run
---@param plan sim.Plan
---@return string?
local function added_to(run, plan)
  if not plan.fixed.latency and run.opts.latency > 0 then
    return ("a latency of %g ms"):format(run.opts.latency)
  elseif plan.node_counts[2] and #run.opts.nodes > plans.USUAL_NODES then
    return format.count(#run.opts.nodes, "node")
  elseif not (plan.is_challenge or plan.fixed.rate or plan.fixed.latency or plan.traits.failing)
  then
    return format.count(#run.history, "operation")
  end
  return nil
end

-- Whether a run whose nodes recovered late has missed a deadline that the user or a challenge has
-- set, such as --recovery.
---@param run sim.Run
---@param plan sim.Plan
---@return any
local function misses_deadline(run, plan)
  local needed = run.wait and run.wait.options or {}
  return plan.fixed.recovery or plan.fixed["quiet-time"] and needed["quiet-time"]
    or plan.is_challenge and finding.first(run.findings, "stuck")
end

---@param run sim.Run
---@return sim.Decision
local function decision_of(run)
  local amendments = { "search" }
  if search then
    lists.append(amendments, { added_to(run, search) and "slowed" or nil })
    lists.append(amendments, { misses_deadline(run, search) and "deadline" or nil })
    lists.append(amendments, plans.amendments(search, run.opts))
  end
  return decide(run.findings, policy.of(run, table.unpack(amendments)))
end

-- Returns the run to judge. If the nodes may only have needed more time, sim.run.follow_up repeats
-- the run with a longer wait. That repeat is returned if the search allows such a wait.
---@param run sim.Run
---@return sim.Run
local function followed_up(run)
  local known = search and search.traits.scales
  local followed, extended = follow_up.of(run, search and known and {
    timers = known.timers, patience = known.patience,
    is_long = strategy and strategy.may_be_late and run.faults[1] ~= nil,
    has_recovery = search.fixed.recovery, has_quiet_time = search.fixed["quiet-time"] })
  return extended or followed
end

-- Repeats a run without its faults. Returns the repeat if it has the same mark and the same kind of
-- finding as its cause.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.Run?
local function same_without_faults(run, decision)
  local fault_free = runs.again(run, { without_faults = true })
  local other = fault_free and decision_of(fault_free)
  return other and other.mark == decision.mark and other.cause.code == decision.cause.code
    and fault_free or nil
end

-- A search sets --topology and --key-count for every workload. The printed command leaves out the
-- options that the workload does not read, since `test` would warn about them.
---@param run sim.Run
---@return string[]
local function words_of(run)
  return printer.shell_words(search and unused.without_unread(run.opts, run.workload, search.fixed)
    or run.opts)
end

---@param run sim.Run
---@return string
local function command_of(run)
  return table.concat(words_of(run), " ")
end

---@param run sim.Run
---@param summary table
---@return sim.Outcome
local function outcome_of(run, summary)
  local decision = decision_of(run)
  local outcome = { verdict = verdicts.plain(verdicts.of(run, decision)) } ---@type any
  for key, field in pairs(summary) do
    outcome[key] = field
  end
  outcome.command, outcome.doubt = command_of(run), headline.reservation(run, decision)
  if decision.valid == false then
    outcome.account, outcome.words = accounts.plain(accounts.of(run, decision)), words_of(run)
  end
  outcome.is_invalid_in_test = run.decision.valid == false or nil
  local added = search and finding.first({ decision.cause }, "slow reply") and added_to(run, search)
  if outcome.doubt and added then
    outcome.doubt = ("%s. That run had %s, which the search chose"):format(outcome.doubt, added)
  elseif outcome.doubt and search and search.adds_latency and run.opts.latency > 0 then
    outcome.doubt = ("%s. That run had a latency of %g ms; the challenge has none"):format(
      outcome.doubt, run.opts.latency)
  end
  local undecided = run.rules.has_model and finding.first({ decision.cause }, "undecided")
  if undecided then -- a race makes the model's search slow, so this seed may hide one
    outcome.doubt = headline.phrase(undecided, run)
  end
  local broken = finding.first(decision.findings, "checker failed")
  outcome.checker_error = broken and headline.phrase(broken, run)
  outcome.aftermath = cells.aftermath(run)
  if decision.valid == true then
    local off = lists.append(json.array(), outcome.verdict["checks-off"])
    outcome.verdict = verdicts.with(outcome.verdict,
      { ["checks-off"] = lists.append(off, { outcome.unplanned }) })
  end
  return outcome
end

-- Checks that a failure repeats, and adds its suspected faults to the outcome. If the failure also
-- happens without faults, it blames no fault and returns true.
---@param run sim.Run
---@param decision sim.Decision
---@param outcome sim.Outcome
---@return boolean? needs_no_fault
local function examine_failure(run, decision, outcome)
  local parting, is_known = repetition.check(run)
  outcome.parting, outcome.provenance = parting, provenance.of(run)
  outcome.may_not_repeat = not (run.opts.engine.is_virtual and is_known) or nil
  outcome.suspects = cells.suspects(run)
  local is_blamed = not cells.aftermath(run).needs_no_fault
    and (run.opts.faults[1] or outcome.suspects[1])
  if is_blamed and run.opts.engine.is_virtual and same_without_faults(run, decision) then
    outcome.suspects = json.array()
    return true
  end
  return nil
end

---@param run sim.Run
---@param summary table
---@return sim.Outcome
local function review(run, summary)
  local first = decision_of(run)
  local needs_no_fault = first.valid == false and examine_failure(run, first, summary)
  local outcome = outcome_of(summary.parting and run or followed_up(run), summary)
  local aftermath, kind = assert(outcome.aftermath), outcome.verdict.kind
  aftermath.needs_no_fault = aftermath.needs_no_fault
    or outcome.verdict.mark ~= "VALID" and needs_no_fault
  if first.valid ~= false and first.cause and outcome.doubt and run.faults[1]
    and aftermath.is_degraded_anyway and not has_reviewed[kind] then
    has_reviewed[kind] = true
    local fault_free = same_without_faults(run, first)
    if fault_free then
      outcome.doubt = headline.reservation(fault_free, decision_of(fault_free))
      outcome.command = command_of(fault_free)
    end
  end
  return outcome
end

return {
  vary = vary, on_start = repetition.record, without_spread = true, summarize = summarize,
  review = review,
}
