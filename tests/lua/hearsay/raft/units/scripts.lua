-- Starts servers with different scripts, and plays their leader. A script is named by a letter.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

local scripts = {}

function scripts.rules(name)
  return { fingerprint = name, script = name .. ".lua" }
end

-- An entry of term 1 that puts a script in force.
function scripts.names(name, version, time_us)
  return { 1, false, time_us or 0, "keep", version or false, scripts.rules(name) }
end

-- Starts a durable server. `setup` has options of raft.start, `count`, the script's `label`, and
-- the `earlier` host whose disk it takes.
function scripts.start(name, setup)
  setup = setup or {}
  local options = { durable = not setup.has_no_disk, election = setup.election or 100,
    version = setup.version, snapshot = setup.snapshot }
  return (bench.start(options, { count = setup.count,
    stored = setup.earlier and setup.earlier.disk.stored, before = function(host)
      host.rules, host.label = name, setup.label
      options.upgrade = setup.upgrade
        or setup.version and function() table.insert(host.list, "upgrade") end
    end }))
end

-- Adds entries to a follower's log, and commits all. Returns the ack.
function scripts.send(host, entries, fields)
  local log = host.server.log
  local body = { prev_index = log:last(), prev_term = log:term_at(log:last()),
    entries = json.array(entries), commit = log:last() + #entries, stamp = host.time }
  for name, value in pairs(fields or {}) do
    body[name] = value
  end
  local ack = host:append(body)
  if host.server.machine.guards.versions.own > 0 then
    host:run(0.01) -- for the backup before an upgrade
  end
  return ack
end

-- A whole snapshot as a part. `more` is the text of further fields of its header.
function scripts.snapshot(name, more, list)
  local text = ('{"sessions":[]%s%s}\n%s\n'):format(more and "," .. more or "",
    name and ',"rules":' .. json.encode(scripts.rules(name)) or "",
      json.encode(list or json.array()))
  return { offset = 0, total = #text, text = text }
end

function scripts.install(host, index, name, more, list)
  host:append({ prev_index = index, prev_term = 1, part = scripts.snapshot(name, more, list) })
end

-- The text with which a server refuses a read, once that has waited.
function scripts.refusal(host)
  local read = host:read()
  host:run(1)
  return read.err.text
end

return scripts
