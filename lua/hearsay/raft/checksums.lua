-- Checksums of what a server has applied. The leader sends those of a range of entries with its
-- appends. There are two:
--
--     changes  each operation and what it has scheduled; after each entry, the state if it is a
--              hearsay.raft.map; and any state at an entry that asks for that
--     results  what `apply` has returned
--
-- A follower with other changes is suspected: it serves, applies and stores nothing. So is a leader
-- from which so many differ that it is in the minority. The leader counts the comparisons
-- (hearsay.raft.tally), with one of three outcomes:
--
--     a majority agrees with the server   it goes on
--     a majority agrees on another sum    it is outvoted, and stays stopped, also after a restart
--     no majority agrees on any sum       all warn and go on, since none of them is the right one
--
-- Other results may be harmless, as when they name the node. So they only cause a warning, and the
-- leader appends an entry that compares the states (hearsay.raft.state_checks).
--
-- Checksums are not stored. So they compare only what the present version of a script has done.

local node = require "hearsay"

local KEPT = 8192 -- entries
local MASK = (1 << 32) - 1
local RULE = "only `apply` may change the state, and it must depend only on the operation and "
  .. "the state"

---@alias raft.Range [integer, integer, integer, integer] first, last, and the checksums of the
--- changes and of the results of the entries after `first` up to `last`

---@class raft.Checksums
---@field sums table<integer, integer> A ring of the running sums up to each index. The low 32 bits
--- are for the changes, so that no carry from the results reaches them.
---@field open integer The sum of the entry that is being applied.
---@field first integer The lowest index that has a sum.
---@field last integer The highest index that has a sum.
---@field agreed integer The last comparison has found no difference up to this index.
---@field suspected false|[integer, integer] This server's state may be wrong within this range.
---@field log raft.Log It stores whether this server is outvoted.
---@field is_split boolean No majority has agreed, so a difference no longer stops this server.
---@field has_warned boolean The node's log has said that results differ.
local Checksums = {}
Checksums.__index = Checksums

local checksums = {}

---@param log raft.Log
---@return raft.Checksums
function checksums.new(log)
  return setmetatable({ sums = { [0] = 0 }, open = 0, first = 0, last = 0, agreed = 0,
    suspected = log.outvoted or false, log = log, is_split = false, has_warned = false },
    Checksums)
end

---@param self raft.Checksums
---@param index integer
---@return integer
local function sum_at(self, index)
  return self.sums[index % (KEPT + 1)]
end

--- Begins anew, after the entries that a snapshot replaces.
---@param index integer
function Checksums:restart(index)
  self.sums[index % (KEPT + 1)] = 0
  self.first, self.last, self.open = index, index, 0
end

--- Adds a change to the next entry, in any order.
---@param changes integer a hash
---@param results integer a hash
function Checksums:add(changes, results)
  self.open = self.open + ((changes ~ changes >> 32) & MASK | results << 32)
end

--- Notes that this entry has no more changes.
function Checksums:end_entry()
  local index = self.last + 1
  self.sums[index % (KEPT + 1)] = sum_at(self, self.last) + self.open * (2 * index + 1)
  self.open = 0
  self.first, self.last = math.max(self.first, index - KEPT), index
end

--- The part of a range that has checksums here; nil if it is empty. It leaves out the oldest, which
--- the other server may have dropped by the time that it compares.
---@param first integer
---@param last integer
---@return raft.Range?
function Checksums:range(first, last)
  last = math.min(last, self.last)
  first = math.max(first, self.first, last - KEPT // 2)
  if first < last then
    local both = sum_at(self, last) - sum_at(self, first)
    return { first, last, both & MASK, both >> 32 }
  end
end

--- Notes that another server differs in a range.
---@param range raft.Range
function Checksums:suspect(range)
  local first = self.agreed < range[2] and math.max(range[1], self.agreed) or range[1]
  self.suspected = self.suspected or not self.is_split and { first, range[2] }
end

--- Notes that a leader, or a leader's majority, agrees in a range.
---@param range raft.Range
function Checksums:agree(range)
  local suspected = self.suspected
  if suspected and range[1] <= suspected[1] and range[2] >= suspected[2]
    and not self.log.outvoted then
    self.suspected = false
  end
  self.agreed = math.max(self.agreed, range[2])
end

---@param range [integer, integer]|raft.Range
---@return string
local function entries_of(range)
  return range[1] + 1 == range[2] and "entry " .. range[2]
    or ("entries %d to %d"):format(range[1] + 1, range[2])
end

--- Notes that a majority has another state. The caller syncs the log.
function Checksums:outvote()
  if self.suspected and not self.log.outvoted then
    self.log:set_outvoted(self.suspected)
  end
end

--- Notes that no majority has the same state.
function Checksums:split()
  if self.suspected and not self.log.outvoted then
    node.log("raft: no majority of the nodes has the same state after %s, so their answers may "
      .. "differ. This node goes on, and no longer stops for a difference; %s",
      entries_of(self.suspected), RULE)
    self.suspected, self.is_split = false, true
  end
end

--- Warns once of other results.
---@param range raft.Range
---@param other string the server that has them
function Checksums:warn(range, other)
  if not self.has_warned then
    self.has_warned = true
    node.log("raft: `apply` has other results here than at %s, within %s. Either node may be the "
      .. "cause. Both go on unless their states differ too", other, entries_of(range))
  end
end

--- Compares a leader's checksums with those here.
---@param range raft.Range
---@return boolean? is_same nil if this server has not applied all of the range
---@return true? has_other_results
---@return integer? changes the checksum here, if it differs
function Checksums:compare(range)
  if range[1] < self.first or range[2] > self.last or range[1] >= range[2]
    or self.log.outvoted then
    return nil
  end
  local both = sum_at(self, range[2]) - sum_at(self, range[1])
  if both & MASK ~= range[3] then
    self:suspect(range)
    return false, nil, both & MASK
  end
  self:agree(range)
  return true, both >> 32 ~= range[4] or nil
end

--- Why this server does not serve, if it differs.
---@return string?
function Checksums:why_unavailable()
  if self.log.outvoted then
    return ("differs from its group's majority in its state after %s; %s. Fix the script, delete "
      .. "raft.log of this node only, and restart it"):format(entries_of(self.log.outvoted), RULE)
  end
  return self.suspected and ("waits until a majority has compared its states after %s, since two "
    .. "nodes disagree. Keep its raft.log"):format(entries_of(self.suspected)) or nil
end

return checksums
