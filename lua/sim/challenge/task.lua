-- Defines what a worker thread does with each run of `challenge`. It stops hopeless runs early, and
-- reduces each finished run to the plain data that a grade needs.

local accounts = require "sim.show.account"
local challenges = require "sim.options.challenges"
local decide = require "sim.verdict.decide"
local description = require "sim.options.description"
local doubts = require "sim.challenge.doubts"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local headline = require "sim.show.account.headline"
local items_of = require "sim.show.account.items"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local overload = require "sim.challenge.overload"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local results = require "sim.run.results"
local storms = require "sim.diagnosis.storms"
local workloads = require "sim.workloads"

-- A run whose nodes are processes is abandoned as a message storm if it has sent more than STORM
-- messages in all, and also more than ON_LINK messages per link and operation.
local STORM, ON_LINK = 100000, 40
-- A run that has sent more messages than its challenge allows is stopped once they weigh this many
-- times as much. A lighter run is cheap to finish, and then shows all its figures.
local HOPELESS = 10
local UNIT_BYTES = 128 -- this many bytes weigh as much as a message, as in core/sim/observers
-- A run in which no operation has succeeded is stopped once this many requests of its nodes have
-- timed out. It might still recover, so it stays unjudged.
local FUTILE = 50000
-- A challenge limits the messages per operation. To bound the messages of a whole run, we assume
-- this many times the planned operations, to allow for random variation and the final reads.
local MARGIN = 1.2
-- A figure varies from seed to seed, so other seeds may meet a limit that it exceeds by less than
-- this factor.
local NEAR = 1.25
local TICK = 0.05 -- simulated seconds between two checks of the bounds on messages and work
local SAMPLING = 0.25 -- seconds between two samples of this machine's load
-- A run in virtual time is stopped once its work exceeds this, which takes a few minutes. One unit
-- of work is the cost of simulating one message of a Lua script.
local MAX_WORK = 24e6
local SLOW = "The run has too many messages and timers for virtual time"
local STORMY = "The nodes flood the network, which would take too long in virtual time"
local CIRCLING = ("No operation had succeeded when %s requests between the nodes had timed out, "
  .. "so the run was stopped. The usual cause is a request that nodes forward to each other in a "
  .. "circle"):format(format.whole(FUTILE))
local OVERLOADED = "It failed in real time, but this machine was overloaded. Try again when it "
  .. "is idle, or with --virtual-time"

---@class sim.Attempt: sim.Served one run of a challenge
---@field seed integer
---@field account sim.Account the result by the rules of the command `challenge`
---@field passes sim.Validity whether the run is valid, and within the limits of its challenge
---@field missing table<string, sim.Attempt>? this run as judged by each challenge whose limits it
---   misses, by name. There may be several, since 3d and 3e share a run
---@field limit string? a simulator limit that may be the reason why the run did not pass
---@field figures table the run's messages per operation, its latencies and so on
---@field messages integer
---@field bytes integer the size of those messages
---@field is_judged boolean whether each kind of operation worked, and the checker had enough data
---@field agree boolean? whether the nodes end with the same data; nil if they were not compared
---@field has_diverged boolean? true if the nodes' data differ, and not merely their committed
---   offsets
---@field exit_place string? if a node has exited: "file:line" of its error, or "" without one
---@field why_no_node string? the reason why the program is no node at all, if the run shows that
---@field has_printed boolean whether a node wrote to its log
---@field is_enough boolean true if more seeds would tell the user nothing new, because the run has
---   clearly failed, or its nodes did not even start
---@field is_cut_short boolean? true if the run was stopped early and fails, as when it sends far
---   too many messages. Its figures are then incomplete
---@field command string the command that repeats the run
---@field words string[] the same command in words, each quoted for a shell
---@field arguments string[] the arguments of `test` that repeat the run

local why_stopped ---@type string? why on_start has stopped this thread's latest run
local machine_load = overload.new() -- samples of the load during this thread's latest run

-- Returns the number of messages between nodes above which a run is sure to miss the limits. If
-- challenges share the run, as 3d and 3e do, this uses the loosest limit. Returns infinity if no
-- challenge's limits apply.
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

