-- One Raft server, n0, on a fake node. Its state is a list, and the test plays the other servers.

local json = require "hearsay.json"
local new_host = dofile("tests/lua/hearsay/raft/units/fake_node.lua")

local bench = {}
local methods = {}

-- A host without a server, for a test of one module.
function bench.host(count, stored)
  local ids = {}
  for i = 1, count or 3 do
    ids[i] = "n" .. i % (count or 3) -- n0 is the last, so it waits for a timeout
  end
  local host = new_host(ids, stored)
  for name, method in pairs(methods) do
    host[name] = method
  end
  return host
end

-- Starts a server with options of raft.start. `setup` has `count` and `stored`, and `before`, which
-- gets the host and the options first.
function bench.start(options, setup)
  options, setup = options or {}, setup or {}
  local host = bench.host(setup.count, setup.stored)
  host.list = {}
  if setup.before then
    setup.before(host, options)
  end
  options.apply = options.apply or function(value)
    table.insert(host.list, value)
    return #host.list
  end
  if not options.state then
    options.save = options.save or function() return host.list end
    options.load = options.load or function(saved) host.list = saved end
  end
  host.server = host:require("hearsay.raft").start(options)
  host.startup.at_init[1]()
  host:call(host.init)
  return host, host.server
end

-- Settings for `start`.
bench.CHECKED = { before = function(host) host.node.is_checked = true end }
bench.MAP = { before = function(host, options)
  options.state = host:require("hearsay.dict").new()
end }
bench.NEW_DISK = { before = function(host) host.cluster.is_first_start = false end }

-- A server that leads in term 1. All followers have acked its first entry, so that is committed.
function bench.leader(options, setup)
  local host, server = bench.start(options, setup)
  host:elect()
  for _, id in ipairs(host.node.peers) do
    host:ack(id)
  end
  return host, server
end

-- A server that follows n1 in term 1, with an empty log.
function bench.follower(options, setup)
  local host, server = bench.start(options, setup)
  host:append({})
  return host, server
end

-- An entry for a change of n9, whose operation is its number unless another is given.
function bench.entry(term, number, operation, time_us)
  return { term, { "n9", number, 1, operation or number, 5 }, time_us }
end

-- The entries of a term for the changes from one number to another.
function bench.entries(term, first, last)
  local list = json.array()
  for number = first, last do
    table.insert(list, bench.entry(term, number))
  end
  return list
end

-- The text of a snapshot whose state is a list.
function bench.snapshot_text(list)
  return '{"sessions":[]}\n' .. json.encode(list) .. "\n"
end

-- The leader sends and commits the changes up to a number.
function bench.commit(host, last)
  host:append({ entries = bench.entries(1, 1, last), commit = last })
  return host
end

-- All that a host has stored, as text.
function bench.disk_of(host)
  local stored, all = host.disk.stored, {}
  for _, key in ipairs(stored:keys()) do
    all[key] = { stored:entries(key), stored:committed(key) }
  end
  return json.encode(all, true)
end

-- Opens Raft's log without a server.
function methods.open_log(host, is_durable)
  local guards = host:require("hearsay.raft.guards").new()
  return host:require("hearsay.raft.protocol.log").open(is_durable, guards)
end

-- The state in a copy of raft.rescue; nil if there is none.
function methods.copy(host, key)
  local pieces = {}
  for i, entry in ipairs(host.copies:entries(key)) do
    pieces[i] = entry[2]
  end
  return pieces[1] and json.decode(table.concat(pieces):match("\n(.*)"))
end

-- Waits for the next messages of a type, and takes them.
function methods.await(host, name)
  for _ = 1, 400 do
    local taken = host:take(name)
    if taken[1] then
      return taken
    end
    host:run(0.005)
  end
  error("no " .. name .. " was sent")
end

function methods.grant(host, request)
  host:reply(request, { term = request.term - (request.is_trial and 1 or 0), is_granted = true })
end

function methods.elect(host)
  host.sent = {}
  for _ = 1, host.node.peers[1] and 2 or 0 do
    for _, request in ipairs(host:await("raft_vote")) do
      host:grant(request)
    end
  end
  host:run(host.node.peers[1] and 0 or 0.01)
  assert(host.server:is_leader())
end

-- Sends an append, by default a heartbeat of n1 in term 1 at index 0. Returns the ack and the call.
function methods.append(host, fields)
  local body = { term = 1, prev_index = 0, prev_term = 0, entries = json.array(), commit = 0,
    msg_id = 1 }
  for name, value in pairs(fields) do
    body[name] = value or nil
  end
  local call = host:deliver(fields.from or "n1", "raft_append", body)
  return call.result, call
end

-- Sends a part of the snapshot that ends at an index, or all of it.
function methods.part(host, index, text, from, to, term)
  return host:append({ term = term, prev_index = index, prev_term = 1, prev_time_us = 7000000,
    part = { offset = from or 0, total = #text, text = text:sub((from or 0) + 1, to) } })
end

function methods.last_append(host, id)
  return table.remove(host:take("raft_append", id))
end

-- Acks an append, by default the last one to a follower, in full. Returns that append.
function methods.ack(host, id_or_append, fields)
  local append = type(id_or_append) == "table" and id_or_append or host:last_append(id_or_append)
  local reply = { term = append.term, match = append.prev_index + #append.entries, version = 3 }
  for name, value in pairs(fields or {}) do
    reply[name] = value or nil
  end
  host:reply(append, reply)
  return append
end

-- Lets time pass, while some followers ack all appends.
function methods.serve(host, seconds, ...)
  for _ = 1, math.ceil(seconds / 0.02) do
    host:run(0.02)
    for _, id in ipairs({ ... }) do
      for _, append in ipairs(host:take("raft_append", id)) do
        if host.repliers[append] then
          host:ack(append)
        end
      end
    end
  end
end

-- n1 forwards a request of its session 1.
function methods.forward(host, number, operation, fields)
  fields = fields or {}
  host:deliver("n1", "raft_forward", { term = fields.term or host.server.term, session = 1,
    floor = fields.floor or 1, requests = { { number, fields.expires_ms or 1e12, operation } } })
end

function methods.change(host, operation)
  return host:call(host.server.change, host.server, operation)
end

function methods.read(host)
  return host:call(host.server.read, host.server)
end

-- The entry with which the leader would append a change that this server has forwarded.
function methods.own_entry(host, term, number, operation)
  return { term, { "n0", number, 1, operation, host.server.requests.session } }
end

return bench
