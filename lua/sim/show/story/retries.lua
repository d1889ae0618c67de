--- The messages in a story that a node repeats for an operation, before or after its reply to the
--- client, and the answers that come more than once.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"
local timeouts = require "sim.diagnosis.timeouts"

---@class sim.Retry
---@field copies sim.Message[] equal messages to one node, until an answer has arrived
---@field answers sim.Message[] those that have arrived
---@field is_background boolean whether the client had its reply before the second copy

local retries = {}

local MAX_RETRIES = 3 -- messages whose repetitions are told, before replies and again after them
local MOMENT_US = 1000 -- a copy that follows so soon has not waited for an answer
local HEARTBEAT_US = 1000000 -- a message that a node also sent so shortly before is no retry
local BATCH_US = 2000000 -- a new message so soon after a reply may still carry that operation

-- The messages that a node began to send for an operation. Each list has all copies to one node.
---@param journal sim.Journal
---@param op sim.Operation
---@param run sim.Run
---@param texts table<sim.Message, string?> a cache for all operations
---@return sim.Message[][]
local function begun_by(journal, op, run, texts)
  local by_text, found = {}, {}
  local computing_us = run.opts.engine.is_script and 0 or nil
  for _, message in ipairs(journal.messages) do
    if message.src == op.node and message.sent_us >= op.invoke_us - HEARTBEAT_US
      and not (message.is_clients or message.request or library.folds(run, message)) then
      local text = texts[message] or message.dest .. " " .. fields.substance(message)
      texts[message] = text
      local equal = by_text[text]
      if not equal then
        by_text[text] = { message }
      elseif message.sent_us > equal[1].sent_us + MOMENT_US
        and timeouts.is_sent_by_timer(journal, message, run, computing_us) then
        table.insert(equal, message) -- without a timer, it would serve another request
        found[#found + 1] = #equal == 2 and equal or nil
      end
    end
  end
  return lists.filter(found, function(equal)
    return equal[1].sent_us >= op.invoke_us
      and equal[1].sent_us <= (op.complete_us or run.duration_us) + BATCH_US
  end)
end

-- Whether a message asks for an answer, which periodic gossip does not.
---@param teller sim.MessageTeller
---@param equal sim.Message[]
---@return boolean
local function expects_answer(teller, equal)
  if equal[1].body.msg_id then
    return true
  end
  local arrived = lists.find(equal, function(copy) return copy.received_us end)
  local back = arrived and teller:sent_back(arrived)
  return back ~= nil and back.kind ~= equal[1].kind
end

---@param teller sim.MessageTeller
---@param equal sim.Message[] at least two
---@param reply_us integer when the operation ended
---@return sim.Retry? retry nil unless the sender still lacked an answer at the second copy
local function retry_of(teller, equal, reply_us)
  local retry = { copies = {}, answers = {}, is_background = equal[2].sent_us > reply_us }
  if retry.is_background and not expects_answer(teller, equal) then
    return nil
  end
  local answered_us = math.huge
  for _, copy in ipairs(equal) do
    if copy.sent_us >= answered_us and (not retry.copies[2] or copy.sent_us > reply_us) then
      break
    end
    table.insert(retry.copies, copy)
    local answer = teller:sent_back(copy)
    if answer and answer.received_us and not lists.contains(retry.answers, answer) then
      table.insert(retry.answers, answer)
      answered_us = math.min(answered_us, answer.received_us)
    end
  end
  return retry.copies[2] and retry or nil
end

-- Tells the loss of the first copy. The line of the retry counts the other ones.
---@param teller sim.MessageTeller
---@param copies sim.Message[]
local function tell_lost(teller, copies)
  local first = copies[1]
  if not (first.received_us or teller.is_told[first]) then
    teller.add(first.sent_us, "message", ("%s sends %s to %s, which is lost"):format(first.src,
      teller:words(first), first.dest), first.src, { messages.arrow(first) })
  end
  for _, copy in ipairs(copies) do
    if not copy.received_us then
      teller.is_told[copy] = true
    end
  end
end

---@param teller sim.MessageTeller
---@param retry sim.Retry
---@param run sim.Run
local function tell(teller, retry, run)
  local first, again, second = retry.copies[1], retry.copies[2], retry.answers[2]
  if retry.is_background then
    tell_lost(teller, retry.copies)
  end
  teller.is_told[again] = true
  teller.add(again.sent_us, "message", ("%s has no answer after %s, and sends %s to %s again%s%s")
    :format(again.src, format.seconds((again.sent_us - first.sent_us) * 1000), teller:words(again),
      again.dest, again.received_us and "" or ", which is lost",
      retry.copies[3] and ("; %d times in all"):format(#retry.copies) or ""),
    again.src, { messages.arrow(again) })
  if second then
    teller.is_told[second] = true
    teller.add(second.sent_us, "message", ("%s answers %s a second time, with %s; that arrives at "
      .. "%s"):format(second.src, second.dest, teller:words(second),
      format.seconds(second.received_us * 1000)), second.src, { messages.arrow(second) })
  end
  if retry.answers[1] then
    teller:exchange(retry.answers[1], run)
  end
end

-- Of the retries to many nodes, those to a node of these operations matter most.
---@param list sim.Retry[]
---@param ops sim.Operation[]
---@return sim.Retry[]
local function involved_first(list, ops)
  local involved, others = {}, {}
  for _, retry in ipairs(list) do
    local is_involved = lists.find(ops, function(op) return op.node == retry.copies[1].dest end)
    table.insert(is_involved and involved or others, retry)
  end
  return lists.append(involved, others)
end

--- Tells the messages that some operations have repeated, and the answers that came more than once.
---@param teller sim.MessageTeller
---@param ops sim.Operation[] the most important first
---@param run sim.Run
function retries.tell(teller, ops, run)
  local answered, unanswered, background, is_found, texts = {}, {}, {}, {}, {}
  for _, op in ipairs(ops) do
    for _, equal in ipairs(begun_by(teller.journal, op, run, texts)) do
      local retry = retry_of(teller, equal, op.complete_us or run.duration_us)
      if retry then
        table.insert(retry.is_background and background or retry.answers[1] and answered
          or unanswered, retry)
      end
    end
  end
  for _, list in ipairs({ answered[1] and answered or unanswered, background }) do
    local left = MAX_RETRIES
    for _, retry in ipairs(involved_first(list, ops)) do
      local last = retry.copies[#retry.copies] -- several operations may share a retry
      if left > 0 and not is_found[last] then
        left, is_found[last] = left - 1, true
        tell(teller, retry, run)
      end
    end
  end
end

return retries
