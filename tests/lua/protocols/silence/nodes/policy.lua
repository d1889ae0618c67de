-- Spreads texts with the gossip policy that its arguments choose.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local options = {}
for _, word in ipairs({ ... }) do
  local name, value = word:match("^(%w+)=(.*)$")
  options[name] = value == "true" or tonumber(value) or value
end

local spread = gossip.start(options)

node.on("add", function(msg)
  spread:add(msg.body.text)
  return { type = "add_ok" }
end)

node.on("state", function()
  return { type = "state_ok", count = #spread.values }
end)
