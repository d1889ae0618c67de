--- The state that a server must not forget (figure 2, "persistent state"): its term, its vote and
-- its log.
--
--     index   1 .. snapshot.index | .. last
--             in the snapshot     | entries
--
-- An entry is [term, command], here as in messages. The command is false in the entry with which a
-- leader begins its term. Index 0 has term 0.
--
-- With a disk, each change is also a record in a journal, which is read from the front after a
-- restart. Records are durable once `sync` returns, so a server syncs before it answers.
--
--     ["version", 3]                    of these records; one that is missing counts as 2
--     ["term", term, vote]              the vote is false if there is none in that term
--     ["entries", first, [entry, ..]]   replace all entries from `first` on
--     ["snapshot", index, term, text]   replaces the entries up to `index` (section 7)
--
-- Version 1 has no such record either, but one called "start". hearsay.compat.raft_state reads it.
--
-- Without a disk, a server that was killed may vote twice in a term and forget entries that it had
-- confirmed. Raft does not survive that.
-- @module hearsay.raft.log

local journals = require "hearsay.log"
local json = require "hearsay.json"
local node = require "hearsay"

local FILE, KEY, VERSION = "raft.log", "raft", 3

local Log = {}
Log.__index = Log

local log = {}

local replay = {}

function replay.version(_, version)
  if version ~= VERSION and version ~= 2 then
    error(("raft: %s has state of version %s, and this release reads up to version %d")
      :format(FILE, version, VERSION), 0)
  end
end

function replay.term(self, term, vote)
  self.term, self.vote = term, vote
end

function replay.entries(self, first, entries)
  if entries[1] then -- logs that share an entry agree before it (figure 3, Log Matching)
    node.claim("the term before entry", first, "of term", entries[1][1], self:term_at(first - 1))
  end
  node.sometimes(first <= self:last() and self:term_at(first) ~= (entries[1] or {})[1],
    "raft: a leader overwrites entries of a follower")
  for i = #self.entries, first - self.snapshot.index, -1 do
    self.entries[i] = nil
  end
  table.move(entries, 1, #entries, #self.entries + 1, self.entries)
end

-- Entries after the snapshot stay only if the log agrees with the snapshot (figure 13, step 6).
function replay.snapshot(self, index, term, text)
  self.entries = self:term_at(index) == term and self:slice(index + 1) or json.array()
  self.snapshot = { index = index, term = term, text = text }
end

-- The records of a journal, in today's form.
local function read_records(journal)
  local records, is_old = {}, false
  for i, pair in ipairs(journal:entries(KEY)) do
    records[i] = pair[2]
    is_old = is_old or pair[2][1] == "start"
  end
  return is_old and require("hearsay.compat.raft_state")(records) or records
end

--- Reads what an earlier start of this server has written.
-- @tparam boolean is_durable whether to use the disk
-- @treturn log
-- @raise when there is no disk, or the file is damaged or of a newer version
function log.open(is_durable)
  local self = setmetatable({
    term = 0, vote = false, entries = json.array(), snapshot = { index = 0, term = 0 },
    sizes = setmetatable({}, { __mode = "k" }), -- entry to its bytes in a message
  }, Log)
  if is_durable then
    local journal = assert(journals.open(FILE))
    for _, record in ipairs(read_records(journal)) do
      self:record(table.unpack(record))
    end
    self.journal = journal
  end
  self:record("version", VERSION)
  return self
end

-- Writes a change to the journal, and returns its place there. Memory changes only afterwards: an
-- entry that the journal has refused must not be confirmed when the leader sends it again.
function Log:record(kind, ...)
  local place = self.journal and assert(self.journal:append(KEY, json.array({ kind, ... })))
  replay[kind](self, ...)
  return place
end

--- Waits until all changes so far are durable. Returns at once if there is no disk.
-- @raise when the disk fails: the server must not answer then
function Log:sync()
  if self.journal then
    assert(self.journal:sync())
  end
end

--- Begins a term.
-- @tparam integer term
-- @tparam string|false vote the server that gets the vote in this term
function Log:set_term(term, vote)
  self:record("term", term, vote)
end

--- The index of the last entry.
function Log:last()
  return self.snapshot.index + #self.entries
end

--- The term of the entry at an index; nil when there is none, or only the snapshot has it.
function Log:term_at(index)
  if index == self.snapshot.index then
    return self.snapshot.term
  end
  local entry = self.entries[index - self.snapshot.index]
  return entry and entry[1]
end

--- The command at an index after the snapshot.
function Log:command_at(index)
  return self.entries[index - self.snapshot.index][2]
end

--- The entries from an index on, which is after the snapshot.
-- @tparam integer first
-- @tparam[opt] integer last default: the last entry
function Log:slice(first, last)
  local base = self.snapshot.index
  return table.move(self.entries, first - base, (last or self:last()) - base, 1, json.array())
end

--- The bytes of the entry at an index after the snapshot, in a message.
function Log:size_at(index)
  local entry = self.entries[index - self.snapshot.index]
  self.sizes[entry] = self.sizes[entry] or #json.encode(entry) + 1
  return self.sizes[entry]
end

--- The last entry that fits into a message which begins at `first`, and the message's bytes then.
-- One entry always fits into an empty message.
-- @tparam integer first
-- @tparam number limit bytes
-- @tparam integer bytes that the message has already
function Log:last_within(first, limit, bytes)
  for index = first, self:last() do
    local size = self:size_at(index)
    if bytes > 0 and bytes + size > limit then
      return index - 1, bytes
    end
    bytes = bytes + size
  end
  return self:last(), bytes
end

--- Appends an entry.
function Log:append(term, command)
  self:record("entries", self:last() + 1, json.array({ json.array({ term, command }) }))
end

--- Takes entries that follow the one at `prev` (figure 2, AppendEntries, steps 3 and 4). Those that
-- are here already stay. The first that differs replaces all from its index on.
-- @treturn ?integer the first index that changed
function Log:merge(prev, entries)
  for i, entry in ipairs(entries) do
    local index = prev + i
    if index > self.snapshot.index and self:term_at(index) ~= entry[1] then
      self:record("entries", index, table.move(entries, i, #entries, 1, json.array()))
      return index
    end
  end
end

--- Where a leader should resume if the logs disagree at `prev`: at the first entry of the
-- conflicting term (the end of section 5.3), or after the last entry.
function Log:conflict(prev)
  if prev > self:last() then
    return self:last() + 1
  end
  local term = self:term_at(prev)
  while self:term_at(prev - 1) == term do
    prev = prev - 1
  end
  return prev
end

--- Replaces the entries up to an index by a snapshot, and drops old records of the journal.
-- @tparam integer index
-- @tparam integer term of the entry at that index
-- @tparam string text
function Log:compact(index, term, text)
  local place = self:record("version", VERSION)
  self:record("snapshot", index, term, text)
  self:record("term", self.term, self.vote)
  self:record("entries", index + 1, self:slice(index + 1))
  if place then
    self.journal:retain(KEY, place)
  end
end

return log
