-- Remembers the ids of a durable server's group. A server whose init lacks a majority of them runs
-- "apart": it commits entries that the group does not know, in terms that the group may also use.
--
-- So these entries must never meet the group's. If none has a client's change, the server drops
-- them when it returns. Otherwise it refuses to return. An operator who prefers its log gives that
-- file to the other servers, which accept it since it names another owner.
--
-- The last record under the journal's key "group" is a raft.GroupRecord. An empty disk has none,
-- nor has one of 0.11.0. The server then relies on `hearsay live node`, which knows the last size.

local codec = require "hearsay.raft.codec"
local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local node = require "hearsay"

local KEY = "group"

---@class raft.GroupRecord
---@field ids string[]
---@field left_in? integer The server's term when it began to run apart.
---@field owner? string The id of that server.
---@field was_joining? boolean It had no vote barrier then.

---@class raft.Membership
---@field log raft.Log
---@field stored? raft.GroupRecord It is nil if neither the disk nor the host knows the group.
---@field left_in integer|false As in the record; false unless this server runs apart.
---@field warning? string Says that it does.
---@field has_diverged boolean It is known to have entries that it cannot drop.
local Membership = {}
Membership.__index = Membership

local membership = {}

---@param ids string[]
---@return boolean
local function has_majority_of(ids)
  local count = 0
  for _, id in ipairs(ids) do
    count = count + (dispatch.place_of(id) and 1 or 0)
  end
  return 2 * count > #ids
end

-- The last entry up to a term; nil if a later one has a change, or is in the snapshot.
---@param log raft.Log
---@param term integer
---@return integer?
local function last_shared(log, term)
  local index = log:last()
  while log:term_at(index) > term do
    dispatch.next_slice()
    if index <= log.snapshot.index or codec.origin(log:entry_at(index)) then
      return nil
    end
    index = index - 1
  end
  return index
end

---@return raft.GroupRecord?
local function group_from_host()
  if math.type(dispatch.earlier_count) == "integer" then
    local ids = {}
    for i = 1, dispatch.earlier_count do
      ids[i] = "n" .. i - 1
    end
    return { ids = ids }
  end
end

--- Compares the ids of init with the stored ones, and writes nothing. Raises if this server must
--- not return to its group.
---@param log raft.Log
---@return raft.Membership
function membership.read(log)
  local journal = assert(log.journal)
  local last = journal:last(KEY)
  local stored = last and journal:entries(KEY, last, 1)[1][2] or group_from_host()
  local self = setmetatable({ log = log, stored = stored, left_in = false, has_diverged = false },
    Membership)
  if stored and not has_majority_of(stored.ids) then
    self.left_in = stored.left_in or log.term
    self.warning = ("this node runs without a majority of its group (%s), so it may lack changes. "
      .. "After a write it cannot rejoin them: see hearsay help operations")
      :format(table.concat(stored.ids, " "))
  elseif stored and stored.owner == node.id and not last_shared(log, stored.left_in) then
    error(("raft: %s took writes without a majority of its group (%s), so it cannot rejoin. Either "
      .. "discard those writes: move its raft.log away. Or discard what only the others have: stop "
      .. "all nodes, copy its raft.log to all others, and then move its own away. See hearsay help "
      .. "live"):format(node.id, table.concat(stored.ids, " ")), 0)
  end
  return self
end

--- Stores the group. Call it before the server votes or takes entries.
function Membership:save()
  local log, stored = self.log, self.stored or {}
  local record = { ids = table.move(node.ids, 1, #node.ids, 1, {}) }
  if self.left_in then
    node.log("hearsay: warning raft: %s", self.warning)
    record = { ids = stored.ids, left_in = self.left_in, owner = node.id,
      was_joining = stored.was_joining or not log.vote_barrier }
  elseif stored.left_in then
    local last = last_shared(log, stored.left_in)
    if last then
      log:record("entries", last + 1, json.array())
      log:set_vote_barrier(not stored.was_joining and log.vote_barrier)
    end
  end
  if json.encode(record, true) ~= json.encode(stored, true) then
    local journal = assert(log.journal)
    journal:retain(KEY, (assert(journal:append(KEY, record))))
  end
end

--- Whether this server runs apart and may still return. It must then store no commit as final.
---@return boolean
function Membership:may_return()
  if not self.left_in then
    return false
  end
  self.has_diverged = self.has_diverged or not last_shared(self.log, self.left_in)
  return not self.has_diverged
end

return membership
