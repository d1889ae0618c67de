--- Guesses from the journal which messages carried a value: those that contain its number, and
--- whose sender had it. The journal is read once, and a body is decoded only if its receiver still
--- lacks the value.

local drops = require "sim.record.drops"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Carrier a message between two nodes
---@field src string
---@field dest string
---@field kind string its type
---@field sent_us integer since the load began
---@field queued_us integer
---@field received_us integer?
---@field drop sim.Drop? why it is lost: the network dropped it, and no copy of it arrived
---@field quote string its body, or the part of it around the number
---@field certainty integer
---@field is_sure boolean? it surely has the value, and so had its sender

---@class sim.JournalLine
---@field id string of the message
---@field is_send boolean
---@field src string
---@field dest string
---@field from integer its first byte in the journal
---@field body integer the first byte after its addresses
---@field to integer its last byte

---@class sim.Carriers
---@field senders table<string, string[]> by receiver, also for clients and services
---@field private run sim.Run
---@field private lines sim.JournalLine[] of the messages to nodes
---@field private dropped table<integer, sim.Drop> by the id of a message
---@field private is_node table<string, true>
---@field private is_sent table<any, true> the values of the clients
local Carriers = {}
Carriers.__index = Carriers

local carriers = {}

local HEAD = '^{"time":%d+,"event":"(%l+)","id":(%d+),[^{]*{"src":"([^"]*)","dest":"([^"]*)"()'
local TUPLE = 3 -- items at most
local MAX_CARRIERS = 20000 -- messages with a value that are read
local QUOTED = 40 -- bytes of a body on each side of the number
local SURE = 2 -- see `certainty`

-- Fields that hold a value if any does. Another number in a body may be a counter.
local VALUE_NAMES = { "mes", "msg", "val", "ele", "item", "data", "payload" }
local IS_ENVELOPE = { msg_id = true, in_reply_to = true }

-- Whether a list of numbers is no list of values, such as a digest: it has numbers that no client
-- sent, or mostly the same one. A short list may be a tuple of a value and a counter.
---@param list table
---@param is_sent table<any, true>
---@return boolean
local function is_other_numbers(list, is_sent)
  local counts, is_other = {}, false
  for _, item in ipairs(list) do
    if type(item) ~= "number" then
      return false
    end
    counts[item] = (counts[item] or 0) + 1
    is_other = is_other or not is_sent[item] or 2 * counts[item] > #list
  end
  return #list > TUPLE and is_other
end

-- How surely a part of a body has the value: 0 not at all, 1 as some number, 2 in a list, as a key
-- or in a field with a telling name.
---@param part any
---@param value integer
---@param is_sent table<any, true>
---@param is_value_field any
---@return integer
local function certainty(part, value, is_sent, is_value_field)
  if type(part) ~= "table" then
    local is_it = part == value or part == ("%d"):format(value)
    return not is_it and 0 or is_value_field and 2 or 1
  elseif is_other_numbers(part, is_sent) then
    return 0
  end
  local best = part[("%d"):format(value)] ~= nil and 2 or 0
  for key, field in pairs(part) do
    if best < 2 and not IS_ENVELOPE[key] then
      best = math.max(best, certainty(field, value, is_sent, type(key) ~= "string"
        or lists.filter(VALUE_NAMES, function(name) return key:lower():find(name) end)[1]))
    end
  end
  return best
end

