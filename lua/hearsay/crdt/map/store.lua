--- The state of a replicated map: a dot store, with a version vector as its causal context.
---
--- A *life* is a replica, normally one incarnation of a node. It numbers its events from 1. Each
--- event either writes or removes one *cell*, which holds a value, a share of a counter, or an
--- element of a set. A cell never changes. It is identified by its *dot*: the life and the number
--- of the event that wrote it. Invariants:
---
---   - The store has applied all events of a life up to `count`, and all events that they depend
---     on.
---   - So if a dot up to `count` has no cell, the cell was removed or has expired, and the store
---     never accepts it again from a peer.
---   - `removals` lists every removal by a life after the event `floor`. Older removals are
---     dropped.
---   - A cell that expires leaves a tombstone, called a *marker*, under its dot, for about as long
---     as the cell has lived here. Other nodes may still have the cell, and must not mistake its
---     absence for a removal.
---
--- `insert` and `delete` never allocate memory or call a function in the middle of updating the
--- tables. So running out of memory never leaves a cell half inserted or half deleted.

local deadlines = require "hearsay.crdt.map.deadlines"
local sorted = require "hearsay.sorted"

local MIN_REMOVALS = 256 -- the store keeps up to this many removals, plus one per two cells
local MIN_SHRINK = 32 -- a table with fewer items is not worth copying to shrink it
local STACK_SLOTS = 128 -- enough for the deepest call of a change, plus the watchdog's hook
-- The scan for expired tombstones is spaced out so that it visits at most this many cells and
-- tombstones per second on average.
local SWEEP_RATE = 20000

---@class hearsay.crdt.map.store.Cell
---@field life hearsay.crdt.map.store.Life
---@field number integer
---@field key string
---@field kind integer VALUE, COUNTER or SET
---@field text string the JSON of the value, of one replica's share of the counter, or of one
---  element of the set
---@field time integer the writer's wall clock in milliseconds, which orders concurrent values
---@field expires_at number|false the deadline on this node's clock, or false if the cell never
---  expires
---@field grace number|false for how many seconds a tombstone stays after the cell expires
---@field next? hearsay.crdt.map.store.Cell the next cell with the same key and kind (in a set, also
---  the same element)

---@class hearsay.crdt.map.store.Life
---@field name string
---@field hash integer the hash of the name
---@field count integer the number of this replica's events that the store has applied
---@field cells table<integer, hearsay.crdt.map.store.Cell|number|false?> the cells and tombstones
---  by event number. A tombstone (a "marker") is stored as a number: the time when it may be
---  deleted
---@field size integer the number of cells and tombstones
---@field peak integer the largest `size` since the table `cells` was created
---@field removals any[] three items for each removal: the event's number, and the replica name and
---  event number of the removed write
---@field floor integer the removals up to this event have been dropped
---@field retired_at? number the time when this node stopped sending this replica to its peers: see
---  hearsay.crdt.map.retirement

---@class hearsay.crdt.map.store.Store
---@field lives table<string, hearsay.crdt.map.store.Life?> by name
---@field kinds table<string, any>[] by kind and then by key, the first cell of a linked list. For a
---  set, the value is a table with one such list for each element
---@field size integer the number of cells
---@field bytes integer the total size of the cells' keys and texts
---@field peak integer the largest number of cells since `kinds` was created
---@field set_sizes table<string, integer?> by key, the number of cells in a set. A set that has
---  never had more than one cell is not listed
---@field set_peaks table<string, integer?> by key, the largest number of cells that a large set has
---  had since its table was created
---@field markers integer the number of tombstones of expired cells
---@field downtime number while a log is being loaded, the node's estimated downtime in seconds. New
---  tombstones are kept longer by this amount
---@field sweep_at number the time of the next scan for expired tombstones
---@field is_repaired? boolean whether a full delta has deleted a cell. The version vector may not
---  reflect such a deletion, so this flag tells the disk module to write a record
---@field removal_count integer the number of removals that the store keeps, over all replicas
---@field checksum integer the sum of the hashes of the dots of all cells that do not expire
---@field deadlines hearsay.crdt.map.deadlines.Deadlines
---@field before_change? fun(cell: hearsay.crdt.map.store.Cell) called before an insert or a delete
---@field on_deadline? fun(cell: hearsay.crdt.map.store.Cell) called on inserting an expiring cell
---@field on_expiry? fun(cell: hearsay.crdt.map.store.Cell)
---@field on_forget? fun(name: string)
---@field on_conflict? fun(key: string) called when a key gets cells of a second kind
local Store = {}
Store.__index = Store

