--- A service registry. An instance registers its address at any node, with a time to live, and
-- registers again before that is over. Clients look addresses up, or wait for a change.
--
--     ./sim explore challenges/examples/registry.lua -w challenges/examples/registry_workload.lua
--
-- Each service is a set of addresses in a replicated map. All nodes answer during a partition, and
-- addresses from the other side expire. The registry needs no disk: a restarted node gets the
-- addresses from its peers, or with the next renewals.

local gossip = require "hearsay.crdt.gossip"
local json = require "hearsay.json"
local map = require "hearsay.crdt.map"
local node = require "hearsay"

local services = map.new()
gossip.start(services, { durable = false })

local changed = node.condition()
services:on_change(function() changed:notify() end)

local function addresses_of(service)
  return services:get(service) or json.array()
end

node.on("register", { service = "string", address = "string", ttl = "seconds" }, function(msg)
  services:add(msg.body.service, msg.body.address, { ttl = msg.body.ttl })
  return { type = "register_ok" }
end)

node.on("deregister", { service = "string", address = "string" }, function(msg)
  return { type = "deregister_ok", had = services:discard(msg.body.service, msg.body.address) }
end)

node.on("lookup", { service = "string" }, function(msg)
  return { type = "lookup_ok", addresses = addresses_of(msg.body.service) }
end)

-- Answers once the addresses differ from the `known` ones of an earlier reply, or after `wait`.
node.on("watch", { service = "string", known = "array", wait = "seconds" }, function(msg)
  local known, deadline = json.encode(msg.body.known), node.now() + msg.body.wait
  while json.encode(addresses_of(msg.body.service)) == known do
    if not changed:wait(deadline - node.now()) then
      break
    end
  end
  return { type = "watch_ok", addresses = addresses_of(msg.body.service) }
end)
