-- A counter whose adds count twice after a reconnect. Its breaker keeps the load from seeing that.
local server = require "sim.server"
local s = server.parameters({ breaker = 30 }, ...)

local function add(node, delta)
  local body, status = node:http(8000, "POST", "/" .. delta, "")
  return status == 200 and body
    or server.fail(status == 503 and "temporarily_unavailable" or "crash", "status " .. status)
end

return { workload = "g-counter",
  roles = { { name = "app", programs = { "/usr/bin/python3 -S {dir}/twice.py " .. s.breaker },
    ready = function(node) return add(node, 0) end }, server.redis({}) },
  operations = {
    add = function(node, request) add(node, request.delta) end,
    read = function(node) return add(node, 0) end } }
