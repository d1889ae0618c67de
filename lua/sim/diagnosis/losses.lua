--- Finds out why a value was lost, by its own way: who sent it to the node that lacks it, what
-- became of those messages, and whether anyone tried again.
--
-- sim.diagnosis.value_messages finds the messages that carried the value. This says nothing of
-- messages if it cannot follow values that did arrive, and that no message carried a value only if
-- it can. sim.diagnosis.loss_timeline puts the result into words.
-- @module sim.diagnosis.losses

local value_messages = require "sim.diagnosis.value_messages"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local reads = require "sim.base.reads"
local segments = require "sim.server.segments"

local causes = {}

local contains = lists.contains

local MAX_DRAWN = 8 -- messages
local CONTROLS = 3 -- values that arrived, which must be traceable too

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

-- Returns when a node first lost its memory between two times, and to which fault.
local function killed_between(run, node, from_us, to_us)
  for _, fault in ipairs(run.faults) do
    if has_erased(fault, node) and fault.from_us >= from_us and fault.from_us <= to_us then
      return fault.from_us, fault
    end
  end
end

causes.killed_between = killed_between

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
  if not run.journal then -- a run is judged before its probes too, when it has no journal yet
    return find_way(run, lost)
  end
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

--- Returns the messages on the way of a lost value that the report draws, or nil if there are none.
---@param run sim.Run
---@param lost table an entry of `worst-lost`, see sim.checkers.set_full
---@return sim.Carrier[]?
function causes.messages(run, lost)
  local way = causes.way(run, lost)
  local last = way.arrival and { way.arrival } or way.tries
  return last[1] and with_way(way.got, last) or nil
end

return causes
