--- Adds the requests of real servers and their clients to a story, each with its answer.

local value_requests = require "sim.show.story.value_requests"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"
local roles = require "sim.server.roles"

local requests = {}

local MAX_OF_OPERATION, MAX_OF_FAULT, MAX_AFFECTED, MAX_CARRIERS = 6, 4, 12, 10
local MAX_BETWEEN_ROLES, MIN_OTHERS = 12, 4
local MAX_ABANDONED = 4 -- how many leaked connections are shown
local MAX_EQUAL = 3 -- how often a node's identical request and answer are shown
local LATE_US = 100000 -- after a longer delay, the story gives the time of arrival

---@param time_us integer
---@return string
local function at(time_us)
  return " at " .. format.seconds(time_us * 1000)
end

-- Returns when the connection ended, if this request was still waiting for an answer on it.
---@param exchange sim.Exchange
---@return integer?
local function cut_us(exchange)
  local is_open = not (exchange.answer or exchange.next or exchange.sent.body.is_reply)
  return is_open and exchange.connection.ended_us or nil
end

-- Whether the caller's side reset the connection before it had received the answer.
---@param exchange sim.Exchange
---@return boolean
local function is_reset(exchange)
  local reset, answer = exchange.connection.reset, exchange.answer
  if not (reset and answer and answer.received_us) then
    return false
  end
  return reset.sent_us <= answer.received_us and (reset.body.ack or 0) <= exchange.answer_at
end

-- Returns the clause that follows the receiver's name and says what happened to a request.
---@param exchange sim.Exchange
---@return string
local function outcome_of(exchange)
  local sent, answer, cut = exchange.sent, exchange.answer, cut_us(exchange)
  if not sent.received_us then
    return ", which never gets it"
  end
  local deeds = {}
  if sent.received_us - sent.sent_us > LATE_US then
    deeds[1] = "gets it" .. at(sent.received_us)
  end
  if answer then
    table.insert(deeds, "answers " .. answer.words
      .. (answer.sent_us - sent.received_us > LATE_US and at(answer.sent_us) or ""))
  end
  local text = deeds[1] and ", which " .. table.concat(deeds, " and ") or ""
  if cut and cut < sent.sent_us then
    return ("%s; that connection had ended%s"):format(text, at(cut))
  elseif cut then
    return ("%s; the connection ends%s, without an answer"):format(text, at(cut))
  elseif is_reset(exchange) and exchange.connection.is_given_up then
    return text .. "; the caller has closed the connection by then"
  elseif is_reset(exchange) then
    return text .. "; the reply is lost in a connection reset"
  elseif answer and not answer.received_us then
    return text .. "; the reply never arrives"
  elseif answer and answer.received_us - answer.sent_us > LATE_US then
    return text .. "; the reply arrives" .. at(answer.received_us)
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

