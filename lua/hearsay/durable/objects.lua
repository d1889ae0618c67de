--- Puts an object into the store: gives it a shelf and a form, and arranges to load it at init.

local node = require "hearsay"
local registry = require "hearsay.durable.registry"
local shelves = require "hearsay.durable.shelf"
local startup = require "hearsay.internal.startup"
local store = require "hearsay.durable.store"

---@class hearsay.durable.objects
local objects = {}

--- Implements durable.keep on a node that has a disk.
---@param name string as from registry.check_name
---@param object any
---@param was? string
---@return hearsay.durable.shelf.Shelf
function objects.keep(name, object, was)
  local shelf, new_form = shelves.new(name, was), registry.form_method(object)
  registry.assign(object, shelf)
  if new_form then
    shelf:set_form(new_form(object, shelf))
  else
    shelf:set_form(require("hearsay.durable.own_class")(object, shelf))
  end
  registry.add(shelf)
  local function load()
    store.load(shelf)
  end
  if shelf.form.needs_on_init then
    table.insert(startup.loads, store.open)
    node.on_init(load)
  else
    table.insert(startup.loads, load)
  end
  return shelf
end

return objects
