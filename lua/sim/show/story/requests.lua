--- Tells the requests that clients and roles have sent, each with its answer.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"

--- Bytes to a port that listens, and the first ones that came back on that connection.
---@class sim.Exchange
---@field sent sim.Message
---@field answer sim.Message?

local requests = {}

local MAX_OF_OPERATION, MAX_BETWEEN_ROLES = 5, 12
local MAX_EQUAL = 3 -- requests of one node with the same words
local LATE_US = 100000 -- a story gives the time of what took longer

--- Pairs requests and answers.
---@param journal sim.Journal condensed, see sim.show.story.sockets
---@return sim.Exchange[]
function requests.read(journal)
  local list, latest = {}, {}
  for _, message in ipairs(journal.messages) do
    local body = message.body
    if not body.is_reply then
      table.insert(list, { sent = message })
      latest[("%s %s"):format(message.src, body.src_id)] = list[#list]
    else
      local exchange = latest[("%s %s"):format(message.dest, body.dest_id)]
      if exchange and not (exchange.answer and exchange.answer.quoted) then
        exchange.answer = message
      end
    end
  end
  return list
end

-- What became of a request, to follow the name of its receiver.
---@param exchange sim.Exchange
---@return string
local function outcome_of(exchange)
  local sent, answer = exchange.sent, exchange.answer
  if not sent.received_us then
    return ", which never gets it"
  elseif not answer then
    return ""
  end
  local text = ", which answers " .. answer.words
  if answer.sent_us - sent.sent_us > LATE_US then
    text = text .. " at " .. format.seconds(answer.sent_us * 1000)
  end
  if not answer.received_us then
    return text .. "; that is lost"
  elseif answer.received_us - answer.sent_us > LATE_US then
    return text .. "; that arrives at " .. format.seconds(answer.received_us * 1000)
  end
  return text
end

---@param op sim.Operation
---@param message sim.Message
---@return boolean
local function is_during(op, message)
  return message.sent_us == op.invoke_us
    or message.sent_us > op.invoke_us and message.sent_us < (op.complete_us or math.huge)
end

--- Tells the last requests that a client has sent for an operation.
---@param exchanges sim.Exchange[]
---@param op sim.Operation
---@param sender {id: string, name: string} the client, and what the story calls it
---@param add sim.Add
function requests.tell_of_client(exchanges, op, sender, add)
  local own = lists.filter(exchanges, function(exchange)
    return exchange.sent.src == sender.id and exchange.sent.quoted and is_during(op, exchange.sent)
  end)
  for i = math.max(1, #own - MAX_OF_OPERATION + 1), #own do
    local sent = own[i].sent
    add(sent.sent_us, "message", ("%s sends %s to %s:%d%s"):format(sender.name, sent.words,
      sent.dest, sent.body.port, outcome_of(own[i])), sent.dest)
  end
end

-- The readable requests from one role to another, without most rounds of a poll or a retry.
---@param exchanges sim.Exchange[]
---@param list sim.RoleNodes[]
---@param end_us number
---@return sim.Exchange[]
local function between_roles(exchanges, list, end_us)
  local counts = {}
  return lists.filter(exchanges, function(exchange)
    local sent = exchange.sent
    if sent.is_clients or sent.sent_us < 0 or sent.sent_us > end_us or not sent.quoted
      or roles.find(list, sent.src) == roles.find(list, sent.dest) then
      return false
    end
    local key = sent.src .. sent.quoted .. (exchange.answer and exchange.answer.words or "")
    counts[key] = (counts[key] or 0) + 1
    return counts[key] <= MAX_EQUAL
  end)
end

--- Tells what the roles have asked of each other. If that is much, it tells the last requests that
--- nodes sent while they worked on some operations.
---@param exchanges sim.Exchange[]
---@param about {roles: sim.RoleNodes[], operations: sim.Operation[], end_us: number}
---@param add sim.Add
function requests.tell_between_roles(exchanges, about, add)
  local all = between_roles(exchanges, about.roles, about.end_us)
  local chosen = lists.filter(all, function(exchange)
    return #all <= MAX_BETWEEN_ROLES or lists.find(about.operations, function(op)
      return op.node == exchange.sent.src and is_during(op, exchange.sent)
    end)
  end)
  for i = math.max(1, #chosen - MAX_BETWEEN_ROLES + 1), #chosen do
    local sent = chosen[i].sent
    add(sent.sent_us, "message", ("%s sends %s to %s%s"):format(sent.src, sent.words,
      roles.label(about.roles, sent.dest), outcome_of(chosen[i])), sent.src)
  end
end

return requests
