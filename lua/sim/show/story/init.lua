--- Builds the story of a small failing run: a timeline of its faults and operations, the nodes'
--- claims and logs, the steps of scripts and the relevant messages. It ends with the broken rule.

local arrivals = require "sim.show.story.arrivals"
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
local script_errors = require "sim.diagnosis.script_errors"
local servers = require "sim.show.story.servers"
local sockets = require "sim.show.story.sockets"
local sorted = require "hearsay.sorted"
local sources = require "sim.show.story.script.source"
local steps = require "sim.diagnosis.steps"

---@class sim.Event
---@field time integer nanoseconds since the load began
---@field kind "fault"|"operation"|"message"|"difference"|"claim"|"log"|"broken"|"mix"|"step"
---  |"state"|"note"
---@field text string
---@field node string? where it happened
---@field arrows sim.Arrow[]? the messages that the report draws for this event
---@field lines sim.StoryLine[]? the script's lines that are shown below this event
---@field ran sim.Place[]? all lines that the script ran in this step, shown or not
---@field files sim.StoryFile[]? the user's source files; only a script's closing note has them
---@field is-folded true? true if only --all-messages shows the event, such as one of Raft's
---   messages

--- A nearly identical run that does not show the bug. The story compares the failing run with it.
---@class sim.Passing
---@field run sim.Run the passing run, with its message journal
---@field log sim.LogLine[]? the log lines of its nodes, if they are real servers
---@field condition string how it differs, such as "Without the partition at 1.000 s"

--- The state of a story while it is being built.
---@class sim.StoryState
---@field run sim.Run
---@field is_open boolean whether the run's world is still open, so that logs and steps can be read
---@field passing sim.Passing?
---@field fails_without_reloads boolean? whether the bug also shows without the simulator's checks
---   of `save` and `load`
---@field journal sim.Journal
---@field evidence sim.Row[]
---@field proof sim.Witness
---@field problem_us integer? the time of the problem that ended the run, such as a crash
---@field raised sim.Anchor? where and when a script raised an error, if the run fails because of
---   that error and went on after it
---@field events sim.Event[]
---@field add sim.Add
---@field is_told table<sim.Message, true> the requests to declared services whose arrival is shown
---   beside a fault
---@field operations sim.Operation[] the load's operations that concern the failure; set by
---   add_outline

local story = {}

local MAX_ANCHORS = 4 -- how many of the last operations have their messages shown
-- Events with the same time are sorted by these ranks of their kinds, lowest first.
local RANKS = { mix = 0, fault = 1, operation = 1, claim = 2, log = 2, difference = 3,
  message = 3, broken = 4 }
local RANKS_WITH_STEPS = { mix = 0, fault = 1, operation = 2, step = 2, message = 2,
  claim = 3, log = 3, broken = 4 }

-- Returns the nodes and times at which the failure showed: the conflicting statements, the problem
-- that ended the run, or else the last replies to clients.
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

---@param self sim.StoryState
---@param writer sim.MessageWriter
---@param passing sim.Passing?
local function add_messages(self, writer, passing)
  local run, proof, anchors = self.run, self.proof, anchors_of(self.run, self.operations)
  local problem, reached, end_us = proofs.problem(run), anchors, -math.huge
  local is_stuck = problem and problem.rule == "stuck"
  -- In these cases the failure cannot be tied to one node and moment. So the messages to any node
  -- may have caused it.
  if is_stuck or not anchors[1] or not problem and run.rules.final then
    reached = lists.map(run.opts.nodes, function(id)
      return { node = id, time_us = proof.end_us or proof.final_us or run.duration_us }
    end)
  end
  for _, anchor in ipairs(reached) do
    end_us = math.max(end_us, anchor.time_us)
  end
  if passing then
    local last = lists.filter(run.history, function(op) return op.complete_us == end_us end)[1]
    writer:differences(reached, run,
      last and run.rules.operations[last.f].is_read and last.invoke_us or math.huge)
  end
  if is_stuck then
    writer:stuck(assert(problem).node, run.duration_us)
  else
    writer:services(proof.case.key, end_us, run)
    writer:causes(anchors, run)
  end
  fates.add_lost(writer, end_us)
  fates.add_late(writer, run, end_us)
  for _, name in ipairs(sorted.keys(run.services or {})) do
    arrivals.add_events(writer, name, self.is_told)
  end
end

