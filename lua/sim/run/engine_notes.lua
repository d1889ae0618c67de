--- Turns what an engine has noted about a node into events: exits, and errors of its disk.

local crashes = require "sim.program.crashes"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

--- Reads the notes of one node, each of them once.
---@class sim.NoteReader
---@field private world table
---@field private id string
---@field private counts table<string, integer> by kind, the notes that it has read
---@field private log_bytes integer the size of the log at the latest exit
local Reader = {}
Reader.__index = Reader

local engine_notes = {}

local LOG_BYTES, COLUMNS = 64 << 10, 200

--- Parses the note of an exit, see TURN_NOTE_EXIT in core/wire/turn.h.
---@param id string
---@param note {text: string, time_us: integer}
---@return sim.NodeEvent
function engine_notes.exit(id, note)
  local restarts, signal, how = note.text:match("^([01]) (%d+) (.*)$")
  return { kind = "exited", node = id, time_us = note.time_us, how = how,
    is_restarted = restarts == "1", signal = signal ~= "0" and tonumber(signal) or nil }
end

---@param world table
---@param id string
---@return sim.NoteReader
function engine_notes.reader(world, id)
  return setmetatable({ world = world, id = id, counts = {}, log_bytes = 0 }, Reader)
end

---@private
---@param kind string
---@return table[] notes the oldest first
function Reader:unread(kind)
  local notes, unread = self.world:notes(self.id, kind), {}
  for i = #notes - (self.counts[kind] or 0), 1, -1 do
    table.insert(unread, notes[i])
  end
  self.counts[kind] = #notes
  return unread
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
  for _, note in ipairs(self:unread("disk failed")) do
    local earlier = lists.filter(events, function(event) return event.time_us < note.time_us end)
    table.insert(events, #earlier + 1,
      { kind = "disk failed", node = self.id, time_us = note.time_us })
  end
  return events
end

return engine_notes