--- Adds the last few requests that a client sent for an operation.
---@param exchanges sim.Exchange[]
---@param op sim.Operation
---@param sender {id: string, name: string, roles: sim.RoleNodes[]?} the client, and what the story
--- calls it
---@param add sim.Add
function requests.add_for_client(exchanges, op, sender, add)
  local own = lists.filter(exchanges, function(exchange)
    return exchange.sent.src == sender.id and exchange.sent.quoted and is_during(op, exchange.sent)
  end)
  for i = math.max(1, #own - MAX_OF_OPERATION + 1), #own do
    local sent = own[i].sent
    add(sent.sent_us, "message", ("%s sends %s to %s%s"):format(sender.name, sent.words,
      roles.address(sender.roles, sent.dest, sent.body.port), outcome_of(own[i])), sent.dest)
  end
end

-- Whether a fault delayed or dropped a request or its answer, or ended its connection.
---@param exchange sim.Exchange
---@param window sim.Window
---@param run sim.Run
---@return boolean
local function is_affected(exchange, window, run)
  local sent, answer = exchange.sent, exchange.answer
  local function overlaps(from_us, to_us)
    return from_us <= faults.end_us(window) and (to_us or math.huge) >= window.from_us
  end
  local function is_held(message)
    local arrival_us = message.received_us
    return overlaps(message.sent_us, arrival_us) and (not arrival_us or arrival_us == window.to_us
      or messages.is_late(arrival_us - message.sent_us, run))
  end
  if is_held(sent) or answer and is_held(answer) then
    return true
  end
  local nodes = window.silenced or window.struck or {}
  if answer and not is_reset(exchange) then -- a long poll waits without any fault
    return lists.contains(nodes, sent.dest) and overlaps(sent.sent_us, answer.sent_us)
      and answer.sent_us >= window.to_us and messages.is_late(answer.sent_us - sent.sent_us, run)
  end
  local ended_us = answer and exchange.connection.ended_us or cut_us(exchange)
  return ended_us ~= nil and overlaps(sent.sent_us, ended_us)
    and (lists.contains(nodes, sent.dest) or lists.contains(nodes, sent.src))
end

-- Returns the first few requests that each fault affected.
---@param list sim.Exchange[]
---@param run sim.Run
---@return sim.Exchange[]
local function affected(list, run)
  local all = {}
  for _, window in ipairs(run.faults) do
    local own = lists.filter(list, function(exchange) return is_affected(exchange, window, run) end)
    table.move(own, 1, math.min(#own, MAX_OF_FAULT), #all + 1, all)
  end
  return lists.last(all, MAX_AFFECTED)
end

-- Returns the last request on each connection that the stuck node neither uses again nor closes.
-- Its pool has probably leaked such a connection.
---@param list sim.Exchange[]
---@param story sim.ServerStory
---@return sim.Exchange[]
local function abandoned(list, story)
  local all = lists.filter(list, function(exchange)
    local sent = exchange.sent
    return sent.src == story.stuck and sent.body.type == "tcp_data" and not sent.body.is_reply
      and not (exchange.next or exchange.connection.is_closed)
      and sent.sent_us >= 0 and sent.sent_us < story.run.duration_us
  end)
  return lists.last(all, MAX_ABANDONED)
end

-- Keeps only the first few repeats of a poll or a retry.
---@param list sim.Exchange[]
---@return sim.Exchange[]
local function without_rounds(list)
  local counts = {}
  return lists.filter(list, function(exchange)
    local sent = exchange.sent
    local key = sent.src .. sent.words .. (exchange.answer and exchange.answer.words or "")
    counts[key] = (counts[key] or 0) + 1
    return counts[key] <= MAX_EQUAL
  end)
end

-- Returns the set of exchanges to show. It first takes those that a fault affected, and those that
-- contain a value of the operations that prove the failure. The remaining room goes to the latest
-- other exchanges. If there are many of those, it takes only requests that a node sent while it
-- handled an operation.
---@param all sim.Exchange[] the candidates, including those from before the load
---@param story sim.ServerStory
---@return table<sim.Exchange, true>
local function choose(all, story)
  local is_chosen, count = {}, 0
  local function take(exchange)
    count, is_chosen[exchange] = count + (is_chosen[exchange] and 0 or 1), true
  end
  local list = lists.filter(all, function(exchange) return exchange.sent.sent_us >= 0 end)
  -- A request from before the load is included if its connection ended unanswered, since a worker
  -- may have been waiting on it all along.
  lists.map(affected(lists.filter(all, function(exchange)
    return exchange.sent.sent_us >= 0 or cut_us(exchange)
  end), story.run), take)
  local carrying = without_rounds(value_requests.find(all, story.witness, story.run.history))
  for i, exchange in ipairs(carrying) do
    if i <= MAX_CARRIERS // 2 or i > #carrying - MAX_CARRIERS // 2 then
      take(exchange)
    end
  end
  local readable = without_rounds(lists.filter(list, function(exchange)
    return exchange.sent.quoted
  end))
  local others = lists.filter(readable, function(exchange)
    return not is_chosen[exchange] and (#readable <= MAX_BETWEEN_ROLES
      or lists.find(story.operations, function(op)
        return op.node == exchange.sent.src and is_during(op, exchange.sent)
      end))
  end)
  local room = math.max(MIN_OTHERS, MAX_BETWEEN_ROLES - count)
  lists.map(lists.last(others, room), take)
  return is_chosen
end

-- Numbers the connections of each pool. A pool is several connections from one node to one port,
-- each of which carries several requests.
---@param list sim.Exchange[]
---@return table<sim.Connection, integer>
local function number_pools(list)
  local pools, numbers = {}, {}
  for _, exchange in ipairs(list) do
    local sent, connection = exchange.sent, exchange.connection
    local key = ("%s %s %s"):format(sent.src, sent.dest, sent.body.port)
    if connection.requests > 1 and not sent.body.is_reply
      and not lists.contains(pools[key] or {}, connection) then
      lists.add(pools, key, connection)
    end
  end
  for _, pool in pairs(pools) do
    for number, connection in ipairs(pool[2] and pool or {}) do
      numbers[connection] = number
    end
  end
  return numbers
end

--- Adds the requests between nodes of different roles.
---@param exchanges sim.Exchange[]
---@param story sim.ServerStory
---@param add sim.Add
function requests.add_between_roles(exchanges, story, add)
  local list = story.run.opts.roles
  local all = lists.filter(exchanges, function(exchange)
    local sent = exchange.sent
    return not sent.is_clients and sent.sent_us <= story.end_us
      and roles.find(list, sent.src) ~= roles.find(list, sent.dest)
  end)
  local is_chosen, last_ones = choose(all, story), abandoned(all, story)
  local chosen = lists.filter(all, function(exchange)
    return is_chosen[exchange] or lists.contains(last_ones, exchange)
  end)
  local numbers, is_added = number_pools(chosen), {}
  for _, exchange in ipairs(chosen) do
    local sent, number = exchange.sent, numbers[exchange.connection]
    local link = sent.src .. " " .. sent.dest
    if sent.quoted or not is_added[link] then -- one line says enough about unreadable bytes
      local text = ("%s %s %s to %s%s%s"):format(roles.name(list, sent.src),
        sent.sent_us < 0 and "has sent" or "sends", sent.words, roles.name(list, sent.dest),
        number and " on connection " .. number or "", outcome_of(exchange))
      if lists.contains(last_ones, exchange) then
        text = text .. "; that connection is neither used again nor closed"
      end
      add(math.max(0, sent.sent_us), "message", text, sent.src)
    end
    is_added[link] = not sent.quoted
  end
end

return requests
