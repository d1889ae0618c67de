--- A set with add and remove, in which an add wins over a concurrent remove. hearsay.crdt describes
-- what all types have in common.
--
--     local durable = require "hearsay.durable"
--     local node = require "hearsay"
--     local or_set = require "hearsay.crdt.or_set"
--
--     local cart = durable.keep("cart", or_set.new())
--     require("hearsay.crdt.gossip").start(cart)
--
--     node.on("swap", { old = "any", new = "any" }, function(msg)
--       cart:remove(msg.body.old)
--       cart:add(msg.body.new)
--       return { type = "swap_ok", items = cart:value() }
--     end)
--
-- A remove affects only the adds that its replica has seen, and a removed element can be added
-- again. A state holds only the current elements, and one number for each replica.
--
-- A node becomes a new replica at each start, even with hearsay.durable, because its disk may be an
-- old copy. So each restart that is followed by an add permanently adds about 20 bytes to the
-- state.
--
-- `add`, `remove` and `has` are O(1), `merge` is O(n), and `state` sorts: O(n log(n)).
-- @module hearsay.crdt.or_set

-- Each add has its own tag, a *dot*: [replica, number]. A remove deletes the dots that its replica
-- has seen (observed-remove). A concurrent add has another dot, and stays. A removed element can be
-- added again.
--
-- There are no tombstones. Instead, a version vector records which dots a replica has ever seen.
-- Suppose that only one of two merging states has a dot. If the other state's vector covers that
-- dot, the dot was removed there; otherwise it is new. So a state holds only the current elements,
-- and one number for each replica.
--
-- Source: A. Bieniusa, M. Zawirski, N. Preguica, M. Shapiro, C. Baquero, V. Balegas, S. Duarte, An
-- Optimized Conflict-free Replicated Set, INRIA 8083, 2012.

local arguments = require "hearsay.crdt.arguments"
local changes = require "hearsay.crdt.changes"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local registry = require "hearsay.durable.registry"
local sorted = require "hearsay.sorted"
local table_use = require "hearsay.internal.table_use"
local undo = require "hearsay.internal.undo"
local version_vector = require "hearsay.clock.version_vector"

---@alias hearsay.crdt.or_set.Entries table<string, table<string, integer>>

---@class hearsay.crdt.or_set.ORSet
---@field seen hearsay.clock.version_vector.Vector
---@field entries hearsay.crdt.or_set.Entries the dots of each element, by its JSON text
---@field ["hearsay.changes"] hearsay.crdt.changes.Changes?
local ORSet = { __name = "hearsay.or_set" }
ORSet.__index = ORSet

local or_set = {}

local NO_DOTS = {}

--- Makes an empty set.
---@return hearsay.crdt.or_set.ORSet
function or_set.new()
  return registry.note_new(setmetatable({ seen = version_vector.new(), entries = {} }, ORSet))
end

---@param element any
---@return string
local function text_of(element)
  return json.encode(element, true)
end

---@param texts string[]
---@return any[] # the values of these JSON texts, in new tables
local function decode_all(texts)
  return (json.decode("[" .. table.concat(texts, ",") .. "]", false, true))
end

--- Adds a copy of an element. If the set has it already, the add still wins over concurrent
--- removes.
---@param replica? string only before init and in plain Lua
---@param element any any JSON value, where 1, 1.0 and "1" are different
---@return boolean? # whether it is new
---@return hearsay.errors.err? # abort if this replica's count of adds would overflow 64 bits
function ORSet:add(replica, element)
  local id
  id, element = arguments.name_and_value("or_set.add", "an element", self, replica, element)
  intake.check_depth(element)
  intake.check_memory(element)
  local text = text_of(element)
  local form = registry.note_change(self)
  if form then
    form:note_key(text)
  end
  id = id or names.for_change(self.seen, self.seen.get, self.seen.counts)
  undo.note(self.seen.counts, id)
  undo.note(self.entries, text)
  local number, err = self.seen:advance(id)
  if not number then
    return nil, err
  end
  local is_new = self.entries[text] == nil
  self.entries[text] = { [id] = number } -- replaces the old dots
  if self["hearsay.changes"] then
    self["hearsay.changes"]:note(text, true, not is_new)
    self["hearsay.changes"]:deliver()
  end
  return is_new
end

--- Removes an element, with all adds of it that this replica has seen.
---@param element any
---@return boolean # whether the set had it
function ORSet:remove(element)
  if element == nil then
    error("or_set.remove: expected an element", 2)
  end
  local was_there = self:has(element)
  local form = registry.note_change(self, "remove")
  if form then
    form:note_key(text_of(element))
  end
  if was_there then
    intake.note_freed(text_of(element))
  end
  undo.note(self.entries, text_of(element))
  self.entries[text_of(element)] = nil
  if self["hearsay.changes"] then
    self["hearsay.changes"]:note(text_of(element), false, was_there)
    self["hearsay.changes"]:deliver()
  end
  return was_there
end

