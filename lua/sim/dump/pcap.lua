--- Writes the segments of real servers as IPv4 packets, in the format pcapng
--- (draft-ietf-opsawg-pcapng). A packet has the time at which it was sent, by the nodes' wall
--- clock.
---
--- The i-th node is 127.1.0.i, and clients are in 127.2.0.0/16. Windows are constant, and TCP and
--- UDP have no checksums. The packets end where the journal is full, and traffic within one node is
--- missing.

local epoch = require "sim.base.epoch"
local format = require "sim.base.format"
local journal = require "sim.diagnosis.journal"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local segments = require "sim.server.segments"

--- One direction of a connection.
---@class sim.Flow
---@field port integer the sender's port
---@field first integer the sequence number of its first byte
---@field sent integer the number of bytes sent so far; a FIN counts as one

local pcap = {}

--- The time on the nodes' wall clocks when the simulation starts: 2026-01-01 00:00 UTC.
pcap.EPOCH_US = epoch.US

local SECTION, INTERFACE, NAMES, PACKET = 0x0A0D0D0A, 1, 4, 6 -- types of blocks
local BYTE_ORDER, RAW_IP = 0x1A2B3C4D, 101
local COMMENT, IPV4_NAME = 1, 1 -- codes of an option and of a record
local TCP, UDP = 6, 17
local FIN, SYN, RESET, PUSH, ACK = 1, 2, 4, 8, 16
local FLAGS = { tcp_syn = SYN, tcp_accept = SYN | ACK, tcp_data = PUSH | ACK, tcp_fin = FIN | ACK,
  tcp_ack = ACK, tcp_probe = ACK, tcp_reset = RESET | ACK }
local WINDOW_SCALE = "\1\3\3\10" -- a SYN option, so that no window appears to be full
local NODES, CLIENTS = 0x7F010000, 0x7F020000 -- as in core/sim/supervisor/net/hosts.c
local LATE_US = 100000

