--- Moves an object from its own file, as release 0.18.0 and earlier ones kept it, into the store.
---
--- Under the key "data", such a file has a set's lists of values, a CRDT's state, or the parts of a
--- map's records. Each is a valid piece as it is. We load the object from the file, and then commit
--- a copy of the pieces, with a note that says so. Once that is on disk, we empty the old file.

local cluster = require "hearsay.internal.cluster"
local file = require "hearsay.durable.file"
local host = require "hearsay.host"
local json = require "hearsay.json"
local log = require "hearsay.log"
local names = require "hearsay.durable.names"
local node = require "hearsay"
local shelves = require "hearsay.durable.shelf"

local DATA, CHUNKS = "data", "cells"
-- The only entry of an emptied file. An earlier release cannot load this as any of its objects, so
-- after a rollback it refuses to start, and does not serve an empty state.
local MOVED = "-0.18"

local UNCLAIMED = "%s has an object of release 0.18.0, which this script does not keep. If it "
  .. "is a log of your own, open it in on_init. If it is a backup, or belongs to another service, "
  .. 'move it away. If you have renamed it, write durable.keep("NEW", object, { was = "%s" }). To '
  .. 'delete it, write durable.drop("%s")'

local import = {}

-- Returns the text of the first entry from an offset on, and the offset after it.
---@param old hearsay.log.log
---@param offset integer
---@return string?, integer
local function read(old, offset)
  host.next_slice()
  local entries, _, after = old:read(DATA, offset, 1)
  return json.encode(entries):match("^%[%[%d+,(.*)%]%]$"), after
end

---@param old hearsay.log.log
---@return boolean
local function has_only_our_keys(old)
  for _, key in ipairs(old:keys()) do
    if key ~= DATA and key ~= CHUNKS then
      return false
    end
  end
  return true
end

-- Returns the last offset of a file's data, or nil if it has none, and whether the data has moved.
---@param old hearsay.log.log
---@return integer?, boolean
local function find_end(old)
  local last = old:last(DATA)
  local text = last and read(old, last)
  return text and text ~= MOVED and last or nil, text == MOVED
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
  if kind == "map" then
    pieces = require("hearsay.crdt.map.log").old_records(old, name)
  end
  return { name = name, pieces = pieces, logs = old, chunks = CHUNKS }
end

-- Empties an imported file. If the disk fails, the next start tries again.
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
  for _, note in ipairs(names.notes(stored)) do
    if note.imported == name and note.last == last then
      return true
    end
  end
  return false
end

--- Imports the file, unless it has no data or was imported before. Raises if it cannot be read.
---@param stored hearsay.durable.file.File
---@param shelf hearsay.durable.shelf.Shelf
---@param name string the file's name
---@return boolean has_loaded whether the object is loaded now
function import.load(stored, shelf, name)
  local old, why, damage = log.open(name, { gate = false })
  if not old then
    error(damage and shelf.form.kind == "map" and damage .. ". Restore a backup. Or move the file "
      .. "away, and the node gets the map from its peers" or why, 0)
  end
  local last = has_only_our_keys(old) and find_end(old)
  if not last then
    old:close()
    return false
  elseif is_imported(stored, name, last) then
    node.spawn(retire, stored, old)
    return false
  elseif stored:has_pieces(shelf.key) then
    error(('both %s and %s have the object "%s". Move one of the two files away. If you have '
      .. "gone back to 0.18.0 in between, %s has the writes of that time")
      :format(file.NAME, name, shelf.name, name), 0)
  end
  cluster.note_all_started()
  local source = source_of(old, name, shelf.form.kind)
  shelf.form:load(source)
  if source.is_cut_short then
    require("hearsay.crdt.map.log").refuse(name, "lacks a part of its map")
  end
  names.commit(stored, { imported = name, last = last }, source_of(old, name, shelf.form.kind),
    shelf)
  node.spawn(retire, stored, old)
  return true
end

--- Raises if the data of any of these files has moved into the store. Call it if the store's file
--- is missing, before an empty one takes its place.
---@param file_names string[]
function import.refuse_moved(file_names)
  local moved = {}
  for _, name in ipairs(file_names) do
    local old <close> = log.open(name, { gate = false })
    if old and select(2, find_end(old)) then
      table.insert(moved, name)
    end
  end
  if moved[1] then
    local list = table.concat(moved, ", ")
    error(("the data of %s has moved into %s, which is missing. Restore that file. Or delete %s, "
      .. "to start without the data"):format(list, file.NAME, list), 0)
  end
end

--- Looks at files that the script has neither kept nor opened, and empties those whose object it
--- drops or the store has. Returns why the node must not start, if another one has an object.
---@param file_names string[]
---@param dropped table<string, true?>
---@param store hearsay.durable.store
---@return string?
function import.settle_rest(file_names, dropped, store)
  for _, name in ipairs(file_names) do
    local old, object = log.open(name, { gate = false }), shelves.name_of(name)
    local last = old and has_only_our_keys(old) and find_end(old)
    if old and last and (dropped[object] or store.file and is_imported(store.file, name, last)) then
      node.spawn(retire, store.open(), old)
    elseif old then
      old:close()
      if last then
        return UNCLAIMED:format(name, object, object)
      end
    end
  end
end

return import
