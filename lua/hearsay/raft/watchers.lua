-- The functions that the script has given to `on_leader`. A node has only one group.

local node = require "hearsay"

---@class raft.Watcher
---@field fn fun(leader: string?)
---@field leader? string The leader that its last call got.

local watchers = {}

local list = {} ---@type raft.Watcher[]

---@param fn fun(leader: string?)
---@param leader? string the current one
function watchers.add(fn, leader)
  table.insert(list, { fn = fn, leader = leader })
end

--- Calls those that know another leader. If no task can be started, the next call tries again.
---@param leader? string
function watchers.notify(leader)
  for _, watcher in ipairs(list) do
    if watcher.leader ~= leader and pcall(node.spawn, watcher.fn, leader) then
      watcher.leader = leader
    end
  end
end

return watchers
