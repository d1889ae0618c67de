-- Remembers the ids of a durable server's group, to detect a restart with too few of them.
--
-- If the ids in init do not include a majority of the stored ids, the server runs "apart" from its
-- group. It then commits entries that the group knows nothing about, in terms that the group may
-- use too. These entries must never reach the group.
--
-- When the server is started with its group again, it drops these entries if none of them holds a
-- client's change. Otherwise it refuses to start. An operator who wants to keep the changes can
-- copy the server's log to the other servers. They accept the file, because its `owner` is not
-- their id.
--
-- The ids are stored as a raft.GroupRecord, in the journal's last record under the key "group". An
-- empty disk has no such record, and a migrated log may have none. The server then uses the group's
-- previous size, if `hearsay live node` reports it.

local cluster = require "hearsay.internal.cluster"
local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local json = require "hearsay.json"
local node = require "hearsay"

local KEY = "group"

---@class raft.GroupRecord
---@field ids string[]
---@field left_in? integer The term that the server was in when it was first started without a
---  majority of its group's ids.
---@field owner? string The id of the server that was started without a majority of its group, and
---  wrote this record.
---@field was_joining? boolean When that server was started without a majority of its group, it had
---  an empty or restored disk and could not vote yet (see hearsay.raft.protocol.rejoin).

---@class raft.Membership
---@field log raft.Log
---@field stored? raft.GroupRecord The group as known at startup; nil if neither the disk nor the
---  host knows it.
---@field left_in integer|false The term in which this server was first started without a majority
---  of its group's ids, or false if the ids in init include such a majority.
---@field warning? string The warning for the operator, if this server was started without a
---  majority of its group.
---@field has_diverged boolean While running without a majority of its group, this server has
---  written entries that it cannot drop, so it can no longer return to the group.
local Membership = {}
Membership.__index = Membership

local membership = {}

---@param ids string[]
---@return boolean
local function has_majority_of(ids)
  local count = 0
  for _, id in ipairs(ids) do
    count = count + (cluster.place_of(id) and 1 or 0)
  end
  return 2 * count > #ids
end

-- Returns the index of the last entry whose term is at most `term`. Returns nil if the entries
-- after it cannot be dropped, because one holds a client's change or is covered by the snapshot.
---@param log raft.Log
---@param term integer
---@return integer?
local function last_shared(log, term)
  local index = log:last()
  while log:term_at(index) > term do
    host.next_slice()
    if index <= log.snapshot.index or codec.origin(log:entry_at(index)) then
      return nil
    end
    index = index - 1
  end
  return index
end

---@return raft.GroupRecord?
local function group_from_host()
  if math.type(cluster.earlier_count) == "integer" then
    local ids = {}
    for i = 1, cluster.earlier_count do
      ids[i] = "n" .. i - 1
    end
    return { ids = ids }
  end
end

--- Compares the node ids in the init message with the stored ids of the group, without writing
--- anything. Raises if this server is back with its group, but accepted clients' changes during an
--- earlier run without a majority of the group.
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

--- Stores the group's ids. If the server last ran without a majority of its group and is now back
--- with the group, this also drops the entries that it wrote in the meantime. Call it before the
--- server votes or accepts entries.
function Membership:save()
  local log, stored = self.log, self.stored or {}
  local record = { ids = table.move(cluster.ids, 1, #cluster.ids, 1, {}) }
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

--- Whether this server is running without a majority of its group, but could still return to the
--- group. On its return, it would drop the entries that it has committed in the meantime. So it
--- must neither include those entries in a snapshot nor record them as applied.
---@return boolean
function Membership:may_return()
  if not self.left_in then
    return false
  end
  self.has_diverged = self.has_diverged or not last_shared(self.log, self.left_in)
  return not self.has_diverged
end

return membership
