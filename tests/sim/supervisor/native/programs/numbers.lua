-- A server with a set of numbers in a file, for disk_runs_spec.lua.
local server = require "sim.server"

local settings = server.parameters({
  way = { "sync", "lazy", "undo", "retry", "refuse", "refuse-and-forget", "exit", "never-ready" },
}, ...)

local PROGRAM = [[
import os, sys, _socket
way, is_broken = sys.argv[1], False
if way == "never-ready": os.read(os.pipe()[0], 1)
file = os.open("numbers.db", os.O_RDWR | os.O_CREAT | os.O_APPEND)
if os.path.exists("undo") and os.path.getsize("undo"): os.ftruncate(file, int(open("undo").read()))
if way == "refuse-and-forget": os.ftruncate(file, 0)

def add(number):
  if way == "undo":
    with open("undo", "w") as undo:
      print(os.fstat(file).st_size, file=undo, flush=True)
      os.fsync(undo)
  os.write(file, number.ljust(4096))
  try:
    if way != "lazy": os.fsync(file)
  except OSError:
    if way != "retry": raise
    os.fsync(file)
  if way == "undo": os.remove("undo")

def answer(request):
  global is_broken
  if request == b"read":
    return b" ".join(open("numbers.db", "rb").read().replace(b"\0", b"").split())
  try:
    if not is_broken: return add(request) or b"ok"
  except OSError:
    if way == "exit": sys.exit(1)
    is_broken = way.startswith("refuse")
  return b"failed"

listener = _socket.socket()
listener.setsockopt(1, 2, 1)
listener.bind(("", 7000))
listener.listen()
while True:
  client = listener._accept()[0]
  request = os.read(client, 99)
  if request: os.write(client, answer(request))
  os.close(client)
]]

local function ask(node, text)
  local connection = node:connect(7000)
  connection:send(text)
  return connection:rest()
end

return {
  workload = "g-set",
  nodes = { 1 },
  files = { ["numbers.py"] = PROGRAM },
  programs = { "exec python3 -S -I numbers.py " .. settings.way },
  env = { PATH = "/usr/bin:$PATH" },
  ready = function(node) return ask(node, "read") end,
  operations = {
    add = function(node, request)
      if ask(node, ("%d"):format(request.element)) ~= "ok" then
        server.fail("crash")
      end
    end,
    read = function(node)
      local numbers = server.array()
      for word in ask(node, "read"):gmatch("%d+") do
        table.insert(numbers, tonumber(word))
      end
      return { value = numbers }
    end,
  },
}
