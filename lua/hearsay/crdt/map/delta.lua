--- Builds, validates and applies deltas. A delta holds the changes that a map's store has beyond a
--- given version vector. A life is one incarnation of a node, a cell is one stored write, a dot is
--- the id of a write, and a marker is the tombstone of an expired cell (see
--- hearsay.crdt.map.store). Messages, the log on disk and `state()` all use this format:
---
---     [is_full, [name, from, to, cells, rest], ..]      one list for each life
---
--- Each list covers the events of one life after `from`, up to and including `to`. `cells` has the
--- cells of those events that still exist, as six items each: number, key, kind, text, time, and
--- the deadline in milliseconds or false. A marker is encoded as a cell whose deadline is LONG_AGO,
--- and whose time is the marker's own deadline. `rest` has the removals among those events, in the
--- store's format.
---
--- If the store has already dropped some of those removals, the delta is *full*. A full delta names
--- every life that is not retired. Its `rest` lists the dots of all the life's cells and markers,
--- so that the receiver can delete the others. That list is run-length encoded as pairs: how many
--- numbers to skip, and how many to keep. The store keeps one removal for every two cells, so the
--- list's size is proportional to the number of events that the receiver missed.
---
--- The cells of a large delta are sent ahead of it in *chunks*, each [name, cells]. The store may
--- change while the chunks are built. The delta itself is built last, and includes those changes.
---
--- A delta is applied atomically, so a store never shows a change without those that preceded it.

local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local map_store = require "hearsay.crdt.map.store"
local sorted = require "hearsay.sorted"

local CELL = 6 -- the number of list items that encode one cell
local LONG_AGO = -(1 << 42) -- milliseconds
-- The minimum number of seconds for which an expired write keeps its tombstone. Another node's copy
-- of the write may expire this much later, because of message delay.
local MIN_GRACE = 5
local CHUNK_BYTES, CELL_BYTES = 64 << 10, 32 -- CELL_BYTES excludes the cell's key and text
local MANY_BYTES = 4 * CHUNK_BYTES -- a delta with more bytes of keys and texts needs chunks
local math_type = math.type

--- A function that returns a delta's chunk by its position, counted from 1, or nil after the last.
---@alias hearsay.crdt.map.delta.Chunks fun(place: integer): any[]?

local map_delta = { MANY_EVENTS = 1000 } -- a delta with more events needs chunks

