--- Implements the TCP and UDP sockets of one client. The functions run in the client's coroutine,
--- and yield until a segment arrives. The network loses nothing between a client and a node that
--- has power, so only a SYN is ever retransmitted.

local errors = require "hearsay.errors"
local exchanges = require "sim.server.exchanges"
local segments = require "sim.server.segments"
local streams = require "sim.server.protocols.stream"

---@class sim.ClientSockets
---@field exchanges sim.Exchanges what was sent and received in the current call into the server
---   file
---@field private world table
---@field private id string the client's id
---@field private by_id table<integer, sim.ClientSocket> the open sockets
---@field private by_address table<string, sim.ClientSocket> the newest socket for each address
---@field private count integer
---@field private instant {us: integer, sockets: integer} when the last socket was opened, and how
---   many were opened at that time
local Sockets = {}
Sockets.__index = Sockets

---@class sim.ClientSocket
---@field owner sim.ClientSockets
---@field id integer
---@field peer_id integer? the id of the server's socket, once the connection is accepted
---@field node string
---@field port integer
---@field is_udp boolean
---@field sent integer the number of bytes sent over TCP
---@field pieces string[] the payloads that have arrived
---@field taken integer how many of the pieces have been read
---@field ending "refused"|"reset"|"closed"|nil
---@field stream sim.Stream
local Socket = {}
Socket.__index = Socket

local sockets = {}

local SEGMENT_BYTES, DATAGRAM_BYTES = 32 << 10, 65507
local FIRST_PORT, PORTS = 32768, 28232
local MAX_AT_ONCE = 1000 -- the most sockets that a client may open at one instant

---@param world table
---@param id string
---@return sim.ClientSockets
function sockets.new(world, id)
  return setmetatable({ world = world, id = id, by_id = {}, by_address = {}, count = 0,
    exchanges = exchanges.new(), instant = { us = 0, sockets = 0 } }, Sockets)
end

---@param body table
function Socket:send_segment(body)
  body.port, body.src_id, body.dest_id = self.port, self.id, self.peer_id
  self.owner:send(self.node, body)
end

---@return integer
function Socket:own_port()
  return FIRST_PORT + self.id % PORTS
end

-- Raises the error of a broken connection, which ends the operation. If the operation has sent
-- nothing, the error is definite: the operation did not happen.
function Socket:fail()
  error(errors.new(self.owner.exchanges.has_sent and "crash" or "temporarily_unavailable",
    ("%s:%d: connection %s"):format(self.node, self.port, self.ending)), 0)
end

-- Waits for a segment, for at most `seconds`. Returns true if that time passed first. If the
-- client's `call_timeout` expires, it closes the socket and raises an error.
---@package
---@param seconds number?
---@return boolean
function Socket:wait(seconds)
  local event = coroutine.yield({ seconds = seconds, address = self.node .. ":" .. self.port })
  if event == "timeout" then
    self:close()
    error(errors.new("timeout", ("no reply from %s:%d"):format(self.node, self.port)), 0)
  end
  return event == "alarm"
end

--- Waits for the next datagram, or piece of the stream.
---@param may_end boolean? if true, returns nil instead of raising when the server has closed
---@return string?
function Socket:next_piece(may_end)
  while self.taken == #self.pieces and not self.ending do
    self:wait()
  end
  if self.taken == #self.pieces then
    return (not may_end or self.ending ~= "closed") and self:fail() or nil
  end
  self.taken = self.taken + 1
  local piece = self.pieces[self.taken]
  if self.taken == #self.pieces then
    self.pieces, self.taken = {}, 0
  end
  return piece
end

---@param bytes string
function Socket:send(bytes)
  if type(bytes) ~= "string" or self.is_udp and #bytes > DATAGRAM_BYTES then
    error("send: expected a string" .. (self.is_udp and " of at most 65,507 bytes" or ""), 0)
  elseif self.ending then
    self:fail()
  end
  self.owner.exchanges:note_sent(bytes)
  if self.is_udp then
    self:send_segment({ type = "udp", from = self:own_port(), data = segments.escape(bytes) })
    return
  end
  for at = 0, #bytes - 1, SEGMENT_BYTES do
    self:send_segment({ type = "tcp_data", seq = self.sent + at,
      data = segments.escape(bytes:sub(at + 1, at + SEGMENT_BYTES)) })
  end
  self.sent = self.sent + #bytes