---@param bytes string
---@return string
local function padded(bytes)
  return bytes .. ("\0"):rep(-#bytes % 4)
end

---@param kind integer
---@param body string
---@return string
local function block(kind, body)
  local length = ("<I4"):pack(#body + 12)
  return ("<I4"):pack(kind) .. length .. body .. length
end

-- Encodes a pcapng option or name record as code, length and padded bytes. Code 0 ends a list of
-- such fields.
---@param code integer
---@param bytes string
---@return string
local function field(code, bytes)
  return padded(("<I2s2"):pack(code, bytes))
end

---@param from integer
---@param to integer
---@param protocol integer
---@param payload string
---@return string
local function ip_packet(from, to, protocol, payload)
  local function header(checksum)
    return (">BBI2I2I2BBI2I4I4"):pack(0x45, 0, 20 + #payload, 0, 0x4000, 64, protocol, checksum,
      from, to)
  end
  local sum, blank = 0, header(0)
  for at = 1, #blank, 2 do
    sum = sum + (">I2"):unpack(blank, at)
  end
  return header(0xFFFF - sum % 0xFFFF) .. payload
end

-- Returns the state of both directions of a segment's connection: first the segment's own
-- direction, then the opposite one.
---@param connections table<string|integer, {caller: sim.Flow, callee: sim.Flow}> the connections so
---   far, both by key and as a list
---@param message sim.Message
---@return sim.Flow
---@return sim.Flow
local function flows_of(connections, message)
  local body = message.body
  local key = body.is_reply and ("%s %s %s"):format(message.dest, body.dest_id, message.src)
    or ("%s %s %s"):format(message.src, body.src_id, message.dest)
  -- Each connection gets different initial sequence numbers, to distinguish it from an earlier
  -- connection between the same ports.
  if not connections[key] then
    local first = (#connections + 1) << 20
    connections[key] = { caller = { port = body.from or 0, first = first, sent = 0 },
      callee = { port = body.port, first = first, sent = 0 } }
    table.insert(connections, connections[key])
  end
  local connection = connections[key]
  if body.is_reply then
    return connection.callee, connection.caller
  end
  return connection.caller, connection.callee
end

---@param body table
---@param own sim.Flow
---@param peer sim.Flow
---@return string
local function tcp_segment(body, own, peer)
  local flags, data = FLAGS[body.type], segments.unescape(body.data)
  local seq, options = own.sent, ""
  if flags & SYN ~= 0 then
    seq, options = -1, WINDOW_SCALE
  elseif flags & (PUSH | FIN) ~= 0 then
    seq = body.seq or 0
    own.sent = math.max(own.sent, seq + #data + (flags & FIN))
  end
  -- A Lua client has no kernel, so its segments carry no acknowledgement number. We pretend that it
  -- acknowledges everything that the peer has sent.
  local ack = body.limit and (body.ack or 0) or peer.sent
  return (">I2I2I4I4BBI2I2I2"):pack(own.port, peer.port, (own.first + seq) & 0xFFFFFFFF,
    flags & ACK ~= 0 and (peer.first + ack) & 0xFFFFFFFF or 0, (20 + #options) << 2, flags, 0xFFFF,
    0, 0) .. options .. data
end

---@param body table
---@return string
local function datagram(body)
  local data = segments.unescape(body.data)
  return (">I2I2I2I2"):pack(body.from or 0, body.port or 0, 8 + #data, 0) .. data
end

---@param message sim.Message
---@return string options
local function fate_of(message)
  local text = "never arrives"
  if message.received_us then
    local taken_us = message.received_us - message.sent_us
    if taken_us <= LATE_US then
      return ""
    end
    text = ("arrives %s later"):format(format.seconds(taken_us * 1000))
  end
  return field(COMMENT, text) .. field(0, "")
end

-- Returns the addresses of the nodes, and the block that names them.
---@param run sim.Run
---@return table<string, integer>
---@return string
local function hosts_of(run)
  local ids = lists.append(lists.append({}, run.opts.nodes), { run.cluster.servers.client_host })
  local addresses, records = {}, {}
  for index, id in ipairs(ids) do
    local role = roles.find(run.opts.roles, id)
    addresses[id] = NODES + index
    records[index] = field(IPV4_NAME,
      (">I4z"):pack(NODES + index, role and id .. "." .. role.name or id))
  end
  return addresses, block(NAMES, table.concat(records) .. field(0, ""))
end

--- Returns the contents of the pcapng file for a run.
---@param run sim.Run a run of real servers whose journal has the complete segments
---@param until_us number the last time to include, since the load began
---@return string
function pcap.encode(run, until_us)
  local addresses, names = hosts_of(run)
  local function address_of(id)
    return addresses[id] or CLIENTS + assert(math.tointeger(id:match("%d+")))
  end
  local connections, blocks = {}, { block(SECTION, ("<I4I2I2i8"):pack(BYTE_ORDER, 1, 0, -1)),
    block(INTERFACE, ("<I2I2I4"):pack(RAW_IP, 0, 0)), names }
  for _, message in ipairs(journal.read(run).messages) do
    local body = message.body
    if message.sent_us <= until_us and (FLAGS[body.type] or body.type == "udp") then
      local is_tcp = FLAGS[body.type] ~= nil
      local packet = ip_packet(address_of(message.src), address_of(message.dest),
        is_tcp and TCP or UDP,
        is_tcp and tcp_segment(body, flows_of(connections, message)) or datagram(body))
      local time_us = pcap.EPOCH_US + run.start_us + message.sent_us
      table.insert(blocks, block(PACKET, ("<I4I4I4I4I4"):pack(0, time_us >> 32,
        time_us & 0xFFFFFFFF, #packet, #packet) .. padded(packet) .. fate_of(message)))
    end
  end
  return table.concat(blocks)
end

return pcap
