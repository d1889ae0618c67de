--- Puts an object into the store: gives it a shelf and a form, and arranges to load it at init.

local gate = require "hearsay.gate"
local node = require "hearsay"
local registry = require "hearsay.durable.registry"
local shelves = require "hearsay.durable.shelf"
local startup = require "hearsay.internal.startup"
local store = require "hearsay.durable.store"

local READS = { "all", "get", "has", "keys", "parts", "value" }

---@class hearsay.durable.objects
local objects = {}

-- Makes the script's reads of an object of the library raise, until the result is called. They
-- would miss the stored data.
---@param object any
---@return function allow_reads
local function forbid_reads(object)
  if type(object) == "userdata" then
    gate.await_load(object)
  end
  local guards = {}
  for _, name in ipairs(type(object) == "table" and READS or {}) do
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
    table.insert(startup.loads, forbid_reads(object))
  else
    shelf:set_form(require("hearsay.durable.state")(object, shelf, true))
  end
  registry.add(shelf)
  local function load()
    store.load(shelf)
  end
  if shelf.form.needs_on_init then
    node.on_init(load)
  else
    table.insert(startup.loads, load)
  end
  return shelf
end

return objects
