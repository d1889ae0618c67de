--- Keeps a set or a replicated data type in a log on disk, so that it survives a kill or a power
--- failure of all nodes. `durable=true` in the challenges uses it.
--
--     local store = durable.set("values.log", values)
--
--     node.on("add", function(msg)
--       store:add(msg.body.element)     -- returns once the value is on disk
--       return { type = "add_ok" }
--     end)
--
-- A node writes a client's change to disk before it replies. It writes changes from other nodes in
-- the background, because their origin has already stored them, and a restarted node fetches the
-- changes that it lacks. With `hearsay node`, --data sets the folder of the log.
-- @module hearsay.durable

local dispatch = require "hearsay.dispatch"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local log = require "hearsay.log"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local replicas = require "hearsay.crdt.replica"

local KEY = "data"
local PERIOD = 0.25 -- seconds between background writes
local ENTRY_BYTES = 64 << 10 -- max bytes of values in one entry of a set's log
-- Max values per call of the `on_load` callback, so that a call stays within the node's limit on
-- Lua instructions.
local VALUES_AT_ONCE = 100000

local durable = {}

---@class hearsay.durable.Set
---@field values hearsay.seen.seen
---@field insert fun(value: any): boolean adds a value in memory
---@field saved integer the log contains all values up to this version of `values`
---@field logs hearsay.log.log each entry is a list of values
local Set = {}
Set.__index = Set
Set.__hearsay_data = false

-- Appends the values that are in the set but not yet in the log. These values came from other
-- nodes, since `add` logs a client's value first.
---@param self hearsay.durable.Set
local function append_news(self)
  while self.saved < self.values:version() do
    local list, count = self.values:since(self.saved, ENTRY_BYTES)
    self.logs:append(KEY, list)
    self.saved = self.saved + count
  end
end

-- Adds a value that is already in the log to the set, and advances `saved` past it so that it is
-- not appended again.
---@param self hearsay.durable.Set
---@param value any
---@param insert fun(value: any): boolean
---@return boolean # whether the value is new to the set
local function insert_stored(self, value, insert)
  append_news(self)
  local is_new = insert(value)
  self.saved = self.values:version()
  return is_new
end

-- Fills the set from its log at init.
---@param self hearsay.durable.Set
---@param on_load? fun(before: integer)
local function load_values(self, on_load)
  local values, before = self.values, #self.values
  local insert = on_load and function(value) return values:add(value) end or self.insert
  for offset = 0, self.logs:last(KEY) or -1 do
    dispatch.note_earlier_run()
    for _, value in ipairs(self.logs:entries(KEY, offset, 1)[1][2]) do
      dispatch.next_slice()
      insert_stored(self, value, insert)
      if on_load and #values - before == VALUES_AT_ONCE then
        on_load(before)
        before = #values
      end
    end
  end
  if on_load then
    on_load(before)
  end
end

--- Keeps a set on disk. The set is filled from its log before the node replies to init. Call this
--- in the script's main part.
---@param file string the name of the log file
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean adds a value to the set, in place of `values:add`. It
---   must not wait
---@param on_load? fun(before: integer) if given, values loaded from the disk bypass `insert`.
---   `on_load` is called after each batch of loaded values, with the set's version before that
---   batch
---@return hearsay.durable.Set
function durable.set(file, values, insert, on_load)
  expect.main_part("durable.set")
  expect.that("durable.set", values.version, "a set of hearsay.seen; durable.replica stores a CRDT",
    values)
  local self = setmetatable({ values = values, saved = 0,
    insert = insert or function(value) return values:add(value) end }, Set)
  node.on_init(function()
    self.logs = assert(log.open(file))
    load_values(self, on_load)
    node.every(PERIOD, function()
      if self.saved < values:version() then
        append_news(self)
        self.logs:sync() -- if this fails, the next client's change reports the error
      end
    end)
  end)
  return self
end

--- Writes a value to disk, waits for the sync, and then adds the value to the set. Readers
--- therefore never see a value that a power failure could lose. Raises an error if the disk fails.
---@param value any any JSON value
---@return boolean # whether the value is new to the set
function Set:add(value)
  replicas.check_open("set:add", self.logs)
  nesting.check(value)
  if self.values:has(value) then
    append_news(self)
  else
    self.logs:append(KEY, { value })
  end
  assert(self.logs:sync())
  return insert_stored(self, value, self.insert)
end

-- The key of a private table in each Replica, which tracks how much has reached the disk. In that
-- table, `appends` counts the states appended to the log, `synced` is the latest state known to be
-- on disk, and `synced_appends` is the value of `appends` for that state.
local PROGRESS <const> = "hearsay.progress"

---@class hearsay.durable.Replica
---@field replica table
---@field text? string the state that was last appended to the log, as JSON
---@field logs hearsay.log.log the log, which retains only the latest state
local Replica = {}
Replica.__index = Replica
Replica.__hearsay_data = false

-- Appends the replica's state to the log if it has changed, and drops the earlier states.
---@param self hearsay.durable.Replica
local function append_state(self)
  local text = json.encode(self.replica:state(), true)
  if text ~= self.text then
    self.logs:retain(KEY, assert(self.logs:append(KEY, json.raw(text))))
    self.text, self[PROGRESS].appends = text, self[PROGRESS].appends + 1
  end
end

-- Syncs the log, and records which state is then on disk.
---@param self hearsay.durable.Replica
---@return boolean? ok
---@return string? why
local function sync_state(self)
  local progress = self[PROGRESS]
  local text, appends = self.text, progress.appends
  local ok, err = self.logs:sync()
  if ok and text and appends > progress.synced_appends then
    progress.synced, progress.synced_appends = text, appends
  end
  return ok, err
end

--- Keeps a replica of hearsay.crdt on disk, and merges the stored state into it at init. Each
--- change writes the whole state, which suits counters and registers; a map writes only its
--- changes. hearsay.crdt.gossip then sends only states that are on disk. Call this in the script's
--- main part.
---@param file string the name of the log file
---@param replica table
---@return hearsay.durable.Replica
function durable.replica(file, replica)
  expect.main_part("durable.replica")
  local class = getmetatable(replica)
  if type(class) == "table" and rawget(class, "__name") == "hearsay.map" then
    return require("hearsay.crdt.map.disk").start(file, replica) --[[@as hearsay.durable.Replica]]
  end
  local progress = { appends = 0, synced_appends = 0 }
  local self = setmetatable({ replica = replica, [PROGRESS] = progress }, Replica)
  replicas.synced_text[replica] = function() return progress.synced end
  node.on_init(function()
    self.logs = assert(log.open(file))
    for _, entry in ipairs(self.logs:entries(KEY)) do
      local is_changed, err = replica:merge(entry[2])
      dispatch.note_earlier_run()
      if is_changed == nil then
        error(("%s has the state of another type: %s"):format(file, err), 0)
      end
    end
    progress.synced = json.encode(replica:state(), true)
    node.every(PERIOD, function()
      append_state(self)
      if progress.appends > progress.synced_appends then
        sync_state(self) -- if this fails, the next client's change reports the error
      end
    end)
  end)
  return self
end

--- Waits until the replica's current state is on disk. Raises an error if the disk fails.
function Replica:save()
  replicas.check_open("replica:save", self.logs)
  append_state(self)
  assert(sync_state(self))
end

return durable
