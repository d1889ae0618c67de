--- Reads the messages of a run from its journal.

local drops = require "sim.record.drops"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Message
---@field id integer
---@field src string
---@field dest string
---@field kind string its field `kind`, or else `type`
---@field body table
---@field sent_us integer since the load began
---@field received_us integer? of two arrivals, the later one
---@field drop sim.Drop? why it is lost: the network dropped it, and no copy of it arrived
---@field sent_at integer the place of its sending among all events
---@field words string? that a story has for it, in place of its fields
---@field quoted string|false|nil of a server's bytes: those words, unless they only count the bytes
---@field is_handshake boolean? of a server's bytes: they only set up a connection
---@field is_clients boolean it is from or to a client
---@field request sim.Message? that it answers by `in_reply_to`
---@field reply sim.Message? the first one that answers it so

---@class sim.Arrival
---@field message sim.Message
---@field time_us integer
---@field at integer its place among all events

---@class sim.Journal
---@field messages sim.Message[] in the order of sending
---@field by_id table<integer, sim.Message>
---@field arrivals table<string, sim.Arrival[]> by receiver, in order

local journal = {}

local EVENT = '{"time":(%d+),"event":"(%l+)","id":(%d+),[^{]-"message":([^\n]*)}\n'

---@param text string a message
---@return table? message without what only the journal knows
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
  local dropped = drops.read(run)
  for time, event, number, text in (run.journal or ""):gmatch(EVENT) do
    local time_us, id = math.tointeger(time) - run.start_us, assert(math.tointeger(number))
    local message = event == "send" and decode(text) or self.by_id[id]
    at = at + 1
    if message and event == "send" then
      message.id, message.sent_us, message.sent_at = id, time_us, at
      message.drop = dropped[id]
      message.is_clients = is_client(message.src) or is_client(message.dest)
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
