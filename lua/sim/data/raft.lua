--- Lists the contents of raft.log and raft.rescue. Only the script can apply entries, so a log
--- shows as its snapshot and the entries after it.

local codec = require "hearsay.raft.protocol.codec"
local json = require "hearsay.json"
local log_migration = require "hearsay.raft.protocol.log_migration"
local logs = require "sim.data.logs"
local snapshots = require "hearsay.raft.protocol.snapshots"

local KEY, VERSION = "raft", 3 -- see hearsay.raft.protocol.log, which describes the records

--- The snapshot and the entries that the records so far leave.
---@class sim.data.Replay
---@field snapshot {index: integer, term: integer, offset: integer, size: integer}
---@field entries table<integer, raft.Entry?> by index
---@field last integer the index of the last entry
local Replay = {}
Replay.__index = Replay

local raft = {}

---@param first integer
---@param entries raft.Entry[]
function Replay:replace(first, entries)
  table.move(entries, 1, #entries, first, self.entries)
  self.last = math.max(first + #entries - 1, self.snapshot.index)
end

-- Entries after a snapshot stay only if the log agrees with it.
---@param index integer
---@param term integer
---@param place {offset: integer, size: integer}
function Replay:install(index, term, place)
  local entry = index <= self.last and self.entries[index]
  if not (entry and codec.term(entry) == term) then
    self.entries, self.last = {}, index
  end
  self.snapshot = { index = index, term = term, offset = place.offset, size = place.size }
end

---@param kind string
---@param ... any the record's other elements
function Replay:record(kind, ...)
  local first = ...
  if kind == "version" and first > VERSION then
    error(("it has state of version %s, and this release reads up to version %d")
      :format(first, VERSION), 0)
  elseif kind == "entries" or kind == "kept" and first > self.last then
    self:replace(...)
  elseif kind == "snapshot" then
    self:install(...)
  end
end

-- Prints a text in the format of hearsay.raft.machine.snapshot_text: a header, and then the parts
-- of the state. A text of version 2 is a single line, which has the state in a field.
---@param next_line fun(): string?
---@param emit sim.data.Emit
---@param kind string
---@param field string
---@param name any the value of that field, which names the snapshot
local function print_state(next_line, emit, kind, field, name)
  local head = assert(json.decode(next_line() or "{}", false, true))
  if head.state ~= nil then
    emit(kind, field, name, "value", head.state)
  end
  for line in next_line do
    emit(kind, field, name, "value", (json.decode(line, false, true)))
  end
  if head.schedule then
    emit("schedule", field, name, "value", head.schedule)
  end
end

--- Prints the file raft.log.
---@param journal hearsay.log.log
---@param emit sim.data.Emit
function raft.print_log(journal, emit)
  local replay = setmetatable({ entries = {}, last = 0,
    snapshot = { index = 0, term = 0, offset = 0, size = 0 } }, Replay)
  local next_entry = logs.entries(journal, KEY)
  local old_text = log_migration.replay(replay --[[@as raft.Log]], function()
    return (select(2, next_entry()))
  end)
  local snapshot = replay.snapshot --[[@as raft.Snapshot]]
  print_state(old_text and old_text:gmatch("[^\n]+") or snapshots.new(journal):lines(snapshot),
    emit, "snapshot", "index", snapshot.index)
  for index = snapshot.index + 1, replay.last do
    local entry = assert(replay.entries[index])
    emit("entry", "index", index, "term", codec.term(entry), "time_us", codec.time_us(entry),
      "version", codec.version(entry), "value", (select(5, codec.command(entry))))
  end
end

--- Prints the complete copies in the file raft.rescue; see hearsay.raft.guards.copies.
---@param file hearsay.log.log
---@param emit sim.data.Emit
function raft.print_rescue(file, emit)
  for _, key in ipairs(file:keys()) do
    local pieces = {}
    for _, piece in logs.entries(file, key) do
      table.insert(pieces, piece)
    end
    if pieces[1] and file:committed(key) == file:last(key) then
      print_state(table.concat(pieces):gmatch("[^\n]+"), emit, "copy", "name", key)
    end
  end
end

return raft
