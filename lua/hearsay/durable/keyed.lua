--- The form of an object that consists of keys, such as a dict, in the store. A piece is a list of
--- *changes*, each with all that the object then has under one key. The object's *contents* write
--- and read the pieces: see hearsay.durable.dict and hearsay.durable.key_table.
---
--- A compaction writes a change for every key, a slice at a time, and then drops the pieces from
--- before it began. Each slice has the values of its moment, and later pieces win. So the script
--- can go on changing the object, and a crash at any point loses nothing.

local gate = require "hearsay.gate"
local host = require "hearsay.host"
local json = require "hearsay.json"
local node = require "hearsay"
local store = require "hearsay.durable.store"

local PIECE_BYTES = 32 << 10
local SAMPLE_BYTES = 4 << 10 -- of a piece, from which we estimate the share of its escapes
local PIECE_OVERHEAD = 64 -- about the bytes that the file takes for a piece, besides its text
local MIN_WASTE = 256 << 10 -- less waste causes a compaction only if the disk is short of room
-- A compaction writes so many bytes for each byte of the changes that come meanwhile. If it were
-- slower than the script, it might never end.
local PACE = 2

--- Returns the next piece, of about the given length, and whether it is the last.
---@alias hearsay.durable.keyed.Writer fun(bytes: integer): string, boolean

--- The keys and values of one object.
---@class hearsay.durable.keyed.Contents
---@field kind string see hearsay.durable.Form
---@field needs_order? boolean see hearsay.durable.Form
---@field is_replaced_by_load? boolean whether stored data replaces what the object had before
---@field all fun(self: any): hearsay.durable.keyed.Writer writes all keys. The object may change
---   between two pieces
---@field changes fun(self: any): hearsay.durable.keyed.Writer writes the keys that have changed
---@field has_changes fun(self: any): boolean
---@field forget_changes fun(self: any)
---@field live_bytes fun(self: any): integer estimates the length of the pieces of `all`, in O(1).
---   It need only be right after `forget_changes`, and is 0 if there are no keys
---@field load fun(self: any, pieces: (fun(): string?), name: string) applies the stored pieces
---@field note_key? fun(self: any, key: any, value?: any) see hearsay.durable.key_table

---@class hearsay.durable.keyed.Compaction
---@field write hearsay.durable.keyed.Writer
---@field first integer the offset of its first piece
---@field waste_bytes integer the waste that it will drop
---@field copied_bytes integer how much it has written
---@field due_bytes integer how much it must write before it lets other tasks run

---@class hearsay.durable.keyed.Form: hearsay.durable.Form
---@field shelf hearsay.durable.shelf.Shelf
---@field contents hearsay.durable.keyed.Contents
---@field live_bytes integer what the stored object would take after a compaction
---@field waste_bytes integer what it takes besides
---@field min_waste_bytes integer MIN_WASTE, or more after a compaction has failed
---@field text_bytes integer the length of the pieces that it has lately read or written
---@field escaped_bytes integer their length in the file, where they are strings of JSON
---@field compaction? hearsay.durable.keyed.Compaction the one under way
---@field is_compacting? boolean whether its task is running
---@field must_rewrite? boolean whether the next commit writes all keys, in place of all pieces
local Form = {}
Form.__index = Form

local keyed = {
  --- The piece after which all earlier ones are obsolete. A crash can come before they are dropped.
  START_OVER = "null",
}

-- Notes how much longer a piece is in the file, and returns the bytes that it counts for.
---@param self hearsay.durable.keyed.Form
---@param piece string
---@return integer
local function measure(self, piece)
  local sample = #piece > SAMPLE_BYTES and piece:sub(1, utf8.offset(piece, 0, SAMPLE_BYTES) - 1)
    or piece
  self.text_bytes = self.text_bytes + #piece
  self.escaped_bytes = self.escaped_bytes + #piece * (#json.encode(sample) - 2) // #sample
  return #piece + PIECE_OVERHEAD
end

-- Adds one piece to the shelf.
---@param self hearsay.durable.keyed.Form
---@param write hearsay.durable.keyed.Writer
---@return integer bytes
---@return boolean is_last
local function add_piece(self, write)
  host.next_slice()
  local piece, is_last = write(PIECE_BYTES)
  self.shelf:add(piece)
  return measure(self, piece), is_last
end

---@param self hearsay.durable.keyed.Form
---@param write hearsay.durable.keyed.Writer
---@return integer bytes
local function add_pieces(self, write)
  local total = 0
  repeat
    local bytes, is_last = add_piece(self, write)
    total = total + bytes
  until is_last
  return total
end

-- Notes that the store has all changes, and has taken some more bytes for them. Those bytes are
-- waste unless the object has grown by as much, and so is all by which it has shrunk.
---@param self hearsay.durable.keyed.Form
---@param bytes integer
local function note_stored(self, bytes)
  self.contents:forget_changes()
  local live_bytes = self.contents:live_bytes()
  self.waste_bytes = math.max(self.waste_bytes + bytes - (live_bytes - self.live_bytes), 0)
  self.live_bytes, self.shelf.is_changed = live_bytes, false
end

