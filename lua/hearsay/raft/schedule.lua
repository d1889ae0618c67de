-- The operations that `apply` has scheduled for later. They are a part of the replicated state, so
-- all servers apply each at the same entry: the first one whose time has reached its own.
--
-- Those of one time come in the order of the calls of `apply` that have scheduled them, and then of
-- their names. Servers of 0.10.0 use the order of the calls of `set` instead. All must do the same,
-- also when they replay a log, so the entries say which rule holds (hearsay.raft.codec).

local digest = require "hearsay.digest"
local hashes = require "hearsay.raft.hashes"
local json = require "hearsay.json"

local NAME, DUE, SERIAL, TEXT = 1, 2, 3, 4

--- Its name, its time in microseconds, a serial number that breaks ties, and its operation as JSON.
--- A row never changes.
---@alias raft.Scheduled [string, integer, integer, string]

---@alias raft.Ties "name"|"call"

---@class raft.Schedule
---@field heap raft.Scheduled[] a binary heap; the first is due first
---@field places table<string, integer> in the heap, by name
---@field serial integer the highest so far
---@field ties raft.Ties the rule for new rows
---@field checksum? integer of what `set` and `cancel` have done since the simulator set it to 0
---@field last_name string that of the last such call
local Schedule = {}
Schedule.__index = Schedule
Schedule.__hearsay_data = false

local schedule = {}

---@param saved? raft.Scheduled[] from `save`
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

---@return raft.Scheduled[]? rows nil if there are none
function Schedule:save()
  return self.heap[1] and table.move(self.heap, 1, #self.heap, 1, {})
end

--- Returns an iterator over the operations as they are now, as JSON that all servers share.
---@return fun(): string?
function Schedule:lines()
  local rows = self:save() or {}
  return function()
    local row = table.remove(rows)
    return row and ('{%s:{"%d":[0,%s]}}'):format(json.encode(row[NAME]), row[DUE], row[TEXT])
  end
end

--- Notes that `apply` is called next.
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

-- What an item adds to the checksum.
---@param item raft.Scheduled?
---@return integer
local function share(item)
  return item and hashes.pair(digest.bytes(item[1]), digest.json(item[4]) + item[2]) or 0
end

--- Schedules an operation, in place of any other with that name.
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

--- The time of the next operation.
---@return integer? microseconds
function Schedule:next_us()
  return self.heap[1] and self.heap[1][DUE]
end

--- Removes the next operation, if it is due at a time.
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
