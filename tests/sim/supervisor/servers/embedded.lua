-- A set of numbers in SQLite or LMDB, behind a small server. With a rollback journal and
-- synchronous=FULL, SQLite does not sync the removal of the journal, so its last commit can be
-- lost.
local server = require "sim.server"

local settings = server.parameters({
  store = { "sqlite", "lmdb" },
  journal = { "DELETE", "WAL" },
  synchronous = { "FULL", "EXTRA" },
}, ...)

local STORES = {
  sqlite = ([[
import sqlite3
db = sqlite3.connect("numbers.db", isolation_level=None)
db.executescript("PRAGMA journal_mode=%s; PRAGMA synchronous=%s; CREATE TABLE IF NOT EXISTS s (n)")
def add(n): db.execute("INSERT INTO s VALUES (?)", (n,))
def read(): return [n for n, in db.execute("SELECT n FROM s")]
]]):format(settings.journal, settings.synchronous),
  lmdb = [[
import lmdb
db = lmdb.open("numbers")
def add(n):
  with db.begin(write=True) as txn: txn.put(n, b"")
def read():
  with db.begin() as txn: return list(txn.cursor().iternext(values=False))
]],
}

local SERVE = [[
import contextlib, socket
listener = socket.create_server(("", 7000))
while True:
  with listener.accept()[0] as client, contextlib.suppress(ConnectionError):
    request = client.recv(99)
    if request == b"read": client.sendall(b" ".join([b"ok"] + read()))
    elif request: client.sendall(add(request) or b"ok")
]]

local function ask(node, text)
  local connection = node:connect(7000)
  connection:send(text)
  return connection:rest():match("^ok(.*)") or server.fail("crash")
end

return {
  workload = "g-set",
  nodes = { 1 },
  files = { ["serve.py"] = STORES[settings.store] .. SERVE },
  programs = { "exec /usr/bin/python3 serve.py" },
  ready = function(node) return ask(node, "read") end,
  operations = {
    add = function(node, request) ask(node, ("%d"):format(request.element)) end,
    read = function(node)
      local numbers = server.array()
      for word in ask(node, "read"):gmatch("%d+") do
        table.insert(numbers, tonumber(word))
      end
      return { value = numbers }
    end,
  },
}
