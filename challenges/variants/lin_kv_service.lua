#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Linearizable registers by the service lin-kv: nodes forward each request to it.
--
-- Idea: the service is linearizable, so the answers are too.
--
-- Cost: 2 messages per operation. Nodes store nothing and do not talk to each other.
--
-- Weakness: it needs the service.

local kv = require "hearsay.kv"
local node = require "hearsay"

node.on("read", { key = "any" }, function(msg)
  local value, err = kv.lin:read(msg.body.key)
  if value == nil then
    return nil, err
  end
  return { type = "read_ok", value = value }
end)

node.on("write", { key = "any", value = "any" }, function(msg)
  local ok, err = kv.lin:write(msg.body.key, msg.body.value)
  return ok and { type = "write_ok" }, err
end)

node.on("cas", { key = "any", from = "any", to = "any" }, function(msg)
  local ok, err = kv.lin:cas(msg.body.key, msg.body.from, msg.body.to)
  return ok and { type = "cas_ok" }, err
end)
