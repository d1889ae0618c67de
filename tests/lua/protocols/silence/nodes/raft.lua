-- Appends texts to a list that Raft replicates. The handler of `state` does not call `group:read`,
-- since that request could wake a leader that has stopped sending.

local node = require "hearsay"
local raft = require "hearsay.raft"

local parameters = node.parameters({ durable = false }, ...)

local texts = {}
local group = raft.start {
  apply = function(text) table.insert(texts, text) end,
  save = function() return texts end,
  load = function(saved) texts = saved end,
  durable = parameters.durable,
  snapshot = 8, -- so that a follower which lags by a few storms needs a snapshot
}

node.on("add", function(msg)
  local result, err = group:change(msg.body.text)
  return result and { type = "add_ok" }, err
end)

node.on("state", function()
  return { type = "state_ok", count = #texts, content = texts[#texts] }
end)
