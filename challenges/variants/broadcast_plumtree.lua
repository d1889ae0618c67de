#!/usr/bin/env -S sh -c 'exec "${0%/*}/../../node" "$0" "$@"'
--- Broadcast along trees that repair themselves: Plumtree (Leitao, Pereira, Rodrigues, Epidemic
-- Broadcast Trees, 2007).
--
-- Idea: a node's first value floods the graph, here a hypercube. Nodes *prune* links that bring a
-- value again, which leaves a tree. Once a window they announce their values on all links
-- (*ihave*). A node asks for announced values that it lacks (*graft*), which restores that link.
-- Cost: n-1 messages a value, the least there is without waiting, over a few hops, and the
-- announcements. No node has more than log2(n) neighbours, so this works for thousands of nodes.
-- Weakness: 25 nodes do not need it. Direct sending costs as much, and takes one hop.
--
-- The paper has one tree for all values. Values from several nodes prune it in several places at
-- once, and it falls apart; so here the values of each node have their own tree.

local gossip = require "hearsay.gossip"
local ids = require "hearsay.ids"
local json = require "hearsay.json"
local link = require "hearsay.gossip.link"
local node = require "hearsay"
local seen = require "hearsay.seen"
local topology = require "hearsay.topology"

local WINDOW = 1 -- mean seconds from one announcement on a link to the next
local TIMEOUT = 0.5 -- seconds that a value may take after its announcement
local RETRY = 2 -- seconds until an unconfirmed announcement is repeated

local values, neighbours = seen.new(), {}
local entries = {} -- by id: the message with a value. Its `root` is the node that got it first
local senders = {} -- by id: the neighbour that sent it first
local here = seen.new() -- the ids, which this node announces
local links = link.all(here, seen.new())
local parents = {} -- by root: the neighbour that its values come from
local is_pruned = {} -- by "root neighbour"

-- Stores a value and passes it on. If two neighbours send the same value, the parent stays.
local function take(entry, from)
  local id, root = entry.id, entry.root
  if here:add(id) then
    entries[id], senders[id], parents[root] = entry, from, parents[root] or from
    values:add(entry.value)
    for _, neighbour in ipairs(neighbours) do
      if neighbour ~= from and not is_pruned[root .. " " .. neighbour] then
        node.send(neighbour, entry)
      end
    end
  elseif from ~= parents[root] or from ~= senders[id] then
    node.send(from == parents[root] and senders[id] or from, { type = "prune", root = root })
  end
end

node.on("value", { id = "string", value = "any", root = "string" }, function(msg)
  take(msg.body, msg.src)
end)

node.on("prune", { root = "string" }, function(msg)
  is_pruned[msg.body.root .. " " .. msg.src] = true
end)

node.on_init(function()
  neighbours = topology.hypercube(node.ids)[node.id]
  gossip.every(WINDOW, 0.25, function()
    for _, neighbour in ipairs(neighbours) do
      if links[neighbour]:is_due(RETRY) then
        links[neighbour]:send("ihave")
      end
    end
  end)
end)

link.on(links, "ihave", function(peer, body)
  node.sleep(TIMEOUT) -- meanwhile the values may come along the tree
  local reply
  repeat
    local missing = json.array({})
    for _, id in ipairs(body.values) do
      missing[#missing + 1] = not entries[id] and id or nil
    end
    reply = missing[1] and node.rpc(peer.id, { type = "graft", ids = missing }, TIMEOUT)
  until reply or not missing[1]
  for _, entry in ipairs(reply and reply.entries or {}) do
    parents[entry.root] = peer.id
    take(entry, peer.id)
  end
end)

node.on("graft", { ids = "array" }, function(msg)
  local list = json.array({})
  for _, id in ipairs(msg.body.ids) do
    if entries[id] then -- a restart may have lost it
      is_pruned[entries[id].root .. " " .. msg.src] = nil
      list[#list + 1] = entries[id]
    end
  end
  return { type = "graft_ok", entries = list }
end)

node.on("topology", function()
  return { type = "topology_ok" } -- this script has its own
end)

node.on("broadcast", { message = "any" }, function(msg)
  if not values:has(msg.body.message) then
    take({ type = "value", id = ids.counter(), value = msg.body.message, root = node.id })
  end
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
