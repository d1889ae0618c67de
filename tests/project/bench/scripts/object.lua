-- A node with one kept object, whose kind is the script's argument.

local durable = require "hearsay.durable"
local node = require "hearsay"

local kind = ...
local object = durable.keep("object",
  require(kind == "dict" and "hearsay.dict" or "hearsay.crdt." .. kind).new())

node.on("set", { key = "string", value = "object" }, function(msg)
  if kind == "dict" then
    object:set(msg.body.key, msg.body.value)
  elseif kind == "map" then
    object:put(msg.body.key, msg.body.value)
  else
    object:set(msg.body.value)
  end
  return { type = "set_ok" }
end)

node.on("get", { key = "string" }, function(msg)
  if kind == "lww_register" then
    return { type = "get_ok", value = object:value() }
  end
  return { type = "get_ok", value = object:get(msg.body.key) }
end)

node.on("add", { element = "any" }, function(msg)
  object:add(msg.body.element)
  return { type = "add_ok" }
end)
