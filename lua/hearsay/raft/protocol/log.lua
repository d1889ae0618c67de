--- The state that a server must not forget (figure 2, "persistent state"): its term, its vote and
-- its log.
--
--     index   1 .. snapshot.index           the snapshot
--                base + 1 .. last           entries; base <= snapshot.index
--
-- Entries have the same layout here as in messages: see hearsay.raft.protocol.codec.
-- Index 0 has term 0.
--
-- With a disk, each change is also a record in a journal, which is read from the front after a
-- restart. Records are durable once `sync` returns, so a server syncs before it answers. A crash
-- may keep any prefix of the others.
--
--     ["version", 3]                    of these records; it comes first
--     ["term", term, vote]              the vote is false if there is none in that term
--     ["promise", {term, index}, true]  the vote barrier (see rejoin.lua), or false. The last
--                                       element is present if the log began as a copy
--     ["entries", first, [entry, ..]]   replace all entries from `first` on
--     ["kept", first, [entry, ..]]      repeats entries, so that older records can be dropped
--     ["snapshot", index, term, {offset, size, time_us}]
--                                       replaces the entries up to `index` (section 7). Its text
--                                       is in the same file: see hearsay.raft.protocol.snapshots
--
-- The same file has the records of membership.lua, stamps.lua and the guards.
--
-- log_migration.lua converts the records of older versions when the file is opened.
-- @module hearsay.raft.protocol.log

local clock = require "hearsay.raft.protocol.clock"
local cluster = require "hearsay.internal.cluster"
local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local flow = require "hearsay.flow"
local journals = require "hearsay.log"
local json = require "hearsay.json"
local membership = require "hearsay.raft.protocol.membership"
local node = require "hearsay"
local snapshots = require "hearsay.raft.protocol.snapshots"
local stamps = require "hearsay.raft.protocol.stamps"

local FILE, KEY, VERSION = "raft.log", "raft", 3
local READ_BYTES = 1 << 20 -- of the records that are decoded at once
-- Of dropped records, for which no new file is written. Only a snapshot drops records, so the file
-- grows by a further megabyte of entries and by the next snapshot before this is checked again.
local SPARE_BYTES = 512 << 10

---@class raft.Log
---@field term integer The current term.
---@field vote string|false The vote in that term.
---@field vote_barrier raft.Position|false See hearsay.raft.protocol.rejoin. False while joining.
---@field is_copy? true The file began as a backup, or as another server's log.
---@field base integer The entries in memory begin after this index.
---@field snapshot raft.Snapshot The newest complete snapshot.
---@field snapshots raft.Snapshots The store of the snapshots' text.
---@field clock raft.Clock The group's time.
---@field journal? hearsay.log.log The file, if the server is durable.
---@field guards raft.Guards They keep their own records in the journal.
---@field membership? raft.Membership Only a durable server has one.
---@field stamps? raft.Stamps Only a durable server has them.
---@field failure string|false Why the journal cannot be written.
local Log = {}
Log.__index = Log

local log = { FILE = FILE }

local replay = {}

function replay.version(self, version)
  if version ~= VERSION then
    error(("raft: %s has state of version %s, and this release reads up to version %d")
      :format(FILE, version, VERSION), 0)
  end
  self.version = version
end

function replay.term(self, term, vote)
  self.term, self.vote = term, vote
end

function replay.promise(self, barrier, is_copy)
  self.vote_barrier, self.is_copy = barrier, is_copy
end

-- Drops the entries from an index on.
local function truncate(self, first)
  for index = self.top, math.max(first, self.base + 1), -1 do
    self.entries[index], self.sizes[index] = nil, nil
    self.top, self.written = index - 1, math.min(self.written, index - 1)
  end
end

-- The log is whole after each entry, since memory may run out at any of them. For the same reason
-- a journal may have entries that an earlier snapshot record has replaced.
function replay.entries(self, first, entries)
  if entries[1] and first > self.base then -- logs that share an entry agree before it (figure 3)
    node.claim("the term before entry", first, "of term", codec.term(entries[1]),
      self:term_at(first - 1))
  end
  truncate(self, first)
  for index = math.max(first, self.base + 1), first + #entries - 1 do
    local entry = entries[index - first + 1]
    self.entries[index] = entry
    self.top, self.written = index, index
    if codec.time_us(entry) then
      self.clock:set(codec.time_us(entry))
    end
  end