-- Returns, in ascending order, the event numbers after `from` and up to `to` for which a replica
-- (`life`) still has a cell or a tombstone. It scans either that range or all the replica's cells,
-- whichever is cheaper.
---@param life hearsay.crdt.map.store.Life
---@param from integer
---@param to integer
---@return integer[]
local function numbers_in(life, from, to)
  local numbers, cells = {}, life.cells
  if to - from <= 16 * life.size then
    for number = from + 1, to do
      if cells[number] then
        numbers[#numbers + 1] = number
      end
    end
    return numbers
  end
  for number, cell in pairs(cells) do
    if cell and number > from and number <= to then
      numbers[#numbers + 1] = number
    end
  end
  table.sort(numbers)
  return numbers
end

-- Encodes the write with this event number, and appends it to `list`. An expired write is encoded
-- as a tombstone. Appends nothing if the store has neither the write nor its tombstone.
---@param list any[]
---@param life hearsay.crdt.map.store.Life
---@param number integer
---@param origin number
---@return integer bytes the approximate size of the encoded cell
local function append_cell(list, life, number, origin)
  local cell, at = life.cells[number], #list
  if type(cell) == "table" then
    list[at + 1], list[at + 2], list[at + 3] = number, cell.key, cell.kind
    list[at + 4], list[at + 5] = cell.text, cell.time
    list[at + 6] = cell.expires_at and math.floor((cell.expires_at - origin) * 1000)
    return CELL_BYTES + #cell.key + #cell.text
  elseif cell then
    table.move({ number, "", map_store.VALUE, "0", math.floor((cell - origin) * 1000), LONG_AGO },
      1, CELL, at + 1, list)
  end
  return CELL_BYTES
end

---@param life hearsay.crdt.map.store.Life
---@param from integer
---@return any[]
local function removals_after(life, from)
  local removals = life.removals
  local first = #removals + 1
  while first > 1 and removals[first - 3] > from do
    first = first - 3
  end
  return table.move(removals, first, #removals, 1, json.array())
end

-- Run-length encodes the event numbers for which a replica (`life`) still has a cell or a
-- tombstone. A full delta carries this list, so that the receiver can delete the other cells.
---@param life hearsay.crdt.map.store.Life
---@return integer[]
local function live_runs(life)
  local runs, last = json.array(), 0
  for _, number in ipairs(numbers_in(life, 0, life.count)) do
    if runs[1] and number == last + 1 then
      runs[#runs] = runs[#runs] + 1
    else
      table.insert(runs, number - last - 1)
      table.insert(runs, 1)
    end
    last = number
  end
  return runs
end

--- Counts the store's events that a version vector lacks. Also returns whether the delta for that
--- vector must be a full delta, which is the case if the store has already discarded removals that
--- the vector lacks. O(replicas).
---@param store hearsay.crdt.map.store.Store
---@param vector table<string, integer>
---@return integer events
---@return boolean is_full
function map_delta.measure(store, vector)
  local events, is_full = 0, false
  for name, life in pairs(store.lives) do
    local from = vector[name] or 0
    if from < life.count and not life.retired_at then
      events, is_full = events + life.count - from, is_full or from < life.floor
    end
  end
  return events, is_full
end

--- Whether the delta for a vector is large enough to be split into chunks.
---@param store hearsay.crdt.map.store.Store
---@param vector table<string, integer>
---@return boolean
function map_delta.is_large(store, vector)
  if map_delta.measure(store, vector) > map_delta.MANY_EVENTS then
    return true
  end
  local bytes = 0
  for name, life in pairs(store.lives) do
    if not life.retired_at then
      for number = math.min(vector[name] or 0, life.count) + 1, life.count do
        local cell = life.cells[number]
        if type(cell) == "table" then
          bytes = bytes + #cell.key + #cell.text
        end
      end
    end
  end
  return bytes > MANY_BYTES
end

--- Builds the delta with the store's changes that `vector` lacks.
---@param store hearsay.crdt.map.store.Store
---@param vector table<string, integer> a lower bound of the receiver's version vector
---@param origin number the time on this node's clock to which the delta's deadlines are relative
---@param is_full? boolean true forces a full delta
---@param chunked? table<string, integer> the result of map_delta.chunk. The delta omits the cells
---  that those chunks already contain
---@return any[] delta
function map_delta.make(store, vector, origin, is_full, chunked)
  is_full = is_full or select(2, map_delta.measure(store, vector))
  local delta = json.array({ is_full })
  for _, name in ipairs(sorted.keys(store.lives)) do
    local life = store:life(name)
    local from = math.min(vector[name] or 0, life.count)
    if not life.retired_at and (is_full or from < life.count) then
      local cells = json.array()
      for _, number in ipairs(numbers_in(life, math.max(from, chunked and chunked[name] or 0),
        life.count)) do
        append_cell(cells, life, number, origin)
      end
      delta[#delta + 1] = json.array({ name, from, life.count, cells,
        is_full and live_runs(life) or removals_after(life, from) })
    end
  end
  return delta
end

--- Builds the chunks of a delta. Afterwards, pass the result to map_delta.make.
---@param store hearsay.crdt.map.store.Store
---@param vector table<string, integer> as for map_delta.make
---@param origin number as for map_delta.make
---@param emit fun(text: string) is called with each chunk as JSON, and may yield
---@return table<string, integer> chunked for each replica, the last event that the chunks cover
function map_delta.chunk(store, vector, origin, emit)
  local chunked, lives = store:vector(), {}
  for i, name in ipairs(sorted.keys(chunked)) do
    lives[i] = store.lives[name]
  end
  for _, life in ipairs(lives) do
    local numbers = numbers_in(life, vector[life.name] or 0, chunked[life.name])
    local cells, bytes = json.array(), 0
    for i, number in ipairs(numbers) do
      bytes = bytes + append_cell(cells, life, number, origin)
      if bytes >= CHUNK_BYTES or i == #numbers then
        emit(json.encode({ life.name, cells }))
        cells, bytes = json.array(), 0
      end
    end
  end
  return chunked
end

--- Advances a version vector in place, so that it covers the events of a delta.
---@param vector table<string, integer>
---@param delta any[]
function map_delta.advance(vector, delta)
  for i = 2, #delta do
    local name, to = delta[i][1], delta[i][3]
    vector[name] = math.max(vector[name] or 0, to)
  end
end

---@param chunks? hearsay.crdt.map.delta.Chunks
---@return fun(): any[]?
local function each_chunk(chunks)
  local place = 0
  return function()
    place = place + 1
    return chunks and chunks(place)
  end
end

--- Whether any cell of a delta has its deadline between two times, in seconds from the delta's
--- origin.
---@param delta any[]
---@param chunks? hearsay.crdt.map.delta.Chunks
---@param after number
---@param before number
---@return boolean
function map_delta.expires_within(delta, chunks, after, before)
  local function has_one(cells)
    for at = CELL, #cells, CELL do
      if cells[at] and cells[at] > after * 1000 and cells[at] < before * 1000 then
        return true
      end
    end
  end
  for i = 2, #delta do
    if has_one(delta[i][4]) then
      return true
    end
  end
  for chunk in each_chunk(chunks) do
    if has_one(chunk[2]) then
      return true
    end
  end
  return false
end

---@param cells any[]
---@param last integer
---@param to integer
---@return boolean
local function are_cells(cells, last, to)
  for at = 1, #cells, CELL do
    local number, key, kind, text, time, deadline = table.unpack(cells, at, at + CELL - 1)
    local value = type(text) == "string" and json.decode(text, false, true)
    if math_type(number) ~= "integer" or number <= last or number > to then
      return false
    elseif type(key) ~= "string" or type(text) ~= "string" or value == nil then
      return false
    elseif math_type(time) ~= "integer"
      or deadline ~= false and math_type(deadline) ~= "integer" then
      return false
    elseif kind ~= map_store.VALUE and kind ~= map_store.SET
      and (kind ~= map_store.COUNTER or math_type(value) ~= "integer") then
      return false
    end
    last = number
  end
  return true
end

---@param removals any[]
---@param last integer
---@param to integer
---@return boolean
local function are_removals(removals, last, to)
  for at = 1, #removals, 3 do
    local event = removals[at]
    if math_type(event) ~= "integer" or event <= last or event > to then
      return false
    elseif type(removals[at + 1]) ~= "string" or math_type(removals[at + 2]) ~= "integer" then
      return false
    end
    last = event
  end
  return true
end

---@param runs any[]
---@return boolean
local function are_runs(runs)
  for _, length in ipairs(runs) do
    if math_type(length) ~= "integer" or length < 0 then
      return false
    end
  end
  return #runs % 2 == 0
end

--- Checks that a delta is well formed.
---@param delta any
---@return boolean? ok
---@return hearsay.errors.err? # malformed_request
function map_delta.check(delta)
  if not json.is_array(delta) or type(delta[1]) ~= "boolean" then
    return malformed("map", "the state of a map, an array that begins with a boolean", delta)
  end
  for i = 2, #delta do
    local list = json.is_array(delta[i]) and delta[i] or {}
    local name, from, to, cells, rest = table.unpack(list, 1, 5)
    local is_in_order = type(name) == "string" and (i == 2 or name > delta[i - 1][1])
    local is_range = math_type(from) == "integer" and math_type(to) == "integer"
      and from >= 0 and to >= from
    if not (is_in_order and is_range and json.is_array(cells) and json.is_array(rest)) then
      return malformed("map", "[name, from, to, cells, rest] for each replica, by name", delta[i])
    elseif not are_cells(cells, from, to) then
      return malformed("map", "cells of number, key, kind, text, time and deadline", cells)
    elseif delta[1] and not are_runs(rest) then
      return malformed("map", "pairs of lengths", rest)
    elseif not delta[1] and not are_removals(rest, from, to) then
      return malformed("map", "removals of event, name and number", rest)
    end
  end
  return true
end

---@param chunk any
---@return boolean
function map_delta.is_chunk(chunk)
  return json.is_array(chunk) and type(chunk[1]) == "string" and json.is_array(chunk[2])
    and are_cells(chunk[2], 0, math.maxinteger)
end

--- Whether the store has all the events that precede the delta, so that applying it leaves no gap.
---@param store hearsay.crdt.map.store.Store
---@param delta any[]
---@return boolean
function map_delta.fits(store, delta)
  for i = 2, #delta do
    local life = store.lives[delta[i][1]]
    if delta[i][2] > (life and life.count or 0) then
      return false
    end
  end
  return true
end

---@param store hearsay.crdt.map.store.Store
---@param life hearsay.crdt.map.store.Life
---@param cells any[]
---@param origin number
---@param now number
local function take_cells(store, life, cells, origin, now)
  for at = 1, #cells, CELL do
    local number, deadline = cells[at], cells[at + 5]
    local expires_at = deadline and origin + deadline / 1000
    if number > life.count and not life.cells[number] then
      if deadline == LONG_AGO then
        store:mark(life, number, origin + cells[at + 4] / 1000)
      elseif expires_at and expires_at <= now then
        store:mark(life, number, now + MIN_GRACE)
      else
        store:insert({ life = life, number = number, key = cells[at + 1], kind = cells[at + 2],
          text = cells[at + 3], time = cells[at + 4], expires_at = expires_at,
          grace = expires_at and expires_at - now + MIN_GRACE })
      end
    end
  end
end

---@param store hearsay.crdt.map.store.Store
---@param life hearsay.crdt.map.store.Life
---@param removals any[]
local function take_removals(store, life, removals)
  for at = 1, #removals, 3 do
    local event, name, number = removals[at], removals[at + 1], removals[at + 2]
    local owner = store.lives[name]
    if owner then
      store:clear(owner, number)
    end
    store:note_removal(life, event, name, number)
  end
end

-- Applies a full delta's list of surviving writes (`runs`) for one replica. It deletes our cells
-- and tombstones up to the event `to` that are not in the list, because the sender has seen those
-- writes and no longer has them.
---@param store hearsay.crdt.map.store.Store
---@param life hearsay.crdt.map.store.Life
---@param to integer
---@param runs integer[]
local function take_runs(store, life, to, runs)
  local at, first, last = 1, 1, 0
  for _, number in ipairs(numbers_in(life, 0, to)) do
    while number > last and runs[at] do
      first = last + runs[at] + 1
      last, at = first + runs[at + 1] - 1, at + 2
    end
    if number < first or number > last then
      store.is_repaired = store.is_repaired or type(life.cells[number]) == "table"
      store:clear(life, number)
    end
  end
  if to > life.count then
    store:drop_removals(life, to)
  end
end

---@param store hearsay.crdt.map.store.Store
---@param delta any[]
local function take_rests(store, delta)
  for i = 2, #delta do
    local life, to, rest = store:life(delta[i][1]), delta[i][3], delta[i][5]
    if delta[1] then
      take_runs(store, life, to, rest)
    else
      take_removals(store, life, rest)
    end
  end
end

---@param store hearsay.crdt.map.store.Store
---@param delta any[]
---@param origin number
---@param now number
---@param chunks hearsay.crdt.map.delta.Chunks
local function take_chunks(store, delta, origin, now, chunks)
  local counts = {}
  map_delta.advance(counts, delta)
  for chunk in each_chunk(chunks) do
    if counts[chunk[1]] then -- skip a replica that the sender retired after it built the chunk
      take_cells(store, store:life(chunk[1]), chunk[2], origin, now)
    end
  end
  -- Apply the removals again, since they may affect cells that came in the chunks.
  take_rests(store, delta)
end

--- Applies a delta that has passed `check` and `fits`. If this raises, for example for lack of
--- memory, call it again before any other use of the store.
---@param store hearsay.crdt.map.store.Store
---@param delta any[]
---@param origin number the time on this node's clock to which the delta's deadlines are relative
---@param now number
---@param chunks? hearsay.crdt.map.delta.Chunks
---@return boolean # whether the store has changed
function map_delta.apply(store, delta, origin, now, chunks)
  local size, is_changed = store.size, false
  map_store.grow_stack()
  take_rests(store, delta)
  if chunks then
    take_chunks(store, delta, origin, now, chunks)
  end
  for i = 2, #delta do
    take_cells(store, store:life(delta[i][1]), delta[i][4], origin, now)
  end
  for i = 2, #delta do
    local life, to = store:life(delta[i][1]), delta[i][3]
    if to > life.count then
      life.count, life.retired_at, is_changed = to, nil, true
    end
  end
  return is_changed or store.size ~= size
end

return map_delta
