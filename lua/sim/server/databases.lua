--- Ready-made roles for the database of an application: server.postgres and server.redis.
---
--- Both take the fields of a role, and add `env` and `prepare` to their own. The server does not
--- run during `prepare`. With a `count` above 1, the servers are independent and do not replicate.

local escape = require "sim.base.escape"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

---@alias sim.DatabaseSettings table<string, string|number|boolean>

local databases = {}

-- The type of each option. All options except `settings` and `schema` are ordinary role fields.
local OPTIONS = { name = "string", count = "number", clients = "boolean", spared = "boolean",
  restart = "boolean", files = "table", env = "table", prepare = "table", ready = "function",
  settings = "table" }

local NEWEST_POSTGRES, OLDEST_POSTGRES = 19, 12

---@param base table
---@param changes table?
---@return table
local function merged(base, changes)
  local all = {}
  for _, part in ipairs({ base, changes }) do
    for key, value in pairs(part) do
      all[key] = value
    end
  end
  return all
end

---@param a any
---@param b any
---@return boolean
local function by_text(a, b)
  return tostring(a) < tostring(b)
end

-- Raises an error for a wrong option.
---@param database string
---@param options any
---@param types table<string, string>
local function check(database, options, types)
  local function refuse(text, ...)
    error(database .. ": " .. text:format(...), 0)
  end
  if type(options) ~= "table" then
    refuse('expected a table of options, such as { name = "db" }')
  end
  for _, name in ipairs(sorted.keys(options, by_text)) do
    if not types[name] then
      refuse("there is no option %s; the options are %s", name,
        table.concat(sorted.keys(types), ", "))
    elseif type(options[name]) ~= types[name] then
      refuse("%s: expected a %s, got a %s", name, types[name], type(options[name]))
    end
  end
  for name, value in pairs(options.settings or {}) do
    if type(name) ~= "string" or not name:find("^%a[%w_.-]*$")
      or not lists.contains({ "string", "number", "boolean" }, type(value)) then
      refuse("settings: expected names with strings, numbers or booleans")
    end
  end
end

-- Turns settings into command-line flags. Redis and PostgreSQL both accept yes and no as booleans.
-- They use the last value given for a setting, so these flags can override our defaults.
---@param form string the format string of one flag, which takes the name and the value
---@param settings sim.DatabaseSettings?
---@return string # the flags, each preceded by a space
local function flags(form, settings)
  settings = settings or {}
  return table.concat(lists.map(sorted.keys(settings), function(name)
    local value = settings[name]
    if type(value) == "boolean" then
      value = value and "yes" or "no"
    end
    return " " .. form:format(name, escape.shell(tostring(value)))
  end))
end

---@param options table
---@return sim.ServerRole
local function new_role(options)
  local role = merged({ name = "db", clients = false }, options)
  role.settings, role.schema = nil, nil
  return role
end

--- Returns a role for a Redis server that syncs each write before it replies.
---@param options table?
---@return sim.ServerRole
function databases.redis(options)
  options = options or {}
  check("redis", options, OPTIONS)
  local role = new_role(options)
  role.packages = { ["redis-server"] = "redis-server" }
  role.programs = { "redis-server --protected-mode no --appendonly yes --appendfsync always"
    .. flags("--%s %s", options.settings) }
  return role
end

-- Returns a PATH that includes PostgreSQL's server programs, which Debian keeps out of PATH.
---@return string
local function postgres_path()
  local path = "$PATH"
  for version = NEWEST_POSTGRES, OLDEST_POSTGRES, -1 do
    path = ("%s:/usr/lib/postgresql/%d/bin"):format(path, version)
  end
  return path
end

-- Returns whether PostgreSQL is ready. It listens before it accepts sessions, so this check starts
-- a session and ends it.
---@param node table
---@param port integer
---@return boolean
local function accepts_session(node, port)
  local connection = node:connect(port)
  local startup = (">I4"):pack(3 << 16) .. "user\0postgres\0\0"
  connection:send((">I4"):pack(#startup + 4) .. startup .. (">c1I4"):pack("X", 4))
  local reply = connection:rest()
  connection:close()
  return reply:sub(1, 1) == "R"
end

--- Returns a role for a PostgreSQL server that accepts the user `postgres` without a password. If
--- `options.schema` names an SQL file, psql loads it beforehand and stops at the first error.
---@param options table?
---@return sim.ServerRole
function databases.postgres(options)
  options = options or {}
  check("postgres", options, merged(OPTIONS, { schema = "string" }))
  local role, schema = new_role(options), options.schema
  local port = tonumber(options.settings and options.settings.port) or 5432
  local arguments = "-k '' -B 4MB" .. flags("-c %s=%s", options.settings)
  local steps = { "initdb -D data -U postgres -A trust -E UTF8 --no-sync --wal-segsize 1",
    "echo host all all all trust >>data/pg_hba.conf" }
  if schema then
    local is_absolute = schema:find("^/") or schema:find("^{dir}")
    lists.append(steps, {
      "pg_ctl start -D data -s -o " .. escape.shell("-h 127.0.0.1 " .. arguments),
      ("psql -h 127.0.0.1 -p %s -U postgres -X -q -v ON_ERROR_STOP=1 -f %s"):format(port,
        escape.shell(is_absolute and schema or "{dir}/" .. schema)),
      "pg_ctl stop -D data -s",
    })
  end
  role.packages = { initdb = "postgresql" }
  role.env = merged({ PATH = postgres_path() }, options.env)
  role.prepare = lists.append(steps, options.prepare or {})
  -- A power failure can leave the lock file empty, and PostgreSQL then refuses to start.
  role.programs = { "rm -f data/postmaster.pid; exec postgres -D data -h {ip} " .. arguments }
  role.ready = options.ready or function(node) return accepts_session(node, port) end
  return role
end

return databases
