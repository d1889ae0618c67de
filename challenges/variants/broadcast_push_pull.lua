#!/usr/bin/env -S sh -c 'exec "${0%/*}/../../node" "$0" "$@"'
--- Broadcast by push-pull: random pairs of nodes exchange new values.
--
-- Idea: once a window each node picks a random peer and sends it all values that it has not
-- confirmed. The reply brings the peer's new values. At first each push doubles the number of nodes
-- that have a value; at the end each pull squares the fraction that lacks it. So few rounds are
-- enough (Karp and others, Randomized Rumor Spreading, 2000).
-- Cost: 2n messages a window, however many values there are, also when nothing is new. A pair does
-- not know what others told it, so each value travels between all pairs that meet.
-- Weakness: latency is a matter of chance, and an idle cluster keeps talking.
--
-- How a link repeats and confirms: lua/hearsay/gossip/link.lua.

local gossip = require "hearsay.gossip"
local link = require "hearsay.gossip.link"
local node = require "hearsay"
local seen = require "hearsay.seen"

local policy = node.parameters({
  window = 0.5, -- seconds from one push of a node to its next: longer is cheaper and slower
}, ...)

local values = seen.new()
local links = link.all(values)

node.on_init(function()
  gossip.every(policy.window, 0.25, function()
    if node.peers[1] then
      links[node.peers[node.random(#node.peers)]]:send("push")
    end
  end)
end)

link.on(links, "push", function(peer)
  peer:send("pull")
end)

link.on(links, "pull")

node.on("topology", function()
  return { type = "topology_ok" } -- this script has its own
end)

node.on("broadcast", { message = "any" }, function(msg)
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
