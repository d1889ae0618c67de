#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast over a tree, with a queue of retries in each node and a circuit breaker for each
-- neighbour.
--
-- Idea: each node has up to four children. It puts values that it has to send into one queue. A
-- failed request goes back to the tail, so a dead neighbour does not delay the others. After three
-- failures in a row the breaker of that neighbour opens: it lets one request a second through, to
-- try.
-- Cost: 2(n-1) messages a value, since each request has an acknowledgement. Among 25 nodes a value
-- takes up to 5 hops.
-- Weakness: a single cut link divides the tree, and values do not share messages.
-- Each value is retried by itself, so a long outage costs memory, and ends in a burst of retries.

local durable = require "hearsay.durable"
local node = require "hearsay"
local retry = require "hearsay.retry"
local seen = require "hearsay.seen"
local topology = require "hearsay.topology"

local TIMEOUT, PAUSE = 0.5, 0.1 -- seconds

local values, neighbours = durable.keep("values", seen.new()), {}
local breakers = {} -- by neighbour
local queue = {} -- of {neighbour, value}; a worker runs while it is not empty

local send

local function work()
  while queue[1] do
    local entries = queue
    queue = {}
    for _, entry in ipairs(entries) do
      if breakers[entry.neighbour]:allow() then
        node.spawn(send, entry)
      else
        queue[#queue + 1] = entry
      end
    end
    if queue[1] then node.sleep(PAUSE) end
  end
end

local function put(entry)
  queue[#queue + 1] = entry
  if not queue[2] then -- it was empty
    node.spawn(work)
  end
end

function send(entry)
  if node.rpc(entry.neighbour, { type = "share", value = entry.value }, TIMEOUT) then
    breakers[entry.neighbour]:success()
  else
    breakers[entry.neighbour]:failure()
    put(entry)
  end
end

node.on_init(function()
  neighbours = topology.tree(node.ids, 4)[node.id]
  for _, neighbour in ipairs(neighbours) do
    breakers[neighbour] = retry.breaker { failures = 3, cooldown = 1, now = node.now }
    for _, value in ipairs(values:values()) do -- the others may lack what was on the disk
      put({ neighbour = neighbour, value = value })
    end
  end
end)

local function add(value, from)
  local is_new = values:add(value)
  for _, neighbour in ipairs(is_new and neighbours or {}) do
    if neighbour ~= from then
      put({ neighbour = neighbour, value = value })
    end
  end
end

node.on("share", { value = "any" }, function(msg)
  add(msg.body.value, msg.src)
  return { type = "share_ok" }
end)

node.on("broadcast", { message = "any" }, function(msg)
  add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end) -- this script has its own
