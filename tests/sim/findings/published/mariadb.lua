-- One MariaDB under transactions at REPEATABLE READ. snapshot=ON is the server's fix.
local server = require "sim.server"
local json = require "hearsay.json"

local settings = server.parameters({ snapshot = { "OFF", "ON" } }, ...)

local OK, END, ERROR = 0, 0xfe, 0xff -- the first byte of a packet
local CONFLICTS = { [1020] = true, [1213] = true } -- a changed record, a deadlock

local function send(connection, number, body)
  connection:send(("<I3B"):pack(#body, number) .. body)
end

local function receive(connection)
  local body = connection:read((("<I3"):unpack(connection:read(4))))
  if body:byte() == ERROR then
    connection:close() -- which rolls back
    server.fail(CONFLICTS[("<I2"):unpack(body, 2)] and "txn_conflict" or "crash", body:sub(10))
  end
  return body
end

local function connect(node)
  local connection, is_new = node:connect(3306)
  if is_new then
    receive(connection)
    send(connection, 1, ("<I4I4Bc23zB"):pack(0x8201, 1 << 24, 8, "", "root", 0))
    receive(connection)
  end
  return connection
end

-- Returns the only value of a result, which is shorter than 251 bytes.
local function sql(connection, statement, ...)
  send(connection, 0, "\3" .. statement:format(...))
  if receive(connection):byte() == OK then
    return nil
  end
  repeat until receive(connection):byte() == END
  local row = receive(connection)
  return row:byte() ~= END and receive(connection) and row:sub(2)
end

local function txn(node, request)
  local connection = connect(node)
  sql(connection, "BEGIN")
  for _, step in ipairs(request.txn) do
    if step[1] == "append" then
      sql(connection, "INSERT INTO d.l VALUES (%d, %d) ON DUPLICATE KEY UPDATE "
        .. "v = CONCAT(v, ',', VALUES(v))", step[2], step[3])
    else
      local list = sql(connection, "SELECT v FROM d.l WHERE k = %d", step[2])
      step[3] = list and json.decode("[" .. list .. "]") or json.null
    end
  end
  sql(connection, "COMMIT")
  return { txn = request.txn }
end

local MARIADB = [[mariadbd --no-defaults --datadir=/node/data --socket=/node/socket
  --lc-messages-dir="$(dirname "$(command -v mariadbd)")/../share/mariadb" --skip-grant-tables
  --skip-name-resolve --innodb-log-file-size=4M --innodb-buffer-pool-size=8M]]

return {
  workload = "txn-list-append",
  packages = { mariadbd = "mariadb-server-core" },
  files = { schema = "CREATE DATABASE d;\nCREATE TABLE d.l (k int PRIMARY KEY, v text);\n" },
  prepare = { "mkdir data", MARIADB .. " --bootstrap <schema" },
  programs = { MARIADB
    .. " --bind-address={ip} --innodb-snapshot-isolation=" .. settings.snapshot },
  ready = function(node) return sql(connect(node), "SELECT 1") end,
  operations = { txn = txn },
}
