--- Finds the requests that a node resends before it has an answer, and the answers that come late.
--- Messages do not show why a node acts, so the text never claims that something timed out.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"

local retries = {}

local MAX_SHOWN = 4 -- the limit for repeated requests, and also for late answers
local MAX_REQUESTS = 1000 -- a run that has not shrunk may have far more

-- Whether these equal messages are requests that expect an answer, unlike periodic gossip.
---@param writer sim.MessageWriter
---@param copies sim.Message[]
---@return boolean
local function expects_answer(writer, copies)
  local arrived = lists.find(copies, function(copy) return copy.received_us end)
  local back = arrived and writer:sent_back(arrived)
  return copies[1].body.msg_id ~= nil or back ~= nil and back.kind ~= copies[1].kind
end

-- Groups the retries: equal requests to one node, each sent before any earlier copy was answered.
---@param writer sim.MessageWriter
---@param requests sim.Message[]
---@return sim.Message[][]
local function repeated(writer, requests)
  local open, answered_us, found = {}, {}, {}
  for _, request in ipairs(requests) do
    local key = ("%s %s %s"):format(request.src, request.dest, fields.substance(request))
    if not open[key] or answered_us[key] <= request.sent_us then
      open[key], answered_us[key] = { request }, math.huge
    elseif request.sent_us > open[key][1].sent_us then
      table.insert(open[key], request)
      if #open[key] == 2 then
        table.insert(found, open[key])
      end
    end
    local answer = writer:sent_back(request)
    answered_us[key] = math.min(answered_us[key], answer and answer.received_us or math.huge)
  end
  return found
end

---@param writer sim.MessageWriter
---@param copies sim.Message[]
---@param run sim.Run
local function add_repeated(writer, copies, run)
  local first, again = copies[1], copies[2]
  local function add_line(message, text)
    writer.is_added[message] = true
    writer.add(message.sent_us, "message", text, message.src, { messages.arrow(message) })
  end
  if not (first.received_us or writer.is_added[first]) then
    add_line(first, ("%s sends %s to %s%s"):format(first.src, writer:words(first), first.dest,
      messages.fate({ first }, run)))
  end
  add_line(again, ("%s has no answer after %s, and sends %s to %s again%s%s"):format(again.src,
    format.seconds((again.sent_us - first.sent_us) * 1000), writer:words(again), again.dest,
    messages.fate({ again }, run),
    copies[3] and ("; %d times in all"):format(#copies) or ""))
  local answers = {}
  for _, copy in ipairs(copies) do
    local answer = writer:sent_back(copy)
    if not copy.received_us then
      writer.is_added[copy] = true
    elseif answer and answer.received_us and not lists.contains(answers, answer) then
      table.insert(answers, answer)
    end
  end
  local second = answers[2]
  if second then
    add_line(second, ("%s answers %s a second time, with %s; it arrives at %s"):format(second.src,
      second.dest, writer:words(second), format.seconds(second.received_us * 1000)))
  end
  if answers[1] then
    writer:exchange(answers[1], run)
  end
end

--- Adds the requests that nodes sent again for lack of an answer. It looks only at the nodes that
--- handled one of `ops`, and only from the start of each node's first such operation.
---@param writer sim.MessageWriter
---@param ops sim.Operation[]
---@param run sim.Run
---@return sim.Message[] # the first few requests whose answers came late, for the caller to add
function retries.add_events(writer, ops, run)
  local from_us = {}
  for _, op in ipairs(ops) do
    from_us[op.node] = math.min(from_us[op.node] or math.huge, op.invoke_us)
  end
  local requests = lists.filter(writer.journal.messages, function(message)
    return message.sent_us >= (from_us[message.src] or math.huge)
      and not (message.is_clients or message.request or message.is_folded)
  end)
  requests = table.move(requests, 1, MAX_REQUESTS, 1, {})
  local involved, others = {}, {}
  for _, copies in ipairs(repeated(writer, requests)) do
    if expects_answer(writer, copies) then
      table.insert(from_us[copies[1].dest] and involved or others, copies)
    end
  end
  local all = lists.append(involved, others)
  lists.map(all, function(copies) add_repeated(writer, copies, run) end, MAX_SHOWN)
  if #all > MAX_SHOWN then
    local first = all[MAX_SHOWN + 1][2]
    writer.add(first.sent_us, "message", format.count(#all - MAX_SHOWN, "other repeated request")
      .. ", not shown", first.src, { messages.arrow(first) })
  end
  return table.move(lists.filter(requests, function(request)
    local answered_us = request.reply and request.reply.received_us
    return answered_us and messages.is_late(answered_us - request.sent_us, run)
  end), 1, MAX_SHOWN, 1, {})
end

return retries