---@param self sim.StoryState
---@return sim.Focus
local function focus_of(self)
  local run, proof, raised = self.run, self.proof, self.raised
  local problem, op = proofs.problem(run), run.history[1]
  local proving = lists.filter(run.history, function(one) return proof.has[one] end)
  return { run = run, witness = proof.has, last = proving[#proving],
    anchors = problem and anchors_of(run, {}) or { raised }, is_error = raised ~= nil,
    from_us = op and op.invoke_us or 0,
    end_us = proof.end_us or problem and problem.time // 1000
      or math.max(run.duration_us, raised and raised.time_us or 0) }
end

-- Sorts events by time, then by the rank of their kind, then in the order of their messages and
-- steps.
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

--- Returns the time at which a run's failure became evident.
---@param run sim.Run
---@return integer? # microseconds since the load began; nil if the run passes, or if the failure
---   shows only at its end
function story.failure_us(run)
  local problem, cause = proofs.problem(run), finding.symptom(run.decision.cause)
  if problem then
    return problem.time // 1000
  elseif cause and finding.warning_kind(cause) then
    return cause.time and cause.time // 1000
  end
  return cause and proofs.witness(run, proofs.evidence(run)).end_us
end

-- Adds the faults and the operations.
---@param self sim.StoryState
---@param writer sim.MessageWriter
---@return table<sim.Operation, sim.ListedOperation>
local function add_outline(self, writer)
  local run, read = self.run, writer.journal
  for _, sentence in ipairs(mixed.sentences(run.layout.groups)) do
    self.add(0, "mix", sentence)
  end
  local windows = fault_events.add_events(run, { journal = read,
    between_servers = lists.filter(read.messages, function(m) return not m.is_clients end) },
    self.problem_us or self.proof.end_us or math.huge, self.add)
  local listed
  self.operations, listed = operation_events.add_events(run, self.proof, self.add)
  for _, window in ipairs(windows) do
    local caught = read.by_id[run.fault_origins[window.number].caught]
    local request = arrivals.before_fault(writer, caught, run)
    if request then
      self.is_told[request] = true
    end
    writer:single_fault(window, caught, faults.get(window.fault).adversary)
  end
  operation_events.add_recovery(run, self.problem_us or self.raised and self.raised.time_us,
    self.add)
  return listed
end

-- Adds the requests that nodes sent repeatedly. Returns the requests that were answered late.
---@param self sim.StoryState
---@param writer sim.MessageWriter
---@return sim.Message[]
local function add_retries(self, writer)
  local has = self.proof.has
  local failed = lists.last(lists.filter(self.run.history, function(op) return has[op] end),
    operation_events.MAX)
  lists.append(failed, lists.filter(lists.last(self.operations, MAX_ANCHORS), function(op)
    return not has[op]
  end))
  return retries.add_events(writer, failed, self.run)
end

-- Adds the nodes' claims, and the rule that was broken.
---@param self sim.StoryState
local function add_outcome(self)
  local run, end_us = self.run, self.proof.end_us
  claim_events.add_events(run, self.is_open and run.world:facts("claim") or {}, self.add)
  claim_events.add_reloads(run, end_us or math.huge, self.fails_without_reloads, self.add)
  conclusion.add_events(run, self.evidence, end_us or run.duration_us, self.add,
    self.raised and self.raised.time_us)
end

-- Adds the nodes' log lines that relate to the events so far. Then it replaces the messages of the
-- library's protocols with summaries.
---@param self sim.StoryState
local function add_background(self)
  logs.add_events(self.is_open and logs.read(self.run) or {}, self.events, self.add)
  library.fold(self.run, self.events, self.journal,
    self.problem_us or self.proof.end_us or math.huge, self.add)
end

---@param self sim.StoryState
---@return sim.MessageWriter
local function comparing_writer(self)
  return messages_of.new(self.journal, self.add,
    self.passing and difference.find(self.journal, journal.read(self.passing.run)))
end

-- Builds the story of a script. The recorded steps show the messages that the script itself sent,
-- so only the messages of the library or of other programs get their own lines.
---@param self sim.StoryState
---@param record sim.Steps
local function build_for_script(self, record)
  local run, writer, places = self.run, comparing_writer(self), {}
  for _, message in ipairs(self.journal.messages) do
    if script.covers(record, message) then
      writer:leave_out(message)
    end
  end
  local listed = add_outline(self, writer)
  add_messages(self, writer, self.passing)
  local closing = script.add_events({ record = record, focus = focus_of(self),
    listed = listed,
    source = sources.new(run, record), add = self.add, places = places })
  add_outcome(self)
  add_background(self)
  sort(self.events, RANKS_WITH_STEPS, places)
  for _, event in ipairs(closing) do
    event.time = self.events[#self.events].time
    table.insert(self.events, event)
  end
end

-- Builds the story of a program without recorded steps, from its messages.
---@param self sim.StoryState
local function build_for_program(self)
  local writer = comparing_writer(self)
  add_outline(self, writer)
  local answered_late = add_retries(self, writer)
  if self.passing then
    writer:first_difference(self.passing, self.run)
  end
  add_messages(self, writer, self.passing)
  for _, message in ipairs(answered_late) do
    writer:exchange(message, self.run)
  end
  add_outcome(self)
  add_background(self)
  sort(self.events, RANKS, {})
end

-- Builds the story of real servers. Only their logs are compared with the passing run.
---@param self sim.StoryState
local function build_for_servers(self)
  local run, has, problem = self.run, self.proof.has, proofs.problem(self.run)
  local writer = messages_of.new(sockets.condense(self.journal), self.add)
  add_outline(self, writer)
  if not run.opts.roles then -- with roles, servers.add_events shows the requests, which say more
    add_messages(self, writer)
  end
  add_outcome(self)
  servers.add_events({ run = run, is_open = self.is_open, segments = self.journal,
    condensed = writer.journal, operations = self.operations, passing = self.passing,
    stuck = problem and problem.rule == "stuck" and problem.node or nil,
    witness = lists.filter(run.history, function(op)
      return has[op] or not next(has) and #self.operations <= MAX_ANCHORS
        and lists.contains(self.operations, op)
    end),
    end_us = self.problem_us or self.proof.end_us or run.duration_us }, self.add)
  sort(self.events, RANKS, {})
end

-- Adds the reads of --converge that show the failure to its proof. These reads are not in the run's
-- history, so this returns a record whose history has them.
---@param run sim.Run
---@param proof sim.Witness
---@return sim.Run
local function with_content_reads(run, proof)
  local reads = proofs.content_reads(run, proof.case)
  for _, op in ipairs(reads) do
    proof.has[op], proof.end_us = true, math.max(proof.end_us or 0, op.complete_us)
  end
  if not reads[1] then
    return run
  end
  return records.extend(run, { history = lists.append(lists.append({}, run.history), reads) })
end

--- Returns the story of a failing run.
---@param run sim.Run a run from sim.run.recording; any other run may lack steps or messages
---@param is_open boolean whether the run's world is still open, so that logs and steps can be read
---@param passing sim.Passing? a similar run without the bug, for comparison
---@param fails_without_reloads boolean? whether the bug also shows without the simulator's checks
---   of `save` and `load`
---@return sim.Event[] # the events in time order
function story.build(run, is_open, passing, fails_without_reloads)
  local evidence, problem = proofs.evidence(run), proofs.problem(run)
  local proof, events, is_added = proofs.witness(run, evidence), {}, {}
  run = with_content_reads(run, proof)
  if run.services then
    -- The checker has read the services' state at the end of the run. Long after an operation has
    -- ended, a request can still change that state, and a fault can keep a request from arriving.
    proof.end_us = nil
  end
  local function add(time_us, kind, text, node, arrows)
    text = kind == "fault" and roles.in_text(text, run.opts.roles) or text
    -- `line` is the key that detects duplicate events. Operations and steps are never dropped as
    -- duplicates, since two clients may do the same thing at once.
    local line = time_us .. " " .. text
    if time_us <= (proof.end_us or math.huge)
      and (kind == "operation" or kind == "step" or not is_added[line]) then
      events[#events + 1] = { time = time_us * 1000, kind = kind, text = format.clean(text),
        node = node, arrows = arrows }
      is_added[line] = true
      return events[#events]
    end
  end
  local self = { run = run, is_open = is_open, passing = passing, journal = journal.read(run),
    fails_without_reloads = fails_without_reloads, evidence = evidence, proof = proof,
    problem_us = problem and problem.time // 1000, events = events, add = add, operations = {},
    is_told = {} }
  if is_open and not problem and finding.first({ finding.symptom(run.decision.cause) },
    "script error") then
    self.raised = script_errors.moment(run)
    if self.raised and not lists.find(run.decision.findings, finding.refutes_history) then
      proof.end_us = self.raised.time_us -- no later step shows an effect of the error
    end
  end
  library.mark(run, self.journal)
  local record = is_open and steps.read(run, self.journal)
  if run.opts.engine.server then
    build_for_servers(self)
  elseif record and record.list[1] then
    build_for_script(self, record)
  else
    build_for_program(self)
  end
  return events
end

--- Returns the story of a run whose steps were not recorded. If the run has scripts, this repeats
--- it to record them.
---@param run sim.Run a run with a message journal; its world may be closed
---@return sim.Event[]
function story.rebuild(run)
  local again = recording.has_scripts(run.opts) and not run.interrupted
    and recording.repeat_run(run) or nil
  local _ <close> = again and again.world
  if again and again.fingerprint == run.fingerprint then
    return story.build(records.extend(run,
      { world = again.world, journal = again.journal, drops = again.drops }), true)
  end
  return story.build(run, (pcall(run.world.now_us, run.world)))
end

return story
