--- Implements the node objects that a server file receives, and their methods for connecting to a
--- node. lua/docs/servers.md describes them.
---
--- A node has the fields `id`, `ip`, `index` and `role`. Connections stay open between operations,
--- and are opened again if they close. If a connection fails, the operation ends with an error that
--- says whether it may have happened. `pcall` catches such errors, which have `name`, `text` and
--- `definite`.

local http = require "sim.server.protocols.http"
local msgpack = require "sim.server.protocols.msgpack"
local resp = require "sim.server.protocols.resp"
local roles = require "sim.server.roles"
local sandboxes = require "sim.server.sandbox"
local segments = require "sim.server.segments"

local nodes = {}

-- Reads a reply. If it is truncated or malformed, this closes the connection, which is now
-- unusable.
---@param socket sim.ClientSocket
---@param read fun(stream: sim.Stream, ...): any, any
---@param ... any
---@return any, any
local function read_reply(socket, read, ...)
  local ok, value, more = pcall(read, socket.stream, ...)
  if not ok then
    socket:close()
    error(value, 0)
  end
  return value, more
end

---@class sim.ServerConnection
---@field socket sim.ClientSocket
local Connection = {}
Connection.__index = Connection

local OF_TCP = { "send", "read", "line", "rest", "resp", "pack", "unpack", "close" }
local OF_UDP = { "send", "receive", "close" }

---@param bytes string
function Connection:send(bytes)
  self.socket:send(bytes)
end

---@param count integer
---@return string
function Connection:read(count)
  return self.socket.stream:read(count)
end

---@return string
function Connection:line()
  return self.socket.stream:line()
end

---@return string
function Connection:rest()
  return self.socket.stream:rest()
end

---@return string? datagram
function Connection:receive()
  return self.socket:next_piece()
end

---@param ... string|number
---@return any, string?
function Connection:resp(...)
  self.socket:send(resp.encode(...))
  local value, why = read_reply(self.socket, resp.read, (...))
  if why then
    self.socket.owner.exchanges:note_rejected(why)
  end
  return value, why
end

---@param ... any
function Connection:pack(...)
  local values = table.pack(...)
  for i = 1, values.n do
    values[i] = msgpack.encode(values[i])
  end
  self.socket:send(table.concat(values))
end

---@return any
function Connection:unpack()
  return (read_reply(self.socket, msgpack.read))
end

function Connection:close()
  self.socket:close()
end

---@class sim.ServerNode
---@field id string
---@field ip string
---@field sockets sim.ClientSockets
---@field connections table<sim.ClientSocket, table> for each socket, the connection object that the
---   server file sees
local Node = {}
Node.__index = Node

---@param port integer
---@param is_udp boolean
---@return table connection
---@return boolean is_new
function Node:open(port, is_udp)
  local socket, is_new = self.sockets:open(self.id, port, is_udp)
  self.connections[socket] = self.connections[socket]
    or sandboxes.expose(setmetatable({ socket = socket }, Connection), is_udp and OF_UDP or OF_TCP)
  return self.connections[socket], is_new
end

---@param port integer
---@return table, boolean
function Node:connect(port)
  return self:open(port, false)
end

---@param port integer
---@return table, boolean
function Node:udp(port)
  return self:open(port, true)
end

---@param port integer
---@param ... string|number
---@return any, string?
function Node:resp(port, ...)
  return self:connect(port):resp(...)
end

---@param port integer
---@param method string
---@param path string
---@param body string|table|nil
---@param headers table<string, string|number>?
---@return any body
---@return integer status
---@return table<string, string> headers
function Node:http(port, method, path, body, headers)
  local socket = self.sockets:open(self.id, port, false)
  socket:send(http.encode(self.ip .. ":" .. port, method, path, body, headers))
  local response = read_reply(socket, http.read, method)
  if response.status >= 400 and not (response.status == 404 and method == "GET") then
    self.sockets.exchanges:note_rejected("HTTP status " .. response.status)
  end
  if response.closes then
    socket:close()
  end
  return response.body, response.status, response.headers
end

--- Creates the list of node objects. The list can also be indexed by a node's id or IP address, or
--- by a role's name, which gives the role's first node.
---@param file sim.ServerFile
---@param ids string[]
---@param sockets sim.ClientSockets? a client's sockets; if nil, the nodes have no methods
---@return table[]
function nodes.new(file, ids, sockets)
  local list, by_name, connections = {}, {}, setmetatable({}, { __mode = "k" })
  for index, id in ipairs(ids) do
    local ip, role = segments.address(index), roles.at(file, index).name
    local node = setmetatable({ id = id, ip = ip, sockets = sockets, connections = connections },
      Node)
    list[index] = sandboxes.expose(node, sockets and { "connect", "udp", "resp", "http" } or {},
      { id = id, ip = ip, index = index, role = role })
    by_name[id], by_name[ip] = list[index], list[index]
    if role and not by_name[role] then
      by_name[role] = list[index]
    end
  end
  return setmetatable(list, { __index = by_name })
end

return nodes
