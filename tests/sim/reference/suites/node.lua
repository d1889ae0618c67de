-- Runs a command in one node, which then idles. Its output is in the node's log.
local server = require "sim.server"

local settings = server.parameters({ command = "true" }, ...)

return {
  workload = "echo",
  nodes = { 1 },
  programs = { settings.command .. "; exec sleep 1d" },
  ready = function() return true end,
  operations = { echo = function(_, request) return { echo = request.echo } end },
}
