-- Shares a replicated data type. Each type says how an add changes it, and how many adds it has.

local crdt = require "hearsay.crdt"
local gossip = require "hearsay.crdt.gossip"
local json = require "hearsay.json"
local node = require "hearsay"

local parameters = node.parameters({ type = "g_set" }, ...)
local replica = crdt[parameters.type].new()

local TYPES = {
  g_set = {
    add = function(_, text) replica:add(text) end,
    count = function() return #replica:value() end,
  },
  g_counter = {
    add = function() replica:add(1) end,
    count = function() return replica:value() end,
  },
  pn_counter = {
    add = function()
      replica:add(3)
      replica:add(-2)
    end,
    count = function() return replica:value() end,
  },
  lww_register = {
    add = function(_, text) replica:set(text) end,
    count = function() return nil end, -- it keeps only one add
    content = function() return replica:value() end,
  },
  or_set = {
    add = function(serial, text)
      replica:add(text)
      if serial % 2 == 0 then
        replica:add("contested")
      else
        replica:remove("contested")
      end
    end,
    count = function() return #replica:value() - (replica:has("contested") and 1 or 0) end,
    content = function() return replica:has("contested") end,
  },
  map = {
    add = function(serial, text)
      replica:increment("adds")
      if serial % 4 == 0 then
        replica:remove("key" .. serial % 5)
      elseif serial % 4 == 1 then
        replica:add("set", text)
      else
        replica:put("key" .. serial % 5, text)
      end
    end,
    count = function() return replica:get("adds") or 0 end,
    content = function() return json.encode(replica:value(), true) end,
  },
}
local its = TYPES[parameters.type]

if node.has_disk then
  require("hearsay.durable").keep("replica", replica)
end
gossip.start(replica, parameters.type == "map" and {} or { window = 0.3 })

node.on("add", function(msg)
  its.add(msg.body.serial, msg.body.text)
  return { type = "add_ok" }
end)

node.on("state", function()
  return { type = "state_ok", count = its.count(), content = its.content and its.content() }
end)
