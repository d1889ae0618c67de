--- Finds the messages of a journal that carried a client's value, such as the 7 of a broadcast. The
--- core decides which fields of a message can carry values (hearsay.tracer). So a counter or a
--- position that happens to equal the value does not count.

local drops = require "sim.record.drops"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local tracers = require "hearsay.tracer"
local workloads = require "sim.workloads"

---@class sim.Carrier a message between two nodes
---@field src string
---@field dest string
---@field kind string the type of the message
---@field sent_us integer when it was sent, in microseconds since the load began
---@field queued_us integer
---@field received_us integer?
---@field drop sim.Drop? why the network dropped the message; nil if any copy of it arrived
---@field quote string the body, or the part of the body around the number

---@class sim.JournalLine
---@field id string the id of the message
---@field is_send boolean
---@field src string
---@field dest string
---@field from integer the position of the line's first byte in the journal
---@field message integer the position of the first byte of the line's message
---@field body integer the position of the first byte after `src` and `dest`
---@field to integer the position of the line's last byte

---@class sim.Carriers
---@field senders table<string, string[]> maps each receiver, also a client or a service, to
---   everyone who sent it a message
---@field private run sim.Run
---@field private lines sim.JournalLine[] the journal's lines about messages to nodes
---@field private dropped table<integer, sim.Drop> maps the id of a message to its drop
---@field private dropped_lines sim.JournalLine[] the lines that send a message between nodes which
---   was dropped, and never arrived
---@field private places table<string, integer> the index of each node
---@field private tracer table see hearsay.tracer
local Carriers = {}
Carriers.__index = Carriers

local value_messages = {}

local HEAD = '^{"time":%d+,"event":"(%l+)","id":(%d+),[^{]*(){"src":"([^"]*)","dest":"([^"]*)"()'
local MAX_CARRIERS = 20000 -- the search gives up if about this many messages contain the value
local QUOTED = 30 -- bytes of a body that are quoted on each side of the number

-- Returns the JSON text of a line's message.
---@private
---@param line sim.JournalLine
---@return string
function Carriers:text_of(line)
  return self.run.journal:sub(line.message, line.to - #"}")
end

-- Passes every message to the tracer, and collects the dropped lines.
---@package
function Carriers:trace()
  local places, sends, has_arrived = self.places, {}, {}
  local function clock_of(line) -- the tracer needs times above 0
    return self:time_of(line) + self.run.start_us + 1
  end
  for _, line in ipairs(self.lines) do
    local send = sends[line.id]
    if line.is_send then
      sends[line.id] = line
    elseif not places[line.src] then
      self.tracer:give(self:text_of(line), places[line.dest], clock_of(line))
    elseif send then
      has_arrived[line.id] = true
      self.tracer:take(self:text_of(send), places[line.src], places[line.dest], clock_of(send),
        clock_of(line))
    end
  end
  for _, line in ipairs(self.lines) do
    if line.is_send and places[line.src] and not has_arrived[line.id] then
      self.tracer:take(self:text_of(line), places[line.src], places[line.dest], clock_of(line))
      lists.append(self.dropped_lines, { self.dropped[tonumber(line.id)] and line })
    end
  end
end

---@param run sim.Run a run that has a journal
---@return sim.Carriers
function value_messages.read(run)
  local journal, lines, senders, places = assert(run.journal), {}, {}, {}
  for place, id in ipairs(run.opts.nodes) do
    places[id] = place
  end
  local from, is_link = 1, {}
  while from <= #journal do
    local to = (journal:find("\n", from, true) or #journal + 1) - 1
    local event, id, message, src, dest, body = journal:match(HEAD, from)
    if places[dest] then
      table.insert(lines, { id = id, is_send = event == "send", src = src, dest = dest, from = from,
        message = message, body = body, to = to })
    end
    if event == "send" and not is_link[src .. " " .. dest] then
      is_link[src .. " " .. dest] = true
      lists.add(senders, dest, src)
    end
    from = to + 2
  end
  local self = setmetatable({ run = run, lines = lines, senders = senders, places = places,
    dropped = drops.read(run), dropped_lines = {},
    tracer = tracers.new(#run.opts.nodes, workloads.get(run.workload).spreads or "") }, Carriers)
  self:trace()
  return self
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

-- Returns the message that a line sends, if it carries a value. Otherwise returns nil.
---@private
---@param line sim.JournalLine
---@param value integer
---@return sim.Carrier?
function Carriers:carrier_of(line, value)
  local quote = self:quote(line, ("%d"):format(value))
  if not (quote and self.tracer:carries(self:text_of(line), value)) then
    return nil
  end
  local event = json.decode(self.run.journal:sub(line.from, line.to)) or { message = {} }
  local fields = type(event.message.body) == "table" and event.message.body or {}
  return { src = line.src, dest = line.dest, sent_us = self:time_of(line), quote = quote,
    queued_us = event.queued or 0, kind = tostring(fields.type or "a message"),
    drop = self.dropped[tonumber(line.id)] }
end

--- Finds the messages that carried a value from its origin to nodes that lacked the value.
---@param value integer
---@param origin string
---@return sim.Carrier[]? messages # nil if the value cannot be traced, or too many messages have it
---@return table<string, sim.Carrier|true> got # for each node, the first message that brought it
---   the value; true for the origin
function Carriers:find(value, origin)
  local found, by_id = {}, {}
  local got = { [origin] = true } ---@type table<string, sim.Carrier|true>
  if not self.tracer:knows(value) then
    return nil, got
  end
  for _, line in ipairs(self.lines) do
    local message = by_id[line.id]
    if message then
      message.received_us, message.drop = message.received_us or self:time_of(line), nil
      got[message.dest] = got[message.dest] or message
    elseif line.is_send and got[line.src] and not got[line.dest] then
      by_id[line.id] = self:carrier_of(line, value)
      found[#found + 1] = by_id[line.id]
    end
    if #found > MAX_CARRIERS then
      return nil, { [origin] = true }
    end
  end
  return found, got
end

--- Finds the first dropped message about a value that two nodes exchanged after `arrival`, and
--- whose type differs from that of `arrival`. For example, if `arrival` only announced the value,
--- the dropped message may be the request that fetches the value, or the reply to that request.
---@param value integer
---@param arrival sim.Carrier a message that mentions the value, and that was delivered
---@return sim.Carrier?
function Carriers:dropped_follow_up(value, arrival)
  for _, line in ipairs(self.dropped_lines) do
    local is_same_pair = line.src == arrival.src and line.dest == arrival.dest
      or line.src == arrival.dest and line.dest == arrival.src
    local message = is_same_pair and self:time_of(line) >= arrival.received_us
      and self:carrier_of(line, value)
    if message and message.kind ~= arrival.kind then
      return message
    end
  end
  return nil
end

return value_messages
