--- Reads the messages of a run from its journal.

local drops = require "sim.record.drops"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local services = require "sim.services"

---@class sim.Message
---@field id integer
---@field src string
---@field dest string
---@field kind string the field `kind` of the body, or else its `type`
---@field body table
---@field sent_us integer when it was sent, in microseconds since the load began
---@field received_us integer? when it arrived; if it arrived twice, the later time
---@field drop sim.Drop? why the network dropped the message; nil if any copy of it arrived
---@field sent_at integer the index of its send event among all events of the journal
---@field words string? a description that a failure's story shows in place of the message's fields
---@field is_folded true? set by a story that leaves the message out, since it is the library's
---@field summary string? what such a story calls the message if it changes the script's data
---@field quoted string|false|nil for socket data, its protocol's message type or a quotation of its
---   bytes; false if neither is available
---@field is_handshake boolean? true for socket data that only sets up a connection
---@field is_clients boolean true if the message is from or to a client
---@field is_to_service boolean
---@field request sim.Message? the request that this message answers with `in_reply_to`
---@field reply sim.Message? the first message that answers this message with `in_reply_to`

---@class sim.Arrival
---@field message sim.Message
---@field time_us integer
---@field at integer the index of the arrival among all events of the journal

---@class sim.Journal
---@field messages sim.Message[] all messages, in the order in which they were sent
---@field by_id table<integer, sim.Message>
---@field arrivals table<string, sim.Arrival[]> maps each receiver to its arrivals, in order

local journal = {}

local EVENT = '{"time":(%d+),"event":"(%l+)","id":(%d+),[^{]-"message":([^\n]*)}\n'

---@param text string the JSON text of a message
---@return table? # a sim.Message without its id and its times; nil if the text is malformed
local function decode(text)
  local found = json.decode(text)
  local body = type(found) == "table" and found.body
  if type(body) == "table" and type(found.src) == "string" and type(found.dest) == "string" then
    local kind = type(body.kind) == "string" and body.kind ~= "" and body.kind or body.type
    return { src = found.src, dest = found.dest, body = body,
      kind = type(kind) == "string" and kind or "a message" }
  end
end

---@param from string
---@param to string
---@param msg_id any
---@return string
local function exchange_key(from, to, msg_id)
  return ("%s %s %s"):format(from, to, msg_id)
end

--- Reads the journal of a run; it is empty if the run has none.
---@param run sim.Run
---@return sim.Journal
function journal.read(run)
  local self, requests, at, is_node = { messages = {}, by_id = {}, arrivals = {} }, {}, 0, {}
  for _, id in ipairs(run.opts.nodes) do
    is_node[id] = true
  end
  local function is_client(name)
    return not is_node[name] and name:find("^c%d+$") ~= nil
  end
  local dropped, service_names = drops.read(run), services.names_in(run)
  for time, event, number, text in (run.journal or ""):gmatch(EVENT) do
    local time_us, id = math.tointeger(time) - run.start_us, assert(math.tointeger(number))
    local message = event == "send" and decode(text) or self.by_id[id]
    at = at + 1
    if message and event == "send" then
      message.id, message.sent_us, message.sent_at = id, time_us, at
      message.drop = dropped[id]
      message.is_clients = is_client(message.src) or is_client(message.dest)
      message.is_to_service = lists.contains(service_names, message.dest)
      message.request = message.body.in_reply_to
        and requests[exchange_key(message.dest, message.src, message.body.in_reply_to)]
      if message.request then
        message.request.reply = message.request.reply or message
      end
      requests[exchange_key(message.src, message.dest, message.body.msg_id)] = message
      self.messages[#self.messages + 1], self.by_id[id] = message, message
    elseif message then
      message.received_us, message.drop = time_us, nil
      lists.add(self.arrivals, message.dest, { message = message, time_us = time_us, at = at })
    end
  end
  return self
end

return journal