local VALUE, COUNTER, SET = 1, 2, 3

local map_store = { VALUE = VALUE, COUNTER = COUNTER, SET = SET }

--- Grows the Lua stack in advance, by calling a function with many locals. Call it before changing
--- a store. The watchdog's debug hook can run at any instruction, and needs stack space. If the
--- stack had to grow at that moment, an out-of-memory error could interrupt the change halfway.
map_store.grow_stack = assert(load("do return end local _" .. (", _"):rep(STACK_SLOTS),
  "=lua/hearsay/crdt/map/store.lua"))

---@return hearsay.crdt.map.store.Store
function map_store.new()
  return setmetatable({ lives = {}, kinds = { {}, {}, {} }, size = 0, peak = 0, removal_count = 0,
    set_sizes = {}, set_peaks = {}, markers = 0, downtime = 0, sweep_at = -math.huge, checksum = 0,
    bytes = 0, deadlines = deadlines.new() }, Store)
end

---@param life hearsay.crdt.map.store.Life
---@param number integer
---@return integer
local function hash_dot(life, number)
  local bits = (life.hash + number) * 0x9e3779b97f4a7c15
  return (bits ~ bits >> 32) * 0xd6e8feb86659fd93
end

map_store.hash_dot = hash_dot

--- Returns the record of the replica (one incarnation of a node) with this name, and creates it if
--- necessary.
---@param name string
---@return hearsay.crdt.map.store.Life
function Store:life(name)
  local life = self.lives[name]
  if not life then
    local hash = 0xcbf29ce484222325 -- FNV-1a
    for i = 1, #name do
      hash = (hash ~ name:byte(i)) * 0x100000001b3
    end
    life = { name = name, hash = hash, count = 0, cells = {}, size = 0, peak = 0, removals = {},
      floor = 0 }
    self.lives[name] = life
  end
  return life
end

--- Deletes the record of a replica (one incarnation of a node), together with its cells and
--- tombstones. A running node forgets only replicas that have neither, but a replica may still have
--- some while the log is being loaded at startup.
---@param life hearsay.crdt.map.store.Life
function Store:forget(life)
  for number in pairs(life.cells) do
    self:clear(life, number)
  end
  self:drop_removals(life, life.count)
  self.lives[life.name] = nil
  if self.on_forget then
    self.on_forget(life.name)
  end
end

--- Returns the version vector: the number of applied events of each replica.
---@return table<string, integer>
function Store:vector()
  local vector = {}
  for name, life in pairs(self.lives) do
    vector[name] = life.count
  end
  return vector
end

--- Returns a hash of the version vector and of the cells that never expire. Nodes compare it to
--- find out whether they are in sync. O(replicas).
---@return integer
function Store:digest()
  local sum = self.checksum
  for _, life in pairs(self.lives) do
    if not life.retired_at then
      sum = sum + hash_dot(life, -life.count)
    end
  end
  return sum >> 11 -- 53 bits, which any JSON parser keeps exact
end

--- Returns a hash that identifies the set of replicas that still have cells or tombstones in this
--- store. O(replicas).
---@return integer
function Store:owners()
  local sum = 0
  for _, life in pairs(self.lives) do
    if life.size > 0 then
      sum = sum + hash_dot(life, 0)
    end
  end
  return sum >> 32
end

---@param cell hearsay.crdt.map.store.Cell
function Store:insert(cell)
  local key, life, kinds = cell.key, cell.life, self.kinds
  if self.before_change then
    self.before_change(cell)
  end
  local chains, slot, hash = kinds[cell.kind], key, hash_dot(life, cell.number)
  local is_conflict = not chains[key]
    and (kinds[VALUE][key] or kinds[COUNTER][key] or kinds[SET][key])
  life.cells[cell.number] = false -- allocate the slot before anything changes
  if cell.expires_at then
    if self.on_deadline then
      self.on_deadline(cell)
    end
    self.deadlines:add(cell)
  end
  if cell.kind == SET and not chains[key] then
    chains[key] = { [cell.text] = cell }
  else
    if cell.kind == SET then
      chains, slot, self.set_sizes[key] = chains[key], cell.text, self.set_sizes[key] or 1
    end
    if chains[slot] then
      cell.next = chains[slot] -- set only if needed: a ninth field doubles the table's size
    end
    chains[slot] = cell
    if cell.kind == SET then
      self.set_sizes[key] = self.set_sizes[key] + 1
    end
  end
  life.cells[cell.number], life.size, self.size = cell, life.size + 1, self.size + 1
  self.bytes = self.bytes + #key + #cell.text
  if not cell.expires_at then
    self.checksum = self.checksum + hash
  end
  if is_conflict and self.on_conflict then
    self.on_conflict(key)
  end
