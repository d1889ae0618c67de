--- Keeps a map in a log, for hearsay.durable. A record is one JSON object:
---
---     { format = 1, wall = w, delta = [..], expired = [name, number, ..], forgotten = [name, ..] }
---
--- Its deadlines are times of the wall clock, and `w` is that clock when it was written. The log's
--- entries are [bytes before, total bytes, part of the record's text]; a record that a crash has
--- cut is ignored. The first record has the whole map. Once the later ones have outgrown it, a new
--- first record replaces them all.

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local log = require "hearsay.log"
local map_delta = require "hearsay.crdt.map_delta"
local node = require "hearsay"
local replica = require "hearsay.crdt.replica"
local text_parts = require "hearsay.text_parts"

local KEY = "data"
local FORMAT = 1
local PERIOD = 0.25 -- seconds from one write in the background to the next
local PART_BYTES = 64 << 10
local MIN_JOURNAL = 16 << 10 -- bytes of later records that never cause a new first one

---@class hearsay.crdt.map_disk.Disk
---@field map hearsay.crdt.map.Map
---@field logs hearsay.log.log
---@field saved table<string, integer> the events in the log
---@field cells integer how many cells the map had at the last record
---@field expired any[] dots for the next record
---@field forgotten string[] lives for the next record
---@field first_bytes integer of the first record
---@field first_cells integer how many cells that has
---@field later_bytes integer of the others
---@field is_unsynced? boolean
---@field is_syncing? boolean whether the timer waits for the disk
local Disk = {}
Disk.__index = Disk

local map_disk = {}

---@param self hearsay.crdt.map_disk.Disk
---@param text string
---@return integer offset of its first entry
local function append_text(self, text)
  local done, first = 0, nil
  while done < #text do
    local part = text_parts.at(text, done, PART_BYTES)
    local offset = assert(self.logs:append(KEY, { done, #text, part }))
    done, first = done + #part, first or offset
  end
  return assert(first)
end

-- Appends what has changed since the last record.
---@param self hearsay.crdt.map_disk.Disk
local function append_news(self)
  self.map:refresh()
  local store = self.map.store
  local has_events = map_delta.measure(store, self.saved) > 0
  if not has_events and store.size == self.cells and not self.forgotten[1] then
    return
  end
  -- Beside expiry, only the repair of an old backup deletes cells without an event.
  local is_repaired = not has_events and store.size < self.cells - #self.expired // 2
  local is_first = is_repaired or store.size < self.first_cells // 4
    or self.later_bytes > math.max(self.first_bytes, MIN_JOURNAL)
  local wall = node.wall_time()
  local delta = map_delta.make(store, is_first and {} or self.saved, node.now() - wall, is_first)
  local text = json.encode({ format = FORMAT, wall = wall, delta = delta,
    expired = self.expired, forgotten = self.forgotten })
  local offset = append_text(self, text)
  if is_first then
    self.logs:retain(KEY, offset)
    self.saved, self.first_bytes, self.first_cells, self.later_bytes = {}, #text, store.size, 0
  else
    self.later_bytes = self.later_bytes + #text
  end
  map_delta.advance(self.saved, delta)
  self.cells, self.expired, self.forgotten = store.size, json.array(), json.array()
  self.is_unsynced = true
end

---@param self hearsay.crdt.map_disk.Disk
---@param file string
---@param record any
local function load_record(self, file, record)
  local store = self.map.store
  if type(record) ~= "table" or record.format ~= FORMAT then
    error(file .. " has a map in a newer format, or the state of another type", 0)
  end
  for _, name in ipairs(record.forgotten) do
    local life = store.lives[name]
    if life and life.size == 0 then
      store:forget(life)
    end
  end
  if not map_delta.check(record.delta) or not map_delta.fits(store, record.delta) then
    error(file .. " has a change of a map that does not fit the earlier ones", 0)
  end
  -- If the wall clock has gone back, no entry gets more time than it had left.
  local now = node.now()
  map_delta.apply(store, record.delta, now - math.max(node.wall_time(), record.wall), now)
  for at = 1, #record.expired, 2 do
    local life = store.lives[record.expired[at]]
    local cell = life and life.cells[record.expired[at + 1]]
    if cell then
      store:delete(cell)
    end
  end
end

---@param self hearsay.crdt.map_disk.Disk
---@param file string
local function load(self, file)
  local parts = {}
  for offset = self.logs:start(KEY), self.logs:last(KEY) or -1 do
    local entry = self.logs:entries(KEY, offset, 1)[1][2]
    if not json.is_array(entry) or math.type(entry[1]) ~= "integer" or math.type(entry[2])
      ~= "integer" or type(entry[3]) ~= "string" then
      error(file .. " has the state of another type than a map", 0)
    end
    dispatch.note_earlier_run()
    dispatch.next_slice()
    local before, total, part = entry[1], entry[2], entry[3]
    parts = before == 0 and {} or parts
    table.insert(parts, part)
    if before + #part == total then
      load_record(self, file, (json.decode(table.concat(parts))))
    end
    if self.first_bytes == 0 then
      self.first_bytes, self.first_cells = total, self.map.store.size
    else
      self.later_bytes = self.later_bytes + #part
    end
  end
end

--- Loads the map at init. Call it in the script's main part.
---@param file string
---@param map hearsay.crdt.map.Map
---@return hearsay.crdt.map_disk.Disk
function map_disk.start(file, map)
  local store = map.store
  local self = setmetatable({ map = map, expired = json.array(), forgotten = json.array(),
    first_bytes = 0, first_cells = 0, later_bytes = 0 }, Disk)
  if map.disk then
    error("durable.replica: this map has a file already", 0)
  end
  map.disk = self
  node.on_init(function()
    if next(store.lives) then
      error("durable.replica: call it before the function of node.on_init that changes the map", 0)
    end
    self.logs = assert(log.open(file))
    load(self, file)
    self.saved, self.cells = store:vector(), store.size
    self.is_unsynced = true -- a kill keeps writes that were never synced
    function store.on_expiry(cell)
      if cell.number <= (self.saved[cell.life.name] or 0) then
        table.move({ cell.life.name, cell.number }, 1, 2, #self.expired + 1, self.expired)
      end
    end
    function store.on_forget(name)
      self.saved[name] = nil
      table.insert(self.forgotten, name)
    end
    map:apply({ false }, 0) -- reports what was loaded, as one change of each key
    node.every(PERIOD, function()
      append_news(self)
      if self.is_unsynced and not self.is_syncing then
        pcall(function() -- after a failure, the next client's change reports it
          self.is_syncing = true
          self:sync()
        end)
        self.is_syncing = false
      end
    end)
  end)
  return self
end

--- Waits until the present state is on disk.
---@return boolean? ok
---@return string? why
function Disk:sync()
  append_news(self)
  self.is_unsynced = false
  local ok, err = self.logs:sync()
  self.is_unsynced = self.is_unsynced or not ok
  return ok, err
end

--- As `sync`, but raises the disk's error.
function Disk:save()
  replica.check_open("replica:save", self.logs)
  assert(self:sync())
end

return map_disk
