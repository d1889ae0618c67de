--- Tracks the keys of a stored map whose local changes may not be on disk yet. The output gate
--- (core/node/disk/gate.h) holds messages back for these changes. If the disk fails, it still lets the
--- reads of other keys answer. Changes from peers do not count, since their origin has stored them.

local gate = require "hearsay.gate"

local ANY_KEY <const> = "\255" -- stands for all keys. It is not UTF-8, so no map has this key

--- A *position* numbers the changes of the log.
---@class hearsay.crdt.map.unsynced.Keys
---@field logs hearsay.log.log
---@field pending table<string, true> the keys whose changes are not in the log yet
---@field recent table<string, integer> the position of each other key's last change
---@field older table<string, integer> the same, for the changes before the last call of `prune`
---@field position integer the highest position in `recent` and `older`
---@field older_position integer the highest position in `older`
local Keys = {}
Keys.__index = Keys

local unsynced = {}

---@param logs hearsay.log.log
---@return hearsay.crdt.map.unsynced.Keys
function unsynced.new(logs)
  return setmetatable({ logs = logs, pending = {}, recent = {}, older = {}, position = 0,
    older_position = 0 }, Keys)
end

---@return boolean # whether a local change is not in the log yet
function Keys:has_pending()
  return next(self.pending) ~= nil
end

--- Call this before a local change of a key.
---@param key string? nil if any key may change, as in a merge
function Keys:note_change(key)
  self.pending[key or ANY_KEY] = true
end

--- Call this when all changes so far are in the log. Messages then wait for the local ones.
function Keys:note_appended()
  if not self:has_pending() then
    return
  end
  self.position = gate.hold(self.logs)
  for key in pairs(self.pending) do
    self.recent[key] = self.position
  end
  self.pending = {}
end

--- Tells the gate that the running task reads a key.
---@param key string? nil if the task reads all keys
function Keys:note_read(key)
  local position
  if key == nil then
    position = self:has_pending() and math.maxinteger or self.position
  elseif self.pending[key] or self.pending[ANY_KEY] then
    position = math.maxinteger
  else
    position = math.max(self.recent[key] or self.older[key] or 0,
      self.recent[ANY_KEY] or self.older[ANY_KEY] or 0)
  end
  gate.note_read(self.logs, position)
end

--- Forgets keys whose changes are on disk. Call it periodically.
function Keys:prune()
  if (next(self.recent) or next(self.older)) and gate.note_read(self.logs, self.older_position) then
    self.older, self.recent, self.older_position = self.recent, {}, self.position
  end
end

return unsynced
