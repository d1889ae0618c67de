--- Holds the names in the store's file against those that the script keeps: it renames and drops
--- objects, and refuses data that the script would ignore, except after a rollback.
---
--- A rename or a drop is first committed as a *note*, and only then are the old entries removed. A
--- start after a crash in between finds the note, and removes them then.

local file = require "hearsay.durable.file"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local node = require "hearsay.core"
local runs = require "hearsay.durable.runs"

local NOTES = file.NOTES

local UNCLAIMED = '%s has the object "%s", which this script does not keep. If you have renamed '
  .. 'it, give it that name again, or write durable.keep("NEW", object, { was = "%s" }). To '
  .. 'delete it, write durable.drop("%s"). To save it for a later script, keep it without using '
  .. "it. If it belongs to another service, give each its own --cluster or --data"
local NOT_DURABLE = 'this node has stored data in %s ("%s"), but `durable` is off, so it would '
  .. "ignore that data. Turn it on, or move the file away"

--- Says that the entries of some keys are obsolete, that a script has started, or what
--- hearsay.durable.old_files has to remember.
---@class hearsay.durable.names.Note
---@field ends? table<string, integer> for each key, the offset after its obsolete entries
---@field imported? string the name of a file whose object has moved into the store
---@field last? integer the last offset in that file
---@field run? hearsay.durable.runs.Run
---@field is_fresh? true no other file of the folder held an object when the store was made

---@class hearsay.durable.names
local names = {}

--- Returns all notes, the oldest first.
---@param stored hearsay.durable.file.File
---@return hearsay.durable.names.Note[]
function names.notes(stored)
  local notes = {}
  for piece in stored:pieces(NOTES) do
    table.insert(notes, (json.decode(piece)))
  end
  return notes
end

--- Whether no other file held an object when the store was made. All other logs are then the
--- script's own.
---@param stored hearsay.durable.file.File
---@return boolean
function names.is_fresh(stored)
  return lists.find(names.notes(stored), function(note) return note.is_fresh end) ~= nil
end

--- Commits a note, together with a copy of an object if that is given.
---@param stored hearsay.durable.file.File
---@param note hearsay.durable.names.Note
---@param source? hearsay.durable.Source
---@param shelf? hearsay.durable.shelf.Shelf where the copy goes
function names.commit(stored, note, source, shelf)
  stored:commit(function(add)
    if source and shelf then
      for piece in source.pieces do
        local form = shelf.form
        add(shelf.key, form.copy_piece and form:copy_piece(piece, source, stored.logs) or piece)
      end
    end
    add(NOTES, json.encode(note, true))
  end)
end

---@param stored hearsay.durable.file.File
---@param note hearsay.durable.names.Note
local function remove_obsolete(stored, note)
  for _, key in ipairs(require("hearsay.sorted").keys(note.ends or {})) do
    stored.logs:retain(key, note.ends[key])
  end
end

-- Removes an object from the file, and gives its pieces to `heir` if that is given.
---@param stored hearsay.durable.file.File
---@param name string
---@param key string
---@param heir? hearsay.durable.shelf.Shelf
local function remove(stored, name, key, heir)
  local chunks = file.chunks_key(name)
  local note = { ends = { [key] = stored:next_offset(key), [chunks] = stored:next_offset(chunks) } }
  local pieces = stored:pieces(key, function()
    error(('"%s" in %s is damaged. Start it once under that name'):format(name, file.NAME), 0)
  end)
  names.commit(stored, note, { name = file.NAME, pieces = pieces, logs = stored.logs,
    chunks = chunks }, heir)
  remove_obsolete(stored, note)
end

-- Returns the shelf that an object of the file belongs on, if any. Raises if the script would
-- misread the object.
---@param stored hearsay.durable.file.File
---@param key string
---@param by_name table<string, hearsay.durable.shelf.Shelf?>
---@return hearsay.durable.shelf.Shelf?
local function owner_of(stored, key, by_name)
  local name, kind = key:match("^(.*) (.*)$")
  local owner = by_name[name]
  for _, other in ipairs(require("hearsay.sorted").keys(by_name)) do
    if by_name[other].was == name and other ~= name and owner then
      error(('"%s" cannot be the earlier name of "%s", since the script keeps "%s" too')
        :format(name, other, owner.name), 0)
    elseif by_name[other].was == name then
      owner = by_name[other]
    end
  end
  if owner and owner.form.kind ~= kind then
    error(('"%s" in %s has the state of another type: it is of the kind %s, not %s. Keep the new '
      .. 'object under another name. To delete the old one, write durable.drop("%s")')
      :format(name, file.NAME, kind, owner.form.kind, name), 0)
  elseif owner and owner.name ~= name and stored:has_pieces(owner.key) then
    error(('%s has both "%s" and "%s", so one cannot be the earlier name of the other')
      :format(file.NAME, name, owner.name), 0)
  end
  return owner
end

-- Raises unless the script may ignore a stored object.
---@param name string
---@param earlier hearsay.durable.runs.Run[]
---@param own hearsay.durable.runs.Run
local function check_unclaimed(name, earlier, own)
  if not node.has_disk then
    error(NOT_DURABLE:format(file.NAME, name), 0)
  elseif not runs.is_later_addition(earlier, own, name) then
    error(UNCLAIMED:format(file.NAME, name, name, name), 0)
  end
  node.log('hearsay: %s has the object "%s" of a later script, which stays as it is', file.NAME,
    name)
end

--- Applies the script's renames and drops. If it refuses any object, it changes none.
---@param stored hearsay.durable.file.File
---@param by_name table<string, hearsay.durable.shelf.Shelf?> the objects that the script keeps
---@param dropped table<string, true?>
---@return boolean has_objects whether the file had any
---@return hearsay.durable.names.Note? note to commit once the script has loaded its objects
function names.settle(stored, by_name, dropped)
  local earlier, own = {}, runs.own(by_name)
  for _, note in ipairs(names.notes(stored)) do
    remove_obsolete(stored, note)
    earlier[#earlier + 1] = note.run
  end
  local keys, owners = {}, {}
  for _, key in ipairs(stored:keys()) do
    if key ~= NOTES and stored:has_pieces(key) then
      local name = key:match("^(.*) ")
      table.insert(keys, key)
      owners[key] = owner_of(stored, key, by_name)
      if not owners[key] and not dropped[name] then
        check_unclaimed(name, earlier, own)
      end
    end
  end
  for _, key in ipairs(keys) do
    local name, owner = key:match("^(.*) "), owners[key]
    if owner and owner.name ~= name or not owner and dropped[name] then
      remove(stored, name, key, owner)
    end
  end
  local is_noted = earlier[1] and earlier[#earlier].script == own.script
  return keys[1] ~= nil, not is_noted and { run = own } or nil
end

return names
