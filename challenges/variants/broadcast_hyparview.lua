#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast by Plumtree over HyParView (Leitao, Pereira, Rodrigues, 2007), with one tree for all
-- values, as in the paper.
--
-- Idea: hearsay.membership gives each node five random neighbours. The first value floods them, and
-- nodes *prune* the links that bring it again, which leaves a tree. Nodes announce the ids of their
-- values on all links. A node asks for announced values that it lacks (*graft*), which puts that
-- link back into the tree.
-- Cost: n-1 copies of a value, however many nodes there are, and small messages beside them. No
-- node needs to know more than 35 others.
-- Weakness: the tree is deep for all nodes but its first root. If many values are under way while
-- it forms or heals, they prune it in several places, and then wait for grafts.

local dict = require "hearsay.dict"
local durable = require "hearsay.durable"
local gossip = require "hearsay.gossip"
local ids = require "hearsay.ids"
local json = require "hearsay.json"
local link = require "hearsay.gossip.link"
local membership = require "hearsay.membership"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  active = 5, -- neighbours of a node
  window = 0.5, -- seconds from one announcement on a link to the next
  timeout = 1, -- seconds that a value may take after its announcement
  prune = true, -- false: every value floods the neighbours
}, ...)

local RETRY = 2 -- seconds until an unconfirmed announcement is repeated

local view = membership.start { active = parameters.active }
local values, here = seen.new(), seen.new() -- `here` has their ids
local links = link.all(here, seen.new())
local by_id, is_pruned = durable.keep("values", dict.new()), {}
local asked_at = {} -- by id: when this node last asked for the value

view:on_change(function(id)
  is_pruned[id] = nil
end)

-- Stores a value and passes it along the tree. Returns whether it is new.
local function take(id, value, from)
  if here:has(id) then
    return false
  end
  by_id:set(id, value)
  here:add(id)
  values:add(value)
  asked_at[id] = nil
  for _, neighbour in ipairs(view.neighbours) do
    if neighbour ~= from and not is_pruned[neighbour] then
      node.send(neighbour, { type = "value", id = id, value = value })
    end
  end
  return true
end

node.on("value", { id = "string", value = "any" }, function(msg)
  if take(msg.body.id, msg.body.value, msg.src) then
    is_pruned[msg.src] = nil
  elseif parameters.prune then
    is_pruned[msg.src] = true
    node.send(msg.src, { type = "prune" })
  end
end)

node.on("prune", function(msg)
  is_pruned[msg.src] = true
end)

node.on_init(function()
  for part in by_id:parts() do -- what was on the disk
    for id, value in pairs(part) do
      here:add(id)
      values:add(value)
    end
  end
  gossip.every(parameters.window, 0.25, function()
    for _, neighbour in ipairs(view.neighbours) do
      if links[neighbour]:is_due(RETRY) then
        links[neighbour]:send("ihave")
      end
    end
  end)
end)

-- Several neighbours announce a value, but only one at a time is asked for it.
link.on(links, "ihave", function(peer, body)
  local session, missing = peer.theirs, body.values
  while missing[1] and peer.theirs == session do -- a restart loses the values
    node.sleep(parameters.timeout) -- meanwhile they may come along the tree
    local still, wanted = {}, json.array()
    for _, id in ipairs(missing) do
      if type(id) == "string" and not here:has(id) then
        still[#still + 1] = id
        if node.now() - (asked_at[id] or -math.huge) > 1.5 * parameters.timeout then
          asked_at[id], wanted[#wanted + 1] = node.now(), id
        end
      end
    end
    if wanted[1] then
      is_pruned[peer.id] = nil
      node.send(peer.id, { type = "graft", ids = wanted })
    end
    missing = still
  end
end)

node.on("graft", { ids = "array" }, function(msg)
  is_pruned[msg.src] = nil
  for _, id in ipairs(msg.body.ids) do
    if here:has(id) then
      node.send(msg.src, { type = "value", id = id, value = by_id:get(id) })
    end
  end
end)

node.on("topology", function()
  return { type = "topology_ok" } -- the membership makes its own
end)

node.on("broadcast", { message = "any" }, function(msg)
  nesting.check(msg.body.message)
  if not values:has(msg.body.message) then
    take(ids.counter(), msg.body.message)
  end
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
