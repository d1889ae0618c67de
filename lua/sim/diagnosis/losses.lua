--- Finds out why a value was lost, by its own way: who sent it to the node that lacks it, what
-- became of those messages, and whether anyone tried again.
--
-- sim.diagnosis.value_messages finds the messages that carried the value. This says nothing of
-- messages if it cannot follow values that did arrive, and that no message carried a value only if
-- it can.
-- @module sim.diagnosis.losses

local value_messages = require "sim.diagnosis.value_messages"
local dropping_fault = require "sim.diagnosis.dropping_fault"
local ending = require "sim.diagnosis.ending"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local reads = require "sim.base.reads"
local segments = require "sim.server.segments"
local silence = require "sim.diagnosis.silence"

local causes = {}

local contains, span = lists.contains, ending.span

local MAX_DRAWN, NAMED = 8, 4 -- messages and nodes
local CONTROLS = 3 -- values that arrived, which must be traceable too

local function seconds(time_us)
  return format.seconds(time_us * 1000)
end

local journals = setmetatable({}, { __mode = "k" }) -- by run

local function journal_of(run)
  journals[run] = journals[run] or value_messages.read(run)
  return journals[run]
end

-- The latest few values that one node was given and another one showed, as {add, reader}.
local function delivered_values(run)
  local read, found, is_shown = nil, {}, {}
  for _, op in ipairs(run.history) do
    if op.f == "read" and op.outcome == "ok" and op.final then
      local whole = reads.whole(op)
      read = read and #read.result >= #whole.result and read or whole
    end
  end
  for _, element in ipairs(read and read.result or {}) do
    is_shown[element] = math.type(element) == "integer"
  end
  for at = #run.history, 1, -1 do
    local op = run.history[at]
    if #found < CONTROLS and is_shown[op.value] and op.node ~= read.node then
      table.insert(found, { add = op, reader = read.node })
    end
  end
  return found
end

local traceable = setmetatable({}, { __mode = "k" }) -- by run

-- Whether the journal shows the way of values that did arrive; nil if none did.
local function can_follow(run)
  if traceable[run] == nil then
    local delivered = delivered_values(run)
    traceable[run] = delivered[1] and not lists.find(delivered, function(of)
      local carriers, got = journal_of(run):find(of.add.value, of.add.node)
      return carriers and not got[of.reader]
    end)
  end
  return traceable[run]
end

-- Whether a node has sent anything to another node or to a service.
local function has_spoken(run, node)
  for dest, senders in pairs(journal_of(run).senders) do
    if dest ~= node and not dest:find("^c%d+$") and contains(senders, node) then
      return true
    end
  end
  return false
end

local function has_erased(fault, node)
  return faults.traits(fault.fault).erases_memory and contains(fault.silenced or {}, node)
end

-- Returns when a node first lost its memory between two times.
local function killed_between(run, node, from_us, to_us)
  for _, fault in ipairs(run.faults) do
    if has_erased(fault, node) and fault.from_us >= from_us and fault.from_us <= to_us then
      return fault.from_us
    end
  end
end

causes.killed_between = killed_between

local function tell_queue(message)
  return ("%s's link was full, with a queue of %s"):format(message.src, seconds(message.queued_us))
end

-- What became of a message that did not arrive, according to the record of drops.
local function fate_of(run, message)
  local reason, fault = message.drop and message.drop.reason, dropping_fault(run, message)
  if not run.drops then -- an older run shows only whether the link was cut when it was sent
    fault = dropping_fault(run, { src = message.src, dest = message.dest,
      drop = { reason = "partition", time_us = message.sent_us } })
    reason = fault and "partition"
  end
  local period = fault and " " .. span(fault) or ""
  if reason == "partition" then
    local name = fault and fault.fault or "partition"
    return ("during a %s%s"):format(name == "one-way" and "one-way cut" or name, period)
  elseif reason == "receiver-down" then
    return ("while %s was down%s"):format(message.dest, period)
  elseif fault then
    return "when the fault " .. fault.fault .. " lost it"
  elseif reason and reason ~= "sender-killed" then
    return "when the network lost it"
  end
  return message.queued_us > 0 and "when " .. tell_queue(message) or "without success"
end

