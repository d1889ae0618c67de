-- Checks in the simulator that all replicas of the script's state machine behave alike.
--
-- Each replica reports hashes of its results and of its state to the simulator, which can then name
-- the entry at which two replicas diverge (sim.diagnosis.replicas).
--
-- This module also tests `save` and `load` early in a run, with a "reload": it passes the result of
-- `save` straight to `load`, and reports that it did so (sim.diagnosis.reloads). A reload cannot
-- expose a `load` that leaves part of the state untouched, because that part is already correct.
-- So a real snapshot follows, which a restarted node or a lagging follower loads over a different
-- state.
--
-- Results are compared exactly, except that `{}` equals `[]`: a list that has been through `load`
-- stays marked as an array even when it becomes empty. Saved states are compared without regard to
-- order, because `save` may list a table's keys in the order of `pairs`. But tables of the state
-- that `save` returns without copying them are compared exactly. As the run gets longer or the
-- state gets larger, states are compared at fewer entries.

local cluster = require "hearsay.internal.cluster"
local digest = require "hearsay.digest"
local host = require "hearsay.host"
local hashes = require "hearsay.raft.machine.hashes"
local node = require "hearsay"
local shortage = require "hearsay.raft.machine.shortage"
local text_parts = require "hearsay.internal.text_parts"
local watch = require "hearsay.internal.watch"

