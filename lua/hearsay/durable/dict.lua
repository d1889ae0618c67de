--- The form of a hearsay.dict in the store. A change is [key, value], or [key] for a removal.

local json = require "hearsay.json"
local keyed = require "hearsay.durable.keyed"

---@param dict hearsay.dict.Map
---@return fun(): string?
local function keys(dict)
  local next_part, part, key = dict:parts(), {}, nil
  return function()
    key = next(part, key)
    if key == nil then
      part = next_part() or {}
      key = next(part)
    end
    return key
  end
end

---@param dict hearsay.dict.Map
---@param key string
---@return any[]
local function change(dict, key)
  return { key, dict:get(key) }
end

---@param dict hearsay.dict.Map
---@param lists fun(): any
local function load(dict, lists)
  local is_first = true
  for changes in lists do
    if is_first or changes == json.null then
      dict:clear()
    end
    is_first = false
    for _, one in ipairs(changes ~= json.null and changes or {}) do
      dict:set(one[1], one[2])
    end
  end
end

---@type hearsay.durable.keyed.Kind
local KIND = { name = "dict", is_replaced_by_load = true, keys = keys, change = change,
  load = load }

---@param dict hearsay.dict.Map
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.keyed.Form
return function(dict, shelf)
  return keyed.new(dict, shelf, KIND)
end
