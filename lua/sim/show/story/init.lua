--- Tells a small run as a story: its faults and operations, what the nodes claimed and logged, the
-- steps of scripts and the messages that matter, and in the end the rule that was broken.

local claim_events = require "sim.show.story.claims"
local conclusion = require "sim.show.story.conclusion"
local difference = require "sim.show.story.difference"
local fates = require "sim.show.story.fates"
local fault_events = require "sim.show.story.faults"
local faults = require "sim.nemesis.faults"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local journal = require "sim.diagnosis.journal"
local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local logs = require "sim.show.story.logs"
local messages_of = require "sim.show.story.messages"
local mixed = require "sim.show.groups"
local operation_events = require "sim.show.story.operations"
local proofs = require "sim.show.story.proofs"
local recording = require "sim.run.recording"
local records = require "sim.record"
local retries = require "sim.show.story.retries"
local roles = require "sim.server.roles"
local script = require "sim.show.story.script"
local servers = require "sim.show.story.servers"
local sockets = require "sim.show.story.sockets"
local steps = require "sim.diagnosis.steps"

---@class sim.Event
---@field time integer nanoseconds since the load began
---@field kind "fault"|"operation"|"message"|"difference"|"claim"|"log"|"broken"|"mix"|"step"
---  |"state"|"note"
---@field text string
---@field node string? where it happened
---@field arrows sim.Arrow[]? the messages of which it tells
---@field lines sim.StoryLine[]? what a script did then
---@field is-folded true? it is a message or a claim of the library, see sim.show.story.library

--- Nearly the same run, in which the rule holds.
---@class sim.Passing
---@field run sim.Run with a journal
---@field log sim.LogLine[]? of servers
---@field condition string how it differs, such as "Without the partition at 1.000 s"

local story = {}

local MAX_ANCHORS = 4 -- operations whose messages are told
-- The order of events at one time.
local RANKS = { mix = 0, fault = 1, operation = 1, claim = 2, log = 2, difference = 3,
  message = 3, broken = 4 }
local RANKS_WITH_STEPS = { mix = 0, fault = 1, operation = 2, step = 2, difference = 2, message = 2,
  claim = 3, log = 3, broken = 4 }

