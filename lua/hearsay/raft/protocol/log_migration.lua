-- Migrates the records of raft.log to version 3, which hearsay.raft.protocol.log describes.
--
-- Version 2, which releases up to 0.8.0 wrote, may lack the version record. A snapshot record has
-- the whole text in place of {offset, size, time_us}; hearsay.raft.machine.snapshot_migration reads
-- that text. Version 1 has no version record, and differs from version 2 in four more ways:
--
--     ["start", session]        is written at each start of the server
--     ["term", term, null]      null, not false, stands for no vote
--     a command                 is [origin, session, number, floor, operation]
--     a snapshot's text         is {state, sessions}
--
-- The journal is not rewritten. Today's records follow the old ones, which are converted at each
-- start until a snapshot replaces them. So a kill at any moment loses nothing.
--
-- Entries keep their form, since other servers have the same ones. Those of version 2 have no
-- session, and those of release 0.9.0 and earlier have no time.

local json = require "hearsay.json"
local text_parts = require "hearsay.internal.text_parts"

local log_migration = {}

---@class raft.OldSession
---@field session integer
---@field floor integer
---@field done table<integer, true> The numbers of the requests that were applied.

---@alias raft.OldSessions table<string, raft.OldSession> by origin

--- Converts the text of a version 1 snapshot to version 2. Also returns the sessions that it held.
---@param text string
---@return string
---@return raft.OldSessions
local function convert_snapshot(text)
  local saved, sessions = assert(json.decode(text)), {}
  for origin, own in pairs(saved.sessions) do
    sessions[origin] = { session = own.session, floor = own.floor, done = {} }
    for _, pair in ipairs(own.done) do
      sessions[origin].done[pair[1]] = true
    end
  end
  return json.encode({ state = saved.state, origins = {} }, true), sessions
end

--- Whether version 1 would apply a command, as opposed to skipping it as a duplicate. Updates the
--- sessions.
---@param sessions raft.OldSessions
---@param command any[]
---@return boolean
local function is_applied(sessions, command)
  local origin, session, number, floor = table.unpack(command)
  if not sessions[origin] or session > sessions[origin].session then
    sessions[origin] = { session = session, floor = 1, done = {} }
  end
  local own = sessions[origin]
  if session < own.session or number < own.floor or own.done[number] then
    return false
  end
  own.floor, own.done[number] = math.max(own.floor, floor), true
  return true
end

--- Replays the version 1 records, and returns the resulting state.
---@param records any[][]
---@param count integer the number of version 1 records at the start of the list
---@return table state has `term`, `vote`, the last `snapshot` record, the `entries` by index, and
---  their `first` and `last` index
local function replay(records, count)
  local state = { term = 0, vote = false, first = 1, last = 0, entries = {} }
  for i = 1, count do
    local kind, a, b = table.unpack(records[i])
    if kind == "term" then
      state.term, state.vote = a, b ~= json.null and b
    elseif kind == "entries" then
      table.move(b, 1, #b, a, state.entries)
      state.last = math.max(a + #b, state.first) - 1
    elseif kind == "snapshot" then
      local agrees = a <= state.last and state.entries[a] and state.entries[a][1] == b
      state.snapshot, state.first, state.last = records[i], a + 1, agrees and state.last or a
    end
  end
  return state
end

--- Returns the records in the form of version 2.
---
--- Duplicate commands become empty entries, so the old sessions are not needed afterwards. All
--- servers agree on which entries are duplicates, because that depends only on the earlier entries.
--- Every other command gets its log index as its request number, which is lower than the numbers of
--- all later requests.
---@param records any[][] records of version 1, possibly followed by records of version 2
---@return any[][]
local function from_version_1(records)
  local count = 0
  while records[count + 1] and records[count + 1][1] ~= "version" do
    count = count + 1
  end
  local state, sessions = replay(records, count), {}
  local converted = { { "term", state.term, state.vote } }
  if state.snapshot then
    local _, index, term, text = table.unpack(state.snapshot)
    text, sessions = convert_snapshot(text)
    table.insert(converted, { "snapshot", index, term, text })
  end
  local entries = json.array()
  for index = state.first, state.last do
    local term, command = table.unpack(state.entries[index])
    if command then
      command = is_applied(sessions, command) and json.array({ command[1], index, 0, command[5] })
    end
    table.insert(entries, json.array({ term, command }))
  end
  table.insert(converted, { "entries", state.first, entries })
  return table.move(records, count + 1, #records, #converted + 1, converted)
end

--- Returns all records in the form of version 2 or later.
---@param next_record fun(): any[]?
---@return any[][]
local function read_all(next_record)
  local records, is_version_1 = {}, false
  for record in next_record do
    table.insert(records, record)
    is_version_1 = is_version_1 or record[1] == "start"
  end
  return is_version_1 and from_version_1(records) or records
end

--- Replays the records of a journal that does not begin with today's version. Writes nothing.
---@param log raft.Log a log that has no journal yet
---@param next_record fun(): any[]? returns the journal's records in order
---@return string? text the text of the log's snapshot, if `store_snapshot` must still store it
function log_migration.replay(log, next_record)
  local text
  for _, record in ipairs(read_all(next_record)) do
    local kind, first, term, place = table.unpack(record)
    if kind == "snapshot" then
      text = type(place) == "string" and place or nil
      log:record(kind, first, term, text and { offset = 0, size = 0 } or place)
    elseif kind ~= "version" or first ~= 2 then
      log:record(table.unpack(record))
    end
  end
  return text
end

--- Stores the log's snapshot in pieces, and drops the old records.
---@param log raft.Log
---@param text string the result of `replay`
function log_migration.store_snapshot(log, text)
  local flow = require "hearsay.flow" -- it needs a node, and `hearsay data` replays without one
  local draft = log.snapshots:begin(log.snapshot.index, log.snapshot.term, 0)
  while draft.size < #text do
    log.snapshots:add(text_parts.at(text, draft.size, flow.limit()))
  end
  log:compact(draft)
end

return log_migration