end

function replay.kept(self, first, entries)
  if first > self.top then
    replay.entries(self, first, entries)
  end
end

-- Entries after the snapshot stay only if the log agrees with the snapshot (figure 13, step 6).
function replay.snapshot(self, index, term, place)
  local snapshot = { index = index, term = term, offset = place.offset, size = place.size,
    time_us = place.time_us or 0 }
  if not self:has(index, term, snapshot.time_us) then
    self.clock:set(snapshot.time_us)
    self.entries, self.sizes, self.base_term, self.base_time_us = {}, {}, term, snapshot.time_us
    self.base, self.top, self.written = index, index, index
  end
  self.snapshot = snapshot
end

-- Returns an iterator over the records of a journal. It reads them in batches.
local function records_of(journal)
  local batch, at = journal:entries(KEY, 0, 1), 0
  return function()
    if at == #batch and at > 0 then
      batch, at = journal:entries(KEY, batch[at][1] + 1, nil, nil, READ_BYTES), 0
    end
    if batch[1] then
      if at == 0 then
        host.next_slice()
      end
      at = at + 1
      return batch[at][2]
    end
  end
end

-- Replays the records of a journal. Returns the text of a snapshot that is still to be migrated.
local function read_records(self, journal)
  local first = journal:entries(KEY, 0, 1)[1]
  if first and not (first[2][1] == "version" and first[2][2] == VERSION) then
    return require("hearsay.raft.protocol.log_migration").replay(self, records_of(journal))
  end
  for record in records_of(journal) do
    self:record(table.unpack(record))
  end
end

-- The remedies for other logs are wrong for this one: a server that has forgotten entries, and does
-- not know it, can elect a leader who lacks them.
local function open_journal()
  local journal, why, damage = journals.open(FILE, { gate = false })
  if damage then
    why = damage .. ". Do not restore or salvage it, since that can lose acknowledged changes. "
      .. "Move it away, and the node rejoins if a majority has its data: see hearsay help clusters"
  end
  return journal or error(why, 0)
end

-- Whether a server without a log knows that it has never run in its group. Maelstrom's init can
-- prove that, and the simulator reports each restart. A durable server ignores the simulator's
-- knowledge, so that a run tests the start that it has on real machines.
local function is_first_start(is_durable)
  return cluster.is_first_start or node.is_checked and not is_durable and not cluster.is_restart
end

--- Reads what an earlier start of this server has written.
-- @tparam boolean is_durable whether to use the disk
-- @tparam table guards see hearsay.raft.guards
-- @treturn log
-- @raise when there is no disk, or the file is damaged or of a newer version; and as
--   membership.read
function log.open(is_durable, guards)
  local self = setmetatable({
    term = 0, vote = false, vote_barrier = nil,
    entries = {}, sizes = {}, -- by index; a size is the entry's bytes in a message
    base = 0, base_term = 0, top = 0, -- the index before the entries, its term, and the last index
    base_time_us = 0,
    written = 0, -- the journal has the entries up to here
    snapshot = { index = 0, term = 0, time_us = 0, offset = 0, size = 0 },
    clock = clock.new(),
    guards = guards,
    version = false, -- of the last records
    records = 0, synced = -1, -- how many this run has written, and how many of them are durable
    changes = 0, -- counts this run's changes of the term, the vote and the entries
    is_rewriting = false,
    failure = false, -- why the journal cannot be written
  }, Log)
  local old_snapshot
  if is_durable then
    local journal = open_journal()
    old_snapshot = read_records(self, journal)
    self.journal = journal
    guards:read_journal(self)
    self.membership, self.stamps = membership.read(self), stamps.open(journal)
  end
  self.snapshots = snapshots.new(self.journal or journals.new())
  if self.version ~= VERSION then
    self:record("version", VERSION)
  end
  if self.vote_barrier == nil then -- an empty disk, or a migrated log
    self:set_vote_barrier((self.term > 0 or is_first_start(is_durable)) and { term = 0, index = 0 })
  end
  if self.stamps and self.stamps.is_copy and self.term > 0 and self.vote_barrier then
    node.log("raft: %s is a copy, so this node rejoins before it votes", FILE)
    self:record("promise", false, true)
  end
  if old_snapshot then
    require("hearsay.raft.protocol.log_migration").store_snapshot(self, old_snapshot)
  end
  self:trim(self.snapshot.index)
  return self
