-- Checks whether the script may still have background work. The node counts only the total of its
-- tasks and timers, so this module subtracts the ones that belong to Raft.

local host = require "hearsay.host"
local node = require "hearsay"

-- The tasks and timers that every server has: the election task, and the periodic timers of
-- server.lua and status.lua.
local PERMANENT = 3

local background = {}

local rpcs = 0 -- the number of tasks that are waiting in background.rpc
local rpc_guard = setmetatable({}, { __close = function() rpcs = rpcs - 1 end })

--- Calls node.rpc, and keeps the waiting task from counting as the script's work. An RPC to a
--- server that is down waits for many seconds.
---@param id string
---@param body table
---@param timeout number
---@return table? reply
function background.rpc(id, body, timeout)
  rpcs = rpcs + 1
  local _ <close> = rpc_guard
  return (node.rpc(id, body, timeout))
end

--- Whether the node has no task or timer besides the caller, the server's permanent ones and its
--- RPCs. Any other task that Raft runs on a follower is wrongly counted as the script's work. That
--- only causes a short delay, because such tasks end soon.
---@param leads? boolean whether the server also has the timer of a leader's rounds
---@return boolean
function background.is_idle(leads)
  return host.pending() <= 1 + PERMANENT + rpcs + (leads and 1 or 0)
end

return background
