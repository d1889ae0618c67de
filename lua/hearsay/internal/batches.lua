-- The batches of tasks.group_commit. Each task queues for one lock, and the first task of a batch
-- that gets it flushes for all. So no batch depends on a single task, which a limit might end.

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local node = require "hearsay"

local MAX_WAITING = 64 -- batches

---@class hearsay.internal.batches.Batch
---@field number integer
---@field items any[]
---@field bytes integer of the items as a JSON array
---@field due number the end of its window
---@field results? any[]
---@field err? any

---@class hearsay.internal.batches.Batches
---@field options table
---@field lock hearsay.tasks.Lock
---@field open? hearsay.internal.batches.Batch takes the next item
---@field made integer the number of the newest batch
---@field taken integer the number of the last batch whose flush has begun
local Batches = {}
Batches.__index = Batches

local batches = {}

---@param options table
---@param lock hearsay.tasks.Lock
---@return hearsay.internal.batches.Batches
function batches.new(options, lock)
  return setmetatable({ options = options, lock = lock, made = 0, taken = 0 }, Batches)
end

---@param batch hearsay.internal.batches.Batch
function Batches:flush_once(batch)
  if batch.number <= self.taken then
    return
  end
  node.sleep(math.max(0, batch.due - node.now()))
  if self.open == batch then
    self.open = nil
  end
  self.taken = batch.number
  local results, err = self.options.flush(batch.items)
  if type(results) ~= "table" and (results or err == nil) then
    error("tasks.group_commit: expected flush to return a list of results, or nil and an error, "
      .. "got " .. type(results), 0)
  end
  batch.results, batch.err = results, err
end

---@param item any
---@return any result
---@return any err
function Batches:add(item)
  local batch, max = self.open, self.options.max_bytes
  if type(max) == "function" then
    max = max()
  end
  local bytes = max and #json.encode(item) + #"," or 0
  if not batch or max and batch.bytes + bytes > max then
    if self.made - self.taken >= MAX_WAITING and self.lock:is_held() then
      return nil, errors.new("temporarily_unavailable", "too many batches are waiting")
    end
    batch = { number = self.made + 1, items = json.array(), bytes = #"[",
      due = node.now() + self.options.window }
    self.made = batch.number
    self.open = batch
  end
  local place = #batch.items + 1
  batch.items[place], batch.bytes = item, batch.bytes + bytes
  self.lock:run(self.flush_once, self, batch)
  if not batch.results then
    return nil, batch.err or errors.new("crash", "the flush of this batch has raised an error")
  end
  return batch.results[place]
end

return batches
