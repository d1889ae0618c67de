--- Shows how a value was lost, as a short timeline. Each event is a recorded fact: an operation of
--- the history, a message of the journal, a drop, or a fault.

local dropping_fault = require "sim.diagnosis.dropping_fault"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local losses = require "sim.diagnosis.losses"
local silence = require "sim.diagnosis.silence"

---@class sim.LossEvent
---@field time_us integer when the event happened, in microseconds since the load began
---@field text string

--- Why a value is missing, as far as the record shows. It was "dropped" if the network dropped the
--- last message with it, and "late" if it arrived after the read that missed it.
---@alias sim.LossFate "dropped"|"late"|"unknown"

---@class sim.LossTimeline
---@field title string
---@field outcome string what happened to the value, such as "value 7 never reached n3"
---@field events sim.LossEvent[]
---@field fate sim.LossFate

---@alias sim.AddLossEvent fun(time_us: integer, text: string, ...: any)

---@class sim.LossLog a timeline that is being built
---@field add sim.AddLossEvent
---@field first sim.LossEvent the event in which the value became known
---@field origin string the node of that event

local loss_timeline = {}

local TYPE = 30 -- columns that the type of a message may take

---@type table<sim.DropReason, string>
local DROPPED_BY = { partition = "the partition", ["network-loss"] = "the network",
  ["loss-fault"] = "the network", targeted = "a fault" }

---@param n integer
---@return string
local function ordinal(n)
  local suffix = n % 100 // 10 ~= 1 and ({ "st", "nd", "rd" })[n % 10] or "th"
  return format.whole(n) .. suffix
end

-- Describes the arrival of a message that has the number of the value. The journal cannot show
-- whether that message delivers the value or only announces it, so the text names its type.
---@param message sim.Carrier
---@return string
local function describe_arrival(message)
  return ('%s hears of it via "%s" from %s'):format(message.dest,
    format.cut(format.clean(message.kind), TYPE), message.src)
end

-- Says how long a message waited on a full link before it arrived, if it had to wait.
---@param message sim.Carrier
---@return string
local function describe_queue(message)
  if message.queued_us == 0 then
    return ""
  end
  return (", after it queued for %s on a full link"):format(
    format.seconds(message.queued_us * 1000))
end

-- Returns whether a message with a lost value arrived in time, and no kill or drop came after it.
-- Its receiver has then probably misread the message, so its text is worth showing.
---@param run sim.Run
---@param lost table an entry of `worst-lost`, see sim.checkers.set_full
---@param arrival sim.Carrier
---@return boolean
local function was_ignored(run, lost, arrival)
  local read_us = lost["last-absent"].time // 1000
  return arrival.received_us <= read_us
    and not losses.killed_between(run, arrival.dest, arrival.received_us, read_us)
    and not losses.dropped_follow_up(run, lost, arrival)
end

-- Says what happened to one node's attempts to send a value, none of which arrived. An example is
-- "the partition drops both".
---@param tries sim.Carrier[]
---@return string
local function fate_of(tries)
  local last = tries[#tries]
  local reason = last.drop and last.drop.reason
  local alike = #lists.filter(tries, function(message)
    return message.drop and message.drop.reason == reason
  end)
  local which = #tries == 1 and "it" or alike < #tries and "this message"
    or #tries == 2 and "both" or "all " .. format.whole(#tries)
  if DROPPED_BY[reason] then
    return ("%s drops %s"):format(DROPPED_BY[reason], which)
  elseif reason == "receiver-down" then
    return ("%s is down and misses %s"):format(last.dest, which)
  elseif last.queued_us > 0 then
    return ("it queues for %s on a full link"):format(format.seconds(last.queued_us * 1000))
  end
  return #tries == 1 and "it does not arrive" or "none arrives"
end

-- Says how a fault has ended a node.
---@param window sim.Window
---@return string
local function ending_of(window)
  local steps = { deploy = "stops for the deployment", rollback = "stops for the rollback" }
  return steps[window.fault] or "is killed"
end

-- Adds the start and the end of the partition or the outage in which a message was dropped.
---@param run sim.Run
---@param message sim.Carrier
---@param add sim.AddLossEvent
local function add_fault(run, message, add)
  local window = dropping_fault(run, message)
  if window and message.drop.reason == "partition" then
    add(window.from_us, "a partition separates %s from %s", message.src, message.dest)
    add(faults.end_us(window), "the partition heals")
  elseif window and message.drop.reason == "receiver-down" and not window.absences then
    add(window.from_us, "%s %s", message.dest, ending_of(window))
    add(faults.end_us(window), "%s restarts", message.dest)
  end
end

