-- Keeps backups of the state in the file raft.rescue, so that an operator can recover data that a
-- changed script, an upgrade, a repair or a leader with an older disk has lost.
--
-- The file is a hearsay.log. Each backup has its own key, made of its kind and an index of the Raft
-- log, such as "upgrade 1006". The key's entries are the pieces of the backup's text, in the format
-- of hearsay.raft.machine.snapshot_text. Committing the last offset marks the backup as complete.
-- This module never drops a key of any other form.

local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local flow = require "hearsay.flow"
local journals = require "hearsay.log"
local json = require "hearsay.json"
local snapshot_text = require "hearsay.raft.machine.snapshot_text"
local text_parts = require "hearsay.internal.text_parts"

local KEPT = 3 -- the maximum number of backups of each kind

local copies = { FILE = "raft.rescue" }

---@param file hearsay.log.log
---@param key string
---@return boolean
local function is_complete(file, key)
  return file:count(key) > 0 and file:committed(key) == file:last(key)
end

---@param file hearsay.log.log
---@param key string
local function drop(file, key)
  file:retain(key, (file:last(key) or -1) + 1)
end

-- Drops incomplete and surplus backups of the same kind, such as "upgrade", as the backup
-- `new`. It keeps the latest backups. It also keeps the oldest, because a faulty script may have
-- lost data before all the later backups were made.
---@param file hearsay.log.log
---@param new string the key of the backup that was just written, which is never dropped
local function drop_others(file, new)
  local kind, indexes = new:match("^%a+ "), {}
  for _, key in ipairs(file:keys()) do
    local index = key ~= new and key:match("^" .. kind .. "(%d+)$")
    if index and is_complete(file, key) then
      table.insert(indexes, tonumber(index))
    elseif index then
      drop(file, key)
    end
  end
  table.sort(indexes)
  for i = 2, #indexes + 2 - KEPT do
    drop(file, kind .. indexes[i])
  end
end

---@param file hearsay.log.log
---@param key string
---@param next_piece fun(): string?
local function add(file, key, next_piece)
  if not is_complete(file, key) then
    drop(file, key) -- a crash may have left an incomplete backup
    for piece in next_piece do
      host.next_slice()
      assert(file:append(key, piece))
    end
    file:commit(key, (assert(file:last(key))))
    drop_others(file, key)
  end
end

--- Writes a backup, unless a complete backup with this key exists, and syncs the file. On failure,
--- it frees the backup's disk space and raises an error.
---@param key string
---@param next_piece fun(): string?
function copies.write(key, next_piece)
  local file <close> = assert(journals.open(copies.FILE, { gate = false }))
  local _ <close> = setmetatable({}, { __close = function() host.abandon_log(file) end })
  add(file, key, next_piece)
  assert(file:sync())
end

-- Returns an iterator that cuts a header and the lines after it into pieces.
---@param header string
---@param next_line fun(): string?
---@return fun(): string?
local function pieces_of(header, next_line)
  local offset, line = 0, header ---@type integer, string?
  return function()
    if offset == #line then
      line, offset = next_line(), 0
    end
    local piece = line and text_parts.at(line, offset, flow.limit())
    offset = offset + #(piece or "")
    return piece
  end
end

-- Returns an iterator over the pieces of a backup of entries: an empty header, and then a line for
-- each entry after the snapshot.
---@param log raft.Log
---@param last integer
---@return fun(): string?
local function entry_pieces(log, last)
  local index = log.snapshot.index
  return pieces_of("{}\n", function()
    index = index + 1
    return index <= last and json.encode({ index = index,
      value = (select(5, codec.command(log:entry_at(index)))) }) .. "\n" or nil
  end)
end

--- Backs up the snapshot as "replaced LAST", and the later entries up to `last` as "entries LAST".
--- The caller is about to overwrite them, and must not wait. So the file is gated, and closing it
--- blocks the node until it is synced. Raises on failure.
---@param log raft.Log
---@param last integer
function copies.write_log(log, last)
  local file <close> = assert(journals.open(copies.FILE))
  if log.snapshot.size > 0 then
    add(file, "replaced " .. last, log.snapshots:pieces_of(log.snapshot))
  end
  add(file, "entries " .. last, entry_pieces(log, last))
  file:close()
end

-- Returns an iterator over the pieces of a backup: a header with the version, and then the state.
---@param machine raft.Machine
---@return fun(): string?
local function state_pieces(machine)
  return pieces_of(('{"version":%d}\n'):format(machine.guards.versions.group),
    machine.state:lines())
end

--- Writes a backup of the current state, in steps. The machine must be able to read its state.
---@param machine raft.Machine
---@param key string
---@return boolean ok
---@return any why
function copies.write_state(machine, key)
  local loads = machine.loads
  local _ <close> = setmetatable({}, { __close = function() machine.reader = false end })
  machine.reader = true
  return pcall(function()
    copies.write(key, snapshot_text.in_steps(state_pieces(machine),
      function() return machine.loads == loads end))
  end)
end

--- Whether a backup is gone, which means that the operator has removed the file. Returns false if
--- the file cannot be opened.
---@param key string
---@return boolean
function copies.was_removed(key)
  local file <close> = journals.open(copies.FILE, { gate = false })
  return file ~= nil and file:last(key) == nil
end

return copies