---@param self hearsay.durable.keyed.Form
---@return boolean
local function is_worth_compacting(self)
  return self.waste_bytes > math.max(self.live_bytes, self.min_waste_bytes)
    and self.shelf:can_compact()
end

---@param self hearsay.durable.keyed.Form
---@return hearsay.durable.keyed.Compaction
local function begin_compaction(self)
  self.min_waste_bytes, self.text_bytes, self.escaped_bytes = MIN_WASTE, 1, 1
  return { write = self.contents:all(), first = store.file:next_offset(self.shelf.key),
    waste_bytes = self.waste_bytes, copied_bytes = 0, due_bytes = 0 }
end

---@param self hearsay.durable.keyed.Form
---@param run hearsay.durable.keyed.Compaction
local function end_compaction(self, run)
  store.file.logs:retain(self.shelf.key, run.first)
  self.compaction, self.waste_bytes = nil, math.max(self.waste_bytes - run.waste_bytes, 0)
  store.note_sizes()
end

-- Goes on with the compaction until it ends, or until the disk has no room. In that case a later
-- commit resumes it.
---@param self hearsay.durable.keyed.Form
local function compact(self)
  if not self.compaction and is_worth_compacting(self) then
    self.compaction = begin_compaction(self)
  end
  local run = self.compaction
  while run and self.compaction == run and gate.has_room() do
    local bytes, is_last = add_piece(self, run.write)
    run.copied_bytes, run.due_bytes = run.copied_bytes + bytes, math.max(run.due_bytes - bytes, 0)
    store.commit()
    if is_last and self.compaction == run then
      end_compaction(self, run)
    elseif run.due_bytes == 0 then
      node.sleep(0)
    end
  end
end

---@param self hearsay.durable.keyed.Form
local function compact_in_task(self)
  host.will_retry()
  local ok, why = pcall(compact, self)
  self.is_compacting = false
  if not ok then
    node.log("hearsay: warning cannot compact %s: %s", self.shelf.name, why)
    -- The error may have lost a key of the writer, so the next try starts anew, after more waste.
    self.waste_bytes = self.waste_bytes + (self.compaction and self.compaction.copied_bytes or 0)
    self.compaction, self.min_waste_bytes = nil, 2 * self.waste_bytes
  end
end

--- Call this before a key of a hearsay.durable.key_table changes.
---@param key any
---@param value? any
function Form:note_key(key, value)
  self.contents:note_key(key, value)
end

--- Call this before all keys are removed.
function Form:note_clear()
  self.must_rewrite = true
end

function Form:rewrite()
  self.must_rewrite, self.compaction = true, nil
  self.shelf:start_over()
  self.live_bytes, self.waste_bytes = 0, 0
  self.shelf:add(keyed.START_OVER)
  note_stored(self, add_pieces(self, self.contents:all()))
  self.must_rewrite = false
end

function Form:estimate()
  return self.live_bytes * self.escaped_bytes / self.text_bytes
end

function Form:measure()
  local write, bytes = self.contents:all(), 0
  self.text_bytes, self.escaped_bytes = 1, 1
  repeat
    host.next_slice()
    local piece, is_last = write(PIECE_BYTES)
    measure(self, piece)
    bytes = bytes + PIECE_OVERHEAD
  until is_last
  return bytes + self.escaped_bytes
end

---@param write fun()
function Form:compact_now(write)
  self.compaction = nil
  local run = begin_compaction(self)
  repeat
    local _, is_last = add_piece(self, run.write)
    write()
  until is_last
  end_compaction(self, run)
end

---@param self hearsay.durable.keyed.Form
local function add_changes(self)
  local bytes, run = add_pieces(self, self.contents:changes()), self.compaction
  note_stored(self, bytes)
  if run then
    run.due_bytes = run.due_bytes + bytes * PACE
  end
end

function Form:collect()
  local has_changes = self.must_rewrite or self.shelf.is_changed or self.contents:has_changes()
  if self.must_rewrite then
    self:rewrite()
  elseif has_changes then
    add_changes(self)
  end
  if not self.is_compacting and (self.compaction or is_worth_compacting(self)) then
    self.is_compacting = pcall(node.spawn, compact_in_task, self)
  end
  return has_changes
end

---@param source hearsay.durable.Source
function Form:load(source)
  local contents, bytes = self.contents, 0
  contents:forget_changes()
  local has_early_data = contents:live_bytes() > 0
  contents:load(function()
    local piece = source.pieces()
    bytes = bytes + (piece and measure(self, piece) or 0)
    host.next_slice()
    return piece
  end, source.name)
  note_stored(self, bytes)
  self.must_rewrite = has_early_data and not (bytes > 0 and contents.is_replaced_by_load)
  if self.must_rewrite then
    gate.change()
  end
end

---@param contents hearsay.durable.keyed.Contents
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.keyed.Form
function keyed.new(contents, shelf)
  return setmetatable({ shelf = shelf, contents = contents, kind = contents.kind,
    needs_order = contents.needs_order, live_bytes = 0, waste_bytes = 0, text_bytes = 1,
    escaped_bytes = 1, min_waste_bytes = MIN_WASTE }, Form)
end

return keyed