-- Adds the event in which a node sends the value. If that node has acknowledged the value in the
-- same millisecond, the two events become one.
---@param message sim.Carrier
---@param rest string the words after the name of the receiver
---@param log sim.LossLog
local function add_send(message, rest, log)
  local text, first = format.clean(("sends it to %s%s"):format(message.dest, rest)), log.first
  if message.src == log.origin and message.sent_us // 1000 == first.time_us // 1000 then
    first.text = first.text .. ", and " .. text
  else
    log.add(message.sent_us, "%s %s", message.src, text)
  end
end

-- Adds the failed attempts to send the value to a node that lacks it. It shows the attempts of the
-- last sender, and at most one attempt of another sender.
---@param run sim.Run
---@param way sim.LossWay
---@param all sim.Carrier[] the messages with the value that did not arrive
---@param is_late boolean? true if the value would arrive in a run that waits longer
---@param log sim.LossLog
local function add_tries(run, way, all, is_late, log)
  local last, comes_again, add = all[#all], way.arrival or is_late, log.add
  local tries = lists.filter(all, function(message) return message.src == last.src end)
  local received = way.got[last.src]
  if type(received) == "table" then
    add(received.received_us, "%s", describe_arrival(received))
  end
  add_fault(run, last, add)
  if dropping_fault(run, tries[1]) ~= dropping_fault(run, last) then
    add_fault(run, tries[1], add)
  end
  if tries[2] then
    add_send(tries[1], "", log)
    add(last.sent_us, "%s sends it for the %s %stime; %s", last.src, ordinal(#tries),
      comes_again and "" or "and last ", fate_of(tries))
  else
    add_send(last, (comes_again and "; " or ", only once; ") .. fate_of(tries), log)
  end
  local other = lists.filter(all, function(message) return message.src ~= last.src end)
  if other[1] then
    add(other[#other].sent_us, "%s also sends it to %s; %s", other[#other].src, last.dest,
      fate_of({ other[#other] }))
  end
end

-- Adds the dropped message, if any, that followed `arrival` between the same two nodes. An example
-- is a request for a value that `arrival` only announced.
---@param run sim.Run
---@param lost table an entry of `worst-lost`, see sim.checkers.set_full
---@param arrival sim.Carrier the first message to a node that mentions the value
---@param add sim.AddLossEvent
local function add_follow_up(run, lost, arrival, add)
  local message = losses.dropped_follow_up(run, lost, arrival)
  if message then
    add(message.sent_us, '%s sends "%s" about it to %s; %s', message.src,
      format.cut(format.clean(message.kind), TYPE), message.dest, fate_of({ message }))
  end
end

-- Adds the first kill of a node between two times.
---@param run sim.Run
---@param node string
---@param from_us integer
---@param to_us number
---@param add sim.AddLossEvent
local function add_kill(run, node, from_us, to_us, add)
  local killed_us, window = losses.killed_between(run, node, from_us, to_us)
  if killed_us then
    add(killed_us, "%s %s, and loses its memory", node, ending_of(window))
  end
end

-- Adds the first kill of a node since `from_us`, and the time when the node stopped answering.
---@param run sim.Run
---@param node string
---@param from_us integer
---@param add sim.AddLossEvent
local function add_stops(run, node, from_us, add)
  local stopped = silence.of(run, node)
  add_kill(run, node, from_us, math.huge, add)
  if stopped then
    add(stopped.last_us, "%s answers for the last time", node)
  end
end

-- Adds the messages and faults on the path of the value. Returns the words that end the timeline's
-- title, such as "never reached n3", or nil for the default title.
---@param run sim.Run
---@param lost table
---@param way sim.LossWay
---@param is_late boolean? true if the value would arrive in a run that waits longer
---@param log sim.LossLog
---@return string?
local function add_path(run, lost, way, is_late, log)
  local read, known_us = lost["last-absent"], lost.known.time // 1000
  local arrival, tries, add = way.arrival, way.tries, log.add
  -- maps each node that could have lost the value in a kill to the time from which kills are shown
  local holders = { [way.origin] = known_us }
  if tries[1] then
    add_tries(run, way, tries, is_late, log)
    holders[tries[#tries].src] = tries[#tries].sent_us
  elseif way.dead_end then
    local last = way.dead_end.arrival
    add(last.received_us, is_late and "%s, but does not send it to %s in time"
      or "%s, but never sends it to %s", describe_arrival(last), way.dead_end.skipped)
    add_follow_up(run, lost, last, add)
    holders[last.dest] = last.received_us
  end
  if arrival then
    add(arrival.received_us, "%s%s%s", describe_arrival(arrival), describe_queue(arrival),
      was_ignored(run, lost, arrival) and ", in " .. arrival.quote or "")
    add_follow_up(run, lost, arrival, add)
    holders = { [read.node] = arrival.received_us }
  elseif not tries[1] then
    holders[read.node] = known_us
  end
  for _, node in ipairs(run.opts.nodes) do
    if holders[node] then
      add_stops(run, node, holders[node], add)
    end
  end
  if arrival then
    return arrival.received_us * 1000 > read.time and "reached " .. read.node .. " too late" or nil
  elseif way.is_unsent or tries[1] and tries[1].dest ~= read.node then
    return (is_late and "was not sent to %s in time" or "was never sent to %s"):format(read.node)
  end
  return tries[1] and (is_late and "did not reach %s in time" or "never reached %s")
    :format(read.node)
end

-- Adds the events of a node that once showed the value and later did not, such as a node that
-- replaces its set with a peer's. Returns whether the last node to show the value did so.
---@param run sim.Run
---@param seen table the last read that showed the value
---@param add sim.AddLossEvent
---@return boolean
local function add_disappearance(run, seen, add)
  local later = lists.find(run.history, function(op)
    return op.f == "read" and op.outcome == "ok" and op.node == seen.node
      and op.invoke_index > seen.index
  end)
  if later then
    add(seen.time // 1000, "a read at %s still shows it", seen.node)
    add_kill(run, seen.node, seen.time // 1000, later.invoke_us, add)
    add(later.invoke_us, "a read at %s no longer shows it", seen.node)
  end
  return later ~= nil
end

---@param way sim.LossWay
---@param read table the read that lacks the value
---@return sim.LossFate
local function fate_of_value(way, read)
  if way.tries[1] and way.tries[#way.tries].drop then
    return "dropped"
  end
  return way.arrival and way.arrival.received_us * 1000 > read.time and "late" or "unknown"
end

--- Returns the timeline of a lost value. It is plain data, so it can cross threads.
---@param run sim.Run
---@param lost table an entry of `worst-lost`, see sim.checkers.set_full
---@param is_late boolean? true if the value would arrive in a run that waits longer
---@return sim.LossTimeline
function loss_timeline.of(run, lost, is_late)
  local known, seen, read = lost.known, lost["last-present"], lost["last-absent"]
  local events, order = {}, {}
  ---@type sim.AddLossEvent
  local function add(time_us, template, ...)
    local text = format.clean(template:format(...))
    local function is_same(event) return event.time_us == time_us and event.text == text end
    if not lists.find(events, is_same) then
      table.insert(events, { time_us = time_us, text = text })
      order[events[#events]] = #events
    end
  end
  add(known.time // 1000, known.f == "read" and "a read at %s shows the value"
    or "%s acknowledges the value", known.node)
  if seen and seen.node == read.node and seen.index > known.index then
    add(seen.time // 1000, "a read at %s still shows it", seen.node)
  end
  local way = losses.way(run, lost)
  local ending = add_path(run, lost, way, is_late,
    { add = add, first = events[1], origin = known.node })
  if seen and seen.node ~= read.node and add_disappearance(run, seen, add) then
    ending = "disappeared from " .. seen.node
  end
  local op = lists.find(run.history, function(of) return of.invoke_index == read.index end)
  -- A value that only one final read lacks has no `outcome`, and its other reads are not recorded.
  add(read.time // 1000, "%s read at %s does not have it%s", op and op.final and "the final" or "a",
    read.node, lost.outcome and not seen and "; no read ever showed it" or "")
  events = lists.filter(events, function(event) return event.time_us < math.huge end)
  table.sort(events, function(a, b)
    return a.time_us < b.time_us or a.time_us == b.time_us and order[a] < order[b]
  end)
  local outcome = format.clean(("value %s %s"):format(format.short(lost.element),
    ending or ("is missing at " .. read.node)))
  return { events = events, fate = fate_of_value(way, read), outcome = outcome,
    title = ("For example, %s:"):format(outcome) }
end

--- Returns the timeline of a lost value as running text without the last full stop, for the rows of
--- --json and of the report.
---@param run sim.Run
---@param lost table an entry of `worst-lost`, see sim.checkers.set_full
---@param is_late boolean? true if the value would arrive in a run that waits longer
---@return string
function loss_timeline.text(run, lost, is_late)
  local timeline = loss_timeline.of(run, lost, is_late)
  local sentences = { timeline.outcome }
  for _, event in ipairs(timeline.events) do
    table.insert(sentences, ("At %s, %s"):format(format.seconds(event.time_us * 1000), event.text))
  end
  return table.concat(sentences, ". ")
end

--- Returns whether the case of a row is a lost value, as sim.checkers.set_full reports it.
---@param case any
---@return boolean
function loss_timeline.is_lost_value(case)
  return type(case) == "table" and type(case["last-absent"]) == "table"
    and type(case.known) == "table"
end

return loss_timeline
