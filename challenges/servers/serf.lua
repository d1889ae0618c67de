-- Serf agents, which find each other by gossip over UDP and TCP. Clients use Serf's RPC, in
-- MessagePack. It does not tell which members an agent only suspects.
local server = require "sim.server"

-- The first byte of a datagram of memberlist, Serf's library for SWIM, is its type.
local TYPES = { [0] = "ping", "indirect_ping", "ack", "suspect", "alive", "dead", "push_pull",
  "compound", "user", "compressed", "encrypted", "nack" }
local CHECKSUM = 12 -- a header of five bytes

local function members(node, status)
  local connection, is_new = node:connect(7373)
  if is_new then
    connection:pack({ Command = "handshake", Seq = 1 }, { Version = 1 })
    connection:unpack()
  end
  connection:pack({ Command = "members", Seq = 2 })
  connection:unpack() -- the header of the reply
  local names = server.array()
  for _, member in ipairs(connection:unpack().Members) do
    if member.Status == status then
      table.insert(names, member.Name)
    end
  end
  table.sort(names)
  return names
end

return {
  workload = "membership",
  nodes = { 5, min = 2, max = 50 },
  packages = { serf = "serf" },
  programs = function(_, nodes)
    return { "serf agent -node {id} -bind {ip} -rpc-addr {ip}:7373 -retry-interval 1s "
      .. server.each(nodes, "-retry-join {ip}", " ") }
  end,
  ready = function(node, nodes) return #members(node, "alive") == #nodes end,
  operations = {
    members = function(node)
      return { suspect = server.array(), dead = members(node, "failed") }
    end,
  },
  kind = function(bytes) return TYPES[bytes:byte(bytes:byte(1) == CHECKSUM and 6 or 1)] end,
}
