--- Puts an object into the store: chooses its form, and arranges to load it at init.

local gate = require "hearsay.gate"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local replicas = require "hearsay.crdt.replica"
local shelves = require "hearsay.durable.shelf"
local startup = require "hearsay.internal.startup"
local store = require "hearsay.durable.store"

-- The library's classes that call replicas.note_change, and are stored as a whole.
local IS_SMALL = { ["hearsay.g_counter"] = true, ["hearsay.pn_counter"] = true,
  ["hearsay.lww_register"] = true }
local READS = { "all", "get", "has", "keys", "parts", "value" }

---@class hearsay.durable.objects
local objects = { save = store.save }

-- Returns the name of an object's class, unless the script has replaced the object's `state`.
---@param object any
---@return string?
local function class_name(object)
  local class = getmetatable(object)
  return type(class) == "table" and rawget(class, "state") == object.state
    and rawget(class, "__name") or nil
end

---@param shelf hearsay.durable.shelf.Shelf
---@param object any
---@return hearsay.durable.Form
local function form_of(shelf, object)
  local class = class_name(object)
  if type(object) == "userdata" or class == "hearsay.g_set" then
    return require("hearsay.durable.set")(shelf, class and object.elements or object)
  elseif class == "hearsay.map" then
    return require("hearsay.crdt.map.disk").new(shelf, object)
  end
  local access = class and not IS_SMALL[class] and require("hearsay.durable.kinds")[class]
  if access then
    return require("hearsay.durable.keyed")(shelf, object, access)
  end
  return require("hearsay.durable.state")(shelf, object, not IS_SMALL[class])
end

---@param shelf hearsay.durable.shelf.Shelf
---@param object any
---@param form hearsay.durable.Form
---@return function load
local function add(shelf, object, form)
  local other = replicas.shelves[object]
  if other then
    require("hearsay.internal.misuse").raise(
      ('hearsay.durable: this object is stored as "%s" already'):format(other.name))
  end
  store.add(shelf, form)
  replicas.shelves[object] = shelf
  return function() store.load(shelf) end
end

-- Makes the script's reads of an object raise, until the result is called. They would miss the
-- stored data.
---@param object any
---@return function allow_reads
local function forbid_reads(object)
  if type(object) == "userdata" then
    gate.await_load(object)
  end
  local is_ours = type(object) == "table" and tostring(class_name(object)):find("^hearsay%.")
  local guards = {}
  for _, name in ipairs(is_ours and READS or {}) do
    local method = rawget(getmetatable(object), name)
    if method and rawget(object, name) == nil then
      guards[name] = function(self, ...)
        local misuse = require "hearsay.internal.misuse"
        if not rawget(node, "id") and misuse.is_users_call(2) then
          misuse.raise(name .. ": this object is loaded at init, so read it in node.on_init")
        end
        return method(self, ...)
      end
      object[name] = guards[name]
    end
  end
  return function()
    for name, guard in pairs(guards) do
      if object[name] == guard then -- the script may have put its own method there
        object[name] = nil
      end
    end
  end
end

--- Implements durable.keep.
---@param file string
---@param object any
---@param was? string
function objects.keep(file, object, was)
  local shelf = shelves.new(file, true)
  shelf.was = was and shelves.name_of(was)
  local load = add(shelf, object, form_of(shelf, object))
  table.insert(startup.loads, forbid_reads(object))
  table.insert(startup.loads, load)
end

--- Implements durable.replica.
---@param file string
---@param object table
---@param is_gated boolean
---@return hearsay.durable.shelf.Shelf
function objects.add_replica(file, object, is_gated)
  local shelf = shelves.new(file, is_gated)
  node.on_init(add(shelf, object, form_of(shelf, object)))
  return shelf
end

--- Implements durable.set. With `insert`, messages wait only for the values of `objects.insert`.
---@param file string
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean
---@param on_load? fun(before: integer)
---@return hearsay.durable.shelf.Shelf
function objects.add_set(file, values, insert, on_load)
  local shelf = shelves.new(file, insert == nil)
  node.on_init(add(shelf, values, require("hearsay.durable.set")(shelf, values, insert, on_load)))
  return shelf
end

--- Adds a client's value to a set of `add_set`. Later messages wait until it is on disk.
---@param shelf hearsay.durable.shelf.Shelf
---@param value any
---@return boolean is_new
function objects.insert(shelf, value)
  local form = shelf.form --[[@as hearsay.durable.set.Form]]
  nesting.check(value)
  shelf:hold_messages()
  if form.insert then
    return form.insert(value)
  end
  return form.values:add(value)
end

--- Implements durable.drop.
---@param name string
function objects.drop(name)
  store.drop(shelves.name_of(name))
end

return objects
