--- The kinds of objects that hearsay.durable.keyed stores, by the names of their classes.

local host = require "hearsay.host"
local json = require "hearsay.json"

---@type table<string, hearsay.durable.keyed.Kind>
local kinds = {}

-- Returns an iterator over the items that a list has now.
---@param list any[]
---@return fun(): any
local function each(list)
  local place, count = 0, #list
  return function()
    place = place + 1
    return place <= count and list[place] or nil
  end
end

-- A change is [key, value], or [key] for a removal.
kinds["hearsay.dict"] = {
  name = "dict",
  is_new_kind = true,
  is_replaced_by_load = true,
  keys = function(dict)
    local next_part, part, key = dict:parts(), {}, nil
    return function()
      key = next(part, key)
      if key == nil then
        part = next_part() or {}
        key = next(part)
      end
      return key
    end
  end,
  change = function(dict, key)
    return { key, dict:get(key) }
  end,
  load = function(dict, lists)
    local is_first = true
    for changes in lists do
      if is_first or changes == json.null then
        dict:clear()
      end
      is_first = false
      for _, change in ipairs(changes ~= json.null and changes or {}) do
        dict:set(change[1], change[2])
      end
    end
  end,
}

-- A change is the latest write of a key: [key, value, stamp].
kinds["hearsay.registers"] = {
  name = "registers",
  is_new_kind = true,
  keys = function(registers)
    return each(registers.keys)
  end,
  change = function(registers, key)
    return registers:_latest(key)
  end,
  load = function(registers, lists)
    for unit in lists do
      if unit ~= json.null then
        registers:merge(unit)
      end
    end
  end,
}

---@param into hearsay.crdt.or_set.ORSet
---@param changes any[]
local function apply_dots(into, changes)
  for _, change in ipairs(changes) do
    if change[1] then
      into.entries[change[1]] = change[2]
    else
      into.seen:merge(change[2])
    end
  end
end

-- Tells a set's callbacks of all its elements. A queue of them would take more memory than the set.
---@param set hearsay.crdt.or_set.ORSet
local function report_loaded(set)
  local changes = set["hearsay.changes"]
  if changes and next(set.entries) then
    local next_text = each(require("hearsay.sorted").keys(set.entries))
    changes.backlog = function() return next_text(), true end
    changes:deliver()
  end
end

-- A change is [the element's text, its dots], [the element's text] for a removal, or [false, the
-- version vector]. Release 0.18.0 stored a whole state, which is an object.
--
-- If a piece is missing, the vector of a later one covers its adds. The peers would take those for
-- removed, so the pieces after a gap must not be used.
kinds["hearsay.or_set"] = {
  name = "or_set",
  needs_order = true,
  keys = function(set)
    local texts = {}
    for text in pairs(set.entries) do
      texts[#texts + 1] = text
    end
    return each(texts)
  end,
  header = function(set)
    return { false, set.seen:state() }
  end,
  change = function(set, text)
    return { text, set.entries[text] }
  end,
  load = function(set, lists, name)
    local new = require("hearsay.crdt.or_set").new
    local stored = new()
    for changes in lists do
      if changes == json.null then
        stored = new()
      elseif json.is_array(changes) and json.is_array(changes[1]) and changes[1][1] == false then
        apply_dots(stored, changes)
      else
        host.next_slice(true)
        local is_changed, err = stored:merge(changes)
        if is_changed == nil then
          error(("%s has the state of another type: %s"):format(name, err), 0)
        end
      end
    end
    host.next_slice(true)
    if next(set.seen.counts) then
      set:merge(stored:state())
    else
      set.entries = stored.entries
      set.seen:merge(stored.seen:state())
      report_loaded(set)
    end
  end,
}

return kinds
