--- Turns the evidence of a run into causes. Each module of this folder names a cause only if the
--- run proves it, and otherwise reports only what was observed:
---
---   replies    why a node did not answer, and who ended a run early
---   losses     why a value was lost; `value_messages`: which messages had it;
---              `loss_timeline`: the same in words
---   silence    which nodes have stopped answering
---   ignored    which nodes the world has stopped reading
---   ending     whether the run reached its end, and which nodes were checked then
---   our_limits whether a limit of the simulator or the machine is to blame; `missing_parts`:
---              whether the machine lacks what a program needs
---   facts      which statements of the nodes broke
---   fidelity   whether the run is about the user's script, as real nodes run it
---   disconnected   whether the script's graph has separate parts
---   script_errors  where scripts raised errors, and on how many nodes
---   floats     why a script has sent 5.0 for 5
---   misreads   which fields were nil, beside one of nearly that name
---   refusals   which messages had no handler, or lacked a field
---   reloads    when the simulator has tried a Raft script's `save` and `load`
---   shortfall  whether the run did less than its options asked for
---   lineage    which messages of the `journal` led to an event; `repeats`: which go on and on
---   reach      whether Maelstrom could produce the run
---   steps      what scripts did, line by line; `dead_tasks`: where their tasks have died
---   pending    their timers and waiting tasks
---   unanswered which of their handlers never reply; `mute_nodes`: at which nodes
---   late_replies   which of their calls time out before the reply arrives
---   ignored_cas    which of their handlers acknowledge a write after a failed cas
---   undisturbed    whether no fault was in effect at some time
---   storms     which messages a storm consists of
---   witness    which operations prove a case
---   words      what a workload says of its result, in `rows`

local c_modules = require "sim.options.c_modules"
local crashes = require "sim.program.crashes"
local dead_tasks = require "sim.diagnosis.dead_tasks"
local explain_floats = require "sim.diagnosis.floats"
local facts = require "sim.diagnosis.facts"
local fidelity = require "sim.diagnosis.fidelity"
local find_disconnected_graph = require "sim.diagnosis.disconnected"
local format = require "sim.base.format"
local ignored = require "sim.diagnosis.ignored"
local ignored_cas = require "sim.diagnosis.ignored_cas"
local incidents = require "sim.record.incidents"
local late_replies = require "sim.diagnosis.late_replies"
local lists = require "sim.base.lists"
local misreads = require "sim.diagnosis.misreads"
local mute_nodes = require "sim.diagnosis.mute_nodes"
local our_limits = require "sim.diagnosis.our_limits"
local refusals = require "sim.diagnosis.refusals"
local reloads = require "sim.diagnosis.reloads"
local replies = require "sim.diagnosis.replies"
local script_errors = require "sim.diagnosis.script_errors"
local shortfall = require "sim.diagnosis.shortfall"
local storms = require "sim.diagnosis.storms"
local unanswered = require "sim.diagnosis.unanswered"
local warnings = require "sim.base.warnings"

local diagnosis = {}

-- A run is a message storm if its nodes sent each other more than STORM messages in total, and also
-- more than STORM_ON_LINK messages per operation and ordered pair of nodes.
local STORM, STORM_ON_LINK = 50000, 20

local OWN_WARNING = "hearsay: warning " -- precedes the text of a warning in a node's log

local EARLY = "it sent a message to %s before that node got its init. Here the message waits. "
  .. "Maelstrom may deliver it first, and aborts if the answer has no src. Wait for the first "
  .. "message of a client"

