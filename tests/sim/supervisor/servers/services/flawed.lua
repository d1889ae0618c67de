-- A set whose flaw begins when its database fails a request. flawed.py describes them.
local server = require "sim.server"
local s = server.parameters({
  flaw = { "none", "dead2", "dead3", "dead4", "dead10", "slow", "abort", "pool" } }, ...)

local function call(node, path)
  local body, status = node:http(8000, "POST", path, "")
  return status == 200 and body or server.fail(status == 409 and "abort" or "crash", body.value)
end

return { workload = "g-set",
  roles = { { name = "app", programs = { "/usr/bin/python3 -S {dir}/flawed.py " .. s.flaw },
    ready = function(node) return call(node, "/read") end }, server.redis({}) },
  operations = {
    add = function(node, request) call(node, "/add/" .. request.element) end,
    read = function(node) return call(node, "/read") end } }
