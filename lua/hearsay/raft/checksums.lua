-- Checksums of what a server has applied. The leader sends those of a range of entries with its
-- appends. There are two:
--
--     changes  each operation, what it has scheduled or set in a hearsay.raft.map, and the whole
--              state at each entry that asks for that
--     results  what `apply` has returned
--
-- A follower with other changes stops: it serves, applies and stores nothing more. If so many
-- differ that the leader is in the minority, the leader stops too, and never stands again. A server
-- goes on once a majority turns out to have its checksum.
--
-- Other results may be harmless, as when they name the node. So they only cause a warning, and the
-- leader appends an entry that compares the states (hearsay.raft.state_checks).
--
-- Checksums are not stored. So they compare only what the present version of a script has done.

local node = require "hearsay"

local KEPT = 8192 -- entries
local MASK = (1 << 32) - 1

---@alias raft.Range [integer, integer, integer, integer] first, last, and the checksums of the
--- changes and of the results of the entries after `first` up to `last`

---@class raft.Checksums
---@field sums table<integer, integer> by index modulo KEPT + 1: of all entries up to there. The low
--- 32 bits are for the changes, so that no carry from the results reaches them
---@field open integer the same, of the entry that is being applied
---@field first integer the lowest index that has a sum
---@field last integer
---@field agreed integer up to this index, the last comparison has found no difference
---@field doubt false|[integer, integer] the range in which this server differs
---@field is_outvoted boolean whether a majority differs from it there
---@field has_warned boolean of other results
local Checksums = {}
Checksums.__index = Checksums

local checksums = {}

---@return raft.Checksums
function checksums.new()
  return setmetatable({ sums = { [0] = 0 }, open = 0, first = 0, last = 0, agreed = 0,
    doubt = false, is_outvoted = false, has_warned = false }, Checksums)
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

--- Adds a change to the next entry.
---@param changes integer a hash
---@param results integer a hash
function Checksums:add(changes, results)
  self.open = 3 * self.open + ((changes ~ changes >> 32) & MASK | results << 32)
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
  self.doubt = self.doubt or { first, range[2] }
end

--- Notes that a leader, or a leader's majority, agrees in a range.
---@param range raft.Range
function Checksums:confirm(range)
  if self.doubt and range[1] <= self.doubt[1] and range[2] >= self.doubt[2] then
    self.doubt, self.is_outvoted = false, false
  end
  self.agreed = math.max(self.agreed, range[2])
end

---@param range [integer, integer]|raft.Range
---@return string
local function entries_of(range)
  return range[1] + 1 == range[2] and "entry " .. range[2]
    or ("entries %d to %d"):format(range[1] + 1, range[2])
end

--- Compares a leader's checksums with those here.
---@param range raft.Range
---@return boolean? is_same nil if this server has not applied all of the range
---@return true? has_other_results
function Checksums:compare(range)
  if range[1] < self.first or range[2] > self.last or range[1] >= range[2] then
    return nil
  end
  local both = sum_at(self, range[2]) - sum_at(self, range[1])
  if both & MASK ~= range[3] then
    self:suspect(range)
    return false
  end
  self:confirm(range)
  if both >> 32 == range[4] then
    return true
  elseif not self.has_warned then
    self.has_warned = true
    node.log("raft: `apply` has other results here than at the leader, within %s. The node goes on "
      .. "unless its state differs too", entries_of(range))
  end
  return true, true
end

--- Why this server does not serve, if it differs.
---@return string?
function Checksums:trouble()
  local doubt = self.doubt
  return doubt and ("differs from %s in its state after %s; only `apply` may change the state, and "
    .. "it must depend only on the operation and the state"):format(
    self.is_outvoted and "its followers" or "its leader", entries_of(doubt)) or nil
end

return checksums