end

-- Raises if a call of the journal has failed, and notes why until a sync succeeds.
local function need(self, result, why)
  if not result then
    self.failure = why
    error(why, 2)
  end
  return result
end

-- Writes the entries from an index on to the journal, in records of bounded size.
function Log:write(kind, first)
  while self.journal and first <= self.top do
    local last = self:last_within(first, flow.limit(), self.top)
    self.records = self.records + 1
    need(self, self.journal:append(KEY, json.array({ kind, first, self:slice(first, last) })))
    if last > self.written then
      self.written, self.changes = last, self.changes + 1
    end
    first = last + 1
  end
end

-- Writes a change to the journal, and returns its place there. Memory changes only afterwards: an
-- entry that the journal has refused must not be confirmed when the leader sends it again.
function Log:record(kind, ...)
  self:write("entries", self.written + 1)
  self.records = self.records + 1
  local place = self.journal and need(self, self.journal:append(KEY, json.array({ kind, ... })))
  replay[kind](self, ...)
  return place
end

--- Replaces the record under another module's key, if there is a disk. The next sync covers it.
-- @tparam string key
-- @param value
function Log:replace(key, value)
  if self.journal then
    self.records = self.records + 1
    self.journal:retain(key, need(self, self.journal:append(key, value)))
  end
end

--- Waits until all changes so far are durable. Returns at once if there is no disk. The history
-- alone is not worth a sync.
-- @raise when the disk fails: the server must not answer then
function Log:sync()
  if self.journal then
    self:write("entries", self.written + 1)
    local count = self.records + self.snapshots.pieces
    if self.stamps:is_due(self.changes) then
      need(self, self.stamps:sync(self.changes))
      self.synced, self.failure = count, false
    elseif count ~= self.synced or self.failure then
      need(self, self.journal:sync())
      self.synced, self.failure = count, false
    end
  end
end

--- Whether the entries that this server commits are final: see hearsay.raft.protocol.membership.
function Log:is_final()
  return not (self.membership and self.membership:may_return())
end

--- Begins a term.
-- @tparam integer term
-- @tparam string|false vote the server that gets the vote in this term
function Log:set_term(term, vote)
  self:record("term", term, vote)
  self.changes = self.changes + 1
end

--- @tparam table|false barrier see hearsay.raft.protocol.rejoin
function Log:set_vote_barrier(barrier)
  self:record("promise", barrier, self.is_copy)
  self.changes = self.changes + 1
end

--- The index of the last entry.
function Log:last()
  return self.top
end

--- The term of the entry at an index; nil when there is none, or only the snapshot has it.
function Log:term_at(index)
  if index == self.base then
    return self.base_term
  end
  local entry = self.entries[index]
  return entry and codec.term(entry)
end

--- The time of the entry at an index, from the base on; 0 if it has none.
function Log:time_at(index)
  return index == self.base and self.base_time_us or codec.time_us(self.entries[index]) or 0
end

--- Whether the log has an entry of another log. A group that was restored from a backup uses some
-- terms again, so the times must be equal too, if both are known.
function Log:has(index, term, time_us)
  if self:term_at(index) ~= term then
    return false
  end
  return not time_us or time_us == 0 or self:time_at(index) == time_us or self:time_at(index) == 0
end

--- The entry at an index after the base: see hearsay.raft.protocol.codec.
function Log:entry_at(index)
  return self.entries[index]
end

--- The entries from one index to another, which are after the base.
function Log:slice(first, last)
  return table.move(self.entries, first, last, 1, json.array())
end

--- The bytes of the entry at an index after the base, in a message.
function Log:size_at(index)
  local size = self.sizes[index]
  if not size then
    size = #json.encode(self.entries[index]) + 1
    self.sizes[index] = size
  end
  return size
