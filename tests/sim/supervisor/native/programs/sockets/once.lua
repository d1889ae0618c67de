-- Runs a command on each node, and is ready when it has ended. Its output is in the node's log.
local server = require "sim.server"

local settings = server.parameters({ command = "true", python = "python3" }, ...)
local WAIT = "import socket, time; s = socket.create_server(('', 1)); time.sleep(1e6)"

return {
  workload = "echo",
  nodes = { 1, 2 },
  programs = { ('%s; exec %s -c "%s"'):format(settings.command, settings.python, WAIT) },
  ready = function(node) return node:connect(1) end,
  operations = { echo = function(_, request) return { echo = request.echo } end },
}
