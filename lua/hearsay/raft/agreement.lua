-- In the simulator, states what each entry has done at this replica, so that a difference between
-- replicas is found at its entry (sim.diagnosis.replicas). It also tries `save` and `load` early:
-- it gives `load` the state that `save` has just returned, and states that (sim.diagnosis.reloads).
-- That cannot show a `load` which leaves something as it was. So a real snapshot follows, which a
-- restarted node or a lagging follower loads into another state.
--
-- Results are compared exactly, except that `{}` and `[]` are alike: a list that has been through
-- `load` has the mark of an array, also once it is empty. A saved state is compared without regard
-- to order, since `save` may list the keys of a table as `pairs` gives them. But the tables that
-- `save` only passes on are compared exactly. Soon states are compared only at some entries.

local digest = require "hearsay.digest"
local dispatch = require "hearsay.dispatch"
local hashes = require "hearsay.raft.hashes"
local json = require "hearsay.json"
local node = require "hearsay"
local shortage = require "hearsay.raft.shortage"
local text_parts = require "hearsay.internal.text_parts"

local BYTES_AN_ENTRY = 32 -- of the state, that are encoded for each entry on average
local EARLY, MAX_PERIOD = 16, 32 -- changes that are all compared; entries between later comparisons
local MAX_STATE = 4 << 20 -- bytes; a larger one is not compared
local LAST_RELOAD = 256 -- changes
local MAX_RESULT = 500 -- values of a result that is compared
local MAX_MISSING = 5 -- fields that a reload names
local SHOWN = 400 -- bytes of an operation, a result or a state

-- The functions whose results differ from node to node.
local SOURCES = {
  { node, "now", "the clock" }, { node, "wall_time", "the clock" },
  { node, "random", "a random number" }, { math, "random", "a random number" },
}

---@class raft.Agreement
---@field state raft.State
---@field apply function
---@field entries integer with changes, that were applied in this run
---@field period number entries between two comparisons of the state, a power of two
---@field tried integer the entry of the last trial that needs a snapshot, or 0
---@field note table what a finding tells besides the difference
---@field caller "apply"|"save"|"load" the function of the script that was last called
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

-- A difference fails the run, so this hash allows for any way in which `save` may group values.
---@param state raft.State
---@param lines string[]
---@return integer
local function hash_of(state, lines)
  local sum = 0
  for _, line in ipairs(lines) do
    sum = sum + digest.unordered(line, state.is_map and "members" or "any")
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
  local self = setmetatable({ state = state, apply = apply, entries = 0, period = 1, tried = 0,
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
  if dispatch.shortages() > shortages then
    return nil, ok and "not enough memory" or result
  end
  return ok, result, more
end

-- Returns a function for State:add, which lists the fields that `load` reads and does not find.
---@param missing string[]
---@return fun(part: any): table?
local function watch_reads(missing)
  local watcher = { __hearsay_watch = true, __index = function(_, name)
    if type(name) == "string" and utf8.len(name) and #missing < MAX_MISSING then
      table.insert(missing, cut(name))
    end
  end }
  return function(part)
    if dispatch.may_watch and type(part) == "table" and not getmetatable(part) then
      setmetatable(part, watcher) -- `getmetatable` shows only one that the script sets
      return setmetatable({}, { __close = function()
        pcall(setmetatable, part, getmetatable(part))
      end })
    end
  end
end

---@param lines string[]
---@return string
local function shown(lines)
  return (cut(lines[1] or "nothing"):gsub("\n", ""))
end

-- Replaces the state by its saved form. If that loses something, this replica then differs from the
-- first one, which never does so.
---@param self raft.Agreement
---@param index integer
---@param lines string[]
local function reload(self, index, lines)
  local state, missing, subject = self.state, json.array(), ("%s %d"):format(node.id, index)
  node.log("hearsay: the simulator tries `save` and `load` after entry %d", index)
  dispatch.declare("a reload at " .. subject, json.encode({ entry = index, saved = shown(lines) }))
  local ok, why = try(self, "load", state.restore, lines, watch_reads(missing))
  if missing[1] then
    dispatch.declare("fields missing in a reload at " .. subject, json.encode(missing))
  end
  self.note.has_loaded = true
  if ok == nil then
    error(why, 0)
  elseif not ok then
    self.period = math.huge
    return
  end
  if not state.is_map then
    self.tried = index
  end
  local has_saved, again = try(self, "save", state.copy, 2 * MAX_STATE)
  if has_saved and again and hash_of(state, again) ~= hash_of(state, lines) then
    blame(state.load, ("`load` must replace the state by what `save` has returned, but %s "
      .. "became %s"):format(shown(lines), shown(again)))
  end
end

--- States what the state is after an entry with changes, if that is due. No snapshot may be reading
--- it. Raises if the state is in doubt afterwards.
---@param index integer
function Agreement:compare_state(index)
  self.entries = self.entries + 1
  local count = self.entries
  local is_reload_due = count <= LAST_RELOAD and count & count - 1 == 0
    and (node.id ~= node.ids[1] or not node.peers[1]) and not dispatch.skips_reloads
  if self.period == math.huge or index % self.period ~= 0 and not is_reload_due then
    return
  end
  local ok, lines = try(self, "save", self.state.copy, MAX_STATE)
  if not (ok and lines) then
    self.period = ok == nil and 2 * self.period or math.huge
    return
  end
  local text = table.concat(lines)
  local sum = hash_of(self.state, lines)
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
    reload(self, index, lines)
  end
end

--- Notes that a snapshot has replaced the state.
function Agreement:loaded()
  self.note.has_loaded = true
end

-- The hash of a result, and its text. An error's own text is for people: it may name the node, or
-- have the address of a table.
---@param result any
---@param err table?
---@return integer
---@return string
local function digest_of(result, err)
  local hash, text = digest.value(err and ("error %s"):format(err.code) or result, MAX_RESULT)
  if hash and (type(result) == "table" or type(result) == "userdata") and not err then
    hash = hashes.exact(text) -- it may have a json.raw here, and that value decoded elsewhere
  end
  return hash or 0, err and text:sub(2, -2) or text
end

--- Calls `machine:run`, and states what the change has returned and scheduled.
---@param machine raft.Machine
---@param index integer of its entry
---@param n integer its place among the changes of that entry
---@param operation any
---@return any result
---@return table? err
function Agreement:run(machine, index, n, operation)
  local note, schedule, began = self.note, machine.schedule, now()
  local _, operation_text = assert(digest.value(operation))
  self.caller, schedule.checksum = "apply", 0
  local result, err = machine:run(operation)
  if now() > began then
    blame(self.apply, "`apply` must not wait, since requests would see a half applied change")
  end
  local shortages = dispatch.shortages()
  local hash, text = digest_of(result, err)
  shortage.check(shortages, "not enough memory")
  if schedule.checksum ~= 0 then
    text = ("%s (and %s)"):format(text, schedule:describe_last())
  end
  note.entry, note.operation, note.what, note.text = index, cut(operation_text), "result", cut(text)
  dispatch.replica(("result %d of entry %d"):format(n, index), hash + schedule.checksum, note)
  return result, err
end

--- States what the changes of an entry have done to the state.
---@param index integer
---@param has_reader boolean whether a snapshot or a comparison is reading the state
function Agreement:end_entry(index, has_reader)
  local note, checksum = self.note, self.state.is_map and self.state.own["hearsay.checksum"]
  if not has_reader then
    self:compare_state(index)
  end
  if checksum then
    note.what, note.text = "state's checksum", ("%x"):format(checksum)
    dispatch.replica("the checksum after entry " .. index, checksum, note)
  end
end

return agreement
