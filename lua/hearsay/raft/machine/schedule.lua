-- The operations that `apply` has scheduled for later. The schedule is part of the replicated
-- state, so every server applies an operation at the same entry: the first entry whose timestamp
-- has reached the operation's due time.
--
-- There are two rules for ordering operations that are due at the same time:
--
-- - "name" orders them by the call of `apply` that scheduled them, and then by name.
-- - "call" orders them by the calls of `set`.
--
-- New groups use "name". The rule "call" exists only to replay stored data: entries and snapshots
-- that name no rule were applied under it, and another order could give another state. All servers
-- must switch at the same entry, so a leader that finds "call" in force logs the switch to "name"
-- (see hearsay.raft.protocol.codec).

local digest = require "hearsay.digest"
local hashes = require "hearsay.raft.machine.hashes"
local json = require "hearsay.json"

local NAME, DUE, SERIAL, TEXT = 1, 2, 3, 4

--- A row of the schedule: the name, the due time in microseconds, a serial number that breaks ties,
--- and the operation as JSON. Rows are never modified.
---@alias raft.Scheduled [string, integer, integer, string]

---@alias raft.Ties "name"|"call"

---@class raft.Schedule
---@field heap raft.Scheduled[] A binary heap, with the earliest operation at the top.
---@field places table<string, integer> The position of each row in the heap, by name.
---@field serial integer The highest serial number so far.
---@field ties raft.Ties The tie-breaking rule for new rows.
---@field checksum? integer A hash of the effects of `set` and `cancel` since
---  hearsay.raft.guards.agreement reset it to 0. It is nil outside the simulator.
---@field last_name string The name of the operation that was last set or cancelled.
local Schedule = {}
Schedule.__index = Schedule
Schedule.__hearsay_data = false

local schedule = {}

---@param saved? raft.Scheduled[] the result of `save`
---@param ties? raft.Ties
---@return raft.Schedule
function schedule.new(saved, ties)
  local self = setmetatable({ heap = {}, places = {}, serial = 0, ties = ties or "name",
    last_name = "" }, Schedule)
  for place, row in ipairs(saved or {}) do
    self.heap[place], self.places[row[NAME]] = row, place
    self.serial = math.max(self.serial, row[SERIAL])
  end
  return self
end

---@return raft.Scheduled[]? rows a copy of the heap for a snapshot; nil if the schedule is empty
function Schedule:save()
  return self.heap[1] and table.move(self.heap, 1, #self.heap, 1, {})
end

--- Returns an iterator over the currently scheduled operations, one JSON text each, for comparing
--- servers. It leaves out the serial numbers, which may differ between servers.
---@return fun(): string?
function Schedule:lines()
  local rows = self:save() or {}
  return function()
    local row = table.remove(rows)
    return row and ('{%s:{"%d":[0,%s]}}'):format(json.encode(row[NAME]), row[DUE], row[TEXT])
  end
end

--- Advances the serial number, which orders operations that are due at the same time. The state
--- machine calls this before each call of `apply`.
function Schedule:begin_change()
  self.serial = self.serial + 1
end

---@param a raft.Scheduled
---@param b raft.Scheduled
---@return boolean
local function is_before(a, b)
  if a[DUE] ~= b[DUE] then
    return a[DUE] < b[DUE]
  elseif a[SERIAL] ~= b[SERIAL] then
    return a[SERIAL] < b[SERIAL]
  end
  return a[NAME] < b[NAME]
end

-- Puts a row at a place of the heap, and moves it up or down to where it belongs.
---@param self raft.Schedule
---@param row raft.Scheduled
---@param place integer
local function put(self, row, place)
  local heap, places = self.heap, self.places
  while place > 1 and is_before(row, heap[place // 2]) do
    local parent = heap[place // 2]
    heap[place], places[parent[NAME]] = parent, place
    place = place // 2
  end
  while heap[2 * place] do
    local child = 2 * place
    if heap[child + 1] and is_before(heap[child + 1], heap[child]) then
      child = child + 1
    end
    if not is_before(heap[child], row) then
      break
    end
    heap[place], places[heap[child][NAME]] = heap[child], place
    place = child
  end
  heap[place], places[row[NAME]] = row, place
end

---@param self raft.Schedule
---@param place integer
local function remove(self, place)
  self.places[self.heap[place][NAME]] = nil
  local last = table.remove(self.heap)
  if self.heap[place] then
    put(self, last, place)
  end
end

-- Returns what a row contributes to the checksum.
---@param item raft.Scheduled?
---@return integer
local function share(item)
  return item and hashes.pair(digest.bytes(item[1]), digest.json(item[4]) + item[2]) or 0
end

--- Schedules an operation, and replaces any operation with the same name.
---@param name string
---@param due_us integer
---@param text string the operation as JSON
function Schedule:set(name, due_us, text)
  if self.ties == "call" then
    self.serial = self.serial + 1
  end
  local item, place = { name, due_us, self.serial, text }, self.places[name] or #self.heap + 1
  self.checksum = self.checksum and self.checksum - share(self.heap[place]) + share(item)
  put(self, item, place)
  self.last_name = name
end

---@param name string
---@return boolean was_scheduled
function Schedule:cancel(name)
  local place = self.places[name]
  if place then
    self.checksum, self.last_name = self.checksum and self.checksum - share(self.heap[place]), name
    remove(self, place)
  end
  return place ~= nil
end

--- Returns the due time of the earliest operation, or nil if the schedule is empty.
---@return integer? microseconds
function Schedule:next_us()
  return self.heap[1] and self.heap[1][DUE]
end

--- Removes and returns the earliest operation, if it is due at or before `time_us`.
---@param time_us integer
---@return any operation nil if none is due
function Schedule:take(time_us)
  local row = self.heap[1]
  if row and row[DUE] <= time_us then
    local operation, why = json.decode(row[TEXT])
    assert(operation ~= nil, why)
    remove(self, 1)
    return operation
  end
end

--- Describes the last call of `set` or `cancel`.
---@return string
function Schedule:describe_last()
  local name, row = json.encode(self.last_name), self.heap[self.places[self.last_name]]
  return row and ("schedules %s as %s at %.6f"):format(row[TEXT], name, row[DUE] / 1e6)
    or "cancels " .. name
end

return schedule
