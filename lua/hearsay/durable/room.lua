--- Keeps the store within a disk that is short of room. core/node/disk/reserve.h has the rules.
---
--- A dict, a map, an or_set and registers drop their waste by writing all their keys again. They do
--- that in the background if the disk has room for the copy, and for a copy of the file afterwards.
--- Otherwise the store *squeezes*: it holds its writes in memory, lets those objects compact
--- themselves at once, and writes only what is then live into a new file. That blocks the node, but
--- it needs room for just one copy, whatever a crash or a burst has left in the old file.

local file = require "hearsay.durable.file"
local gate = require "hearsay.gate"
local registry = require "hearsay.durable.registry"

local SMALL_BYTES = 4 << 10 -- an object of this size says little about the error of its estimate

local room = {}

local is_holding = false

local hold = setmetatable({}, { __close = function()
  if is_holding then
    is_holding = false
    gate.release_writes()
  end
end })

---@param shelf hearsay.durable.shelf.Shelf
---@return integer
local function stored_bytes(shelf)
  return gate.key_bytes(shelf.key) + gate.key_bytes(file.chunks_key(shelf.name))
end

---@param shelf hearsay.durable.shelf.Shelf
---@return number
local function waste_bytes(shelf)
  return math.max(stored_bytes(shelf) - shelf:live_bytes(), 0)
end

---@param shelf hearsay.durable.shelf.Shelf
---@return boolean
local function compacts_itself(shelf)
  return shelf.is_loaded == true and shelf.form.compact_now ~= nil
end

--- Tells the gate how much of the file is waste. Call it after each change of the file.
function room.note_sizes()
  local total ---@type number?
  for _, shelf in ipairs(registry.all) do
    if compacts_itself(shelf) then
      total = (total or 0) + waste_bytes(shelf)
    end
  end
  if total then
    gate.note_waste(total)
  end
end

-- Makes an object's later estimates agree with its true size.
---@param shelf hearsay.durable.shelf.Shelf
---@param live_bytes integer
local function correct(shelf, live_bytes)
  shelf.correction = (live_bytes + SMALL_BYTES) / (shelf.form:estimate() + SMALL_BYTES)
end

-- A copy that does not fit would fill the old file, so the objects are measured first.
---@param write fun()
local function squeeze(write)
  local wasteful = {}
  for _, shelf in ipairs(registry.all) do
    if compacts_itself(shelf) and waste_bytes(shelf) > 0 then
      table.insert(wasteful, shelf)
      if shelf.form.measure then
        correct(shelf, shelf.form:measure())
      end
    end
  end
  room.note_sizes()
  if not gate.must_squeeze() then
    return
  end
  for _, shelf in ipairs(wasteful) do
    shelf.form:compact_now(write)
    correct(shelf, stored_bytes(shelf))
  end
  room.note_sizes()
  gate.rewrite()
end

--- Call this before the next commit's data goes into the file. If the disk is short of room, that
--- data then stays in memory until the commit ends.
---@param bytes integer
function room.expect(bytes)
  if not is_holding and gate.is_tight(bytes) then
    gate.hold_writes()
    is_holding = true
  end
end

--- Writes the pieces that wait on the shelves. If the disk is short of room, it squeezes the store,
--- so that those pieces never take room in the old file.
---@param write fun() writes the pieces as one commit
---@param bytes integer their length
function room.write(write, bytes)
  local _ <close> = hold
  room.expect(bytes)
  write()
  room.note_sizes()
  if is_holding and gate.must_squeeze() then
    squeeze(write)
  end
end

return room
