-- A stream of NATS JetStream with three replicas. Each acknowledged message has a sequence number,
-- so a number that comes twice shows a lost message.
local server = require "sim.server"
local json = require "hearsay.json"

local count = 0

local function request(node, subject, text)
  local connection, is_new = node:connect(4222)
  count = count + 1
  local inbox = "inbox." .. count
  connection:send(("%sSUB %s %d\r\nUNSUB %d 1\r\nPUB %s %s %d\r\n%s\r\n"):format(
    is_new and 'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n' or "",
    inbox, count, count, subject, inbox, #text, text))
  while true do
    local line = connection:line()
    local kind, size = line:match("^(H?MSG) .* (%d+)$")
    if line == "PING" then
      connection:send("PONG\r\n")
    elseif kind then
      local body = connection:read(tonumber(size) + 2)
      local reply = kind == "MSG" and json.decode(body) or server.fail("crash", "no responders")
      return reply.error and server.fail("crash", reply.error.description) or reply
    end
  end
end

return {
  workload = "unique-ids",
  nodes = { 3 },
  packages = { ["nats-server"] = "nats-server" },
  programs = function(_, nodes)
    return { "nats-server -n {id} -a {ip} -js -sd data --cluster_name c --cluster nats://{ip}:6222 "
      .. "--routes " .. server.each(nodes, "nats://{ip}:6222", ",") }
  end,
  setup = function(nodes)
    local stream = '{"name":"s","subjects":["s"],"num_replicas":3}'
    repeat
      server.sleep(1)
    until pcall(request, nodes[1], "$JS.API.STREAM.CREATE.s", stream)
  end,
  operations = { generate = function(node) return { id = request(node, "s", "x").seq } end },
}
