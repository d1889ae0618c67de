--- Lists the contents of the objects in hearsay.store. The file records the kind of each object, so
--- the library's own readers can load it without the script.

local apply_log_piece = require "hearsay.durable.log_piece"
local dicts = require "hearsay.dict_core"
local file = require "hearsay.durable.file"
local json = require "hearsay.json"
local log = require "hearsay.log"
local logs = require "sim.data.logs"
local map = require "hearsay.crdt.map"
local map_recovery = require "hearsay.crdt.map.recovery"
local or_set = require "hearsay.crdt.or_set"
local read_or_set = require "hearsay.crdt.or_set.pieces"
local registers = require "hearsay.registers"
local seen = require "hearsay.seen"

local START_OVER = "null" -- see hearsay.durable.keyed
local NEEDS_ORDER = { map = true, or_set = true } -- see hearsay.durable.Form

local objects = {}

-- Returns an iterator over the decoded pieces of an object.
---@param source hearsay.durable.Source
---@return fun(): any
local function decoded(source)
  return function()
    local piece = source.pieces()
    return piece and (json.decode(piece, false, true))
  end
end

--- For each kind of hearsay.durable.Form, the function that loads and prints such an object.
---@type table<string, fun(source: hearsay.durable.Source, emit: sim.data.Emit)?>
local PRINTERS = {}

function PRINTERS.dict(source, emit)
  local items = dicts.new()
  for piece in source.pieces do
    if piece == START_OVER then
      items:clear()
    else
      local why = items:load(piece)
      assert(not why, why)
    end
  end
  for key, value in items:scan("") do
    emit("dict", "key", key, "value", value)
  end
end

function PRINTERS.log(source, emit)
  local kept = log.new()
  for piece in source.pieces do
    if piece == START_OVER then
      kept = log.new()
    else
      apply_log_piece(kept, piece)
    end
  end
  logs.print(kept, emit)
end

function PRINTERS.map(source, emit)
  local loaded = map.new()
  map_recovery.load(loaded.store, source, function() end)
  for key, value in pairs(loaded) do
    emit("map", "key", key, "value", value)
  end
end

function PRINTERS.or_set(source, emit)
  for _, element in ipairs(read_or_set(or_set.new, decoded(source), source.name):value()) do
    emit("or_set", "value", element)
  end
end

function PRINTERS.registers(source, emit)
  local loaded = registers.new()
  for unit in decoded(source) do
    if unit ~= json.null then
      loaded:merge(unit)
    end
  end
  for _, write in ipairs(loaded:all()) do
    emit("registers", "key", write[1], "value", write[2])
  end
end

function PRINTERS.set(source, emit)
  local printed = seen.new()
  for list in decoded(source) do
    for _, value in ipairs(list) do
      if printed:add(value) then
        emit("set", "value", value)
      end
    end
  end
end

function PRINTERS.state(source, emit)
  local last
  for piece in source.pieces do
    last = piece
  end
  if last then
    emit("state", "value", (json.decode(last, false, true)))
  end
end

-- Returns the keys that a rename or a drop has made obsolete. They have entries only if the node
-- has crashed before it could remove them.
---@param stored hearsay.durable.file.File
---@return table<string, true?>
local function obsolete_keys(stored)
  local obsolete = {}
  for piece in stored:pieces(file.NOTES) do
    for key, after in pairs(json.decode(piece).ends or {}) do
      obsolete[key] = after >= stored:next_offset(key) or nil
    end
  end
  return obsolete
end

--- Prints the objects of a store. Raises if one cannot be read.
---@param store hearsay.log.log the file hearsay.store
---@param emitter fun(object: string): sim.data.Emit? returns nil for an object that is not wanted
function objects.print(store, emitter)
  local stored = file.read(store)
  local obsolete = obsolete_keys(stored)
  for _, key in ipairs(stored:keys()) do
    local name, kind = key:match("^(.+) (.*)$")
    local emit = name and not obsolete[key] and emitter(name)
    if emit then
      local print_object = PRINTERS[kind]
        or error(('"%s" is of the kind %s, which only a newer release knows'):format(name, kind), 0)
      print_object({ name = ('"%s"'):format(name), logs = store, chunks = file.chunks_key(name),
        pieces = stored:pieces(key, function() return not NEEDS_ORDER[kind] end) }, emit)
    end
  end
end

return objects