end

---@param ending "refused"|"reset"|"closed"|nil
function Socket:close(ending)
  if self.ending then
    return
  end
  self.ending = ending or "closed"
  self.owner:forget(self)
  if self.peer_id and self.ending == "closed" then
    self:send_segment({ type = "tcp_fin", seq = self.sent })
  end
end

---@param body table the body of a received segment
function Socket:take(body)
  if body.type == "tcp_accept" then
    self.peer_id = body.src_id
  elseif body.type == "tcp_data" or body.type == "udp" then
    table.insert(self.pieces, segments.unescape(body.data))
    self.owner.exchanges:note_received(self.node .. ":" .. self.port, self.pieces[#self.pieces])
  elseif body.type == "tcp_fin" then
    self:close()
  elseif body.type == "tcp_reset" or body.type == "udp_refused" then
    self:close(self.peer_id and "reset" or "refused")
  end
end

---@param node string
---@param body table
function Sockets:send(node, body)
  self.world:send(self.id, node, body)
end

---@param socket sim.ClientSocket
function Sockets:forget(socket)
  self.by_id[socket.id] = nil
end

---@private
---@param node string
---@param port integer
---@param is_udp boolean
---@return sim.ClientSocket
function Sockets:add(node, port, is_udp)
  local now_us = self.world:now_us()
  local before = self.instant.us == now_us and self.instant.sockets or 0
  self.instant = { us = now_us, sockets = before + 1 }
  if self.instant.sockets > MAX_AT_ONCE then
    error("it opens 1,000 connections without a pause; a loop that retries needs server.sleep", 0)
  end
  self.count = self.count + 1
  local socket = setmetatable({ owner = self, id = self.count, node = node, port = port,
    is_udp = is_udp, sent = 0, pieces = {}, taken = 0 }, Socket)
  socket.stream = streams.new(function(may_end) return socket:next_piece(may_end) end)
  self.by_id[socket.id] = socket
  return socket
end

--- Returns the client's socket for a port of a node, and whether it is new. A connection stays open
--- from one operation to the next.
---@param node string
---@param port integer
---@param is_udp boolean
---@return sim.ClientSocket, boolean
function Sockets:open(node, port, is_udp)
  if math.type(port) ~= "integer" or port < 1 or port > 65535 then
    error("expected a port from 1 to 65535, got " .. (type(port) == "string"
      and ("the string %q"):format(port) or tostring(port)), 0)
  end
  local address = ("%s %d %s"):format(node, port, is_udp)
  local socket = self.by_address[address]
  if socket and not socket.ending then
    return socket, false
  end
  socket = self:add(node, port, is_udp)
  self.by_address[address] = socket
  local pause, has_passed = 0.5, true
  while not is_udp and not socket.peer_id do
    if socket.ending then
      socket:fail()
    elseif has_passed then
      pause = 2 * pause
      socket:send_segment({ type = "tcp_syn", from = socket:own_port() })
    end
    has_passed = socket:wait(has_passed and pause or nil)
  end
  return socket, true
end

---@private
---@param body table
---@param src string
---@return sim.ClientSocket?
function Sockets:receiver_of(body, src)
  if body.type ~= "udp" then
    local socket = self.by_id[body.dest_id]
    return socket and (socket.peer_id or body.src_id) == body.src_id and socket or nil
  end
  local socket = self.by_address[("%s %d true"):format(src, body.from)]
  return socket and not socket.ending and socket:own_port() == body.port and socket or nil
end

--- Delivers a received segment to its socket. If there is no such socket, it answers TCP data and
--- handshakes with a reset.
---@param body table
---@param src string
function Sockets:take(body, src)
  local socket = self:receiver_of(body, src)
  if socket then
    socket:take(body)
  elseif body.type == "tcp_data" or body.type == "tcp_accept" or body.type == "tcp_syn" then
    self:send(src, { type = "tcp_reset", port = body.port, src_id = body.dest_id,
      dest_id = body.src_id })
  end
end

--- Closes all sockets.
function Sockets:close()
  local ids = {}
  for id in pairs(self.by_id) do
    ids[#ids + 1] = id
  end
  table.sort(ids)
  for _, id in ipairs(ids) do
    self.by_id[id]:close()
  end
end

return sockets
