--- Forgets the lives of a map that no node needs any more, so that restarts leave nothing behind.
---
--- A life that has ended and has no cells is a candidate. Once every peer has reported all events
--- that this node had at that time (the *goal*), no node lacks its removals: it is causally stable.
--- A peer with a slow clock may still have its cells, so a report counts only if the same lives
--- have cells on both sides. Then it is retired: this node no longer sends it, but still reports
--- it, so that slower peers do not send it either. After a grace period it is forgotten. Learning
--- of it again does no harm.

local node = require "hearsay"
local sorted = require "hearsay.sorted"

local GRACE = 30 -- seconds

---@class hearsay.crdt.map.retirement.Retirement
---@field store hearsay.crdt.map.store.Store
---@field running table<string, string> by peer: the name of its life
---@field goal? table<string, integer>
---@field candidates string[]
---@field has_goal table<string, boolean?> by peer
local Retirement = {}
Retirement.__index = Retirement
Retirement.__hearsay_data = false

local retirement = {}

---@param store hearsay.crdt.map.store.Store
---@return hearsay.crdt.map.retirement.Retirement
function retirement.new(store)
  return setmetatable({ store = store, running = {}, candidates = {}, has_goal = {} }, Retirement)
end

--- Notes the life of a peer. After a restart it may have less than it has reported.
---@param id string
---@param name string
function Retirement:note_life(id, name)
  if self.running[id] ~= name then
    self.running[id], self.goal = name, nil
    for _, life in pairs(self.store.lives) do
      life.retired_at = nil
    end
  end
end

--- Notes what a peer has.
---@param id string
---@param vector table<string, integer>
---@param owners integer? see Store:owners; release 0.10.0 sends none
function Retirement:note_vector(id, vector, owners)
  if not self.goal or owners and owners ~= self.store:owners() then
    return
  end
  for name, count in pairs(self.goal) do
    if (vector[name] or 0) < count then
      return
    end
  end
  self.has_goal[id] = true
end

---@param self hearsay.crdt.map.retirement.Retirement
---@param own_life string
local function set_goal(self, own_life)
  local is_running, goal = { [own_life] = true }, {}
  for _, name in pairs(self.running) do
    is_running[name] = true
  end
  self.candidates, self.has_goal = {}, {}
  for name, life in pairs(self.store.lives) do
    if not life.retired_at then
      goal[name] = life.count
      if life.size == 0 and not is_running[name] then
        table.insert(self.candidates, name)
      end
    end
  end
  self.goal = self.candidates[1] and goal or nil
end

---@param self hearsay.crdt.map.retirement.Retirement
---@return boolean
local function have_all_goal(self)
  for _, id in ipairs(node.peers) do
    if not self.has_goal[id] then
      return false
    end
  end
  return true
end

--- Takes the next step. Call it about once a second.
---@param own_life string
---@return boolean # whether it has forgotten a life
function Retirement:step(own_life)
  local store, goal, has_forgotten = self.store, self.goal, false
  if not goal then
    set_goal(self, own_life)
  elseif have_all_goal(self) then
    for _, name in ipairs(self.candidates) do
      local life = store:life(name)
      if life.count == goal[name] then
        life.retired_at = node.now()
      end
    end
    self.goal = nil
  end
  for _, name in ipairs(sorted.keys(store.lives)) do
    local life = store:life(name)
    if life.retired_at and node.now() - life.retired_at > GRACE then
      store:forget(life)
      has_forgotten = true
    end
  end
  return has_forgotten
end

return retirement
