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
-- A node stores a client's change before it answers. It stores the changes of other nodes in the
-- background: those are safe where they came from, and after a restart it fetches what it lacks.
-- For `hearsay node`, --data names the folder.
-- @module hearsay.durable

local dispatch = require "hearsay.dispatch"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local log = require "hearsay.log"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local replicas = require "hearsay.crdt.replica"

local KEY = "data"
local PERIOD = 0.25 -- seconds from one write in the background to the next
local ENTRY_BYTES = 64 << 10 -- of the values in one entry of a set's log
local VALUES_AT_ONCE = 100000 -- for one call of on_load, which has the limit on instructions
local IN_MAIN_PART = "a call in the script's main part, since a later one opens no file"

local durable = {}

---@class hearsay.durable.Set
---@field values hearsay.seen.seen
---@field insert fun(value: any): boolean adds a value in memory
---@field saved integer the version of `values` up to which the log has them
---@field logs hearsay.log.log each entry is a list of values
local Set = {}
Set.__index = Set
Set.__hearsay_data = false

-- Appends the values that came from other nodes.
---@param self hearsay.durable.Set
local function append_news(self)
  while self.saved < self.values:version() do
    local list, count = self.values:since(self.saved, ENTRY_BYTES)
    self.logs:append(KEY, list)
    self.saved = self.saved + count
  end
end

-- Adds a value that the log has already.
---@param self hearsay.durable.Set
---@param value any
---@param insert fun(value: any): boolean
---@return boolean # whether it is new
local function insert_stored(self, value, insert)
  append_news(self)
  local is_new = insert(value)
  self.saved = self.values:version()
  return is_new
end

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

--- Stores a set, and fills it from the disk before the node answers init. Call it in the script's
--- main part.
---@param file string the name of its log
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean adds a value to the set, in place of `values:add`. It
---   must not wait
---@param on_load? fun(before: integer) with it, values from the disk do not go through `insert`.
---   It is called when some are in the set, with the version before them
---@return hearsay.durable.Set
function durable.set(file, values, insert, on_load)
  expect.that("durable.set", not node.id, IN_MAIN_PART, file)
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
        self.logs:sync() -- after a failure, the next client's change reports it
      end
    end)
  end)
  return self
end

--- Waits until a value is on disk, and then adds it. So no reader sees a value that a power failure
--- could take back. Raises the disk's error.
---@param value any any JSON value
---@return boolean # whether it is new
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

-- The field of a Replica that counts its `appends`, and has the last state that is known to be on
-- disk: `synced`, from the append `synced_appends`.
local PROGRESS <const> = "hearsay.progress"

---@class hearsay.durable.Replica
---@field replica table
---@field text? string the last state in the log
---@field logs hearsay.log.log its one entry is the state
local Replica = {}
Replica.__index = Replica
Replica.__hearsay_data = false

---@param self hearsay.durable.Replica
local function append_state(self)
  local text = json.encode(self.replica:state(), true)
  if text ~= self.text then
    self.logs:retain(KEY, assert(self.logs:append(KEY, json.raw(text))))
    self.text, self[PROGRESS].appends = text, self[PROGRESS].appends + 1
  end
end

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

--- Stores a replica of hearsay.crdt, and merges the stored state at init. Each change writes the
--- whole state, which suits counters and registers; a map writes only its changes.
--- hearsay.crdt.gossip then sends only states that are on disk. Call it in the script's main part.
---@param file string the name of its log
---@param replica table
---@return hearsay.durable.Replica
function durable.replica(file, replica)
  expect.that("durable.replica", not node.id, IN_MAIN_PART, file)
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
        sync_state(self) -- after a failure, the next client's change reports it
      end
    end)
  end)
  return self
end

--- Waits until the present state is on disk. Raises the disk's error.
function Replica:save()
  replicas.check_open("replica:save", self.logs)
  append_state(self)
  assert(sync_state(self))
end

return durable
