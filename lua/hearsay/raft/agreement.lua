-- In the simulator, states what each entry has done at this replica, so that a difference between
-- replicas is found at its entry (sim.diagnosis.replicas). It also tries `save` and `load` early.
--
-- Results are compared exactly, except that `{}` and `[]` are alike: a list that has been through
-- `load` has the mark of an array, also once it is empty. A saved state is compared without regard
-- to order, since `save` may list the keys of a table as `pairs` gives them. But the tables that
-- `save` only passes on are compared exactly. Soon states are compared only at some entries.

local dispatch = require "hearsay.dispatch"
local hashes = require "hearsay.raft.hashes"
local node = require "hearsay"
local shortage = require "hearsay.raft.shortage"
local text_parts = require "hearsay.text_parts"

local BYTES_AN_ENTRY = 32 -- of the state, that are encoded for each entry on average
local EARLY, MAX_PERIOD = 16, 32 -- changes that are all compared; entries between later comparisons
local MAX_STATE = 4 << 20 -- bytes; a larger one is not compared
local LAST_RELOAD = 256 -- changes
local SHOWN = 400 -- bytes of an operation, a result or a state

-- The functions whose results differ from node to node.
local SOURCES = {
  { node, "now", "the clock" }, { node, "wall_time", "the clock" },
  { node, "random", "a random number" }, { math, "random", "a random number" },
}

---@class raft.Agreement
---@field state raft.State
---@field apply function
---@field began number when `apply` was last called
---@field earlier string[]? the state at the last reload
---@field entries integer with changes, that were applied in this run
---@field period number entries between two comparisons of the state, a power of two
---@field note table what a finding tells besides the difference
---@field caller "apply"|"save"|"load" the function of the script that runs, if any does
---@field spies function[] stand in for SOURCES while entries are applied
---@field originals function[]
local Agreement = {}
Agreement.__index = Agreement

local agreement = {}

local now = node.now

---@param text string
---@return string
local function cut(text)
  return #text > SHOWN and text_parts.at(text, 0, SHOWN) .. ".." or text
end

---@param info debuginfo
---@param line integer
---@return string
local function place_of(info, line)
  local file = info.short_src
  return ("%s:%d"):format(utf8.len(file) and file or file:gsub("[\x80-\xff]", "?"), line)
end

-- Reports a script error at the first line of a function.
---@param fn function
---@param text string
local function blame(fn, text)
  local info = debug.getinfo(fn, "S")
  local message = ("%s: raft: %s"):format(place_of(info, info.linedefined), text)
  xpcall(error, dispatch.report_error, message, 0)
end

---@param lines string[]
---@return integer
local function hash_of(lines)
  local sum = 0
  for _, line in ipairs(lines) do
    sum = sum + shortage.call(hashes.saved, line)
  end
  return sum
end

-- Notes an input of the script. One of `apply` is a likelier cause than one of `save`, and `load`
-- may read the clock for a variable that is no part of the state.
---@param self raft.Agreement
---@param input string
---@param place string
local function note_input(self, input, place)
  local note = self.note
  if self.caller == "apply" or self.caller == "save" and note.reader ~= "apply" then
    note.reader, note.input, note.place = self.caller, input, place
  end
end

---@param state raft.State
---@param apply function
---@return raft.Agreement
function agreement.new(state, apply)
  local self = setmetatable({ state = state, apply = apply, began = 0, entries = 0, period = 1,
    note = {}, caller = "save", spies = {}, originals = {} }, Agreement)
  for i, source in ipairs(SOURCES) do
    local original = source[1][source[2]]
    self.originals[i], self.spies[i] = original, function(...)
      local caller = debug.getinfo(2, "Sl")
      if caller and caller.currentline > 0 and not caller.source:find("hearsay/raft/") then
        note_input(self, source[3], place_of(caller, caller.currentline))
      elseif debug.getinfo(1, "t").istailcall then -- Lua keeps no line of `return node.now()`
        note_input(self, source[3], "a `return`")
      end
      return original(...)
    end
  end
  return self
end

---@param from function[]
---@param to function[]
local function swap(from, to)
  for i, source in ipairs(SOURCES) do
    if source[1][source[2]] == from[i] then
      source[1][source[2]] = to[i]
    end
  end
end

--- Notes where the script reads the clock or a random number, until the result is closed.
---@return raft.Agreement
function Agreement:watch()
  swap(self.originals, self.spies)
  return self
end

function Agreement:__close()
  swap(self.spies, self.originals)
