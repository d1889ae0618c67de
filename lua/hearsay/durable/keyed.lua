--- The form of an object that consists of keys, such as a dict, in the store. The object reports
--- which keys change, and a piece is a list of *changes*, each with all that the object then has
--- under one key. The object says what a change looks like, with a hearsay.durable.keyed.Kind.
---
--- A compaction writes a change for every key, a slice at a time, and then drops the pieces from
--- before it began. Each slice has the values of its moment, and later pieces win. So the script
--- can go on changing the object, and a crash at any point loses nothing.

local gate = require "hearsay.gate"
local host = require "hearsay.host"
local json = require "hearsay.json"
local node = require "hearsay"
local store = require "hearsay.durable.store"

-- The piece after which all earlier ones are obsolete. A crash can come before they are dropped.
local START_OVER = "null"
local PIECE_BYTES = 32 << 10
local PIECE_OVERHEAD = 64 -- about the bytes that the file takes for a piece, besides its text
local MIN_WASTE = 256 << 10 -- fewer bytes of changes never cause a compaction

--- How to read and write the keys of one kind of object.
---@class hearsay.durable.keyed.Kind
---@field name string
---@field needs_order? boolean see hearsay.durable.Form
---@field keys fun(object: any): fun(): any returns an iterator over the keys that it has now. The
---   object may change between two calls of the iterator
---@field change fun(object: any, key: any): any[]? nil if there is nothing to write
---@field header? fun(object: any): any[] a change that each piece begins with
---@field load fun(object: any, lists: (fun(): any), name: string) applies the decoded pieces. At
---   json.null it forgets the earlier ones
---@field is_replaced_by_load? boolean whether stored data replaces what the object had before

---@class hearsay.durable.keyed.Form: hearsay.durable.Form
---@field shelf hearsay.durable.shelf.Shelf
---@field object table
---@field access hearsay.durable.keyed.Kind
---@field changed any[] the keys that have changed since the last commit, in order
---@field is_listed table<any, true?> the same keys
---@field base_bytes integer the size of the pieces up to the end of the last compaction
---@field later_bytes integer the size of the pieces since then
---@field compaction? { next_key: fun(): any, first: integer, bytes: integer,
---   earlier_bytes: integer } the one under way
---@field is_compacting? boolean whether its task is running
---@field is_loading? boolean
---@field must_rewrite? boolean whether the next commit writes all keys, in place of all pieces
local Form = {}
Form.__index = Form

local keyed = {}

