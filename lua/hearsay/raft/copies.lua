-- Copies of the state for an operator, in the file raft.rescue.
--
-- The file is a hearsay.log. A key names a copy by its kind and an index of the Raft log, as in
-- "upgrade 1006". Its entries are the pieces of a text as in hearsay.raft.snapshot_text, and it has
-- a committed offset once it is complete. Release 0.12.0 used other keys, which are never dropped.

local dispatch = require "hearsay.dispatch"
local journals = require "hearsay.log"

local KEPT = 3 -- copies of each kind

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

-- Drops incomplete and surplus copies of the same kind as `new`. It keeps the latest copies, and
-- also the first, because the later copies may all lack the same data.
---@param file hearsay.log.log
---@param new string the key of a copy that must stay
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

--- Writes a copy, unless a complete copy with this key exists, and syncs the file. On failure, it
--- frees the copy's space and raises.
---@param key string
---@param next_piece fun(): string?
function copies.write(key, next_piece)
  local file <close> = assert(journals.open(copies.FILE))
  local _ <close> = setmetatable({}, { __close = function() dispatch.abandon_log(file) end })
  if not is_complete(file, key) then
    drop(file, key) -- a crash may have left a part
    for piece in next_piece do
      dispatch.next_slice()
      assert(file:append(key, piece))
    end
    file:commit(key, (assert(file:last(key))))
    drop_others(file, key)
  end
  assert(file:sync())
end

--- Whether the operator has removed the file that had a copy.
---@param key string
---@return boolean
function copies.was_removed(key)
  local file <close> = journals.open(copies.FILE)
  return file ~= nil and file:last(key) == nil
end

return copies
