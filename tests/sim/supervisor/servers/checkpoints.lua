-- A set of numbers in PostgreSQL, where adding a negative one only asks for a checkpoint. With
-- retry=on a checkpoint trusts a second fsync, as it did before 2019.
local server = require "sim.server"

local settings = server.parameters({ retry = { "on", "off" } }, ...)

local path = "$PATH" -- Debian keeps the server's programs out of it
for version = 19, 12, -1 do
  path = ("%s:/usr/lib/postgresql/%d/bin"):format(path, version)
end

-- Each statement runs in a psql of its own, behind this server.
local RELAY = [[
import socket, subprocess
listener = socket.create_server(("", 7000))
while True:
  with listener.accept()[0] as client:
    ran = subprocess.run(["psql", "-XAtq", "-h", "localhost", "-U", "postgres", "-c",
      client.recv(99)], stdout=subprocess.PIPE)
    if ran.returncode == 0: client.sendall(b"ok " + ran.stdout)
]]

local function sql(node, statement)
  local connection = node:connect(7000)
  connection:send(statement)
  return connection:rest():match("^ok (.*)") or server.fail("crash")
end

return {
  workload = "g-set",
  nodes = { 1 },
  packages = { initdb = "postgresql" },
  env = { PATH = path },
  files = { ["relay.py"] = RELAY },
  prepare = { "initdb -D data -U postgres -A trust --no-sync --wal-segsize 1" },
  programs = { "exec /usr/bin/python3 -S relay.py",
    "exec postgres -D data -k '' -B 4MB -c data_sync_retry=" .. settings.retry },
  ready = function(node) return sql(node, "SELECT 1") end,
  setup = function(nodes) sql(nodes[1], "CREATE TABLE numbers (n int); CHECKPOINT") end,
  operations = {
    add = function(node, request)
      if request.element < 0 then
        sql(node, "CHECKPOINT")
        server.fail("abort")
      end
      sql(node, ("INSERT INTO numbers VALUES (%d)"):format(request.element))
    end,
    read = function(node)
      local numbers = server.array()
      for word in sql(node, "SELECT n FROM numbers"):gmatch("%d+") do
        table.insert(numbers, tonumber(word))
      end
      return { value = numbers }
    end,
  },
}
