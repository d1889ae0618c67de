-- PostgreSQL with a streaming replica, as a linearizable store. All requests go to the primary, n0.
-- With reads=replica a node answers reads itself, and with commit=off a power failure loses writes.
local server = require "sim.server"

local settings = server.parameters({ reads = { "primary", "replica" }, commit = { "on", "off" },
  bin = "/usr/lib/postgresql/15/bin" }, ...)

local CONFIGURATION = [[
listen_addresses = '*'
unix_socket_directories = ''
shared_buffers = 4MB
max_connections = 30
wal_keep_size = 64MB
synchronous_commit = ]] .. settings.commit .. "\n"

-- Reads messages up to ReadyForQuery. Returns the first column of the first row, and the tag.
local function answer(connection)
  local value, tag, why
  repeat
    local kind, length = (">c1I4"):unpack(connection:read(5))
    local body = connection:read(length - 4)
    if kind == "D" then
      value = value or (">s4"):unpack(body, 3)
    elseif kind == "C" then
      tag = ("z"):unpack(body)
    elseif kind == "E" then
      why = body:match("%zM(%Z*)")
    end
  until kind == "Z" or why and body:find("SFATAL")
  if why then
    connection:close()
    server.fail("crash", why)
  end
  return value, tag
end

local function sql(node, text, ...)
  local connection, is_new = node:connect(5432)
  if is_new then
    local greeting = (">I4"):pack(3 << 16) .. "user\0postgres\0\0"
    connection:send((">I4"):pack(#greeting + 4) .. greeting)
    answer(connection)
  end
  local query = text:format(...)
  connection:send((">c1I4z"):pack("Q", #query + 5, query))
  return answer(connection)
end

return {
  workload = "lin-kv",
  nodes = { 2, 1 },
  packages = { [settings.bin .. "/postgres"] = "postgresql-15" },
  files = { ["more.conf"] = CONFIGURATION,
    ["hba.conf"] = "host all all all trust\nhost replication all all trust\n" },
  programs = function(node)
    local make = node.index == 1
      and "initdb -D data -U postgres -A trust --no-sync --wal-segsize 1 && cp hba.conf "
        .. "data/pg_hba.conf && cat more.conf >>data/postgresql.conf"
      or "until pg_basebackup -h n0 -U postgres -D data -R -c fast --no-sync; do sleep 1; done"
    return { ("PATH=%s:$PATH; [ -d data ] || { %s && sync; }; exec postgres -D data")
      :format(settings.bin, make) }
  end,
  ready = function(node) return sql(node, "SELECT 1") end,
  setup = function(nodes)
    sql(nodes[1], "SET synchronous_commit = on; CREATE TABLE kv (k int PRIMARY KEY, v int)")
    while not pcall(sql, nodes[#nodes], "SELECT * FROM kv") do
      server.sleep(0.1)
    end
  end,
  operations = {
    read = function(node, request, nodes)
      local value = sql(settings.reads == "replica" and node or nodes[1],
        "SELECT v FROM kv WHERE k = %d", request.key)
      return { value = tonumber(value or server.fail("key_does_not_exist")) }
    end,
    write = function(_, request, nodes)
      sql(nodes[1], "INSERT INTO kv VALUES (%d, %d) ON CONFLICT (k) DO UPDATE SET v = excluded.v",
        request.key, request.value)
    end,
    cas = function(_, request, nodes)
      local _, tag = sql(nodes[1], "UPDATE kv SET v = %d WHERE k = %d AND v = %d", request.to,
        request.key, request.from)
      if tag ~= "UPDATE 1" then
        server.fail("precondition_failed")
      end
    end,
  },
}