---@param run sim.Run with a journal
---@return sim.Carriers
function carriers.read(run)
  local journal, lines, senders, is_node, is_sent = assert(run.journal), {}, {}, {}, {}
  for _, id in ipairs(run.opts.nodes) do
    is_node[id] = true
  end
  for _, op in ipairs(run.history) do
    is_sent[op.value or false] = true
  end
  local from, is_link = 1, {}
  while from <= #journal do
    local to = (journal:find("\n", from, true) or #journal + 1) - 1
    local event, id, src, dest, body = journal:match(HEAD, from)
    if is_node[dest] then
      table.insert(lines, { id = id, is_send = event == "send", src = src, dest = dest, from = from,
        body = body, to = to })
    end
    if event == "send" and not is_link[src .. " " .. dest] then
      is_link[src .. " " .. dest] = true
      lists.add(senders, dest, src)
    end
    from = to + 2
  end
  return setmetatable({ run = run, lines = lines, senders = senders, is_node = is_node,
    is_sent = is_sent, dropped = drops.read(run) }, Carriers)
end

-- Quotes the body of a line around a number; nil if the number is not there.
---@private
---@param line sim.JournalLine
---@param digits string
---@return string?
function Carriers:quote(line, digits)
  local body = self.run.journal:sub(line.body + #',"body":', line.to - #"}}")
  local at = body:find(digits, 1, true) -- much faster than the pattern
  at = at and body:find('[%[:," ]' .. digits .. '[,%]}" ]', at - 1)
  if not at or #body <= 2 * QUOTED then
    return at and body
  end
  return (at > QUOTED + 1 and ".." or "") .. body:sub(math.max(1, at - QUOTED), at + QUOTED)
    .. (at + QUOTED < #body and ".." or "")
end

---@private
---@param line sim.JournalLine
---@return integer microseconds since the load began
function Carriers:time_of(line)
  return math.tointeger(self.run.journal:match("%d+", line.from)) - self.run.start_us
end

---@private
---@param line sim.JournalLine
---@param value integer
---@param quote string
---@return sim.Carrier
function Carriers:decode(line, value, quote)
  local event = json.decode(self.run.journal:sub(line.from, line.to)) or { message = {} }
  local fields = type(event.message.body) == "table" and event.message.body or {}
  return { src = line.src, dest = line.dest, sent_us = self:time_of(line), quote = quote,
    queued_us = event.queued or 0, certainty = certainty(fields, value, self.is_sent),
    kind = tostring(fields.type or "a message"), drop = self.dropped[tonumber(line.id)] }
end

-- The sendings and arrivals of the messages that contain a value. Nil if no client sent it, or if
-- there are too many to tell their end.
---@private
---@param value integer
---@param origin string
---@return {message: sim.Carrier, received_us: integer?}[]?
function Carriers:events_with(value, origin)
  local events, by_id, has_it, is_added, best = {}, {}, { [origin] = true }, false, 1
  local digits = ("%d"):format(value)
  for _, line in ipairs(self.lines) do
    local message = by_id[line.id]
    if message then
      table.insert(events, { message = message, received_us = self:time_of(line) })
      has_it[line.dest] = has_it[line.dest] or message.is_sure
    elseif line.is_send and not self.is_node[line.src] then
      is_added = is_added or self:quote(line, digits) ~= nil
    elseif line.is_send and is_added and not has_it[line.dest] then
      local quote = self:quote(line, digits)
      if quote then
        message = self:decode(line, value, quote)
        message.is_sure = has_it[line.src] and message.certainty == SURE
        by_id[line.id], best = message, math.max(best, message.certainty)
        table.insert(events, { message = message })
      end
    end
    if #events > 2 * MAX_CARRIERS then
      return nil
    end
  end
  return is_added and lists.filter(events, function(event)
    return event.message.certainty == best
  end) or nil
end

--- The messages that carried a value from its origin to nodes that lacked it.
---@param value integer
---@param origin string
---@return sim.Carrier[]? messages nil if the journal does not tell
---@return table<string, sim.Carrier|true> got the first that each node got; true for the origin
function Carriers:find(value, origin)
  local events, found, is_found = self:events_with(value, origin), {}, {}
  local got = { [origin] = true } ---@type table<string, sim.Carrier|true>
  for _, event in ipairs(events or {}) do
    local message = event.message
    if not event.received_us and got[message.src] then
      table.insert(found, message)
      is_found[message] = true
    elseif event.received_us and is_found[message] then
      message.received_us, message.drop = message.received_us or event.received_us, nil
      got[message.dest] = got[message.dest] or message
    end
  end
  return events and found, got
end

--- Finds the first dropped message that mentions a value and continues the exchange which `arrival`
--- began: it is between the same two nodes, and has another type. In gossip that announces a value
--- and then fetches it, that message is the request or its answer.
---@param value integer
---@param arrival sim.Carrier a message that mentions the value, and that was delivered
---@return sim.Carrier?
function Carriers:dropped_follow_up(value, arrival)
  local digits, is_delivered = ("%d"):format(value), {}
  for _, line in ipairs(self.lines) do
    is_delivered[line.id] = is_delivered[line.id] or not line.is_send
  end
  for _, line in ipairs(self.lines) do
    local is_same_pair = line.src == arrival.src and line.dest == arrival.dest
      or line.src == arrival.dest and line.dest == arrival.src
    local quote = is_same_pair and not is_delivered[line.id] and self.dropped[tonumber(line.id)]
      and self:time_of(line) >= arrival.received_us and self:quote(line, digits)
    local message = quote and self:decode(line, value, quote)
    if message and message.kind ~= arrival.kind and message.certainty == SURE then
      return message
    end
  end
  return nil
end

return carriers
