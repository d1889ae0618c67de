--- Knows which objects a script keeps, and lets an object report its changes to the store.
---
--- An object of the library needs only this module, which loads none of the store's code and also
--- works in plain Lua. To be stored, its class does these things:
---
--- - It has the method `["hearsay.form"](self, shelf)`, which returns a hearsay.durable.Form. That
---   form is all that the store knows of the object.
--- - Its methods call `registry.note_change` before they change anything, and then tell
---   hearsay.internal.undo how to take the change back. Its constructor calls `registry.note_new`.
--- - If other objects hold its data, its method `["hearsay.keep"](self)` passes `registry.keep` on.

local expect = require "hearsay.internal.expect"
local undo = require "hearsay.internal.undo"

local registry = {
  --- The shelf of each object that is stored.
  ---@type table<any, hearsay.durable.shelf.Shelf?>
  shelves = setmetatable({}, { __mode = "k" }),
  --- The same shelves, in the order of the calls of `keep`.
  ---@type hearsay.durable.shelf.Shelf[]
  all = {},
  ---@type table<string, hearsay.durable.shelf.Shelf?>
  by_name = {},
  --- The names that the script has given to `durable.drop`.
  ---@type table<string, true?>
  dropped = {},
  --- The names of the objects that the script would store if `durable` were on.
  ---@type string[]
  in_memory = {},
  --- For each stored hearsay.seen, its versions before and after its load.
  ---@type table<any, { before: integer, after: integer }?>
  loaded_ranges = {},
}

local shelves, note_change = registry.shelves, undo.note_change

--- True for each kept object. For an object that a request has made, the number of that request.
---@type table<any, true|integer|nil>
local keepers = setmetatable({}, { __mode = "k" })

---@param text string
local function raise(text)
  require("hearsay.internal.misuse").raise(text)
end

--- Returns the form of a name that the store uses, in which "set.log" is the same as "set".
---@param name string
---@return string
function registry.stored_name(name)
  return (name:gsub("(.)%.log$", "%1"))
end

--- Like `stored_name`, but raises at the script's line if an object cannot have that name.
---@param where string the function that the script has called
---@param name any
---@return string
function registry.check_name(where, name)
  expect.that(where, type(name) == "string" and #name <= 200 and name:find("^[%w_][%w_.-]*$"),
    "a name of up to 200 letters, digits, '_', '.' and '-'", name)
  return registry.stored_name(name)
end

--- Returns the method that makes an object's form. Returns nil for a class of the script, and for
--- an object of the library whose `state` the script has replaced.
---@param object any
---@return (fun(object: any, shelf: hearsay.durable.shelf.Shelf): hearsay.durable.Form)?
function registry.form_method(object)
  local class = getmetatable(object)
  if type(object) == "userdata" then
    return class and object["hearsay.form"]
  end
  return type(object) == "table" and type(class) == "table"
    and rawget(class, "state") == object.state and rawget(class, "hearsay.form") or nil
end

--- Records that a shelf stores an object. Raises if another shelf does.
---@param object any
---@param shelf hearsay.durable.shelf.Shelf
function registry.assign(object, shelf)
  if (shelves[object] or shelf) ~= shelf then
    raise(('hearsay.durable: this object is stored as "%s" already'):format(shelves[object].name))
  end
  shelves[object] = shelf
end

--- Adds a shelf, which must have its form. Raises if its name is taken.
---@param shelf hearsay.durable.shelf.Shelf
function registry.add(shelf)
  if registry.by_name[shelf.name] then
    raise(('hearsay.durable: two objects have the name "%s"'):format(shelf.name))
  end
  registry.by_name[shelf.name] = shelf
  table.insert(registry.all, shelf)
end

---@type table<any, string?>
local owners = setmetatable({}, { __mode = "k" })

--- Notes which function restores an object after a restart. Raises if another one does, since the
--- object would then get its changes twice.
---@param object any
---@param where string
function registry.note_owner(object, where)
  if owners[object] and owners[object] ~= where then
    raise("Raft stores its state itself, so do not give that object to durable.keep")
  end
  owners[object] = where
end

--- Lets a failed handler's changes to an object of the library be undone, with or without a disk.
---@param object any
function registry.keep(object)
  keepers[object] = true
  if object["hearsay.keep"] then
    object["hearsay.keep"](object)
  end
end

--- Returns a new object. A request may change an object that it has made, and still be undone.
---@generic T
---@param object T
---@return T
function registry.note_new(object)
  local maker = undo.maker()
  if maker then
    keepers[object] = maker
  end
  return object
end

--- Call this in each method that changes an object, also in `merge`, before it changes anything. If
--- the object is stored, the node's messages then wait until the change is on disk. Raises error 11
--- if the disk cannot take a client's change.
---@param object any
---@param kind? hearsay.durable.shelf.Kind
---@return hearsay.durable.keyed.Form? form if the object is stored key by key; tell it which keys
---@return boolean? needs_notes whether the change may be undone
function registry.note_change(object, kind)
  local shelf = shelves[object]
  if not shelf then
    return nil, note_change(keepers[object])
  end
  local needs_notes = shelf:note_change(kind, keepers[object])
  local form = shelf.form --[[@as hearsay.durable.keyed.Form]]
  return form.note_key and form, needs_notes
end

local Merging = { __close = function(self) self.shelf.is_merging_stored = false end }

--- Merges a state that is already on a disk, so that no message waits for it. Returns as `merge`.
---@param object table
---@param state any
---@return boolean?, table?
function registry.merge_stored(object, state)
  local shelf = shelves[object]
  local _ <close> = shelf and setmetatable({ shelf = shelf }, Merging)
  if shelf then
    shelf.is_merging_stored = true
  end
  return object:merge(state)
end

return registry