end

-- Copies a table to free memory, because Lua does not shrink a table when keys are deleted.
---@param map table
---@return table
local function copy(map)
  local new = {}
  for key, value in pairs(map) do
    new[key] = value
  end
  return new
end

-- Call this after deleting a cell from `owner`, which is a replica, a set or the whole store. It
-- tracks the owner's peak size, to decide when copying the owner's tables would free memory.
---@param owner { size: integer, peak: integer }
---@return boolean # whether the owner has shrunk so much that its tables should be copied
local function has_shrunk(owner)
  owner.peak = math.max(owner.peak, owner.size + 1)
  if owner.peak < MIN_SHRINK or owner.size > owner.peak // 4 then
    return false
  end
  owner.peak = owner.size
  return true
end

-- Copies a set's table if most of its cells are gone. Call it after the set has lost a cell.
---@param self hearsay.crdt.map.store.Store
---@param key string
---@param size integer
local function shrink_set(self, key, size)
  local set = { size = size, peak = self.set_peaks[key] or 0 }
  if has_shrunk(set) then
    self.kinds[SET][key] = copy(self.kinds[SET][key])
  end
  self.set_peaks[key] = set.peak >= MIN_SHRINK and set.peak or nil
end

--- Deletes a cell from this store, without recording a removal event.
---@param cell hearsay.crdt.map.store.Cell
---@param marker? number if given, a tombstone replaces the cell, and stays until this time
function Store:delete(cell, marker)
  local key, life = cell.key, cell.life
  if self.before_change then
    self.before_change(cell)
  end
  local chains, slot, hash = self.kinds[cell.kind], key, hash_dot(life, cell.number)
  local set_size = cell.kind == SET and (self.set_sizes[key] or 1) - 1
  if set_size == 0 then
    chains[key], self.set_sizes[key], self.set_peaks[key] = nil, nil, nil
  else
    if set_size then
      chains, slot, self.set_sizes[key] = chains[key], cell.text, set_size
    end
    while chains[slot] ~= cell do
      chains, slot = chains[slot], "next"
    end
    chains[slot] = cell.next
  end
  life.cells[cell.number], self.size = marker, self.size - 1
  self.bytes = self.bytes - #key - #cell.text
  if marker then
    self.markers = self.markers + 1
  else
    life.size = life.size - 1
  end
  if cell.expires_at then
    self.deadlines:note_deletion()
  else
    self.checksum = self.checksum - hash
  end
  if set_size then
    shrink_set(self, key, set_size)
  end
  if has_shrunk(life) then
    life.cells = copy(life.cells)
  end
  if has_shrunk(self) then
    self.kinds = { copy(self.kinds[VALUE]), copy(self.kinds[COUNTER]), copy(self.kinds[SET]) }
    self.set_sizes, self.set_peaks = copy(self.set_sizes), copy(self.set_peaks)
  end
end

--- Adds a tombstone for a cell that had already expired when it arrived.
---@param life hearsay.crdt.map.store.Life
---@param number integer
---@param marker number
function Store:mark(life, number, marker)
  life.cells[number] = marker + self.downtime
  life.size, self.markers = life.size + 1, self.markers + 1
end

--- Deletes the cell that a replica (`life`) wrote with this event number, or that cell's tombstone.
--- Does nothing if the store has neither.
---@param life hearsay.crdt.map.store.Life
---@param number integer
function Store:clear(life, number)
  local found = life.cells[number]
  if type(found) == "table" then
    self:delete(found)
  elseif found then
    life.cells[number], life.size, self.markers = nil, life.size - 1, self.markers - 1
    if has_shrunk(life) then
      life.cells = copy(life.cells)
    end
  end
