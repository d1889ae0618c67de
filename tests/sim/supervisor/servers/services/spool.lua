-- A set whose values wait in a file until Redis has them. Without sync, they may get lost.
local server = require "sim.server"
local s = server.parameters({ sync = { "yes", "no" } }, ...)

local function call(node, path)
  local body, status = node:http(8000, "POST", path, "")
  return status == 200 and body or server.fail("crash", body.value)
end

return { workload = "g-set",
  roles = { { name = "app", programs = { "/usr/bin/python3 -S {dir}/spool.py " .. s.sync } },
    server.redis({}) },
  operations = {
    add = function(node, request) call(node, "/add/" .. request.element) end,
    read = function(node) return call(node, "/read") end } }
