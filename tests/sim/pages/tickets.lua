-- Gives out tickets through Raft, and ticket 20 twice.
local node = require "hearsay"
local raft = require "hearsay.raft"

local state = { count = 0 }
local group = raft.start {
  durable = true,
  apply = function()
    state.count = state.count + 1
    return { type = "take_ok", ticket = state.count == 22 and 20 or state.count }
  end,
  save = function() return state end,
  load = function(saved) state = saved end,
}

node.on("take", function() return group:change({}) end)