-- Decides a run's verdict by the rules of `challenge`. An interrupted run must have been stopped by
-- on_start, for example for sending too many messages. Runs that Ctrl-C or the deadline interrupted
-- do not matter here, since their outcomes are discarded.
---@param run sim.Run
---@return sim.Decision
local function decision_of(run)
  local sent = run.counts.servers.sent
  if not (run.interrupted and sent > allowed_messages(run.opts)) then
    return decide(run.findings, policy.of(run, "compared"))
  end
  local summary = ("%s messages between nodes in the first %.1f s, which is more than the "
    .. "challenge allows for the whole run"):format(format.whole(sent), run.duration_us / 1e6)
  return decide({ finding.new("over the limits", { evidence = { summary = summary } }) },
    policy.of(run, "hopeless"))
end

-- Returns why a run cannot be judged, or nil. One reason is that on_start stopped it before it had
-- failed. The other is that we switched to real time and it failed on an overloaded machine, where
-- time-outs and latencies prove nothing.
---@param run sim.Run
---@param decision sim.Decision
---@param has_fallen_back boolean?
---@return string?
local function why_given_up(run, decision, has_fallen_back)
  if run.interrupted and decision.valid ~= false then
    return why_stopped or STORMY
  end
  local has_crashed = lists.find(run.findings, function(found) return found.class == "crash" end)
  return has_fallen_back and overload.is_shown(machine_load) and decision.valid == false
    and not has_crashed and OVERLOADED or nil
end

-- Whether the evidence for a bug comes from the reads that --converge makes after the run.
---@param found sim.Finding?
---@return boolean
local function is_proven_after_run(found)
  local defect = found and found.evidence.defect
  return lists.find(defect and defect.evidence or {}, function(row)
    return row.case and row.case["after-run"]
  end) ~= nil
end

-- Returns the options for the `test` command that reproduces a run's verdict. It usually drops
-- --converge, because `test` would otherwise report first that the nodes' data differ. It keeps
-- --converge if the verdict may depend on that final comparison, as when a node fails during it.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.Description
local function repeat_of(run, decision)
  local symptom = finding.symptom(decision.cause)
  local compares = finding.fatal(run.findings)
    or finding.has(symptom, "difference") or is_proven_after_run(symptom)
    or decision.checker_valid == true and symptom and symptom.evidence.incident
      and not finding.first(run.findings, "diverged")
  local changes = { converge = compares and run.opts.converge or false }
  if run.interrupted and decision.valid == false then
    changes["time-limit"] = math.min(run.opts.time_limit, run.duration_us // 1000000 + 1)
  end
  return description.vary(run.opts, changes)
end

-- Returns whether any node has sent a message to a client. Each node first gets one `init`, so any
-- further message from or to a client shows that.
---@param run sim.Run
---@return boolean
local function has_answered(run)
  return run.counts.clients.sent > #run.opts.nodes
end

-- Returns why a program is no node at all, or nil. A program with an error may be a broken node.
---@param run sim.Run
---@return string?
local function why_no_node(run)
  if has_answered(run) then
    return run.has_no_handlers and not finding.first(run.findings, "script error")
      and "it handles no messages" or nil
  end
  local exit = finding.first(run.findings, "exited")
  return exit and (exit.evidence.problem or {}).is_clean and "it ends at once without an error"
    or nil
end

-- Returns whether a run fails only because it narrowly misses the limits of its challenge.
---@param run sim.Run
---@param decision sim.Decision
---@return boolean
local function is_near_miss(run, decision)
  local missed = decision.cause and decision.cause.evidence.missed
  return missed ~= nil and not lists.find(missed, function(row)
    return run.details.figures[row.key] >= NEAR * challenges.tasks[run.challenge].limits[row.key]
  end)
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.Account
local function account_of(run, decision)
  return accounts.plain(accounts.with(accounts.of(run, decision),
    lists.map(run.leniencies, function(note) return items_of.new("leniency", "Note", note) end)))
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
    messages = run.results.net.all["msg-count"], bytes = run.sent_bytes,
    command = results.command(run, again, decision), arguments = printer.words(again),
    words = results.command_words(run, again, decision),
    passes = given_up and "unknown" or decision.valid,
    is_cut_short = run.interrupted and decision.valid == false or nil,
    account = given_up and accounts.given_up("cannot judge", given_up)
      or account_of(run, decision) }
  local exit = finding.first(run.findings, "exited")
  attempt.exit_place = exit and (((exit.evidence.problem or {}).crash or ""):match("^.-:%d+") or "")
  attempt.why_no_node = why_no_node(run)
  attempt.has_printed = lists.find(run.opts.nodes, function(id)
    return run.logs[id] ~= ""
  end) ~= nil
  if run.contents and not finding.first(findings, "cannot judge") then
    if run.opts.node_count > 1 then
      attempt.agree = not finding.with(findings, "difference")
    end
    attempt.has_diverged = finding.first(findings, "diverged") ~= nil
  end
  local wide = decision.valid ~= true and lists.find(run.findings, function(found)
    return found.evidence.excuses == "run" or found.evidence.excuses == "all"
  end)
  attempt.limit = attempt.account.limit or wide and headline.phrase(wide, run) or nil
  attempt.is_enough = not run.workers[1] or given_up == CIRCLING
    or attempt.passes == false and not is_near_miss(run, decision)
  attempt.is_judged = not (finding.first(run.findings, "no success")
    or finding.with(run.findings, "gives no verdict"))
  return attempt
