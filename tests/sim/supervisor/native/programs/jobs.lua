-- Runs jobs.py. No job is ever done, so each add is lost.
local server = require "sim.server"

local settings = server.parameters({ worker = { "patient", "fragile" } }, ...)

local function python(arguments)
  return { "PATH=/usr/bin:$PATH exec python3 -S -I {dir}/jobs.py " .. arguments }
end

return {
  workload = "g-set",
  roles = {
    { name = "api", programs = python("api"),
      ready = function(node) return node:http(8000, "GET", "/take") end },
    { name = "worker", clients = false, restart = true,
      programs = python("worker " .. settings.worker) },
  },
  operations = {
    add = function(node, request) node:http(8000, "GET", "/add/" .. request.element) end,
    read = function() return { value = server.array() } end,
  },
}
