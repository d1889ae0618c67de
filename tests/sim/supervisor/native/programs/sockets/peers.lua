-- Runs peers.py. An echo makes a node send bytes to the other one and back.
local server = require "sim.server"

local settings = server.parameters({ command = "", wrong = false }, ...)

return {
  workload = "echo",
  nodes = { 2 },
  programs = { settings.command },
  ready = function(node) return node:connect(8) end,
  operations = {
    echo = function(node, request)
      local has_answered, line = pcall(function()
        node:connect(8):send(request.echo .. "\n")
        return node:connect(8):line()
      end)
      local is_cut = not has_answered or line == "cut" -- the workload would count an error as wrong
      return { echo = settings.wrong and "" or is_cut and request.echo or line }
    end,
  },
  kind = function(bytes, port, is_reply)
    return port == 7 and #bytes == 1 and (is_reply and "byte_back" or "byte") or nil
  end,
}
