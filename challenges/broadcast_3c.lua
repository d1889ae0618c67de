#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 3c, fault-tolerant broadcast: a node resends values until its neighbour confirms them,
-- so a partition only delays values.
--
-- The set keeps its values in order, and its version is their number. So one number for each
-- neighbour says what it has confirmed, and one request carries all that it lacks.

local gossip = require "hearsay.gossip"
local link = require "hearsay.gossip.link"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local retry = require "hearsay.retry"
local scope = require "hearsay.scope"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  topology = "given", -- Maelstrom's graph; or "tree4", "./links.txt", a table or a function(ids)
  timeout = 0.5, -- seconds until a request counts as lost
  cap = 2, -- longest pause after a failure, in seconds
}, ...)
assert(parameters.timeout > 0 and parameters.cap >= 0, "timeout must be above 0, and cap from 0")

local graph, values = gossip.graph(parameters.topology), seen.new()
local peers = {} -- by id: `confirmed`, a version; `is_busy`; and its `session`, new at each restart
local before -- the version before the newest values came

-- Sends, waits for the confirmation, and retries, until a neighbour has everything.
local function serve(id, peer)
  local _ <close> = scope.on_exit(function() peer.is_busy = false end)
  local pauses = retry.backoff {
    first = parameters.timeout / 4, cap = parameters.cap, random = node.random,
  }
  while peer.confirmed < values:version() do
    local version, missing = values:version(), values:since(peer.confirmed)
    local reply = node.rpc(id, { type = "push", values = missing }, parameters.timeout)
    if reply then
      local has_forgotten = peer.session and peer.session ~= reply.session
      peer.confirmed, peer.session = has_forgotten and 0 or version, reply.session
      pauses:reset()
    else
      node.sleep(pauses:next()) -- longer after each failure
    end
  end
end

-- Starts that loop for each neighbour that lacks something.
local function pass_on(from)
  for _, id in ipairs(graph.neighbours) do
    local peer = peers[id] or { confirmed = 0 }
    peers[id] = peer
    if id == from and peer.confirmed == before then
      peer.confirmed = values:version() -- it had the old values, and has sent the new ones
    end
    if not peer.is_busy and peer.confirmed < values:version() then
      node.spawn(serve, id, peer)
      peer.is_busy = true
    end
  end
  before = values:version()
end

node.on("broadcast", { message = "any" }, function(msg) -- from a client
  nesting.check(msg.body.message) -- a value that fits no request would be retried for ever
  if values:add(msg.body.message) then
    pass_on()
  end
  return { type = "broadcast_ok" }
end)

node.on("push", { values = "array" }, function(msg) -- from a neighbour; the reply confirms it
  if values:merge(msg.body.values) > 0 then
    pass_on(msg.src)
  end
  return { type = "push_ok", session = link.session() }
end)

node.on("topology", function()
  return { type = "topology_ok" } -- for "given", `graph` has taken the neighbours already
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