end

--- The last entry that fits into a message which begins at `first`, and the message's bytes then.
-- One entry always fits.
-- @tparam integer first
-- @tparam number limit bytes
-- @tparam integer last the highest index to take
function Log:last_within(first, limit, last)
  local bytes = 0
  for index = first, last do
    local size = self:size_at(index)
    if bytes > 0 and bytes + size > limit then
      return index - 1, bytes
    end
    bytes = bytes + size
  end
  return last, bytes
end

--- Appends an entry of this server as the leader. Those until the next sync share a record.
-- @tparam table entry
-- @tparam integer size its bytes in a message
function Log:append(entry, size)
  local index = self.top + 1
  if self.journal and size > flow.limit() then -- the journal may refuse it
    self:record("entries", index, json.array({ entry }))
    self.changes = self.changes + 1
  else
    if node.is_checked then
      node.claim("the term before entry", index, "of term", codec.term(entry),
        self:term_at(index - 1))
    end
    self.entries[index] = entry
    self.top = index
  end
  self.sizes[index] = size
end

--- Takes entries that follow the one at `prev` (figure 2, AppendEntries, steps 3 and 4). Those that
-- are here already stay. The first that differs replaces all from its index on.
-- @treturn ?integer the first index that changed
function Log:merge(prev, entries)
  for i, entry in ipairs(entries) do
    local index = prev + i
    if index > self.snapshot.index
      and not self:has(index, codec.term(entry), codec.time_us(entry)) then
      node.sometimes(index <= self.top, "raft: a leader overwrites entries of a follower")
      self.guards:before_overwrite(index - 1)
      truncate(self, index) -- first, so that memory never has an entry that the journal has lost
      self:record("entries", index, table.move(entries, i, #entries, 1, json.array()))
      self.changes = self.changes + 1
      return index
    end
  end
end

--- Where a leader should resume if the logs disagree at `prev`: at the first entry of the
-- conflicting term (the end of section 5.3), or after the last entry. Entries before the base
-- cannot be compared.
function Log:conflict(prev)
  if prev > self:last() then
    return self:last() + 1
  end
  local term = self:term_at(prev)
  while prev > self.base and self:term_at(prev - 1) == term do
    prev = prev - 1
  end
  return math.max(prev, self.base + 1)
end

--- Drops the entries up to an index from memory. The snapshot must have them.
function Log:trim(index)
  if index > self.base then
    self.base_term, self.base_time_us = self:term_at(index), self:time_at(index)
    for dropped = self.base + 1, index do
      self.entries[dropped], self.sizes[dropped] = nil, nil
    end
    self.base = index
  end
end

-- Has the file written anew once less than half of it is needed.
function Log:reclaim(needed_bytes)
  if not self.is_rewriting and self.journal:size() > 2 * needed_bytes + SPARE_BYTES then
    node.spawn(function()
      if self.is_rewriting then
        return
      end
      local _ <close> = setmetatable({}, { __close = function() self.is_rewriting = false end })
      self.is_rewriting = true
      local ok, why = self.journal:compact()
      if not ok then
        node.log("raft: cannot compact %s: %s", FILE, why)
      end
    end)
  end
end

--- Makes a whole draft the snapshot, and drops old records of the journal.
-- @tparam table draft see hearsay.raft.protocol.snapshots
-- @tparam[opt] table oldest the oldest snapshot that is still being sent
function Log:compact(draft, oldest)
  local place = self:record("version", VERSION)
  self:record("snapshot", draft.index, draft.term,
    { offset = draft.offset, size = draft.size, time_us = draft.time_us })
  self:record("term", self.term, self.vote)
  self:record("promise", self.vote_barrier, self.is_copy)
  self:write("kept", draft.index + 1)
  self.snapshots:drop_before(oldest or draft)
  if place then
    self.journal:retain(KEY, place)
    self.guards:after_compaction(draft.index)
    local _, bytes = self:last_within(draft.index + 1, math.huge, self.top)
    self:reclaim(bytes + draft.offset + draft.size - (oldest or draft).offset)
  end
end

return log
