-- Two copies of app.py and their Redis, as a counter. The guide: hearsay help servers
local server = require "sim.server"

-- After an error an add may still have happened, which is what "crash" says.
local function call(node, method, path)
  local body, status = node:http(8000, method, path)
  return status == 200 and body or server.fail("crash", body)
end

return {
  workload = "g-counter",
  packages = { python3 = "python3" },
  roles = {
    { name = "app", count = 2,
      env = { LISTEN = "{ip}", REDIS_HOST = "db" },
      programs = { "python3 {dir}/app.py" },
      ready = function(node) return call(node, "GET", "/sum") end },
    server.redis({ name = "db" }), -- or server.postgres({ name = "db", schema = "schema.sql" })
  },
  operations = {
    add = function(node, request) call(node, "POST", "/add/" .. request.delta) end,
    read = function(node) return { value = tonumber(call(node, "GET", "/sum")) } end,
  },
}
