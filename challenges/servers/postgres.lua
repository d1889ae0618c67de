-- One PostgreSQL under transactions that read and append to lists, one statement at a time. With
-- isolation=read-committed they are not serializable. With commit=off a power failure loses some.
local server = require "sim.server"
local json = require "hearsay.json"

local settings = server.parameters({
  isolation = { "serializable", "repeatable-read", "read-committed" },
  commit = { "on", "off" },
}, ...)

local path = "$PATH" -- Debian keeps the server's programs out of it
for version = 19, 12, -1 do
  path = ("%s:/usr/lib/postgresql/%d/bin"):format(path, version)
end

---@alias PostgresReply {value: string?, state: string?, message: string?}

-- Reads messages up to ReadyForQuery: the first column of a row, or an error with its SQLSTATE.
---@param connection table
---@return PostgresReply
local function read_reply(connection)
  local reply = {}
  repeat
    local kind, length = (">c1I4"):unpack(connection:read(5))
    local body = connection:read(length - 4)
    if kind == "D" then
      reply.value = (">s4"):unpack(body, 3)
    elseif kind == "E" then
      reply.state, reply.message = body:match("\0C([^\0]*)"), body:match("\0M([^\0]*)")
      if not body:find("^SERROR") then
        connection:close()
        server.fail("crash", reply.message)
      end
    end
  until kind == "Z"
  return reply
end

---@param node table
---@return table connection
local function connect(node)
  local connection, is_new = node:connect(5432)
  if is_new then
    local greeting = (">I4"):pack(3 << 16) .. "user\0postgres\0\0"
    connection:send((">I4"):pack(#greeting + 4) .. greeting)
    read_reply(connection)
  end
  return connection
end

---@param connection table
---@param statement string
---@return PostgresReply
local function query(connection, statement)
  connection:send((">c1I4z"):pack("Q", #statement + 5, statement))
  return read_reply(connection)
end

-- Runs a statement. Only an error of class 40 promises that the transaction was rolled back.
---@param connection table
---@param statement string with places for the values
---@param ... any
---@return string? value
local function sql(connection, statement, ...)
  local reply = query(connection, statement:format(...))
  if reply.state then
    query(connection, "ROLLBACK")
    server.fail(reply.state:find("^40") and "txn_conflict" or "crash", reply.message)
  end
  return reply.value
end

local APPEND = "INSERT INTO lists VALUES (%d, '%d') "
  .. "ON CONFLICT (k) DO UPDATE SET v = lists.v || ',' || excluded.v"

---@param node table
---@param request {txn: table[]}
---@return table
local function txn(node, request)
  local connection = connect(node)
  sql(connection, "BEGIN ISOLATION LEVEL %s", (settings.isolation:upper():gsub("-", " ")))
  for _, step in ipairs(request.txn) do
    if step[1] == "append" then
      sql(connection, APPEND, step[2], step[3])
    else
      local list = sql(connection, "SELECT v FROM lists WHERE k = %d", step[2])
      step[3] = list and json.decode("[" .. list .. "]") or json.null
    end
  end
  sql(connection, "COMMIT")
  return { txn = request.txn }
end

return {
  workload = "txn-list-append",
  packages = { initdb = "postgresql" },
  env = { PATH = path },
  prepare = {
    "initdb -D data -U postgres -A trust --no-sync --wal-segsize 1",
    "echo host all all all trust >>data/pg_hba.conf",
    "echo 'CREATE TABLE lists (k int PRIMARY KEY, v text)' | postgres --single -D data postgres",
  },
  programs = { -- a power failure can leave the lock file empty, and PostgreSQL then refuses it
    [[rm -f data/postmaster.pid; exec postgres -D data -h {ip} -k '' -B 4MB -N 40
      -c deadlock_timeout=20ms -c synchronous_commit=]] .. settings.commit,
  },
  ready = function(node) return sql(connect(node), "SELECT 1") end,
  operations = { txn = txn },
}
