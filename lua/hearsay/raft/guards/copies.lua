-- Keeps backups of the state in the file raft.rescue, so that an operator can recover data that a
-- changed script, an upgrade or a repair has lost.
--
-- The file is a hearsay.log. Each backup has its own key, made of its kind and an index of the Raft
-- log, such as "upgrade 1006". The key's entries are the pieces of the backup's text, in the format
-- of hearsay.raft.machine.snapshot_text. Committing the last offset marks the backup as complete.
-- This module never drops a key of any other form.

local host = require "hearsay.host"
local flow = require "hearsay.flow"
local journals = require "hearsay.log"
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

--- Writes a backup, unless a complete backup with this key exists, and syncs the file. On failure,
--- it frees the backup's disk space and raises an error.
---@param key string
---@param next_piece fun(): string?
function copies.write(key, next_piece)
  local file <close> = assert(journals.open(copies.FILE, { gate = false }))
  local _ <close> = setmetatable({}, { __close = function() host.abandon_log(file) end })
  if not is_complete(file, key) then
    drop(file, key) -- a crash may have left an incomplete backup
    for piece in next_piece do
      host.next_slice()
      assert(file:append(key, piece))
    end
    file:commit(key, (assert(file:last(key))))
    drop_others(file, key)
  end
  assert(file:sync())
end

-- Returns an iterator over the pieces of a backup: a header with the version, and then the state.
---@param machine raft.Machine
---@return fun(): string?
local function state_pieces(machine)
  local next_line, offset = machine.state:lines(), 0
  local line = ('{"version":%d}\n'):format(machine.guards.versions.group) ---@type string?
  return function()
    if offset == #line then
      line, offset = next_line(), 0
    end
    local piece = line and text_parts.at(line, offset, flow.limit())
    offset = offset + #(piece or "")
    return piece
  end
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
