--- The form of an or_set in the store of hearsay.durable.
---
--- A change is [the element's text, its dots], [the element's text] for a removal, or [false, the
--- version vector]. A piece may also be a whole state, which is an object.
---
--- If a piece is missing, the vector of a later one covers its adds. The peers would take those for
--- removed, so the pieces after a gap must not be used.

local host = require "hearsay.host"
local json = require "hearsay.json"
local key_table = require "hearsay.durable.key_table"
local sorted = require "hearsay.sorted"

local DOTS_BYTES = 32 -- about the length of a change, without the element's text

---@param set hearsay.crdt.or_set.ORSet
---@return fun(): string?
local function keys(set)
  local texts = {}
  for text in pairs(set.entries) do
    texts[#texts + 1] = text
  end
  return key_table.each(texts)
end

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

-- Returns a new set with the contents of the stored pieces.
---@param new fun(): hearsay.crdt.or_set.ORSet
---@param lists fun(): any
---@param name string where the set is stored
---@return hearsay.crdt.or_set.ORSet
local function read(new, lists, name)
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
  return stored
end

-- Tells a set's callbacks of all its elements. A queue of them would take more memory than the set.
---@param set hearsay.crdt.or_set.ORSet
local function report_loaded(set)
  local changes = set["hearsay.changes"]
  if changes and next(set.entries) then
    local next_text = key_table.each(sorted.keys(set.entries))
    changes.backlog = function() return next_text(), true end
    changes:deliver()
  end
end

---@param set hearsay.crdt.or_set.ORSet
---@param stored hearsay.crdt.or_set.ORSet
local function take_over(set, stored)
  host.next_slice(true)
  if next(set.seen.counts) then
    set:merge(stored:state())
  else
    set.entries = stored.entries
    set.seen:merge(stored.seen:state())
    report_loaded(set)
  end
end

---@param set hearsay.crdt.or_set.ORSet
---@param shelf hearsay.durable.shelf.Shelf
---@param new fun(): hearsay.crdt.or_set.ORSet makes an empty set
---@return hearsay.durable.keyed.Form
return function(set, shelf, new)
  return key_table.form({
    kind = "or_set",
    needs_order = true,
    keys = function() return keys(set) end,
    header = function() return { false, set.seen:state() } end,
    change = function(text) return { text, set.entries[text] } end,
    size = function(text) return set.entries[text] and #text + DOTS_BYTES or 0 end,
    load = function(lists, name) take_over(set, read(new, lists, name)) end,
  }, shelf)
end