-- Tells of the messages to a node, none of which arrived. The last sender stands for all.
local function tell_tries(run, tries, read_us)
  local last, others, own = tries[#tries], {}, 0
  for _, message in ipairs(tries) do
    last = message.sent_us > last.sent_us and message or last
  end
  last = lists.filter(tries, function(message) return message.sent_us == last.sent_us end)[1]
  for _, message in ipairs(tries) do
    if message.src == last.src then
      own = own + 1
    elseif not contains(others, message.src) then
      others[#others + 1] = message.src
    end
  end
  local killed_us = killed_between(run, last.src, last.sent_us, math.huge)
  local stopped = silence.of(run, last.src)
  local after = stopped and ("and stopped answering at %s"):format(seconds(stopped.last_us))
    or killed_us and ("and was killed at %s"):format(seconds(killed_us))
    or "and not again before the run ended"
  local fate = fate_of(run, last) .. ", " .. after
  if last.queued_us > 0 and last.sent_us + last.queued_us > read_us and not killed_us then
    fate = "but " .. tell_queue(last) -- it had not left by the time of the read
  end
  return ("%s sent it to %s %s at %s, %s%s"):format(last.src, last.dest,
    own == 1 and "once," or format.whole(own) .. " times, last", seconds(last.sent_us),
    fate, others[1] and ("; the messages from %s did not arrive either"):format(
      #others > NAMED and format.count(#others, "other node") or format.join(others, " and "))
      or "")
end

-- The nodes from which one gets messages, then those from which they do, and so on, as far as they
-- lack the value.
local function upstream_of(run, node, got)
  local senders, order, is_listed = journal_of(run).senders, { node }, { [node] = true }
  for _, id in ipairs(order) do
    for _, src in ipairs(senders[id] or {}) do
      if not is_listed[src] and not got[src] and contains(run.opts.nodes, src) then
        is_listed[src], order[#order + 1] = true, src
      end
    end
  end
  return order
end

-- The messages by which the value came to the sender of one, and then some others.
local function with_way(got, messages)
  local way, before = {}, got[messages[#messages].src]
  while type(before) == "table" and #way < MAX_DRAWN // 2 do
    table.insert(way, 1, before)
    before = got[before.src]
  end
  local first = math.max(1, #messages + #way + 1 - MAX_DRAWN)
  return table.move(messages, first, #messages, #way + 1, way)
end

---@class sim.DeadEnd
---@field arrival sim.Carrier the message that brought the value to a node
---@field skipped string a node that lacks the value, and to which that node never sent it

-- Finds where a value stopped that nobody tried to send towards a node. That is the nearest node
-- upstream that got the value, or else the node that got it last. Returns nil for the origin.
---@param run sim.Run
---@param node string
---@param got table<string, sim.Carrier|true>
---@return sim.DeadEnd?
local function dead_end_of(run, node, got)
  for _, id in ipairs(upstream_of(run, node, got)) do
    local arrivals = lists.map(journal_of(run).senders[id] or {}, function(src) return got[src] end)
    if contains(arrivals, true) then
      return nil
    elseif arrivals[1] then
      return { arrival = arrivals[1], skipped = id }
    end
  end
  local last
  for _, id in ipairs(run.opts.nodes) do
    local arrival = got[id]
    if type(arrival) == "table" and not (last and last.received_us > arrival.received_us) then
      last = arrival
    end
  end
  return last and { arrival = last, skipped = node }
end

---@class sim.LossWay what the journal shows of a value that a node lacks
---@field origin string the node that got the value from a client
---@field got table<string, sim.Carrier|true> the first message with it that each node got
---@field arrival sim.Carrier? the first of these messages that reached the node
---@field tries sim.Carrier[] the messages to the node that did not arrive, before any arrival. If
--- nobody sent the value to the node, they are those to the nearest node upstream
---@field is_unsent boolean? it is certain that no message to the node contains the value
---@field dead_end sim.DeadEnd? where an unsent value stopped, if it left its origin
---@field has_carriers boolean? some message between nodes contains it

-- Whether the journal has all messages of a run, with their fields. If it was full, somebody may
-- have tried again later.
local function has_whole_journal(run)
  return run.journal and not segments.are_in(run.journal)
    and not lists.find(run.warnings or {}, function(warning) return warning.kind == "journal" end)
end

---@return sim.LossWay
local function find_way(run, lost)
  local way, node = { origin = lost.known.node, got = {}, tries = {} }, lost["last-absent"].node
  for _, op in ipairs(lost.known.f == "read" and run.history or {}) do
    way.origin = op.f ~= "read" and op.value == lost.element and op.node or way.origin
  end
  if not has_whole_journal(run) or math.type(lost.element) ~= "integer" then
    return way
  end
  local carriers, got = journal_of(run):find(lost.element, way.origin)
  local arrival = got[node]
  if not carriers or arrival == true or can_follow(run) == false then
    return way
  end
  way.got, way.arrival, way.has_carriers = got, arrival, carriers[1] ~= nil
  for _, id in ipairs(arrival and { node } or upstream_of(run, node, got)) do
    way.tries = lists.filter(carriers, function(message)
      return message.dest == id and not message.received_us
        and (not arrival or message.sent_us < arrival.sent_us)
    end)
    if way.tries[1] then
      return way
    end
  end
  way.is_unsent = not arrival and #run.opts.nodes > 1
    and (way.has_carriers or can_follow(run) or not has_spoken(run, way.origin))
  way.dead_end = way.is_unsent and dead_end_of(run, node, got) or nil
  return way
end

---@type table<table, sim.LossWay> by lost value
local ways = setmetatable({}, { __mode = "k" })

--- Follows a lost value through the journal, towards the node that lacks it.
---@param run sim.Run
---@param lost table one of worst-lost of sim.checkers.set_full
---@return sim.LossWay
function causes.way(run, lost)
  ways[lost] = ways[lost] or find_way(run, lost)
  return ways[lost]
end

--- Finds a dropped message that followed the first mention of a lost value at a node.
---@param run sim.Run
---@param lost table an entry of `worst-lost`, see sim.checkers.set_full
---@param arrival sim.Carrier the first message to that node which mentions the value
---@return sim.Carrier?
function causes.dropped_follow_up(run, lost, arrival)
  return journal_of(run):dropped_follow_up(lost.element, arrival)
end

-- Why a value came late: the last message with it was lost, and the next one took long.
local function tell_gap(run, last, arrival)
  return last and (": %s had sent it at %s, %s, and then nobody did for %.1f s"):format(last.src,
    seconds(last.sent_us), fate_of(run, last), (arrival.sent_us - last.sent_us) / 1e6) or ""
end

local function tell_way(run, way, read)
  local node, arrival, tries = read.node, way.arrival, way.tries
  if arrival then
    local killed_us = killed_between(run, node, arrival.received_us, read.time // 1000)
    local is_late = arrival.received_us * 1000 > read.time
    local late = ", too late" .. (arrival.queued_us > 0 and ": " .. tell_queue(arrival)
      or tell_gap(run, tries[#tries], arrival))
    local after = killed_us and ", and was killed at " .. seconds(killed_us) or is_late and late
    return ("%s got %s from %s at %s%s"):format(node, after and "it" or "that number", arrival.src,
      seconds(arrival.received_us), after or ", in " .. format.clean(arrival.quote)),
      with_way(way.got, { arrival })
  elseif tries[1] then
    local lead = tries[1].dest == node and "" or ("nobody sent it to %s; "):format(node)
    return lead .. tell_tries(run, tries, read.time // 1000), with_way(way.got, tries)
  elseif way.is_unsent then
    return ("no message %s contains it"):format(way.has_carriers and "to " .. node
      or "between nodes")
  end
  return nil
end

---@type table<table, table> by lost value, the results of `explain`
local explained = setmetatable({}, { __mode = "k" })

local function explain(run, lost)
  local way, read = causes.way(run, lost), lost["last-absent"]
  local origin, is_unsent = way.origin, way.is_unsent
  local text, messages = tell_way(run, way, read)
  local stopped = (not text or is_unsent) and silence.of(run, origin)
  if stopped then
    return { text = ("%s stopped answering at %s"):format(origin, seconds(stopped.last_us)) }
  end
  for _, node in ipairs((not text or is_unsent) and { origin, read.node } or {}) do
    local killed_us = killed_between(run, node, lost.known.time // 1000, read.time // 1000)
    if killed_us and (node == origin or not text) then
      return { text = ("%s was killed at %s"):format(node, seconds(killed_us)) }
    end
  end
  return { text = text, messages = messages }
end

--- Finds why a value was lost in a run, see sim.run.runner.
-- @tparam table lost one of worst-lost of sim.checkers.set_full
-- @treturn string such as "n2 sent it to n4 once, at 1.818 s, during a partition from 0.000 s to
--   4.320 s, and not again before the run ended"; nil if nothing explains it
-- @treturn table the messages of which it tells, and those before them on the value's way: each has
--   src, dest, kind, sent_us, and perhaps received_us or drop; or nil
function causes.find(run, lost)
  explained[lost] = explained[lost] or explain(run, lost)
  return explained[lost].text, explained[lost].messages
end

return causes
