--- Keeps a map in a log, for hearsay.durable. A record is one JSON object:
---
---     { format = 2, wall = w, lag = l, delta = [..], chunks = [offset, ..],
---       expired = [name, number, ..], forgotten = [name, ..] }
---
--- Its deadlines are times of the wall clock. `w` is that clock when it was written, and `l` the
--- seconds by which it was behind the cluster's, if known. Format 1 has neither `l` nor chunks.
---
--- The entries of the key "data" are [bytes before, total bytes, part of a record's text]; a record
--- that a crash has cut is ignored. The chunks of its delta are earlier entries of the key "cells".
--- The first record has the whole map. Once the later ones have outgrown it, a new first record
--- replaces them all. Changes go on while its chunks are written.

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local log = require "hearsay.log"
local map_delta = require "hearsay.crdt.map_delta"
local node = require "hearsay"
local replica = require "hearsay.crdt.replica"
local text_parts = require "hearsay.text_parts"

local KEY, CHUNKS = "data", "cells"
local FORMAT = 2
local PERIOD = 0.25 -- seconds from one write in the background to the next
local PART_BYTES = 64 << 10
local MIN_JOURNAL = 16 << 10 -- bytes of later records that never cause a new first one
local MAX_OVERRUN = 16 << 20 -- bytes beyond twice the first record at which changes wait for one
-- The errors of the wall clock that are corrected, in seconds. A slow message looks like a small
-- error, and must not shorten a time to live.
local MIN_AHEAD, MIN_BEHIND = 2, 60

--- When a loaded record was written: by the wall clock, and as estimated on this life's clock.
---@alias hearsay.crdt.map_disk.Moment { wall: number, lag: integer?, at: number }

---@class hearsay.crdt.map_disk.Disk
---@field map hearsay.crdt.map.Map
---@field logs hearsay.log.log
---@field saved table<string, integer> the events in the log
---@field file string
---@field had_data? boolean whether the log had records at the start
---@field loaded_at number
---@field loaded_wall number
---@field estimates? table<hearsay.crdt.map_store.Cell, hearsay.crdt.map_disk.Moment> the loaded
---   cells that expire, until the cluster's clocks are known
---@field must_compact boolean whether the log has wrong deadlines
---@field is_compacting boolean
---@field expired any[] dots for the next record
---@field forgotten string[] lives for the next record
---@field first_bytes integer of the first record
---@field first_cells integer how many cells that has
---@field later_bytes integer of the others
---@field is_unsynced? boolean
---@field is_syncing boolean whether the timer waits for the disk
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

-- Appends a record of all that the map has beyond a vector.
---@param self hearsay.crdt.map_disk.Disk
---@param vector table<string, integer> it is raised to the record's
---@param between? function makes it a first record; it is called after each chunk, and may wait
---@return integer offset
---@return integer bytes
local function append_record(self, vector, between)
  local store, origin = self.map.store, node.now() - node.wall_time()
  local lag = self.map.wall_clocks and self.map.wall_clocks:lag()
  local offsets, bytes, chunked = nil, 0, nil
  if between or map_delta.measure(store, vector) > map_delta.MANY_EVENTS then
    offsets = json.array()
    chunked = map_delta.chunk(store, vector, origin, function(text)
      table.insert(offsets, (assert(self.logs:append(CHUNKS, json.raw(text)))))
      bytes = bytes + #text
      if between then
        between()
      end
    end)
    self.map:refresh()
  end
  local delta = map_delta.make(store, vector, origin, between ~= nil or store.is_repaired, chunked)
  local text = text_parts.encode({ format = FORMAT, wall = node.now() - origin, lag = lag,
    delta = delta, chunks = offsets, expired = self.expired, forgotten = self.forgotten })
  local offset = append_text(self, text)
  self.is_unsynced = true
  self.expired, self.forgotten, store.is_repaired = json.array(), json.array(), false
  map_delta.advance(vector, delta)
  return offset, bytes + #text
end

-- Appends what has changed since the last record.
---@param self hearsay.crdt.map_disk.Disk
local function append_news(self)
  self.map:refresh()
  local store = self.map.store
  if map_delta.measure(store, self.saved) > 0 or store.is_repaired or self.expired[1]
    or self.forgotten[1] then
    local _, bytes = append_record(self, self.saved)
    self.later_bytes = self.later_bytes + bytes
  end
end

-- Replaces all records by one.
---@param self hearsay.crdt.map_disk.Disk
local function compact(self)
  local vector, first_chunk = {}, (self.logs:last(CHUNKS) or -1) + 1
  self.must_compact = false
  local offset, bytes = append_record(self, vector, function()
    if self.later_bytes < 2 * self.first_bytes + MAX_OVERRUN then
      node.sleep(0)
    end
  end)
  self.saved, self.first_bytes, self.first_cells = vector, bytes, self.map.store.size
  self.later_bytes = 0
  self.logs:retain(KEY, offset)
  self.logs:retain(CHUNKS, first_chunk)
end

-- Gives the loaded cells their deadlines by the cluster's clocks, where this node's was wrong.
---@param self hearsay.crdt.map_disk.Disk
---@param lag integer
local function correct_deadlines(self, lag)
  local store, origin = self.map.store, node.now() - node.wall_time() - lag
  for cell, moment in pairs(self.estimates) do
    local shift = math.min(origin + moment.wall + (moment.lag or 0), self.loaded_at) - moment.at
    if cell.life.cells[cell.number] and (shift > MIN_AHEAD or moment.lag and shift < -MIN_BEHIND)
    then
      local corrected = { life = cell.life, number = cell.number, key = cell.key, kind = cell.kind,
        text = cell.text, time = cell.time, expires_at = cell.expires_at + shift,
        grace = cell.grace }
      store:clear(cell.life, cell.number)
      store:insert(corrected)
      self.expired, self.must_compact = json.array(), true
    end
  end
  self.estimates = nil
  self.map:refresh()
end

---@param self hearsay.crdt.map_disk.Disk
local function tend(self)
  local clocks = self.map.wall_clocks
  self.map:refresh()
  if clocks then
    clocks:update()
    if self.estimates and clocks:lag() then
      correct_deadlines(self, assert(clocks:lag()))
    end
  end
  append_news(self)
  -- Cells that seem expired stay in the log until the clocks are known, unless it grows.
  local has_shrunk = self.map.store.size < self.first_cells // 4 and not self.estimates
  if not self.is_compacting and (self.must_compact or has_shrunk
    or self.later_bytes > math.max(self.first_bytes, MIN_JOURNAL)) then
    xpcall(function()
      self.is_compacting = true
      compact(self)
    end, dispatch.report_error)
    self.is_compacting = false
  end
  if self.is_unsynced and not self.is_syncing then
    pcall(function() -- after a failure, the next client's change reports it
      self.is_syncing = true
      self:sync()
    end)
    self.is_syncing = false
  end
end

---@param self hearsay.crdt.map_disk.Disk
---@param record any
---@return integer bytes of its chunks
local function load_record(self, record)
  local store, estimates, bytes = self.map.store, assert(self.estimates), 0
  if type(record) ~= "table" or record.format ~= FORMAT and record.format ~= 1 then
    error(self.file .. " has a map in a newer format, or the state of another type", 0)
  end
  -- If the wall clock has gone back, no entry gets more time than it had left.
  local moment = { wall = record.wall, lag = record.lag,
    at = self.loaded_at - math.max(self.loaded_wall - record.wall, 0) }
  function store.on_deadline(cell)
    estimates[cell] = moment
  end
  for at = 1, #record.expired, 2 do
    local life = store.lives[record.expired[at]]
    local cell = life and life.cells[record.expired[at + 1]]
    if type(cell) == "table" then
      store:delete(cell, moment.at + cell.grace)
      estimates[cell] = nil
    end
  end
  for _, name in ipairs(record.forgotten) do
    local life = store.lives[name]
    if life then
      store:forget(life)
    end
  end
  if not map_delta.check(record.delta) or not map_delta.fits(store, record.delta) then
    error(self.file .. " has a change of a map that does not fit the earlier ones", 0)
  end
  local function chunk_at(place)
    local offset = record.chunks[place]
    if not offset then
      return nil
    end
    dispatch.next_slice()
    local entries, count, _, length = self.logs:read(CHUNKS, offset, 1, offset + 1)
    if count == 0 or not map_delta.is_chunk(entries[1][2]) then
      error(self.file .. " lacks a part of its map", 0)
    end
    bytes = bytes + length
    return entries[1][2]
  end
  map_delta.apply(store, record.delta, moment.at - record.wall, moment.at,
    record.chunks and chunk_at)
  return bytes
end

---@param self hearsay.crdt.map_disk.Disk
local function load(self)
  local store, parts = self.map.store, {}
  local on_conflict = store.on_conflict -- a cell that has expired may still be there
  self.estimates, self.loaded_at, self.loaded_wall = {}, node.now(), node.wall_time()
  store.on_conflict = nil
  for offset = self.logs:start(KEY), self.logs:last(KEY) or -1 do
    local entry = self.logs:entries(KEY, offset, 1)[1][2]
    if not json.is_array(entry) or math.type(entry[1]) ~= "integer" or math.type(entry[2])
      ~= "integer" or type(entry[3]) ~= "string" then
      error(self.file .. " has the state of another type than a map", 0)
    end
    dispatch.note_earlier_run()
    dispatch.next_slice()
    local before, total, part = entry[1], entry[2], entry[3]
    parts = before == 0 and {} or parts
    table.insert(parts, part)
    if before + #part == total then
      local record = json.decode(text_parts.join(parts))
      parts = {}
      local bytes = total + load_record(self, record)
      if self.had_data then
        self.later_bytes = self.later_bytes + bytes
      else
        self.had_data, self.first_bytes, self.first_cells = true, bytes, store.size
      end
    end
  end
  store:expire(node.now())
  store.on_conflict, store.on_deadline, store.is_repaired = on_conflict, nil, false
  if not self.map.wall_clocks or not next(self.estimates) then
    self.estimates = nil
  end
end

--- Loads the map at init. Call it in the script's main part.
---@param file string
---@param map hearsay.crdt.map.Map
---@return hearsay.crdt.map_disk.Disk
function map_disk.start(file, map)
  local store = map.store
  local self = setmetatable({ map = map, file = file, expired = json.array(),
    forgotten = json.array(), first_bytes = 0, first_cells = 0, later_bytes = 0,
    must_compact = false, is_compacting = false, is_syncing = false, is_unsynced = false }, Disk)
  if map.disk then
    error("durable.replica: this map has a file already", 0)
  end
  map.disk = self
  node.on_init(function()
    if next(store.lives) then
      error("durable.replica: call it before the function of node.on_init that changes the map", 0)
    end
    self.logs = assert(log.open(file))
    load(self)
    self.saved = store:vector()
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
    node.every(PERIOD, function() tend(self) end)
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