-- Adds one piece to the shelf, with the changes of as many keys as fit.
---@param self hearsay.durable.keyed.Form
---@param next_key fun(): any
---@return integer bytes
---@return boolean is_last whether the iterator has ended
local function add_piece(self, next_key)
  local access, object = self.access, self.object
  local texts, bytes = { access.header and json.encode(access.header(object), true) }, 0
  local key = next_key()
  host.next_slice()
  while key ~= nil do
    local change = access.change(object, key)
    if change then
      texts[#texts + 1] = json.encode(change)
      bytes = bytes + #texts[#texts]
    end
    if bytes >= PIECE_BYTES then
      break
    end
    key = next_key()
  end
  local piece = "[" .. table.concat(texts, ",") .. "]"
  self.shelf:add(piece)
  return #piece + PIECE_OVERHEAD, key == nil
end

---@param self hearsay.durable.keyed.Form
---@param next_key fun(): any
local function add_pieces(self, next_key)
  repeat
    local bytes, is_last = add_piece(self, next_key)
    self.later_bytes = self.later_bytes + bytes
  until is_last
end

-- Goes on with the compaction until it ends, or until the disk has no room. In that case a later
-- commit resumes it.
---@param self hearsay.durable.keyed.Form
local function compact(self)
  local key, file = self.shelf.key, store.file
  local run = self.compaction
    or { next_key = self.access.keys(self.object), first = file:next_offset(key), bytes = 0,
      earlier_bytes = self.later_bytes }
  while gate.has_room() do
    self.compaction = nil -- an error may lose a key of the iterator, so the next try starts anew
    local bytes, is_last = add_piece(self, run.next_key)
    store.commit()
    run.bytes = run.bytes + bytes
    if is_last then
      file.logs:commit(key, file:next_offset(key) - 1) -- a restart counts the base up to here
      file.logs:retain(key, run.first)
      self.base_bytes = run.bytes
      self.later_bytes = math.max(self.later_bytes - run.earlier_bytes, 0)
      return
    end
    self.compaction = run
    node.sleep(0)
  end
end

---@param self hearsay.durable.keyed.Form
local function compact_in_task(self)
  host.will_retry()
  local ok, why = pcall(compact, self)
  self.is_compacting = false
  if not ok then
    node.log("hearsay: warning cannot compact %s: %s", self.shelf.name, why)
    self.base_bytes, self.later_bytes = self.base_bytes + self.later_bytes, 0
  end
end

--- Call this before a key changes. Raises if the key or its new value is not JSON.
---@param key any
---@param value? any
function Form:note_key(key, value)
  if self.is_loading then
    return
  end
  json.encode({ key, value })
  if not self.is_listed[key] then
    self.changed[#self.changed + 1] = key
    self.is_listed[key] = true
  end
end

--- Counts a removed value as waste, so that removing data frees the disk.
---@param bytes integer
function Form:note_removal(bytes)
  bytes = math.min(bytes, self.base_bytes)
  self.base_bytes, self.later_bytes = self.base_bytes - bytes, self.later_bytes + bytes
end

--- Call this before all keys are removed.
function Form:note_clear()
  self.must_rewrite = true
end

function Form:rewrite()
  self.must_rewrite = true
  self.shelf:start_over()
  self.base_bytes, self.later_bytes = 0, 0
  self.shelf:add(START_OVER)
  add_pieces(self, self.access.keys(self.object))
  self.must_rewrite = false
end

-- A full disk has no room for a compaction, but an object that has been emptied needs none.
---@param self hearsay.durable.keyed.Form
---@return boolean
local function frees_full_disk(self)
  return not gate.has_room() and self.access.keys(self.object)() == nil
end

function Form:collect()
  if not (self.shelf.is_changed or self.must_rewrite) then
    return false
  elseif self.must_rewrite or frees_full_disk(self) then
    self:rewrite()
  else
    add_pieces(self, keyed.each(self.changed))
  end
  self.changed, self.is_listed, self.shelf.is_changed = {}, {}, false
  if not self.is_compacting and self.later_bytes > math.max(self.base_bytes, MIN_WASTE) then
    self.is_compacting = pcall(node.spawn, compact_in_task, self)
  end
  return true
end

---@param source hearsay.durable.Source
function Form:load(source)
  local base_end = store.file.logs:committed(self.shelf.key) or -1
  local has_early_data = self.access.keys(self.object)() ~= nil
  local is_stored = false
  self.is_loading = true
  self.access.load(self.object, function()
    local piece, offset = source.pieces()
    if not piece then
      return nil
    elseif offset and offset > base_end then
      self.later_bytes = self.later_bytes + #piece + PIECE_OVERHEAD
    else
      self.base_bytes = self.base_bytes + #piece + PIECE_OVERHEAD
    end
    is_stored = true
    host.next_slice()
    return (json.decode(piece, false, true))
  end, source.name)
  self.is_loading, self.shelf.is_changed = false, false
  self.must_rewrite = has_early_data and not (is_stored and self.access.is_replaced_by_load)
  if self.must_rewrite then
    gate.change()
  end
end

--- Returns an iterator over the items that a list has now, as `keys` of a Kind must.
---@param list any[]
---@return fun(): any
function keyed.each(list)
  local place, count = 0, #list
  return function()
    place = place + 1
    return place <= count and list[place] or nil
  end
end

---@param object table
---@param shelf hearsay.durable.shelf.Shelf
---@param access hearsay.durable.keyed.Kind
---@return hearsay.durable.keyed.Form
function keyed.new(object, shelf, access)
  return setmetatable({ shelf = shelf, object = object, access = access, kind = access.name,
    needs_order = access.needs_order, changed = {}, is_listed = {}, base_bytes = 0,
    later_bytes = 0 }, Form)
end

return keyed
