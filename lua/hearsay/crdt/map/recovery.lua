--- Loads a map from its log. The node estimates its downtime from its wall clock, and corrects the
--- estimate later from the cluster's clocks. Downtime does not shorten the lifetime of the
--- tombstones of expired entries. If a wrong clock made this node drop a tombstone early, the other
--- nodes would conclude that the entry was removed, and delete their copies.

local map_delta = require "hearsay.crdt.map.delta"
local map_log = require "hearsay.crdt.map.log"

-- `hearsay data` has no node. A map then measures time by os.time.
local node = package.loaded.hearsay or { now = os.time, wall_time = os.time }

-- A wall clock that is ahead or behind by at most this many seconds is not corrected. A slow
-- message looks like a small clock error, and must not shorten a time to live.
local MIN_AHEAD, MIN_BEHIND = 2, 60

--- The time when a loaded record was written: `wall` by the wall clock, and `at` as an estimate on
--- the scale of node.now().
---@alias hearsay.crdt.map.recovery.Moment { wall: number, lag: integer?, at: number }

---@class hearsay.crdt.map.recovery.Recovery
---@field store hearsay.crdt.map.store.Store
---@field loaded_at number
---@field loaded_wall number
---@field offset? number the cluster's wall clock minus node.now(), as last passed to `correct`
---@field estimates table<hearsay.crdt.map.store.Cell, hearsay.crdt.map.recovery.Moment?> for each
---  loaded cell that can expire, the time when its record was written. The keys are weak, so a
---  replaced cell takes no memory
---@field hidden table<hearsay.crdt.map.store.Cell, true?> the cells that have expired according to
---  the estimated downtime, and that a correction may bring back
local Recovery = {}
Recovery.__index = Recovery
Recovery.__hearsay_data = false

local map_recovery = {}

---@param self hearsay.crdt.map.recovery.Recovery
---@param source hearsay.durable.Source
---@param record hearsay.crdt.map.log.Record
---@return integer bytes the total size of the record's chunks
local function load_record(self, source, record)
  local store, estimates, bytes = self.store, self.estimates, 0
  -- The downtime is clamped to 0, so that a wall clock that has gone back cannot extend an entry's
  -- time to live.
  local moment = { wall = record.wall, lag = record.lag,
    at = self.loaded_at - math.max(self.loaded_wall - record.wall, 0) }
  store.downtime = self.loaded_at - moment.at
  function store.on_deadline(cell)
    estimates[cell], cell.grace = moment, math.max(cell.grace or 0, record.grace or 0)
  end
  for at = 1, #record.expired, 2 do
    local life = store.lives[record.expired[at]]
    local cell = life and life.cells[record.expired[at + 1]]
    if type(cell) == "table" then
      store:delete(cell, self.loaded_at + cell.grace)
    end
  end
  for _, name in ipairs(record.forgotten) do
    local life = store.lives[name]
    if life then
      store:forget(life)
    end
  end
  if not map_delta.check(record.delta) or not map_delta.fits(store, record.delta) then
    map_log.refuse(source.name, "has a change of a map that does not fit the earlier ones")
  end
  local function chunk_at(place)
    local offset = record.chunks[place]
    if not offset then
      return nil
    end
    local chunk, length = map_log.read_chunk(source, offset)
    bytes = bytes + length
    return chunk
  end
  map_delta.apply(store, record.delta, moment.at - record.wall, moment.at,
    record.chunks and chunk_at)
  return bytes
end

--- Loads the log into an empty store. Raises if part of the log is missing.
---@param store hearsay.crdt.map.store.Store
---@param source hearsay.durable.Source
---@param on_record fun(record: hearsay.crdt.map.log.Record, bytes: integer) is called after each
---   record has been loaded
---@return hearsay.crdt.map.recovery.Recovery? # nil if there are no deadlines to correct
function map_recovery.load(store, source, on_record)
  local self = setmetatable({ store = store, estimates = setmetatable({}, { __mode = "k" }),
    hidden = {}, loaded_at = node.now(), loaded_wall = node.wall_time() }, Recovery)
  -- Disable conflict warnings during the load. A cell that has expired, but is not deleted yet,
  -- could appear to conflict with a later write of another kind.
  local on_conflict = store.on_conflict
  local before_change = store.before_change
  store.on_conflict, store.before_change = nil, nil
  map_log.replay(source, function(record, bytes)
    on_record(record, bytes + load_record(self, source, record))
  end)
  local has_deadlines = store.deadlines.live > 0
  function store.on_expiry(cell)
    self.hidden[cell] = true
  end
  store:expire(node.now())
  store.downtime, store.before_change, store.on_expiry = 0, before_change, nil
  store.on_conflict, store.on_deadline, store.is_repaired = on_conflict, nil, false
  if has_deadlines then
    return self
  end
end

-- Returns the seconds to add to a record's expiry times, so that they match the cluster's clocks.
-- Those clocks may be wrong too. So the result is negative only if our own clock has clearly
-- failed, by going back more than MIN_BEHIND seconds since the record was written.
---@param self hearsay.crdt.map.recovery.Recovery
---@param moment hearsay.crdt.map.recovery.Moment
---@param offset number
---@return number
local function shift_of(self, moment, offset)
  local shift = math.min(moment.wall + (moment.lag or 0) - offset, self.loaded_at) - moment.at
  local may_shorten = moment.lag and self.loaded_wall < moment.wall - MIN_BEHIND
  if shift > MIN_AHEAD or may_shorten and shift < -MIN_BEHIND then
    return shift
  end
  return 0
end

--- Corrects the deadlines of the loaded cells by the cluster's clocks, if this node's clock was
--- wrong. A second call replaces the first correction, but does not bring expired cells back.
---@param offset number the cluster's wall clock minus node.now()
---@return boolean # whether any deadline has changed
function Recovery:correct(offset)
  local store, moved = self.store, {}
  for cell, moment in pairs(self.estimates) do
    local shift = shift_of(self, moment, offset)
    if self.offset then
      shift = shift - shift_of(self, moment, self.offset)
    end
    local found = cell.life.cells[cell.number]
    if shift ~= 0 and (found == cell or found and self.hidden[cell]) then
      local corrected = { life = cell.life, number = cell.number, key = cell.key, kind = cell.kind,
        text = cell.text, time = cell.time, expires_at = cell.expires_at + shift,
        grace = cell.grace }
      store:clear(cell.life, cell.number)
      store:insert(corrected)
      moved[corrected] = moment
    end
  end
  self.offset, self.hidden = offset, {}
  for cell, moment in pairs(moved) do
    self.estimates[cell] = moment
  end
  return next(moved) ~= nil
end

return map_recovery
