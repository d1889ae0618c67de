-- The services of this folder, each with its database: app=NAME, and with=ITS-ARGUMENT.
local server = require "sim.server"

local settings = server.parameters({ with = "default",
  app = { "bank", "ioredis", "atomic", "bullmq", "pg_boss", "node_redis", "kysely", "outbox",
    "bee_queue", "typeorm" } }, ...)

-- See ../servers.lua.
local LIBRARIES = "{dir}/../../../../../vendor/local/applications/node_modules"

local REDIS, POSTGRES = server.redis(), server.postgres({ schema = "schema.sql" })

local APPS = {
  bank = { workload = "total.lua", db = POSTGRES },
  ioredis = { workload = "g-counter", db = REDIS },
  atomic = { workload = "g-set" },
  bullmq = { workload = "g-set", db = REDIS },
  pg_boss = { workload = "g-set", db = POSTGRES },
  node_redis = { workload = "g-set", db = REDIS },
  kysely = { workload = "g-set", db = POSTGRES },
  typeorm = { workload = "g-set", db = POSTGRES, restart = true }, -- it exits without a database
  outbox = { workload = "g-set", has_worker = true,
    setup = function() server.sleep(6) end, -- the worker's first try comes before the database
    db = server.postgres({ schema = "outbox.sql", settings = { wal_level = "logical" } }) },
  bee_queue = { workload = "g-set", has_worker = true, db = REDIS },
}

local function call(node, path)
  local body, status = node:http(8000, "POST", path, "")
  return status == 200 and body or server.fail("crash", "status " .. status)
end

local app = APPS[settings.app]
local command = ("node {dir}/%s.js %s"):format(settings.app, settings.with)
local env = { IP = "{ip}", PGHOST = "db", PGUSER = "postgres", NODE_PATH = LIBRARIES }

local roles = {
  { name = "app", env = env, programs = { command }, restart = app.restart or app.has_worker,
    ready = function(node) return call(node, "/read") end },
  app.db,
}
if app.has_worker then
  table.insert(roles, { name = "worker", clients = false, restart = true, env = env,
    programs = { command .. " worker" } })
end

return {
  workload = app.workload,
  roles = roles,
  setup = app.setup,
  operations = {
    read = function(node) return call(node, "/read") end,
    add = function(node, request) call(node, "/add/" .. (request.element or request.delta)) end,
    transfer = function(node, request)
      call(node, ("/transfer/%d/%d/%d"):format(request.from, request.to, request.amount))
    end,
  },
}
