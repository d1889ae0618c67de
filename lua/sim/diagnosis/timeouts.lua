--- Finds the requests for whose answers a node has stopped waiting during an operation.
---
--- It reads only the messages, so it works for nodes in any language. For example, n1 sends a cas
--- and gets no answer. A second later it reads that key, though no message has just arrived. So a
--- timer has ended its wait.

local lineage = require "sim.diagnosis.lineage"
local lists = require "sim.base.lists"
local value = require "sim.base.value"

---@class sim.TimedOut
---@field request sim.Message
---@field next sim.Message with which its sender has gone on
---@field ignored sim.Arrival? the late answer, if it came before `next`, as during a back-off
---@field retries sim.Message[] the sender's further requests about that key during the operation

local timeouts = {}

local MAX_REQUESTS = 200 -- of one operation; a run that has not shrunk may have thousands
local PERIODIC = 3 -- moments outside an operation at which a timer sends one kind of message
local MIN_WAIT_US = 10000
local SLOW_ANSWER_US = 500000 -- plus the round trip; a node may well be silent after a quicker one

---@param a sim.Message
---@param b sim.Message
---@return boolean
local function have_one_key(a, b)
  return a.dest == b.dest and a.body.key ~= nil and b.body.key ~= nil
    and value.text(a.body.key) == value.text(b.body.key)
end

-- When a pause ends, messages and timers are due at once. Then only the first message that the
-- node sends after an arrival counts as its reaction.
---@param journal sim.Journal
---@param message sim.Message
---@param run sim.Run
---@param computing_us? integer see lineage.arrival_before
---@return boolean
local function is_sent_by_timer(journal, message, run, computing_us)
  local arrival = lineage.arrival_before(journal, message, run, computing_us)
  return not arrival or message.sent_at > arrival.at + 1 and lists.find(run.faults, function(window)
    return window.to_us == message.sent_us and lists.contains(window.silenced or {}, message.src)
  end) ~= nil
end

timeouts.is_sent_by_timer = is_sent_by_timer

-- Whether a message carries on the work of a request: it is about the same key, asks another node
-- the same, or answers somebody who was already waiting.
---@param request sim.Message
---@param message sim.Message
---@return boolean
local function continues(request, message)
  if message.request then
    return message.request.sent_at < request.sent_at
  end
  return have_one_key(request, message)
    or message.kind == request.kind and message.body.key == request.body.key
end

-- Whether a timer before this answer may belong to another task than the one that awaits it: the
-- node reacts to the answer, or it was serving several clients.
---@param journal sim.Journal
---@param answer sim.Arrival
---@param later sim.Message[]
---@param run sim.Run
---@return boolean
local function has_other_task(journal, answer, later, run)
  local request = assert(answer.message.request)
  local served = lists.filter(run.history, function(op)
    return op.node == request.src and op.invoke_us <= answer.time_us
      and (op.complete_us or run.duration_us) >= request.sent_us
  end)
  return #served > 1 or lists.find(later, function(message)
    return lineage.arrival_before(journal, message, run) == answer
  end) ~= nil
end

---@param journal sim.Journal
---@param request sim.Message
---@param later sim.Message[] what its sender sends until the operation ends
---@param run sim.Run
---@return sim.TimedOut?
local function time_out_of(journal, request, later, run)
  local answer = request.reply and lists.find(journal.arrivals[request.src] or {}, function(arrival)
    return arrival.message == request.reply
  end)
  local is_slow = answer
    and answer.time_us - request.sent_us > SLOW_ANSWER_US + 2000 * run.layout.max_latency
  if answer and not is_slow and has_other_task(journal, answer, later, run) then
    return nil
  end
  for at, message in ipairs(later) do
    local ignored = answer and answer.at < message.sent_at and answer or nil
    if message.kind == "init_ok" or ignored
      and (not is_slow or lineage.arrival_before(journal, message, run) == answer) then
      return nil -- it has restarted, or has used the answer
    elseif message.sent_us >= request.sent_us + MIN_WAIT_US and continues(request, message)
      and is_sent_by_timer(journal, message, run) then
      local again = lists.find(later, function(part) -- a broadcast may reach others first
        return part.sent_us == message.sent_us and part.sent_at >= message.sent_at
          and part.kind == message.kind and part.dest == request.dest
      end)
      return { request = request, next = again or message, ignored = ignored,
        retries = lists.filter(table.move(later, at + 1, #later, 1, {}), function(retry)
          return have_one_key(request, retry)
        end) }
    end
  end
  return nil
end

-- Whether a node sends this kind of message by a timer anyway, as it does with heartbeats.
---@param journal sim.Journal
---@param like sim.Message
---@param op sim.Operation
---@param run sim.Run
---@return boolean
local function is_periodic(journal, like, op, run)
  local count, last_us = 0, math.mininteger
  return lists.find(journal.messages, function(message)
    local time_us = message.sent_us
    if message.src == like.src and message.kind == like.kind and time_us > last_us
      and (time_us < op.invoke_us or time_us > (op.complete_us or run.duration_us))
      and is_sent_by_timer(journal, message, run) then
      count, last_us = count + 1, time_us
    end
    return count == PERIODIC
  end) ~= nil
end

--- The time-outs at the node of an operation, and at the nodes to which that has sent requests.
---@param journal sim.Journal
---@param op sim.Operation
---@param run sim.Run
---@param is_left_out fun(message: sim.Message): boolean
---@return sim.TimedOut[] found in the order of the requests
function timeouts.during(journal, op, run, is_left_out)
  local sent, requests, places = { [op.node] = {} }, {}, {}
  for _, message in ipairs(journal.messages) do
    local own = sent[message.src]
    if message.sent_us > (op.complete_us or run.duration_us) then
      break
    elseif own and message.sent_us >= op.invoke_us and not is_left_out(message) then
      table.insert(own, message)
      if message.body.msg_id and not (message.request or message.is_clients)
        and #requests < MAX_REQUESTS then
        requests[#requests + 1], places[message] = message, #own
        sent[message.dest] = sent[message.dest] or {}
      end
    end
  end
  return lists.map(requests, function(request)
    local own = sent[request.src]
    local later = table.move(own, places[request] + 1, #own, 1, {})
    local found = time_out_of(journal, request, later, run)
    local timed = found and not found.next.request and found.next or request
    return found and not is_periodic(journal, timed, op, run) and found or nil
  end)
end

return timeouts
