--- The files of release 0.18.0 and earlier, which kept each object in a log of its own. No other
--- module knows them, and this one is loaded only if a node's folder has files beside its store.
---
--- The file of the object NAME is called NAME.log. A file of any other name may be a log of the
--- script, so we import it only if the option `was` names it. Under the key "data" the file has a
--- set's lists of values, a CRDT's state, or the parts of a map's records. A map's chunks are under
--- the key "cells". Each list, state or record is a valid piece of the store as it is.
---
--- We load the object from the file, and then commit a copy of the pieces, with a note that says
--- so. Once that is on disk, we empty the old file. A file that no object claims stops the start.

local cluster = require "hearsay.internal.cluster"
local folder = require "hearsay.internal.folder"
local host = require "hearsay.host"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local node = require "hearsay.core"
local registry = require "hearsay.durable.registry"

local DATA, CHUNKS = "data", "cells"
-- The only entry of an emptied file. An earlier release cannot load this as any of its objects, so
-- after a rollback it refuses to start, and does not serve an empty state.
local MOVED = "-0.18"
-- The kinds of objects that those releases could store.
local IS_OLD_KIND = { map = true, or_set = true, set = true, state = true }

local UNCLAIMED = "%s has an object of release 0.18.0, which this script does not keep. If it "
  .. "is a log of your own, open it in on_init. If it is a backup, or belongs to another service, "
  .. 'move it away. If you have renamed it, write durable.keep("NEW", object, { was = "%s" }). To '
  .. 'delete it, write durable.drop("%s")'

---@class hearsay.durable.old_files
local old_files = {}

-- A node that only looks at its files needs neither the store's notes nor hearsay.log.
---@return hearsay.durable.names
local function names()
  return (require "hearsay.durable.names")
end

---@param name string
---@return hearsay.log.log?, string?, string?
local function open(name)
  return require("hearsay.log").open(name, { gate = false })
end

-- Whether a file is a backup of another file in the folder, as set.log.bak is of set.log.
---@param name string
---@return boolean
local function is_backup(name)
  local original = name:match("^(.*%.log)%p")
  return original ~= nil and host.has_file(original)
end

--- Returns the sorted names of the unopened logs that may each hold an object. A log of the script
--- may look the same.
---@return string[]
function old_files.find()
  return lists.filter(folder.other_files(), function(name)
    local key = host.first_key(name)
    return (key == DATA or key == CHUNKS) and not is_backup(name)
  end)
end

-- Returns the names of the node's files that may hold a shelf's object.
---@param shelf hearsay.durable.shelf.Shelf
---@return string[]
local function files_of(shelf)
  if not IS_OLD_KIND[shelf.form.kind] then
    return {}
  end
  local found = { shelf.name .. ".log" }
  if shelf.was then
    lists.append(found, { shelf.was .. ".log", shelf.was })
  end
  return lists.filter(found, function(name) return host.has_file(name) end)
end

-- Returns the text of the first entry from an offset on, and the offset after it.
---@param old hearsay.log.log
---@param offset integer
---@return string?, integer
local function read(old, offset)
  host.next_slice()
  local entries, _, after = old:read(DATA, offset, 1)
  return json.encode(entries):match("^%[%[%d+,(.*)%]%]$"), after
end

-- Returns the last offset of a file's object, or nil if it has none, and whether it has moved.
---@param old hearsay.log.log
---@return integer?, boolean
local function find_end(old)
  if lists.find(old:keys(), function(key) return key ~= DATA and key ~= CHUNKS end) then
    return nil, false
  end
  local last = old:last(DATA)
  local text = last and read(old, last)
  return text and text ~= MOVED and last or nil, text == MOVED
end

---@param name string
local function refuse_map(name)
  require("hearsay.crdt.map.log").refuse(name, "lacks a part of its map")
end

-- Returns an iterator over a map's records. A record is split into entries, each [bytes before,
-- total bytes, part of the record's text]. A record that a crash has left incomplete is ignored.
---@param old hearsay.log.log
---@param name string the file's name
---@return fun(): string?
local function map_records(old, name)
  local offset = old:start(DATA)
  return function()
    local parts, done = {}, 0
    while offset <= old:last(DATA) do
      local found = old:entries(DATA, offset, 1, offset + 1)[1]
      if not found then
        refuse_map(name)
      end
      local entry = found[2]
      if not json.is_array(entry) or math.type(entry[1]) ~= "integer" or math.type(entry[2])
        ~= "integer" or type(entry[3]) ~= "string" then
        error(name .. " has the state of another type than a map", 0)
      end
      host.next_slice()
      local before, total, part = entry[1], entry[2], entry[3]
      if before == 0 then
        parts = {}
      elseif before ~= done then
        refuse_map(name)
      end
      table.insert(parts, part)
      done, offset = before + #part, offset + 1
      if done == total then
        return require("hearsay.internal.text_parts").join(parts)
      end
    end
  end
