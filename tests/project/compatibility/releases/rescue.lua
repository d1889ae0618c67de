-- A Raft node whose script dropped data under the release still serves today, and its copy in
-- raft.rescue can be read. Today's build adds a copy to that file, and keeps the old one.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local SCRIPT = "tests/project/compatibility/releases/fixtures/forgetful.lua"
local INIT = '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0"]}}\n'
local STEP = 20 -- values that a start adds; enough for a snapshot

local STOP = '{"src":"live","dest":"n0","body":{"type":"live_stop","msg_id":3}}'

-- Keeps the node's input open until it has answered, and then stops it as a host does.
local RUN = [[await() { for i in $(seq 600); do grep -q "\"in_reply_to\":$1" out && break; ]]
  .. ("sleep 0.1; done; }; : >out; (cat; await 2; echo '%s'; await 3) | "):format(STOP)
  .. [[./node --data data forgetful.lua >out; grep '"in_reply_to":2' out; rm out forgetful.lua]]

local rescue = {}

-- Starts the node for the n-th time, with these fields, and adds values. Returns the reply. A
-- script that drops a field needs a higher version.
local function start(release, side, n, fields, version)
  local script = shell.read(SCRIPT):gsub("FIELDS = {}", ("FIELDS = { %s }"):format(fields))
  shell.write(release.folders[side] .. "/forgetful.lua",
    (script:gsub("VERSION = nil", "VERSION = " .. tostring(version))))
  local request = { type = "add", msg_id = 2, first = (n - 1) * STEP + 1, last = n * STEP,
    copies = n > 1 }
  local out = release:output(side, RUN,
    INIT .. json.encode({ src = "c0", dest = "n0", body = request }) .. "\n")
  local reply = assert(json.decode(out)).body
  assert(reply.values, out)
  local expected = {}
  for i = 1, request.last do
    expected[i] = i
  end
  release:same(expected, reply.values, "values")
  return reply
end

local function count(copies)
  local found = 0
  for _ in pairs(copies) do
    found = found + 1
  end
  return found
end

function rescue.write(release)
  start(release, "old", 1, '"a", "b", "c"')
  local copies = start(release, "old", 2, '"a", "b"').copies
  assert(count(copies) == 1, "the release keeps no copy")
  release:note("copies", copies)
end

function rescue.read(release)
  release:output("old", "cp -R data " .. shell.quote(release.folders.new))
  local old = release:noted("copies")
  release:same(old, start(release, "new", 3, '"a", "b"').copies, "copies")
  local copies = start(release, "new", 4, '"a"', 1).copies
  release:same(old, copies, "copies beside a new one")
  release:expect(count(copies) == 3, "raft.rescue has %d copies, not 3", count(copies))
  release:same(copies, start(release, "new", 5, '"a"', 1).copies, "copies after a restart")
  return "the copy of a snapshot is whole, and those of a new version join it"
end

return rescue
