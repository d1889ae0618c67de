--- The contents of an object that has its keys in a Lua table, for hearsay.durable.keyed. The
--- object reports each key before it changes, and says what a change looks like.

local host = require "hearsay.host"
local json = require "hearsay.json"
local keyed = require "hearsay.durable.keyed"
local undo = require "hearsay.internal.undo"

--- How to read and write the keys of one object.
---@class hearsay.durable.key_table.Access
---@field kind string see hearsay.durable.Form
---@field needs_order? boolean see hearsay.durable.Form
---@field keys fun(): fun(): any returns an iterator over the keys that it has now. The object may
---   change between two calls of the iterator
---@field change fun(key: any): any[]? nil if there is nothing to write
---@field size fun(key: any): integer estimates the length of that change; 0 if the key is missing
---@field header? fun(): any[] a change that each piece begins with
---@field load fun(lists: (fun(): any), name: string) applies the decoded pieces. At json.null it
---   forgets the earlier ones

---@class hearsay.durable.key_table.Contents: hearsay.durable.keyed.Contents
---@field access hearsay.durable.key_table.Access
---@field changed any[] the keys that have changed since the last commit, in order
---@field is_listed table<any, boolean?> the same keys
---@field bytes integer the sum of the sizes of all other keys
---@field is_loading? boolean
local Contents = {}
Contents.__index = Contents

local key_table = {}

--- Returns an iterator over the items that a list has now, as `keys` of an Access must.
---@param list any[]
---@return fun(): any
function key_table.each(list)
  local place, count = 0, #list
  return function()
    place = place + 1
    return place <= count and list[place] or nil
  end
end

---@param access hearsay.durable.key_table.Access
---@param next_key fun(): any
---@return hearsay.durable.keyed.Writer
local function writer(access, next_key)
  return function(enough_bytes)
    local texts, bytes = { access.header and json.encode(access.header(), true) }, 0
    for key in next_key do
      local change = access.change(key)
      if change then
        texts[#texts + 1] = json.encode(change)
        bytes = bytes + #texts[#texts]
      end
      if bytes >= enough_bytes then
        break
      end
    end
    return "[" .. table.concat(texts, ",") .. "]", bytes < enough_bytes
  end
end

---@param access hearsay.durable.key_table.Access
---@param next_key fun(): any
---@return integer
local function total_size(access, next_key)
  local bytes, count = 0, 0
  for key in next_key do
    bytes, count = bytes + access.size(key), count + 1
    if count % 1000 == 0 then
      host.next_slice()
    end
  end
  return bytes
end

function Contents:all()
  return writer(self.access, self.access.keys())
end

function Contents:changes()
  return writer(self.access, key_table.each(self.changed))
end

function Contents:has_changes()
  return self.changed[1] ~= nil
end

function Contents:forget_changes()
  local bytes = self.bytes + total_size(self.access, key_table.each(self.changed))
  self.changed, self.is_listed, self.bytes = {}, {}, bytes
end

function Contents:live_bytes()
  return self.bytes
end

-- Takes back `note_key`, so that a handler which is undone writes nothing.
---@param self hearsay.durable.key_table.Contents
---@param key any
---@param bytes integer
local function unlist(self, key, bytes)
  if self.is_listed[key] then
    self.changed[#self.changed] = nil
  end
  self.is_listed[key], self.bytes = nil, bytes
end

--- Call this before a key changes. Raises if the key or its new value is not JSON.
---@param key any
---@param value? any
function Contents:note_key(key, value)
  if self.is_loading then
    return
  end
  json.encode({ key, value })
  if not self.is_listed[key] then
    local bytes = self.bytes - self.access.size(key)
    undo.note(unlist, self, key, self.bytes)
    self.is_listed[key] = false -- takes the memory, so that the next lines happen together
    self.changed[#self.changed + 1] = key
    self.is_listed[key], self.bytes = true, bytes
  end
end

---@param pieces fun(): string?
---@param name string
function Contents:load(pieces, name)
  self.is_loading = true
  self.access.load(function()
    local piece = pieces()
    return piece and (json.decode(piece, false, true))
  end, name)
  host.next_slice(true)
  self.is_loading, self.bytes = false, total_size(self.access, self.access.keys())
end

--- Returns the form of an object. Call `note_key` of that form before a key changes.
---@param access hearsay.durable.key_table.Access
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.keyed.Form
function key_table.form(access, shelf)
  return keyed.new(setmetatable({ access = access, kind = access.kind,
    needs_order = access.needs_order, changed = {}, is_listed = {},
    bytes = total_size(access, access.keys()) }, Contents), shelf)
end

return key_table