end

---@param old hearsay.log.log
---@param name string
---@param kind string
---@return hearsay.durable.Source
local function source_of(old, name, kind)
  local offset = 0
  local function pieces()
    local text, after = read(old, offset)
    offset = after
    return text
  end
  return { name = name, pieces = kind == "map" and map_records(old, name) or pieces, logs = old,
    chunks = CHUNKS }
end

-- Empties a file. If the disk fails, the next start tries again.
---@param stored hearsay.durable.file.File
---@param old hearsay.log.log
local function retire(stored, old)
  local _ <close> = old
  if stored.logs:sync() then
    old:retain(DATA, assert(old:append(DATA, json.raw(MOVED))))
    old:retain(CHUNKS, (old:last(CHUNKS) or -1) + 1)
    old:compact()
  end
end

---@param stored hearsay.durable.file.File
---@param name string
---@param last integer
---@return boolean
local function is_imported(stored, name, last)
  return lists.find(names().notes(stored), function(note)
    return note.imported == name and note.last == last
  end) ~= nil
end

-- Imports a file, unless it has no object or was imported before. Raises if it cannot be read.
---@param stored hearsay.durable.file.File
---@param shelf hearsay.durable.shelf.Shelf
---@param name string the file's name
---@return boolean has_loaded
local function import_file(stored, shelf, name)
  local old, why, damage = open(name)
  if not old then
    error(damage and shelf.form.kind == "map" and damage .. ". Restore a backup. Or move the file "
      .. "away, and the node gets the map from its peers" or why, 0)
  end
  local last = find_end(old)
  if not last then
    old:close()
    return false
  elseif is_imported(stored, name, last) then
    node.spawn(retire, stored, old)
    return false
  elseif stored:has_pieces(shelf.key) then
    error(('both %s and %s have the object "%s". Move one of the two files away. If you have '
      .. "gone back to 0.18.0 in between, %s has the writes of that time")
      :format(folder.STORE, name, shelf.name, name), 0)
  end
  cluster.note_all_started()
  local source = source_of(old, name, shelf.form.kind)
  shelf.form:load(source)
  if source.is_cut_short then
    refuse_map(name)
  end
  names().commit(stored, { imported = name, last = last }, source_of(old, name, shelf.form.kind),
    shelf)
  node.spawn(retire, stored, old)
  return true
end

--- Loads a shelf's object from its old file and moves it into the store, if it has such a file.
---@param stored hearsay.durable.file.File
---@param shelf hearsay.durable.shelf.Shelf
---@return boolean has_loaded
function old_files.import(stored, shelf)
  local name = files_of(shelf)[1]
  return name ~= nil and import_file(stored, shelf, name)
end

--- Raises if the data of any object has moved into the store. Call it if the store's file is
--- missing, before an empty one takes its place.
function old_files.refuse_moved()
  local moved = {}
  for _, shelf in ipairs(registry.all) do
    -- The script may have imported a file of just that name, and no longer name it with `was`.
    local name = files_of(shelf)[1] or host.has_file(shelf.name) and shelf.name
    local old <close> = name and open(name) or nil
    if old and select(2, find_end(old)) then
      table.insert(moved, name)
    end
  end
  if moved[1] then
    local list = table.concat(moved, ", ")
    error(("the data of %s has moved into %s, which is missing. Restore that file. Or delete %s, "
      .. "to start without the data"):format(list, folder.STORE, list), 0)
  end
end

-- Empties a file whose object the script drops or the store has. Raises if it has another object.
---@param name string
---@param stored hearsay.durable.file.File?
---@param open_store fun(): hearsay.durable.file.File
local function settle_file(name, stored, open_store)
  local old, object = open(name), registry.stored_name(name)
  local last = old and find_end(old)
  if old and last and (registry.dropped[object] or stored and is_imported(stored, name, last)) then
    node.spawn(retire, open_store(), old)
  elseif old then
    old:close()
    if last then
      registry.all = {} -- an object that had stored its first state could no longer take this file
      error(UNCLAIMED:format(name, object, object), 0)
    end
  end
end

--- Deals with the files that the script has neither kept nor opened. An old file may look like a
--- log of the script, so call this once on_init has had the chance to open its logs.
---@param open_store fun(): hearsay.durable.file.File
function old_files.settle_rest(open_store)
  for _, name in ipairs(registry.in_memory) do
    folder.refuse_stored(name .. ".log")
  end
  local stored = host.has_file(folder.STORE) and open_store() or nil
  -- A script that has logs but no store may open them at any time.
  local may_be_own = not stored and package.loaded["hearsay.log"] and not next(registry.dropped)
  if not (may_be_own or stored and names().is_fresh(stored)) then
    for _, name in ipairs(old_files.find()) do
      settle_file(name, stored, open_store)
    end
  end
end

return old_files
