-- The canary of the faults that only servers can have. Its parameter is the symptom that kills it.
local server = require "sim.server"

local CANARY = [[
import os, socket, sys, time

def die():
    print("hearsay: always the canary has died = false", file=sys.stderr, flush=True)

symptom, ip, peer = sys.argv[1:]
if symptom == "restarted":
    if os.path.exists("started"):
        die()
    open("started", "w").close()
    time.sleep(1e6)
listener = socket.create_server((ip, 8000))
time.sleep(0.5)
connection = socket.create_connection((peer, 8000))
accepted = listener.accept()
try:
    connection.recv(1)
except ConnectionResetError:
    die()
time.sleep(1e6)
]]

local symptom = server.parameters({ symptom = { "restarted", "reset" } }, ...).symptom

return {
  workload = "echo", nodes = { 3 }, files = { ["canary.py"] = CANARY },
  programs = function(node, nodes)
    return { ("python3 -S canary.py %s %s %s"):format(symptom, node.ip,
      nodes[node.index % #nodes + 1].ip) }
  end,
  operations = { echo = function(_, request) return { echo = request.echo } end },
}
