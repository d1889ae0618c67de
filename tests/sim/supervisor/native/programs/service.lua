-- service.py with a mistake, and perhaps a worker that depends on it.
local server = require "sim.server"

local settings = server.parameters({ mode = "right", worker = "none", count = 1,
  restart = { "default", "yes" } }, ...)
local restart = settings.restart == "yes" or nil

local function call(node, method, path)
  local body, status = node:http(8000, method, path)
  return status == 200 and body or server.fail("crash", "status " .. status)
end

local roles = { { name = "db", env = { PATH = "/usr/bin:$PATH" },
  count = settings.count, restart = restart,
  programs = { "python3 -S {dir}/service.py " .. settings.mode .. " {ip} {dir}/data.db" } } }
if settings.worker ~= "none" then
  roles[2] = { name = "worker", clients = false, restart = restart,
    env = { PATH = "/usr/bin:$PATH" },
    programs = { "python3 -S {dir}/service.py " .. settings.worker .. " db" } }
end

return {
  workload = "g-set", roles = roles,
  operations = {
    add = function(node, request) call(node, "POST", "/" .. request.element) end,
    read = function(node) return call(node, "GET", "/") end,
  },
}
