--- The engine that runs a node leaves a short text, a note, for each exit, crash and disk error.
--- This module converts those notes into the run's events.

local crashes = require "sim.program.crashes"
local format = require "sim.base.format"

--- Reads the engine's notes about one node, and remembers which notes it has already read.
---@class sim.NoteReader
---@field private world table
---@field private id string
---@field private counts table<string, integer> how many notes of each kind have been read
---@field private log_bytes integer the size of the log at the latest exit
local Reader = {}
Reader.__index = Reader

local engine_notes = {}

local LOG_BYTES, COLUMNS = 64 << 10, 200
local STAYS_DOWN, LOOPS = "0", "2" -- see enum turn_sequel

--- Converts the engine's note about a program's exit into an event. TURN_NOTE_EXIT in
--- core/sim/turn/turn.h describes the format of the note.
---@param id string
---@param note {text: string, time_us: integer}
---@return sim.NodeEvent
function engine_notes.exit(id, note)
  local sequel, signal, status, how = note.text:match("^(%d) (%d+) (%d+) (.*)$")
  return { kind = "exited", node = id, time_us = note.time_us, how = how,
    is_restarted = sequel ~= STAYS_DOWN, is_looping = sequel == LOOPS or nil,
    signal = signal ~= "0" and tonumber(signal) or nil,
    is_clean = signal == "0" and status == "0" or nil }
end

---@param world table
---@param id string
---@return sim.NoteReader
function engine_notes.reader(world, id)
  return setmetatable({ world = world, id = id, counts = {}, log_bytes = 0 }, Reader)
end

---@private
---@param kind string
---@return table[] # the notes of this kind that have not been read yet, oldest first
function Reader:unread(kind)
  local notes, unread = self.world:notes(self.id, kind), {}
  for i = #notes - (self.counts[kind] or 0), 1, -1 do
    table.insert(unread, notes[i])
  end
  self.counts[kind] = #notes
  return unread
end

-- Inserts an event by its time, before any events with the same time.
---@param events sim.NodeEvent[]
---@param event sim.NodeEvent
local function insert_in_order(events, event)
  local at = #events + 1
  while at > 1 and events[at - 1].time_us >= event.time_us do
    at = at - 1
  end
  table.insert(events, at, event)
end

--- The events since the last call, in order.
---@return sim.NodeEvent[]
function Reader:read()
  local events, log = {}, nil
  for _, note in ipairs(self:unread("exit")) do
    log = log or self.world:log(self.id)
    local event = engine_notes.exit(self.id, note)
    local from = math.max(self.log_bytes, note.log_bytes - LOG_BYTES) + 1
    local line = crashes.last_error(log:sub(from, note.log_bytes))
    event.last_error = line and format.cut(format.clean(line), COLUMNS)
    self.log_bytes = note.log_bytes
    table.insert(events, event)
  end
  for _, note in ipairs(self:unread("crash")) do
    local event = engine_notes.exit(self.id, note)
    event.is_child = true
    insert_in_order(events, event)
  end
  for _, note in ipairs(self:unread("disk failed")) do
    insert_in_order(events, { kind = "disk failed", node = self.id, time_us = note.time_us })
  end
  return events
end

return engine_notes
