--- A binary heap of a map's expiring cells, ordered by deadline. Deletion is lazy: a deleted cell
--- stays until it reaches the top, over half of the heap is deleted, or memory runs short.

---@class hearsay.crdt.map.deadlines.Deadlines
---@field heap hearsay.crdt.map.store.Cell[]
---@field live integer the number of cells in the heap that are still in the store
local Deadlines = {}
Deadlines.__index = Deadlines

local deadlines = {}

---@return hearsay.crdt.map.deadlines.Deadlines
function deadlines.new()
  return setmetatable({ heap = {}, live = 0 }, Deadlines)
end

---@param cell hearsay.crdt.map.store.Cell
---@return boolean
local function is_live(cell)
  return cell.life.cells[cell.number] == cell
end

---@param heap hearsay.crdt.map.store.Cell[]
---@param cell hearsay.crdt.map.store.Cell
---@param at integer the first free index of the heap
local function push(heap, cell, at)
  while at > 1 and heap[at // 2].expires_at > cell.expires_at do
    heap[at] = heap[at // 2]
    at = at // 2
  end
  heap[at] = cell
end

---@param heap hearsay.crdt.map.store.Cell[]
local function pop(heap)
  local cell, at = table.remove(heap), 1
  while heap[2 * at] do
    local child = 2 * at
    if heap[child + 1] and heap[child + 1].expires_at < heap[child].expires_at then
      child = child + 1
    end
    if heap[child].expires_at >= cell.expires_at then
      break
    end
    heap[at] = heap[child]
    at = child
  end
  if heap[1] then
    heap[at] = cell
  end
end

---@param cell hearsay.crdt.map.store.Cell
function Deadlines:add(cell)
  push(self.heap, cell, #self.heap + 1)
  self.live = self.live + 1
end

--- Removes the deleted cells from the heap. It works in place, and allocates no memory.
function Deadlines:purge()
  local heap, count = self.heap, 0
  for at = 1, #heap do
    local cell = heap[at]
    local is_kept = is_live(cell)
    heap[at] = nil
    if is_kept then
      count = count + 1
      push(heap, cell, count)
    end
  end
end

--- Call this after the store has deleted a cell that is in the heap.
function Deadlines:note_deletion()
  self.live = self.live - 1
  if #self.heap > 2 * self.live then
    self:purge()
    self.heap = table.move(self.heap, 1, #self.heap, 1, {})
  end
end

--- Returns the longest time for which any cell in the heap will keep a tombstone after it expires
--- (its `grace`), rounded up to whole seconds.
---@return integer
function Deadlines:max_grace()
  local grace = 0
  for _, cell in ipairs(self.heap) do
    grace = math.max(grace, math.ceil(cell.grace or 0))
  end
  return grace
end

--- Returns the live cell with the earliest deadline, if that deadline has passed.
---@param now number
---@return hearsay.crdt.map.store.Cell?
function Deadlines:first_due(now)
  local heap = self.heap
  while heap[1] and heap[1].expires_at <= now do
    if is_live(heap[1]) then
      return heap[1]
    end
    pop(heap)
  end
end

return deadlines