end

---@param run sim.Run
---@param has_fallen_back boolean? true if we switched to real time because of a simulator limit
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

-- Estimates the work that a run has taken so far. It counts events and not seconds, so the result
-- is the same on a busy machine.
---@param run sim.Driver a run whose nodes have all been added
---@param messages integer the number of messages sent so far
---@return number
local function work_of(run, messages)
  local opts, events = run.opts, messages
  for _, id in ipairs(not opts.engine.is_script and opts.nodes or {}) do
    events = events + run.world:activity(id).turns
  end
  return events * opts.engine.cost
end

-- Whether the nodes' requests keep timing out, and no client has had a successful answer.
---@param run sim.Driver a run whose load has begun
---@return boolean
local function is_futile(run)
  return not lists.find(run.history, function(op)
    local is_local = run.rules.operations[op.f].is_local
    return op.outcome == "ok" and not (is_local and is_local(op))
  end) and storms.timed_out_requests(run) >= FUTILE
end

-- Returns why a run in virtual time must be stopped, or nil.
---@param run sim.Driver
---@param counts table the result of `world:counts`
---@param allowed number the result of allowed_messages
---@return string?
local function why_stop(run, counts, allowed)
  local sent = counts.servers.sent
  if run.has_begun and work_of(run, sent + counts.clients.sent) > MAX_WORK then
    return SLOW
  elseif run.counts then -- the history is complete
    return nil
  elseif sent > allowed and sent + counts.bytes / UNIT_BYTES > HOPELESS * allowed then
    return STORMY
  end
  return run.has_begun and sent >= FUTILE and is_futile(run) and CIRCLING or nil
end

-- Sets up the periodic checks of a run. In virtual time every message must be simulated, so an
-- endless message storm could take hours. The checks therefore stop a run that is far over its
-- message limit or exceeds MAX_WORK. They also stop a storm between processes, which real time can
-- judge in seconds.
--
-- In real time, the checks sample the machine's load instead. For workloads such as broadcast, this
-- also turns on the journal of messages, which is needed to explain a lost value.
---@param world table
---@param opts sim.Description
---@param get_run fun(): sim.Driver?
local function on_start(world, opts, get_run)
  local allowed = allowed_messages(opts)
  local function look()
    local counts = world:counts()
    local usual = ON_LINK * opts.node_count ^ 2 * opts.rate * world:now_us() / 1e6
    local messages = counts.servers.sent + counts.clients.sent
    local run = get_run()
    why_stopped = run and why_stop(run, counts, allowed)
    if why_stopped or opts.engine.is_process and messages > math.max(STORM, usual) then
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
