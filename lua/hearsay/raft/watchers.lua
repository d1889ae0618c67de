-- The functions that the script has given to `on_leader`. They are kept in one module-level list,
-- because a node has only one Raft group.

local node = require "hearsay"

---@class raft.Watcher
---@field fn fun(leader: string?)
---@field leader? string The leader that `fn` last saw, or the leader when it was registered.

local watchers = {}

local list = {} ---@type raft.Watcher[]

---@param fn fun(leader: string?)
---@param leader? string the current leader
function watchers.add(fn, leader)
  table.insert(list, { fn = fn, leader = leader })
end

--- Calls, each in a new task, the watchers that have not seen this leader yet. If a task cannot be
--- started, the next call of `notify` retries that watcher.
---@param leader? string
function watchers.notify(leader)
  for _, watcher in ipairs(list) do
    if watcher.leader ~= leader and pcall(node.spawn, watcher.fn, leader) then
      watcher.leader = leader
    end
  end
end

return watchers
