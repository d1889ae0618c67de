--- The place of one object in the store. The object reports its changes to its shelf. At each
--- commit the object's *form* turns them into pieces, which wait here until they are written.

local gate = require "hearsay.gate"
local undo = require "hearsay.internal.undo"

--- Where an object is loaded from: usually its key in the store.
---@class hearsay.durable.Source
---@field name string for messages
---@field pieces fun(): string?, integer? an iterator over its pieces
---@field logs hearsay.log.log
---@field chunks string the key in `logs` of a map's chunks
---@field is_cut_short? boolean a form sets this if it cannot use the remaining pieces

--- How one object is stored. The object makes its form (see hearsay.durable.registry), and the
--- store reaches the object only through that form.
---@class hearsay.durable.Form
---@field kind string one word. The pieces of one kind mean nothing to another
---@field needs_order? boolean whether a piece is wrong without all pieces before it
---@field needs_on_init? boolean whether it is loaded in its turn among the functions of
---   `node.on_init`, and not before them
---@field is_opaque? boolean whether only its state shows that the object has changed
---@field load fun(self: any, source: hearsay.durable.Source) fills the object
---@field collect fun(self: any): boolean? adds pieces for all changes so far to the shelf, and
---   returns whether there were any
---@field has_changed? fun(self: any): boolean for an opaque object: since it was last collected
---@field rewrite fun(self: any) replaces all pieces by the object's present contents
---@field compact_now? fun(self: any, write: fun()) for a form that compacts itself: does so without
---   waiting, in place of any compaction under way. `write` commits the pieces on the shelf
---@field estimate? fun(self: any): number for such a form: about how many bytes of the file a
---   compaction would leave to the object now. O(1)
---@field measure? fun(self: any): integer counts those bytes, if the form can
---@field copy_piece? fun(self: any, piece: string, from: hearsay.durable.Source, to: any): string
---   for pieces that refer to chunks: copies those into a log, and returns the piece for the copies

---@class hearsay.durable.shelf.Shelf
---@field name string
---@field key string in the store's file
---@field was? string an earlier name
---@field form hearsay.durable.Form
---@field is_loaded? boolean
---@field is_changed? boolean whether the object has reported a change that is not collected
---@field is_merging_stored? boolean see hearsay.durable.registry.merge_stored
---@field correction number the factor by which the form's `estimate` was last found wrong
---@field queue string[] the pieces for the next commit
---@field is_replacing? boolean whether those replace all earlier pieces
---@field first? integer the offset of the first of them, during such a commit
---@field spare? integer if a form sets this offset, the pieces that a commit replaces stay until
---   the next such commit, for a salvage. They begin there
local Shelf = {}
Shelf.__index = Shelf
Shelf.__hearsay_data = false

local shelf = {}

---@param name string
---@param was? string
---@return hearsay.durable.shelf.Shelf
function shelf.new(name, was)
  return setmetatable({ name = name, was = was, queue = {}, correction = 1 }, Shelf)
end

---@param form hearsay.durable.Form
function Shelf:set_form(form)
  self.form, self.key = form, self.name .. " " .. form.kind
end

--- How a full disk treats a change. It takes "remove" and "clear", which only remove data. Each
--- is a function of hearsay.gate.
---@alias hearsay.durable.shelf.Kind "change"|"remove"|"clear"

--- Call this before each change of the object. Raises error 11 if the disk cannot take it.
---@param kind? hearsay.durable.shelf.Kind by default "change"
---@param owner? true|integer see hearsay.internal.undo
---@return boolean? needs_notes
function Shelf:note_change(kind, owner)
  gate[self.is_merging_stored and "news" or kind or "change"]()
  local needs_notes = undo.note_change(owner)
  if not self.is_changed then
    undo.note(self, "is_changed")
    self.is_changed = true
  end
  return needs_notes
end

--- Call this before all keys of a kept hearsay.durable.keyed object are removed.
function Shelf:note_clear()
  self:note_change("clear", true)
  local form = self.form --[[@as hearsay.durable.keyed.Form]]
  undo.note(form, "must_rewrite")
  form:note_clear()
end

--- Estimates what the file needs for an object that compacts itself, without its waste.
---@return number
function Shelf:live_bytes()
  return self.correction * self.form:estimate()
end

--- Whether the disk has room for the object's compaction in the background. If it has not,
--- hearsay.durable.room calls the form's `compact_now` in time.
---@return boolean
function Shelf:can_compact()
  return gate.can_compact(self:live_bytes())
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