-- The events at which the rule broke: the statements, the problem, or the last replies to clients.
---@param run sim.Run
---@param operations sim.Operation[]
---@return sim.Anchor[]
local function anchors_of(run, operations)
  local broken, problem = run.broken, proofs.problem(run)
  if problem and problem.code == "broken fact" and broken.first then
    return lists.map({ broken.first, broken.earlier }, function(statement)
      return { node = statement.node, time_us = statement.time_us - run.start_us }
    end)
  elseif problem then
    return { { node = problem.node, time_us = problem.time // 1000 } }
  end
  local anchors = {}
  for _, op in ipairs(lists.last(lists.filter(operations, function(op)
    return op.outcome == "ok" or op.outcome == "fail"
  end), MAX_ANCHORS)) do
    table.insert(anchors, 1, { node = op.node, time_us = op.complete_us })
  end
  return anchors
end

---@param run sim.Run
---@param teller sim.MessageTeller
---@param anchors sim.Anchor[]
---@param proof sim.Witness
---@param passing sim.Passing?
local function tell_messages(run, teller, anchors, proof, passing)
  local problem, reached, end_us = proofs.problem(run), anchors, -math.huge
  local is_stuck = problem and problem.rule == "stuck"
  if is_stuck or not anchors[1] or not problem and run.rules.final then -- the end shows the failure
    reached = lists.map(run.opts.nodes, function(id)
      return { node = id, time_us = proof.end_us or proof.final_us or run.duration_us }
    end)
  end
  for _, anchor in ipairs(reached) do
    end_us = math.max(end_us, anchor.time_us)
  end
  if passing then
    teller:first_difference(passing, run)
    local last = lists.filter(run.history, function(op) return op.complete_us == end_us end)[1]
    teller:differences(reached, run,
      last and run.rules.operations[last.f].is_read and last.invoke_us or math.huge)
  end
  if is_stuck then
    teller:stuck(assert(problem).node, run.duration_us)
  else
    teller:services(proof.case.key, end_us, run)
    teller:causes(anchors, run)
  end
  fates.tell_lost(teller, run, end_us)
  fates.tell_late(teller, run, end_us)
end

---@param run sim.Run
---@param proof sim.Witness
---@return sim.Focus
local function focus_of(run, proof)
  local problem, op, fault = proofs.problem(run), run.history[1], run.faults[1]
  local proving = lists.filter(run.history, function(one) return proof.has[one] end)
  return { run = run, witness = proof.has, last = proving[#proving],
    anchors = problem and anchors_of(run, {}) or {},
    is_stuck = problem ~= nil and problem.rule == "stuck",
    from_us = op and math.min(op.invoke_us, fault and fault.from_us or math.huge) or 0,
    end_us = proof.end_us or problem and problem.time // 1000 or run.duration_us }
end

-- Events of one instant and rank come in the order of their messages and steps.
---@param events sim.Event[]
---@param ranks table<string, integer>
---@param places table<sim.Event, number>
local function sort(events, ranks, places)
  local order = {}
  for i, event in ipairs(events) do
    local arrow = event.kind ~= "fault" and event.arrows and event.arrows[1]
    order[event], places[event] = i, places[event] or arrow and arrow.id or -1
  end
  table.sort(events, function(a, b)
    if a.time ~= b.time then
      return a.time < b.time
    elseif ranks[a.kind] ~= ranks[b.kind] then
      return ranks[a.kind] < ranks[b.kind]
    elseif places[a] ~= places[b] then
      return places[a] < places[b]
    end
    return order[a] < order[b]
  end)
end

--- When a run has shown its failure.
---@param run sim.Run
---@return integer? time_us since the load began; nil if it passes, or only its end shows that
function story.failure_us(run)
  local problem, cause = proofs.problem(run), finding.symptom(run.decision.cause)
  if problem then
    return problem.time // 1000
  elseif cause and proofs.warning_kind(cause) then
    return cause.time and cause.time // 1000
  end
  return cause and proofs.witness(run, proofs.evidence(run)).end_us
end

--- Tells the story of a run that fails.
---@param run sim.Run from sim.run.recording; or else the story has no steps or no messages
---@param is_open boolean whether its world is open
---@param passing sim.Passing? to compare it with
---@param fails_without_reloads boolean? see sim.diagnosis.reloads
---@return sim.Event[] events in the order of time
function story.tell(run, is_open, passing, fails_without_reloads)
  local read, evidence, problem = journal.read(run), proofs.evidence(run), proofs.problem(run)
  local proof, events, places, is_told = proofs.witness(run, evidence), {}, {}, {}
  local end_us = proof.end_us or math.huge
  local record = is_open and steps.read(run, read) or nil
  record = record and record.list[1] and record or nil
  local function add(time_us, kind, text, node, arrows)
    local message = (kind == "message" or kind == "difference") and arrows
      and read.by_id[arrows[1].id]
    local is_summary = problem and problem.rule == "stuck" and time_us >= run.duration_us
    if record and not is_summary and (message and script.covers(record, message, run)
      or kind == "difference" and not message) then
      return nil
    end
    text = kind == "fault" and roles.in_text(text, run.opts.roles) or text
    local line = time_us .. " " .. text -- two clients may well do the same at once
    if time_us <= end_us and (kind == "operation" or kind == "step" or not is_told[line]) then
      events[#events + 1] = { time = time_us * 1000, kind = kind, text = format.clean(text),
        node = node, arrows = arrows }
      is_told[line] = true
      return events[#events]
    end
  end
  local segments = run.opts.engine.server and read
  read = segments and sockets.condense(segments) or read
  local compared = not segments and passing or nil -- of servers, only the logs are compared
  local teller = messages_of.new(read, add,
    compared and difference.find(read, journal.read(compared.run)))
  local told = { journal = read,
    between_servers = lists.filter(read.messages, function(m) return not m.is_clients end) }
  for _, sentence in ipairs(mixed.sentences(run.layout.groups)) do
    add(0, "mix", sentence)
  end
  local windows = fault_events.tell(run, told, problem and problem.time // 1000 or end_us, add)
  local operations, told_operations = operation_events.tell(run, proof, add)
  for _, window in ipairs(windows) do
    teller:struck(window, read.by_id[run.fault_origins[window.number].caught],
      faults.get(window.fault).adversary)
  end
  operation_events.tell_recovery(run, add)
  local answered_late = {}
  if not segments then
    local failed = lists.last(lists.filter(run.history, function(op) return proof.has[op] end),
      operation_events.MAX)
    lists.append(failed, lists.filter(lists.last(operations, MAX_ANCHORS), function(op)
      return not proof.has[op]
    end))
    answered_late = retries.tell(teller, failed, run)
  end
  if not run.opts.roles then -- or else their requests say more
    tell_messages(run, teller, anchors_of(run, operations), proof, compared)
  end
  for _, message in ipairs(answered_late) do
    teller:exchange(message, run)
  end
  local closing = record and script.tell({ record = record, focus = focus_of(run, proof),
    told = told_operations, add = add, places = places })
  claim_events.tell(run, is_open and run.world:facts("claim") or {}, add)
  claim_events.tell_reloads(run, end_us, fails_without_reloads, add)
  conclusion.tell(run, evidence, proof.end_us or run.duration_us, add)
  if segments then
    servers.tell({ run = run, is_open = is_open, segments = segments, condensed = read,
      operations = operations, passing = passing,
      stuck = problem and problem.rule == "stuck" and problem.node or nil,
      witness = lists.filter(run.history, function(op)
        return proof.has[op] or not next(proof.has) and #operations <= MAX_ANCHORS
          and lists.contains(operations, op)
      end),
      end_us = problem and problem.time // 1000 or proof.end_us or run.duration_us }, add)
  else
    logs.tell(is_open and logs.read(run) or {}, events, add)
    library.fold(run, events, read, problem and problem.time // 1000 or end_us, add)
  end
  sort(events, record and RANKS_WITH_STEPS or RANKS, places)
  for _, event in ipairs(closing or {}) do
    event.time = events[#events].time
    table.insert(events, event)
  end
  return events
end

--- Tells the story of a run that was not recorded. It repeats the run if that has scripts.
---@param run sim.Run with a journal and an open world
---@return sim.Event[]
function story.retell(run)
  local again = recording.has_scripts(run.opts) and not run.interrupted
    and recording.repeat_run(run) or nil
  local _ <close> = again and again.world
  if again and again.fingerprint == run.fingerprint then
    return story.tell(records.extend(run, { world = again.world, journal = again.journal }), true)
  end
  return story.tell(run, true)
end

return story
