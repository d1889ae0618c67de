#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 3c, fault-tolerant broadcast: a node resends values until its neighbour confirms them,
-- so a partition only delays values. `hearsay new plain_retry` shows the bare idea.
--
-- The set keeps its values in order, so one number for each neighbour says what it has confirmed. A
-- link (lua/hearsay/gossip/link.lua) keeps that number, and puts the next values into each request.

local gossip = require "hearsay.gossip"
local link = require "hearsay.gossip.link"
local node = require "hearsay"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  topology = "given", -- Maelstrom's graph; or "tree4", "./links.txt", a table or a function(ids)
  timeout = 0.5, -- seconds until a request counts as lost
  cap = 2, -- longest pause after a failure, in seconds
}, ...)
assert(parameters.timeout > 0 and parameters.cap >= 0, "timeout must be above 0, and cap from 0")

local graph, values = gossip.graph(parameters.topology), seen.new()
local links = link.all(values)

-- Sends, waits for the confirmation, and retries, until a neighbour has everything.
local function deliver(peer)
  local pauses
  while peer:is_behind() do
    if peer:request("push", parameters.timeout) then
      pauses = nil
    else
      local retry = require "hearsay.retry" -- only now, which saves memory in large clusters
      pauses = pauses or retry.backoff {
        first = parameters.timeout / 4, cap = parameters.cap, random = node.random,
      }
      node.sleep(pauses:next()) -- longer after each failure
    end
  end
end

-- That is the algorithm. The rest runs it once for each neighbour, and handles the requests.

local nesting = require "hearsay.nesting"
local tasks = require "hearsay.tasks"

local locks = {} -- by id: `deliver` holds it

-- Starts to serve each neighbour that lacks something.
local function pass_on()
  for _, id in ipairs(graph.neighbours) do
    if links[id] and links[id]:is_behind() then
      locks[id] = locks[id] or tasks.lock()
      locks[id]:spawn(deliver, links[id]) -- unless that runs already
    end
  end
end

node.on("broadcast", { message = "any" }, function(msg) -- from a client
  nesting.check(msg.body.message) -- a value that fits no request would be retried for ever
  if values:add(msg.body.message) then
    pass_on()
  end
  return { type = "broadcast_ok" }
end)

link.on(links, "push", pass_on) -- from a neighbour: adds its values, and confirms them

node.on("topology", function()
  return { type = "topology_ok" } -- for "given", `graph` has taken the neighbours already
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)

node.on_init(function()
  node.every(2, function()
    for _, id in ipairs(graph.neighbours) do
      if links[id] and node.all_started() then
        links[id]:greet() -- after a restart, this brings the values back
      end
    end
    pass_on()
  end)
end)
