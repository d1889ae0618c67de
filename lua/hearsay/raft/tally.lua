-- A leader's count of the checksums that its followers have compared: see hearsay.raft.checksums.

local node = require "hearsay"

---@class raft.Mismatch
---@field range raft.Range The range, with the leader's checksums.
---@field changes integer The follower's checksum of the changes in that range.

local tally = {}

--- The entries that all followers which differ can compare, if the leader is in the minority.
---@param replication raft.Replication
---@return raft.Range?
function tally.disputed(replication)
  local server, count, first, last = replication.server, 0, 0, math.maxinteger
  for _, peer in ipairs(replication.peers) do
    if peer.mismatch then
      count = count + 1
      first, last = math.max(first, peer.checked[1]), math.min(last, peer.checked[2])
    end
  end
  return count > #node.ids - server.quorum and server.machine.checksums:range(first, last) or nil
end

-- Returns the size of the largest group of followers that share another checksum of a range, and
-- the number of followers that have not compared that range yet.
---@param peers raft.Peer[]
---@param range raft.Range
---@return integer largest
---@return integer open
local function count_mismatches(peers, range)
  local counts, largest, open = {}, 0, 0
  for _, peer in ipairs(peers) do
    local mismatch = peer.mismatch
    if mismatch and mismatch.range[1] == range[1] and mismatch.range[2] == range[2] then
      counts[mismatch.changes] = (counts[mismatch.changes] or 0) + 1
      largest = math.max(largest, counts[mismatch.changes])
    elseif peer.agreed < range[2] then
      open = open + 1
    end
  end
  return largest, open
end

-- Whether a majority has the leader's checksums up to an entry.
---@param replication raft.Replication
---@param index integer
---@return boolean
local function is_agreed(replication, index)
  return replication:reached("agreed", index) >= index
end

--- Counts, after a follower has compared a range.
---@param replication raft.Replication
---@param range raft.Range
function tally.count(replication, range)
  local server, others = replication.server, 0
  local checksums, disputed = server.machine.checksums, tally.disputed(replication)
  for _, peer in ipairs(replication.peers) do
    others = others + (peer.mismatch and 1 or 0)
  end
  if others > #node.ids - server.quorum then
    checksums:suspect(range)
  elseif is_agreed(replication, range[2]) then
    checksums:agree(range)
  end
  if disputed then
    local largest, open = count_mismatches(replication.peers, disputed)
    if largest >= server.quorum then
      checksums:outvote()
      node.spawn(server.sync, server)
    elseif largest + open < server.quorum then
      checksums:split()
    end
  end
end

--- Returns the outcome for a follower that has stopped, or nil if there is none yet.
---@param peer raft.Peer
---@return "split"|"outvoted"|nil
function tally.verdict(peer)
  local checksums = peer.server.machine.checksums
  if checksums.is_split then
    return "split"
  elseif peer.mismatch and not checksums.suspected
    and is_agreed(peer.replication, peer.differs_at) then
    return "outvoted"
  end
end

return tally
