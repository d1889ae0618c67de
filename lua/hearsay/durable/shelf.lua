--- The place of one object in the store. The object reports its changes to its shelf. At each
--- commit the object's *form* turns them into pieces, which wait here until they are written.

local gate = require "hearsay.gate"
local host = require "hearsay.host"

--- Where an object is loaded from: its key in the store, or a file of release 0.18.0.
---@class hearsay.durable.Source
---@field name string for messages
---@field pieces fun(): string?, integer? an iterator over its pieces
---@field logs hearsay.log.log
---@field chunks string the key in `logs` of a map's chunks
---@field is_cut_short? boolean a form sets this if it cannot use the remaining pieces

--- How one kind of object is stored.
---@class hearsay.durable.Form
---@field kind string one word. The pieces of one kind mean nothing to another
---@field is_new_kind? boolean true if release 0.18.0 could not store such an object
---@field needs_order? boolean whether a piece is wrong without all pieces before it
---@field is_opaque? boolean whether only its state shows that the object has changed
---@field load fun(self: any, source: hearsay.durable.Source) fills the object
---@field collect fun(self: any): boolean? adds pieces for all changes so far to the shelf, and
---   returns whether there were any
---@field has_changed? fun(self: any): boolean for an opaque object: since it was last collected
---@field rewrite fun(self: any) replaces all pieces by the object's present contents

---@class hearsay.durable.shelf.Shelf
---@field name string
---@field key string in the store's file
---@field old_file string the name of its file in release 0.18.0
---@field was? string an earlier name
---@field form hearsay.durable.Form
---@field is_gated boolean whether messages wait for the script's changes
---@field is_loaded? boolean
---@field is_changed? boolean whether the object has reported a change that is not collected
---@field is_wanted? boolean whether the next commit must collect it, even if it is not gated
---@field is_merging_stored? boolean see hearsay.crdt.replica.merge_stored
---@field queue string[] the pieces for the next commit
---@field is_replacing? boolean whether those replace all earlier pieces
---@field first? integer the offset of the first of them, during such a commit
---@field spare? integer if a form sets this offset, the pieces that a commit replaces stay until
---   the next such commit, for a salvage. They begin there
---@field failure? any why the object could not be collected in the background
local Shelf = {}
Shelf.__index = Shelf
Shelf.__hearsay_data = false

local shelf = {}

--- Returns an object's name in the store. The names of files in release 0.18.0 ended in ".log".
---@param name string
---@return string
function shelf.name_of(name)
  return (name:gsub("(.)%.log$", "%1"))
end

--- Returns the key of a map's chunks. It has no space, since chunks are no pieces.
---@param name string
---@return string
function shelf.chunks_key(name)
  return name .. "/cells"
end

---@param file string the object's name, or the name of its file in release 0.18.0
---@param is_gated boolean
---@return hearsay.durable.shelf.Shelf
function shelf.new(file, is_gated)
  return setmetatable({ name = shelf.name_of(file), old_file = file, is_gated = is_gated,
    queue = {} }, Shelf)
end

--- Returns the name of the object's file of release 0.18.0, if the node has one.
---@return string?
function Shelf:find_old_file()
  for _, name in ipairs({ self.old_file, self.was and self.was .. ".log", self.was }) do
    if host.has_file(name) then
      return name
    end
  end
end

--- Call this before each change of the object. Raises error 11 if the disk cannot take it.
function Shelf:note_change()
  if self.is_gated and not self.is_merging_stored then
    gate.change()
  else
    gate.news()
  end
  self.is_changed = true
end

--- Makes later messages wait until the object's present state is on disk, even if it is not gated.
function Shelf:hold_messages()
  gate.change()
  self.is_wanted = true
end

---@param piece string
function Shelf:add(piece)
  self.queue[#self.queue + 1] = piece
end

--- Drops all pieces so far, once the next commit is complete. Add their replacement right away.
function Shelf:start_over()
  self.queue, self.is_replacing = {}, true
end

return shelf
