#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Counter, challenge 4: each node has a key of its own in seq-kv, and tells the others its total.
--
-- Idea: only one node writes a key, so nodes do not compete. A node has one write at a time under
-- way, and adds that arrive meanwhile share the next one. An add is answered when it is written.
-- Reads are answered at once: once a second each node sends its total to all others.
-- Cost: two messages a write, and n-1 messages a node and second, always.
-- Weakness: adds wait for the service. In return a killed node finds its total in its key again.
-- But a write that arrives late restores an old total, and if the node is killed before its next
-- write, the adds since then are lost.

local json = require "hearsay.json"
local kv = require "hearsay.kv"
local node = require "hearsay"
local tasks = require "hearsay.tasks"

local store = kv.seq:with { timeout = 0.5 } -- seconds
local WINDOW = 1 -- seconds from one message to the others to the next

local known = {} -- node id to the newest [version, total] that is certainly in its key
local own -- the same for this node, but with adds that are not written yet; nil until it was read

-- Reads the total from before a restart.
local function load()
  while not own do
    local record = store:read_newest(node.id, json.array({ 0, 0 }))
    if record and not own then
      own, known[node.id] = record, record
    end
  end
end

-- Writes the newest total, and then lets the replies of a batch of adds go out.
local writes = tasks.group_commit {
  flush = function(replies)
    local record
    repeat
      record = own
    until store:write(node.id, record)
    known[node.id] = record
    return replies
  end,
}

node.on("add", { delta = "integer" }, function(msg)
  load()
  own = json.array({ own[1] + 1, own[2] + msg.body.delta })
  return writes:add({ type = "add_ok" })
end)

node.on("read", function()
  load()
  local sum = 0
  for _, id in ipairs(node.ids) do
    sum = sum + (known[id] and known[id][2] or 0)
  end
  return { type = "read_ok", value = sum }
end)

node.on("written", { version = "natural", total = "integer" }, function(msg)
  local version, old = msg.body.version, known[msg.src]
  if not old or version > old[1] then
    known[msg.src] = { version, msg.body.total }
  end
end)

node.on_init(function()
  node.after(0.3, load) -- the service may start later than this node
  node.every(WINDOW, function()
    local record = node.all_started() and known[node.id]
    for _, id in ipairs(record and node.peers or {}) do
      node.send(id, { type = "written", version = record[1], total = record[2] })
    end
  end)
end)
