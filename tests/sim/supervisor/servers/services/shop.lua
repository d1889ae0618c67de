-- Every habit is correct: no acknowledged order is lost, and the service comes back.
local server = require "sim.server"
local s = server.parameters({ habit = { "plain", "breaker", "backoff", "shed", "bucket", "warm",
  "ramp", "cached", "recycle", "cron", "crashonly" } }, ...)
local command = "/usr/bin/python3 -S {dir}/shop.py " .. s.habit

local function call(node, path)
  local body, status = node:http(8000, "POST", path, "")
  return status == 200 and body
    or server.fail(status == 429 and "temporarily_unavailable" or "crash",
      status .. " " .. body.value)
end

local roles = { { name = "app", count = s.habit == "cached" and 2 or 1, programs = { command },
  ready = function(node) return call(node, "/health") end }, server.redis({}) }
if s.habit == "recycle" or s.habit == "cron" or s.habit == "crashonly" then
  roles[3] = { name = "worker", clients = false, restart = true,
    programs = { command .. " worker" } }
end
return { workload = "g-set", roles = roles, operations = {
  add = function(node, request) call(node, "/add/" .. request.element) end,
  read = function(node) return call(node, "/read") end } }
