--- Pairs each request to a real server with its answer. A request may come from a client or from
--- another server.

local sockets = require "sim.show.story.sockets"

---@class sim.Connection
---@field latest sim.Exchange?
---@field requests integer how many requests it carried, not counting handshakes
---@field ended_us integer? when the listening side closed it, or either side reset it
---@field is_closed boolean? whether either side closed or reset it
---@field is_given_up boolean? whether the caller closed it with a FIN
---@field reset sim.Message? the first reset that the caller's side sent

--- A request to a listening port, and the response on that connection. A server may also push bytes
--- unasked, for example to a subscriber. Such a push is an exchange of its own, with the bytes in
--- `sent`.
---@class sim.Exchange
---@field sent sim.Message
---@field answer sim.Message?
---@field answer_at integer? the offset of the answer in the connection's stream of responses
---@field connection sim.Connection
---@field next sim.Exchange? the next exchange on the same connection

local exchanges = {}

-- Writes within these intervals are joined into a single request or a single answer.
local REQUEST_US, ANSWER_US = 1000, 10000

---@param message sim.Message
---@return string
local function key_of(message)
  local body = message.body
  return body.is_reply and ("%s %s %s"):format(message.dest, body.dest_id, message.src)
    or ("%s %s %s"):format(message.src, body.src_id, message.dest)
end

-- Adds a message to the latest exchange of its connection, if it is the answer or continues the
-- request or the answer. Returns whether it did.
---@param latest sim.Exchange
---@param message sim.Message
---@return boolean
local function continues(latest, message)
  local sent, answer, is_reply = latest.sent, latest.answer, message.body.is_reply
  if message.body.type == "udp" then
    return false
  elseif is_reply == sent.body.is_reply and not answer
    and message.sent_us - sent.sent_us <= REQUEST_US and not sent.is_handshake then
    latest.sent = sockets.join(sent, message)
  elseif is_reply and not sent.body.is_reply and not answer then
    latest.answer, latest.answer_at = message, message.body.seq or 0
  elseif is_reply and answer and message.sent_us - answer.sent_us <= ANSWER_US then
    latest.answer = sockets.join(answer, message)
  else
    return false
  end
  return true
end

---@param connection sim.Connection
---@param message sim.Message the FIN or the reset
local function note_end(connection, message)
  local body = message.body
  connection.is_closed = true
  if body.type == "tcp_reset" or body.is_reply then
    connection.ended_us = connection.ended_us or message.sent_us
  end
  if body.type == "tcp_reset" and not body.is_reply then
    connection.reset = connection.reset or message
  elseif not body.is_reply then
    connection.is_given_up = true
  end
end

--- Returns a run's requests, each with its answer, in the order of sending. Handshakes are left
--- out.
---@param condensed sim.Journal the journal with only the messages that carry new bytes
---@param segments sim.Journal the full journal, which also has the FINs and resets
---@return sim.Exchange[]
function exchanges.read(condensed, segments)
  local list, connections = {}, {}
  for _, message in ipairs(condensed.messages) do
    local key = key_of(message)
    local connection = connections[key] or { requests = 0 }
    local latest = connection.latest
    connections[key] = connection
    if not (latest and continues(latest, message)) then
      local exchange = { sent = message, connection = connection }
      if not message.is_handshake then
        table.insert(list, exchange)
        connection.requests = connection.requests + (message.body.is_reply and 0 or 1)
      end
      connection.latest = exchange
      if latest then
        latest.next = exchange
      end
    end
  end
  for _, message in ipairs(segments.messages) do
    local body = message.body
    local connection = (body.type == "tcp_reset" or body.type == "tcp_fin")
      and connections[key_of(message)]
    if connection then
      note_end(connection, message)
    end
  end
  return list
end

return exchanges