-- Comparisons are spaced out so that, on average, they encode at most this many bytes of state for
-- each log entry.
local BYTES_AN_ENTRY = 32
-- States are compared less often as a run goes on. After n entries, the number of entries between
-- two comparisons is a power of two near sqrt(n / EARLY), but at most MAX_PERIOD. A large state can
-- lengthen the period further.
local EARLY, MAX_PERIOD = 16, 32
-- A state of more bytes is not compared or reloaded, since that takes several copies of it.
local MAX_STATE = math.min(4 << 20, host.max_memory // 8)
-- We test `save` and `load` after the 1st, 2nd, 4th, 8th, .. entry that holds changes, until this
-- many such entries have been applied.
local LAST_RELOAD = 256
local MAX_RESULT = 500 -- a result with more values than this is not compared
local MAX_MISSING = 5 -- the maximum number of missing fields that a test of `load` reports
local SHOWN = 400 -- a report shows this many bytes of an operation, a result or a state

-- The functions whose results differ from node to node, as { table, key, description }.
local SOURCES = {
  { node, "now", "the clock" }, { node, "wall_time", "the clock" },
  { node, "random", "a random number" }, { math, "random", "a random number" },
}

---@class raft.Agreement
---@field state raft.State
---@field apply function
---@field entries integer The number of calls of `compare_state` so far.
---@field period number The state is compared at indexes that are multiples of this power of two.
---  It is math.huge once the comparisons have been given up.
---@field tried integer The log index at which `save` and `load` were last tested, or 0. The machine
---  follows such a test with a real snapshot.
---@field note table The details that go with each hash, so that the simulator can explain a
---  difference.
---@field caller "apply"|"save"|"load" The script's function that was called last.
---@field spies function[] Wrappers that replace the SOURCES while entries are applied, and record
---  the script's calls.
---@field originals function[] The functions that the spies replace.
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
  xpcall(error, host.report_error, message, 0)
end

-- Hashes a saved state. A mismatch fails the run, so the hash must not depend on how `save` orders
-- or groups the values.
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

-- Records that the script has read the clock or a random number, as a possible cause of divergence.
-- A read in `apply` is a likelier cause than a read in `save`, so it takes precedence. Reads in
-- `load` are ignored, since `load` may set a variable that is not part of the state.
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
      elseif debug.getinfo(1, "t").istailcall then -- a tail call has no line number
        note_input(self, source[3], "a `return`")
      end
      return original(...)
    end
  end
  return self
end

-- Replaces each of the SOURCES by its function in `to`, if it is currently the function in `from`.
---@param from function[]
---@param to function[]
local function swap(from, to)
  for i, source in ipairs(SOURCES) do
    if source[1][source[2]] == from[i] then
      source[1][source[2]] = to[i]
    end
  end
end

--- Starts to record where the script reads the clock or a random number. Keep the result in a
--- to-be-closed variable: closing it stops the recording.
---@return raft.Agreement
function Agreement:watch()
  swap(self.originals, self.spies)
  return self
end

function Agreement:__close()
  swap(self.spies, self.originals)
end

-- Calls a method of raft.State in protected mode, and reports any error as the script's error.
---@param self raft.Agreement
---@param caller "save"|"load" the script's function that the method calls
---@param method function
---@param ... any
---@return boolean? ok nil if the node ran out of memory, coroutines or timers during the call
---@return any
---@return any
local function try(self, caller, method, ...)
  local shortages = host.shortages()
  self.caller = caller
  local ok, result, more = xpcall(method, host.report_error, self.state, ...)
  if host.shortages() > shortages then
    return nil, ok and "not enough memory" or result
  end
  return ok, result, more
end

-- Returns a `watch` function for State:add. It appends to `missing` the names of the fields that
-- `load` tries to read from a saved part, but that the part does not have.
---@param missing string[]
---@return fun(part: any): table?
local function watch_reads(missing)
  local watcher = { __hearsay_watch = true, __index = function(_, name)
    if type(name) == "string" and utf8.len(name) and #missing < MAX_MISSING then
      table.insert(missing, cut(name))
    end
  end }
  return function(part)
    if watch.is_possible and type(part) == "table" and not getmetatable(part) then
      setmetatable(part, watcher) -- the sandbox hides this metatable from `getmetatable`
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

-- Tests the script's `save` and `load` with a "reload": it loads the state that was just saved, and
-- checks that saving it again gives the same hash. The group's first node does not reload, unless
-- it has no peers. So if a reload loses data, the simulator also sees this replica diverge from the
-- first node.
---@param self raft.Agreement
---@param index integer
---@param lines string[]
local function reload(self, index, lines)
  local state, missing = self.state, {}
  node.log("hearsay: the simulator tries `save` and `load` after entry %d", index)
  host.declare("reload", { id = node.id, entry = index, saved = shown(lines) })
  local ok, why = try(self, "load", state.restore, lines, watch_reads(missing))
  if missing[1] then
    host.declare("incomplete reload", { id = node.id, entry = index, missing = missing })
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

-- Whether this node tests `save` and `load` by reloading its state. The first node of a group keeps
-- its state untouched, so that the others can be compared with it. It reloads only if it has no
-- peers.
---@return boolean
local function may_reload()
  return (node.id ~= cluster.ids[1] or not cluster.peers[1]) and not cluster.skips_reloads
end

-- Returns the beginning of a state's text, and the length of the whole. It joins only the first
-- lines, since two more copies of a large state may not fit into the memory.
---@param lines string[]
---@return string
---@return integer
local function describe(lines)
  local first, bytes = {}, 0
  for _, line in ipairs(lines) do
    if bytes <= SHOWN + 1 then
      table.insert(first, line)
    end
    bytes = bytes + #line
  end
  return cut(table.concat(first):sub(1, -2)), bytes
end

--- Call this after applying an entry that holds changes, but not while a snapshot is reading the
--- state. If a comparison is due, it reports the state's hash to the simulator. If a test of `save`
--- and `load` is due, it also reloads the state. It raises if that reload runs out of resources,
--- because the state may then be incomplete.
---@param index integer
function Agreement:compare_state(index)
  self.entries = self.entries + 1
  local count = self.entries
  local is_reload_due = count <= LAST_RELOAD and count & count - 1 == 0 and may_reload()
  if self.period == math.huge or index % self.period ~= 0 and not is_reload_due then
    return
  end
  local ok, lines = try(self, "save", self.state.copy, MAX_STATE)
  if not (ok and lines) then
    self.period = ok == nil and 2 * self.period or math.huge
    return
  end
  local text, bytes = describe(lines)
  local sum = hash_of(self.state, lines)
  self.note.what, self.note.text = "state", text
  host.replica("the state after entry " .. index, sum, self.note)
  local has_saved, places, exact = try(self, "save", self.state.exact_digest, lines)
  if has_saved and places then
    host.replica(("the tables %x after entry %d"):format(places, index), exact, self.note)
  end
  self.period = 1
  while self.period * BYTES_AN_ENTRY < bytes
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

-- Returns the hash and the text of a result. For an error, only the code counts, because the
-- message may contain the node's id or the address of a table.
---@param result any
---@param err table?
---@return integer
---@return string
local function digest_of(result, err)
  local hash, text = digest.value(err and ("error %s"):format(err.code) or result, MAX_RESULT)
  if hash and (type(result) == "table" or type(result) == "userdata") and not err then
    -- Hash the JSON text, because the same value may be a json.raw at this replica and a decoded
    -- table at another.
    hash = hashes.exact(text)
  end
  return hash or 0, err and text:sub(2, -2) or text
end

--- Applies one change with `machine:run`, and reports a hash of its result and of the operations
--- that it scheduled. Reports a script error if `apply` waits.
---@param machine raft.Machine
---@param index integer the index of the entry that contains the change
---@param n integer the position of the change within that entry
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
  local shortages = host.shortages()
  local hash, text = digest_of(result, err)
  shortage.check(shortages, "not enough memory")
  if schedule.checksum ~= 0 then
    text = ("%s (and %s)"):format(text, schedule:describe_last())
  end
  note.entry, note.operation, note.what, note.text = index, cut(operation_text), "result", cut(text)
  host.replica(("result %d of entry %d"):format(n, index), hash + schedule.checksum, note)
  return result, err
end

--- Reports the state after all changes of an entry have been applied. If the state is a
--- hearsay.dict, it also reports the map's checksum.
---@param index integer
---@param has_reader boolean whether a snapshot or a comparison is reading the state
function Agreement:end_entry(index, has_reader)
  local note, checksum = self.note, self.state.is_map and self.state.own["hearsay.checksum"]
  if not has_reader then
    self:compare_state(index)
  end
  if checksum then
    note.what, note.text = "state's checksum", ("%x"):format(checksum)
    host.replica("the checksum after entry " .. index, checksum, note)
  end
end

return agreement
