-- Detects that raft.log is a copy: a backup, or the log of another server. Such a log may lack
-- votes and entries that the group relies on, so the server must rejoin (see rejoin.lua).
--
-- The server writes a rising number, the "stamp", first to raft.log and then to the small file
-- raft.stamp. So its own log has the stamp of that file, or the next one after a crash. A log with
-- any other stamp, or with another server's id, was put there by someone else.
--
-- A stamp takes a second sync, so the server writes at most one in each PERIOD, and only if its
-- term, its vote or its entries have changed.

local journals = require "hearsay.log"
local node = require "hearsay"

local FILE, KEY = "raft.stamp", "stamp"
local PERIOD = 1 -- seconds
local MAX_BYTES = 64 << 10 -- raft.stamp is compacted when it is larger

---@class raft.Stamps
---@field journal hearsay.log.log The file raft.log.
---@field file hearsay.log.log The file raft.stamp.
---@field is_copy boolean The two files did not match when the server started.
---@field number integer The next stamp is this number plus 1.
---@field changes integer How many changes of the log the last stamp covers.
---@field due_at number The earliest time for the next stamp.
local Stamps = {}
Stamps.__index = Stamps

local stamps = {}

--- Opens raft.stamp, and compares it with the log. Raises if it cannot be opened.
---@param journal hearsay.log.log
---@return raft.Stamps
function stamps.open(journal)
  local file, why, damage = journals.open(FILE, { gate = false })
  if not file then
    error(damage and damage .. ". Move it away, and the node rejoins before it votes" or why, 0)
  end
  local expected, last = file:committed(KEY) or 0, journal:last(KEY)
  local found = last and journal:entries(KEY, last, 1)[1][2] or { number = 0, owner = node.id }
  local is_own = found.owner == node.id
    and (found.number == expected or found.number == expected + 1)
  return setmetatable({ journal = journal, file = file, is_copy = not is_own,
    number = is_own and expected or math.max(expected, found.number), changes = 0,
    due_at = -math.huge }, Stamps)
end

--- Whether the next sync must write a stamp.
---@param changes integer counts the changes of the log's term, vote and entries
---@return boolean
function Stamps:is_due(changes)
  return changes > self.changes and node.now() >= self.due_at
end

--- Lets the next sync stamp any change, however recent the last stamp is.
function Stamps:hurry()
  self.due_at = -math.huge
end

--- Syncs the log with a new stamp, and then stores that stamp in raft.stamp.
---@param changes integer as for `is_due`
---@return boolean? ok
---@return string? why
function Stamps:sync(changes)
  local journal, file, number = self.journal, self.file, self.number + 1
  local offset, why = journal:append(KEY, { number = number, owner = node.id })
  if not offset then
    return nil, why
  end
  journal:retain(KEY, offset)
  local ok
  ok, why = journal:sync()
  if ok then
    file:commit(KEY, number)
    ok, why = file:sync()
  end
  if ok and number > self.number then
    self.number, self.changes, self.due_at = number, changes, node.now() + PERIOD
    if file:size() > MAX_BYTES then
      file:compact() -- a failure only leaves the file as it is
    end
  end
  return ok, why
end

return stamps