end

---@param self hearsay.crdt.map.store.Store
---@param now number
local function sweep(self, now)
  for _, life in pairs(self.lives) do
    for number, marker in pairs(life.cells) do
      if type(marker) == "number" and marker <= now then
        self:clear(life, number)
      end
    end
  end
  self.sweep_at = now + 1 + (self.size + self.markers) / SWEEP_RATE
end

--- Deletes expired cells and tombstones. Each node does this independently, so an expiry is not an
--- event and is not replicated.
---@param now number
function Store:expire(now)
  map_store.grow_stack()
  local cell = self.deadlines:first_due(now)
  while cell do
    self:delete(cell, now + cell.grace)
    if self.on_expiry then
      self.on_expiry(cell)
    end
    cell = self.deadlines:first_due(now)
  end
  if self.markers > 0 and now >= self.sweep_at then
    sweep(self, now)
  end
end

--- Discards the records of the removals that a replica (`life`) made up to the event number
--- `floor`. A peer that lacks those removals will need a full delta.
---@param life hearsay.crdt.map.store.Life
---@param floor integer
function Store:drop_removals(life, floor)
  local removals, first = life.removals, 1
  while removals[first] and removals[first] <= floor do
    first = first + 3
  end
  life.removals, life.floor = table.move(removals, first, #removals, 1, {}), floor
  self.removal_count = self.removal_count - first // 3
end

--- Records that an event of the replica `life` removed the write with the id (`name`, `number`),
--- unless this is already recorded. If the store then has too many such records, it discards the
--- older half of each replica's records.
---@param life hearsay.crdt.map.store.Life
---@param event integer
---@param name string
---@param number integer
function Store:note_removal(life, event, name, number)
  local removals = life.removals
  local last = #removals // 3 * 3
  if event <= (removals[last - 2] or life.floor) then
    return
  end
  removals[last + 1], removals[last + 2], removals[last + 3] = event, name, number
  self.removal_count = self.removal_count + 1
  while self.removal_count > MIN_REMOVALS + self.size // 2 do
    for _, other in pairs(self.lives) do
      if other.removals[1] then
        self:drop_removals(other, other.removals[(#other.removals - 3) // 6 * 3 + 1])
      end
    end
  end
end

--- Returns the visible kind of a key. After concurrent writes of different kinds, a set hides a
--- counter, and both hide a value.
---@param key string
---@return integer?
function Store:kind_of(key)
  for kind = SET, VALUE, -1 do
    if self.kinds[kind][key] then
      return kind
    end
  end
end

--- Appends the cells of a key and kind to a list.
---@param list hearsay.crdt.map.store.Cell[]
---@param key string
---@param kind integer
---@param element? string for a set, collect only the cells of this element
---@return hearsay.crdt.map.store.Cell[] list
function Store:collect(list, key, kind, element)
  local found = self.kinds[kind][key]
  if not found then
    return list
  elseif kind == SET and not element then
    for _, text in ipairs(sorted.keys(found)) do
      self:collect(list, key, SET, text)
    end
    return list
  end
  local cell = found
  if kind == SET then
    cell = found[element]
  end
  while cell do
    list[#list + 1], cell = cell, cell.next
  end
  return list
end

--- Returns the cell with the latest time among a key's concurrent values. The name of the writing
--- replica breaks ties.
---@param key string
---@return hearsay.crdt.map.store.Cell
function Store:winner(key)
  local best = self.kinds[VALUE][key]
  local cell = best.next
  while cell do
    if cell.time > best.time or cell.time == best.time and cell.life.name > best.life.name then
      best = cell
    end
    cell = cell.next
  end
  return best
end

--- Returns the value of a key as JSON, or nil if the key is absent.
---@param key string
---@return string?
function Store:text_of(key)
  local kind = self:kind_of(key)
  if kind == VALUE then
    return self:winner(key).text
  elseif kind == SET then
    return "[" .. table.concat(sorted.keys(self.kinds[SET][key]), ",") .. "]"
  elseif kind == COUNTER then
    local sum = 0
    for _, cell in ipairs(self:collect({}, key, COUNTER)) do
      sum = sum + tonumber(cell.text)
    end
    return tostring(sum)
  end
end

return map_store
