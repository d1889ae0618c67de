--- Guesses from the journal which messages carried a client's value, such as the 7 of a broadcast.
--- A message is taken to carry the value if its body contains that number, and its sender already
--- had the value. To save time, a search decodes a body only if the receiver may still lack the
--- value.

local drops = require "sim.record.drops"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Carrier a message between two nodes
---@field src string
---@field dest string
---@field kind string the type of the message
---@field sent_us integer when it was sent, in microseconds since the load began
---@field queued_us integer
---@field received_us integer?
---@field drop sim.Drop? why the network dropped the message; nil if any copy of it arrived
---@field quote string the body, or the part of the body around the number
---@field certainty integer
---@field is_sure boolean? true if the message certainly contains the value, and its sender had it

---@class sim.JournalLine
---@field id string the id of the message
---@field is_send boolean
---@field src string
---@field dest string
---@field from integer the position of the line's first byte in the journal
---@field body integer the position of the first byte after `src` and `dest`
---@field to integer the position of the line's last byte

---@class sim.Carriers
---@field senders table<string, string[]> maps each receiver, also a client or a service, to
---   everyone who sent it a message
---@field private run sim.Run
---@field private lines sim.JournalLine[] the journal's lines about messages to nodes
---@field private dropped table<integer, sim.Drop> maps the id of a message to its drop
---@field private is_node table<string, true>
---@field private is_sent table<any, true> the set of the values that clients sent
local Carriers = {}
Carriers.__index = Carriers

local carriers = {}

local HEAD = '^{"time":%d+,"event":"(%l+)","id":(%d+),[^{]*{"src":"([^"]*)","dest":"([^"]*)"()'
local TUPLE = 3 -- a list of up to this many items may be a tuple
local MAX_CARRIERS = 20000 -- the search gives up if about this many messages contain the value
local QUOTED = 40 -- bytes of a body that are quoted on each side of the number
local SURE = 2 -- the highest result of `certainty`

-- Fragments of the names of fields that most likely hold a client's value. A number in another
-- field may be a counter.
local VALUE_NAMES = { "mes", "msg", "val", "ele", "item", "data", "payload" }
local IS_ENVELOPE = { msg_id = true, in_reply_to = true }

-- Returns whether a list of numbers holds something other than the clients' values, such as a
-- digest. That is assumed if the list has a number that no client sent, or mostly repeats one
-- number. The result is false for a short list, since it may be a tuple of a value and a counter.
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

-- Rates how certainly a part of a body contains the value. 0: it does not. 1: some field has that
-- number. 2: the number is in a list, is a key, or is in a field whose name suggests a value.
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

---@param run sim.Run a run that has a journal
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

-- Quotes the part of a message body that surrounds the number `digits`. Returns nil if the body
-- lacks that number.
---@private
---@param line sim.JournalLine
---@param digits string
---@return string?
function Carriers:quote(line, digits)
  local body = self.run.journal:sub(line.body + #',"body":', line.to - #"}}")
  local at = body:find(digits, 1, true) -- a plain search is much faster than the pattern
  at = at and body:find('[%[:," ]' .. digits .. '[,%]}" ]', at - 1)
  if not at or #body <= 2 * QUOTED then
    return at and body
  end
  return (at > QUOTED + 1 and ".." or "") .. body:sub(math.max(1, at - QUOTED), at + QUOTED)
    .. (at + QUOTED < #body and ".." or "")
end

---@private
---@param line sim.JournalLine
---@return integer # the time of the line's event, in microseconds since the load began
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

-- Returns the send and receive events of the messages that most likely carry a value. Returns nil
-- if no client sent the value, or if there are too many messages to follow them to the end.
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

--- Finds the messages that carried a value from its origin to nodes that lacked the value.
---@param value integer
---@param origin string
---@return sim.Carrier[]? messages # nil if no client sent the value, or too many messages have it
---@return table<string, sim.Carrier|true> got # for each node, the first message that brought it
---   the value; true for the origin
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

--- Finds the first dropped message about a value that two nodes exchanged after `arrival`, and
--- whose type differs from that of `arrival`. For example, if `arrival` only announced the value,
--- the dropped message may be the request that fetches the value, or the reply to that request.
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
