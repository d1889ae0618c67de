-- The units in which a map reports changes to its callbacks. A *slot* is either the key of a value
-- or a counter, or the key of a set together with one of its elements.

local map_store = require "hearsay.crdt.map.store"
local sorted = require "hearsay.sorted"

local SET = map_store.SET
local BETWEEN = "\xff" -- separates a key from an element; this byte never occurs in UTF-8

---@param slot string
---@return string key
---@return string? element
local function split(slot)
  local at = slot:find(BETWEEN, 1, true)
  if at then
    return slot:sub(1, at - 1), slot:sub(at + 1)
  end
  return slot
end

-- Returns the current JSON text of a slot (a key, or one element of a set), or nil if the slot is
-- empty.
---@param store hearsay.crdt.map.store.Store
---@param slot string
---@return string?
local function text_in(store, slot)
  local key, element = split(slot)
  local elements = store.kinds[SET][key]
  if element then
    return elements and elements[element] and element
  end
  return not elements and store:text_of(key) or nil
end

-- Installs a hook in the store that records each key or set element that a change modifies,
-- together with its text before the change.
---@param self hearsay.crdt.map.Map
local function watch(self)
  local function touch(slot)
    if self.olds[slot] == nil then
      self.olds[slot] = text_in(self.store, slot) or false
      table.insert(self.touched, slot)
    end
  end
  function self.store.before_change(cell)
    -- Record the key itself even for a set, because a new set hides any value or counter under the
    -- same key.
    touch(cell.key)
    if cell.kind == SET then
      touch(cell.key .. BETWEEN .. cell.text)
    end
  end
end

-- Returns the key and the JSON text of each visible value, counter and set element. The list is
-- ordered by the name of the writing replica, and then by event number.
---@param store hearsay.crdt.map.store.Store
---@return { key: string, text: string }[]
local function shown_cells(store)
  local shown = {}
  for _, name in ipairs(sorted.keys(store.lives)) do
    local cells = store:life(name).cells
    for _, number in ipairs(sorted.keys(cells)) do
      local cell = cells[number]
      if type(cell) == "table"
        and store:collect({}, cell.key, assert(store:kind_of(cell.key)), cell.text)[1] == cell then
        local is_joined = cell.next and cell.kind ~= SET
        shown[#shown + 1] = is_joined and { key = cell.key, text = store:text_of(cell.key) } or cell
      end
    end
  end
  return shown
end

return { split = split, text_in = text_in, watch = watch, shown_cells = shown_cells }
