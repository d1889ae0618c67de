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
--     ["term", term, vote]              the vote is false if there is none in that term
--     ["entries", first, [entry, ..]]   replace all entries from `first` on
--     ["snapshot", index, term, text]   replaces the entries up to `index` (section 7)
--
-- Without a disk, a server that was killed may vote twice in a term and forget entries that it had
-- confirmed. Raft does not survive that.
-- @module hearsay.raft.log

local journals = require "hearsay.log"
local json = require "hearsay.json"
local node = require "hearsay"

local FILE, KEY = "raft.log", "raft"

local Log = {}
Log.__index = Log

local log = {}

local replay = {}

function replay.term(self, term, vote)
  self.term, self.vote = term, vote
end

function replay.entries(self, first, entries)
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

--- Reads what an earlier start of this server has written.
-- @tparam boolean is_durable whether to use the disk
-- @treturn log
-- @raise when there is no disk, or the file is damaged
function log.open(is_durable)
  local self = setmetatable({
    term = 0, vote = false, entries = json.array(), snapshot = { index = 0, term = 0 },
  }, Log)
  if is_durable then
    local journal = assert(journals.open(FILE))
    for _, pair in ipairs(journal:entries(KEY)) do
      self:record(table.unpack(pair[2]))
    end
    self.journal = journal
  end
  -- Requests of this start are numbered from here on, above those of all earlier starts.
  local place = self:record("term", self.term, self.vote)
  self.start = place and place << 32 or math.floor(node.now() * 1e6)
  return self
end

-- Makes a change, and writes it to the journal. Returns its place there.
function Log:record(kind, ...)
  replay[kind](self, ...)
  return self.journal and assert(self.journal:append(KEY, json.array({ kind, ... })))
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
function Log:slice(first)
  return table.move(self.entries, first - self.snapshot.index, #self.entries, 1, json.array())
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
  local place = self:record("snapshot", index, term, text)
  self:record("term", self.term, self.vote)
  self:record("entries", index + 1, self:slice(index + 1))
  if place then
    self.journal:retain(KEY, place)
  end
end

return log