end

-- Calls a method of the state, and reports the script's error.
---@param self raft.Agreement
---@param caller "save"|"load" what it stands for
---@param method function
---@param ... any
---@return boolean? ok nil after a shortage
---@return any
---@return any
local function try(self, caller, method, ...)
  local shortages = dispatch.shortages()
  self.caller = caller
  local ok, result, more = xpcall(method, dispatch.report_error, self.state, ...)
  self.caller = "save"
  if dispatch.shortages() > shortages then
    return nil, ok and "not enough memory" or result
  end
  return ok, result, more
end

-- Replaces the state by a saved one. Returns false if that has raised, or given another state.
---@param self raft.Agreement
---@param lines string[]
---@return boolean
local function load_and_check(self, lines)
  local ok, why = try(self, "load", self.state.restore, lines)
  self.note.has_loaded = true
  if ok == nil then
    error(why, 0)
  elseif not ok then
    self.period = math.huge
    return false
  end
  local has_saved, again = try(self, "save", self.state.copy, 2 * MAX_STATE)
  if has_saved and again and hash_of(again) ~= hash_of(lines) then
    local saved, loaded = cut(lines[1] or "nil"):gsub("\n", ""), cut(again[1] or "nil")
    blame(self.state.load, ("`load` must replace the state by what `save` has returned, but %s "
      .. "became %s"):format(saved, (loaded:gsub("\n", ""))))
    return false
  end
  return true
end

-- Replaces the state by an earlier one, which shows a `load` that merges or does nothing, and then
-- by its own saved form. If that loses something, this replica then differs from the first one,
-- which never does so.
---@param self raft.Agreement
---@param lines string[]
local function reload(self, lines)
  local is_right = not self.earlier or load_and_check(self, self.earlier)
  self.earlier = load_and_check(self, lines) and is_right and lines or nil
end

--- States what the state is after an entry with changes, if that is due. No snapshot may be reading
--- it. Raises if the state is in doubt afterwards.
---@param index integer
function Agreement:compare_state(index)
  self.entries = self.entries + 1
  local count = self.entries
  local is_reload_due = count <= LAST_RELOAD and count & count - 1 == 0
    and (node.id ~= node.ids[1] or not node.peers[1])
  if self.period == math.huge or index % self.period ~= 0 and not is_reload_due then
    return
  end
  local ok, lines = try(self, "save", self.state.copy, MAX_STATE)
  if not (ok and lines) then
    self.period = ok == nil and 2 * self.period or math.huge
    return
  end
  local text = table.concat(lines)
  local sum = hash_of(lines)
  self.note.what, self.note.text = "state", cut(text:sub(1, -2))
  dispatch.replica("the state after entry " .. index, sum, self.note)
  local has_saved, places, exact = try(self, "save", self.state.exact_digest, lines)
  if has_saved and places then
    dispatch.replica(("the tables %x after entry %d"):format(places, index), exact, self.note)
  end
  self.period = 1
  while self.period * BYTES_AN_ENTRY < #text
    or self.period < MAX_PERIOD and self.period * self.period * EARLY <= count do
    self.period = 2 * self.period
  end
  if is_reload_due then
    reload(self, lines)
  end
end

--- States the hash of the state that real nodes compare, so that no node stops without a finding.
---@param index integer
---@param hash integer
---@param has_changes boolean whether the entry has
function Agreement:summed(index, hash, has_changes)
  local note = self.note
  note.entry, note.operation = index, has_changes and note.operation or "none"
  note.what, note.text = "state's checksum", ("%x"):format(hash)
  dispatch.replica("the checksum after entry " .. index, hash, note)
end

--- Notes that a snapshot has replaced the state.
function Agreement:loaded()
  self.note.has_loaded = true
end

--- Notes that `apply` is called next.
function Agreement:applying()
  self.caller, self.began = "apply", now()
end

--- States what a change has done.
---@param index integer of its entry
---@param n integer its place among the changes of that entry
---@param operation string as JSON
---@param hash integer of the result
---@param result string as JSON, or the error
function Agreement:applied(index, n, operation, hash, result)
  local note = self.note
  self.caller = "save"
  if now() > self.began then
    blame(self.apply, "`apply` must not wait, since requests would see a half applied change")
  end
  note.entry, note.operation, note.what, note.text = index, cut(operation), "result", cut(result)
  dispatch.replica(("result %d of entry %d"):format(n, index), hash, note)
end

return agreement
