-- In the simulator, states what each entry has done at this replica, so that a difference between
-- replicas is found at its entry (sim.diagnosis.replicas). It also tries `save` and `load` early.
--
-- Results are compared exactly, except that `{}` and `[]` are alike: a list that has been through
-- `load` has the mark of an array, also once it is empty. A saved state is compared without regard
-- to order, since `save` may list the keys of a table as `pairs` gives them. But the tables that
-- `save` only passes on are compared exactly. Soon states are compared only at some entries.

local digest = require "hearsay.digest"
local dispatch = require "hearsay.dispatch"
local node = require "hearsay"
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
---@field entries integer with changes, that were applied in this run
---@field period number entries between two comparisons of the state, a power of two
---@field note table what a finding tells besides the difference
---@field caller "apply"|"save"|"load" the function of the script that runs, if any does
---@field spies function[] stand in for SOURCES while entries are applied
---@field originals function[]
local Agreement = {}
Agreement.__index = Agreement

local agreement = {}

---@param text string
---@return string
local function cut(text)
  return #text > SHOWN and text_parts.at(text, 0, SHOWN) .. ".." or text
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
---@return raft.Agreement
function agreement.new(state)
  local self = setmetatable({ state = state, entries = 0, period = 1, note = {}, caller = "save",
    spies = {}, originals = {} }, Agreement)
  for i, source in ipairs(SOURCES) do
    local original = source[1][source[2]]
    self.originals[i], self.spies[i] = original, function(...)
      local caller = debug.getinfo(2, "Sl")
      if caller and caller.currentline > 0 and not caller.source:find("hearsay/raft/") then
        local file = caller.short_src
        file = utf8.len(file) and file or file:gsub("[\x80-\xff]", "?")
        note_input(self, source[3], ("%s:%d"):format(file, caller.currentline))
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
  if not ok and dispatch.shortages() > shortages then
    return nil, result
  end
  return ok, result, more
end

-- Replaces the state by its own saved form. If that loses something, this replica then differs from
-- the first one, which never does so.
---@param self raft.Agreement
---@param lines string[]
---@param sum integer their digest
local function reload(self, lines, sum)
  local ok, why = try(self, "load", self.state.restore, lines)
  self.note.has_loaded = true
  if ok == nil then
    error(why, 0)
  elseif not ok then
    self.period = math.huge
    return
  end
  local has_saved, again = try(self, "save", self.state.copy, 2 * MAX_STATE)
  if has_saved and again and digest.words(table.concat(again)) ~= sum then
    node.always(false, "raft: `load` gives back the state that `save` has returned",
      cut(lines[1] or "nil"):gsub("\n", ""), "became", (cut(again[1] or "nil"):gsub("\n", "")))
  end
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
  local sum = digest.words(text)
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
    reload(self, lines, sum)
  end
end

--- Notes that a snapshot has replaced the state.
function Agreement:loaded()
  self.note.has_loaded = true
end

--- Notes that `apply` is called next.
function Agreement:applying()
  self.caller = "apply"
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
  note.entry, note.operation, note.what, note.text = index, cut(operation), "result", cut(result)
  dispatch.replica(("result %d of entry %d"):format(n, index), hash, note)
end

return agreement
