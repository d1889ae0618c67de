--- The form of an or_set in the store of hearsay.durable. hearsay.crdt.or_set.pieces has its
--- format.

local host = require "hearsay.host"
local key_table = require "hearsay.durable.key_table"
local read = require "hearsay.crdt.or_set.pieces"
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