--- Whether the set has an element.
---@param element any
---@return boolean
function ORSet:has(element)
  if element == nil then
    expect.object(self, "has")
    return false
  end
  return self.entries[text_of(element)] ~= nil
end

--- Returns copies of the elements, in the order of their JSON texts.
---@return any[]
function ORSet:value()
  return decode_all(sorted.keys(self.entries))
end

--- Returns the set's state for `merge`: the elements, each with the ids of its adds (dots).
---@return table # `seen`, the state of a version vector, and `entries`, an array of
---   [element, {replica: number}]
function ORSet:state()
  local texts = sorted.keys(self.entries)
  local list = decode_all(texts)
  for i, text in ipairs(texts) do
    local dots = {}
    for id, number in pairs(self.entries[text]) do
      dots[id] = number
    end
    list[i] = json.array({ list[i], dots })
  end
  return { seen = self.seen:state(), entries = list }
end

---@param state any
---@return hearsay.crdt.or_set.Entries?
---@return hearsay.errors.err?
local function read_entries(state)
  if type(state) ~= "table" or not json.is_array(state.entries) then
    return malformed("or_set", "an object with seen and entries, an array", state)
  end
  local ok, err = version_vector.check(state.seen, "or_set: seen")
  if not ok then
    return nil, err
  end
  local entries = {}
  for _, entry in ipairs(state.entries) do
    if not json.is_array(entry) or #entry ~= 2 then
      return malformed("or_set", "entries of the form [element, dots]", entry)
    end
    local element, dots = entry[1], entry[2]
    ok, err = version_vector.check(dots, "or_set: dots")
    if not ok then
      return nil, err
    end
    for id, number in pairs(dots) do
      if number < 1 or number > (state.seen[id] or 0) then
        return malformed("or_set", "dots from 1 up to what was seen", dots)
      end
    end
    local text = text_of(element)
    if not next(dots) or entries[text] then
      return malformed("or_set", "each element once, with at least one dot", entry)
    end
    entries[text] = dots
  end
  return entries
end

-- Copies into `into` the dots (ids of adds) that survive a merge. A dot in `dots` survives if the
-- other replica has it too, or has never seen it and so cannot have removed it.
---@param dots table<string, integer>
---@param others table<string, integer>
---@param seen_by_others table<string, integer>
---@param into table<string, integer>
local function keep(dots, others, seen_by_others, into)
  for id, number in pairs(dots) do
    if others[id] == number or number > (seen_by_others[id] or 0) then
      into[id] = number
    end
  end
end

---@param dots table<string, integer>
---@param others table<string, integer>
---@return boolean # whether `others` has all these dots
local function is_within(dots, others)
  for id, number in pairs(dots) do
    if others[id] ~= number then
      return false
    end
  end
  return true
end

--- Merges the adds and removes in another replica's state into this set.
---@param state table
---@return boolean? # whether the state has changed; nil on an error, which changes nothing
---@return hearsay.errors.err? # malformed_request
function ORSet:merge(state)
  local form, needs_notes = registry.note_change(self)
  local theirs, err = read_entries(state)
  if not theirs then
    expect.object(self, "merge")
    return nil, err
  end
  local ours, merged, is_removed = self.entries, {}, false
  local function take(text)
    local old, new = ours[text] or NO_DOTS, theirs[text] or NO_DOTS
    local dots = {}
    keep(old, new, state.seen, dots)
    keep(new, old, self.seen.counts, dots)
    for id, number in pairs(old) do
      is_removed = is_removed or dots[id] ~= number
    end
    if next(dots) then
      merged[text] = dots
    end
    if form and not (is_within(old, dots) and is_within(dots, old)) then
      form:note_key(text)
    end
  end
  for text in pairs(ours) do
    take(text)
  end
  for text in pairs(theirs) do
    if not ours[text] then
      take(text)
    end
  end
  if needs_notes then
    undo.note(self, "entries")
    for id in pairs(state.seen) do
      undo.note(self.seen.counts, id)
    end
  end
  self.entries = merged
  local is_changed = self.seen:merge(state.seen) or is_removed -- a new dot also changes the vector
  if self["hearsay.changes"] and is_changed then
    for _, text in ipairs(sorted.keys(ours)) do
      self["hearsay.changes"]:note(text, merged[text] ~= nil, true)
    end
    for _, text in ipairs(sorted.keys(merged)) do
      self["hearsay.changes"]:note(text, true, ours[text] ~= nil)
    end
    self["hearsay.changes"]:deliver()
  end
  return is_changed
end

--- Registers a function to call for each element that is added or removed. hearsay.crdt says how
--- callbacks run.
---@param fn fun(element: any, is_present: boolean)
function ORSet:on_change(fn)
  self["hearsay.changes"] = changes.listen(self["hearsay.changes"], fn, function(text, is_present)
    return json.decode(text, false, true), is_present
  end)
end

-- Tells hearsay.durable how to store the set.
ORSet["hearsay.form"] = function(self, shelf)
  return require("hearsay.crdt.or_set.disk")(self, shelf, or_set.new)
end

table_use.restrict(ORSet, { "hearsay.changes" })

return or_set