-- Warns if a program sends a message to a peer that has not received its `init` yet, because
-- Maelstrom may then abort. Lua scripts are exempt, since their runtime holds back messages that
-- arrive before `init`. A node that the world has already warned about gets no second warning.
---@param run sim.Run
local function warn_of_early_messages(run)
  local words = run.opts.program.words
  if run.policy ~= "maelstrom" or run.opts.engine.is_script or run.opts.live
    or words[#words]:find("%.lua$") then
    return
  end
  for _, id in ipairs(run.opts.nodes) do
    local to = run.world:output(id).early_to
    local has_warned = select(4, run.world:warning(id))
    if to and not has_warned then
      warnings.add(run.warnings, "before init", id, nil, EARLY:format(to))
    end
  end
end

---@param run sim.Run
---@param id string
---@param log string
local function collect_race(run, id, log)
  local accesses = not run.opts.engine.is_script and require("sim.program.races").first(log)
  if accesses then
    local a, b = accesses[1], accesses[2]
    incidents.add(run, { kind = "data race", node = id,
      summary = format.clean(("a %s at %s races with a %s at %s"):format(a.verb, a.place, b.verb,
        b.place)),
      text = "Go's race detector has reported it; that needs GOFLAGS=-race",
      excerpt = lists.map(accesses, function(access)
        return access.source and access.place .. " | " .. access.source
      end) })
  end
end

-- Records the errors in a node's log. An error that was handled only gets a remark, and so does any
-- error of a real server. If we cannot tell whether a program has handled it, it leaves a doubt.
---@param run sim.Run
---@param id string
---@param first string
---@param count integer
local function collect_errors(run, id, first, count)
  local is_server = run.opts.engine.server ~= nil
  if not is_server and (run.problems[1] or script_errors.is_proven(run, id)) then
    script_errors.add(run, id, first, count)
  elseif is_server or run.layout:engine_of(id).is_script then
    warnings.add(run.warnings, "logged errors", id, nil, first, count)
  else
    incidents.add(run, { kind = "traceback", node = id, text = first, count = count,
      summary = id .. " logged an error, which it may have handled",
      excerpt = crashes.excerpt(run.world:unexcused_log(id)) })
  end
end

-- Adds the warnings and incidents that come from the nodes' logs and the world's records. Examples
-- are errors in a log, a message storm that did not end the run, and a full journal.
---@param run sim.Run
local function collect_warnings(run)
  local list, world, start_us = run.warnings, run.world, run.start_us
  ignored.collect(run)
  for _, id in ipairs(run.opts.nodes) do
    local text, time_us, is_ignored, is_early = world:warning(id)
    if text and not is_ignored and (run.policy == "maelstrom" or not is_early) then
      warnings.add(list, "warnings", id, time_us - start_us, text)
    end
  end
  for _, id in ipairs(run.opts.nodes) do
    local log = world:log(id)
    local count, first = crashes.find(world:unexcused_log(id))
    if first then
      collect_errors(run, id, first, count)
    end
    collect_race(run, id, log)
    local own = log:find(OWN_WARNING, 1, true) and log:match(OWN_WARNING .. "([^\r\n]+)")
    if own then
      warnings.add(list, "node warnings", id, nil, own)
      local warning = assert(warnings.find(list, "node warnings"))
      warning["same-count"] = (warning["same-count"] or 0)
        + (format.clean(own) == warning.text and 1 or 0)
    end
  end
  local sent, links = run.counts.servers.sent, (#run.opts.nodes) ^ 2
  local is_storm = sent > math.max(STORM, STORM_ON_LINK * links * #run.history)
  if not run.problems[1] and is_storm and not run.opts.engine.server then
    warnings.add(list, "message storm", "the cluster", nil, "the nodes sent " .. format.whole(sent)
      .. " messages for " .. format.count(#run.history, "operation") .. ". " .. storms.explain(run))
  end
  local circling = not run.problems[1] and storms.circling(run)
  if circling and not is_storm then
    warnings.add(list, "message storm", "the cluster", nil, circling)
  end
  local full_us = world:counts().journal_full_us
  if full_us then
    warnings.add(list, "journal", "messages.jsonl", full_us - start_us,
      "this message log is full, so the report cannot show later messages. The totals still "
        .. "include them")
  end
end

-- Warns if a script error may come from a C module that is not available. This is checked after the
-- run, since a handler may require a module long after the script has loaded.
---@param run sim.Run
local function warn_of_c_modules(run)
  local errors, _, missing = incidents.first(run, "script error"), run.world:modules()
  if errors and missing[1] then
    local reason, command = c_modules(missing, run.opts)
    if reason then
      warnings.add(run.warnings, "sandbox", errors.node, nil, reason .. " " .. command)
    end
  end
end

-- A real node with a disk does not start if it gossips a replica that it does not keep. A strict
-- run fails for that too; any other run only gets a note (sim.run.leniencies).
---@param run sim.Driver
local function find_unstored_replica(run)
  local found = run.opts.strict and run.world:declarations("replica in memory")[1]
  if found then
    incidents.add(run, { kind = "unstored replica", node = found.node,
      summary = format.clean("a real node would not start, since a restart would lose the replica "
        .. "at " .. found.place),
      text = "store it with durable.keep. If it may be lost, give gossip.start the option "
        .. "durable = false" })
  end
end

--- Adds problems, incidents and warnings to a run that has ended, while its world is still open.
---@param run sim.Driver
---@param message string? the error that ended the run early
function diagnosis.conclude(run, message)
  local ending = select(3, run.world:ending())
  local code = ending.code
  if message and not run.interrupted and code ~= "broken fact" then
    local node, text = replies.of_end(run, storms.amend(run, message))
    run.problems[1] = { node = node, time = run:time_us() * 1000, text = format.clean(text),
      code = code, is_clean = ending.is_clean }
    replies.add_headline(run, run.problems[1], message)
  end
  if run.interrupted then
    warnings.add(run.warnings, "interrupted", "the cluster", nil, storms.progress(run))
  end
  fidelity.collect(run)
  find_disconnected_graph(run)
  find_unstored_replica(run)
  collect_warnings(run)
  warn_of_early_messages(run)
  warn_of_c_modules(run)
  facts.collect(run)
  run.reloads = reloads.read(run.world)
  run.dead_tasks = dead_tasks.read(run)
  run.unanswered = unanswered.read(run)
  run.mute_nodes = mute_nodes.read(run)
  run.late_replies = late_replies.read(run)
  run.ignored_cas = ignored_cas.read(run)
  run.has_no_handlers = refusals.has_no_handlers(run) or nil
  refusals.collect(run)
  misreads.collect(run)
  explain_floats(run)
  our_limits.collect(run)
  shortfall.collect(run)
end

return diagnosis
