-- Runs pool.py.
local server = require "sim.server"

local function python(role)
  return { "PATH=/usr/bin:$PATH exec python3 -S -I {dir}/pool.py " .. role }
end

return {
  workload = "echo",
  roles = {
    { name = "app", programs = python("app"),
      ready = function(node) return node:http(8000, "GET", "/") end },
    { name = "db", clients = false, programs = python("db") },
  },
  operations = {
    echo = function(node, request)
      local _, status = node:http(8000, "GET", "/work")
      return status == 200 and { echo = request.echo } or server.fail("crash", "no connection")
    end,
  },
}
