--- Lets the tasks of one node take turns. A *task* is a running handler, timer or `node.spawn`.
--
-- While one task waits, others run. A lock keeps them out of code that waits halfway:
--
--     local lock = tasks.lock()
--
--     local function add(delta)
--       local sum = assert(kv.lin:read(node.id, 0))  -- waits, but no other `add` begins
--       assert(kv.lin:write(node.id, sum + delta))
--     end
--
--     node.on("add", function(msg)
--       lock:run(add, msg.body.delta)
--       return { type = "add_ok" }
--     end)
-- @module hearsay.tasks

local node = require "hearsay"

local tasks = {}

---@class hearsay.tasks.Lock
---@field is_taken boolean
---@field released? table a condition, from the first time that a task has to wait
local Lock = { __name = "hearsay.lock" }
Lock.__index = Lock

--- Makes a lock for the tasks of this node.
---@return hearsay.tasks.Lock
function tasks.lock()
  return setmetatable({ is_taken = false }, Lock)
end

-- Releasing twice does no harm, unless the task waits in between.
---@param self hearsay.tasks.Lock
---@param ... any
---@return any ... the same values
local function release(self, ...)
  self.is_taken = false
  if self.released then
    self.released:notify()
  end
  return ...
end

Lock.__close = release

--- Waits until the lock is free, and holds it while a function runs. An error or a limit of the
--- node releases it too. The function must not take the same lock again, or it waits for ever.
---@param fn function may wait
---@param ... any its arguments
---@return any ... its results
function Lock:run(fn, ...)
  if getmetatable(self) ~= Lock then
    error("lock:run: call it with a colon, as in lock:run(fn)", 2)
  elseif type(fn) ~= "function" then
    error("lock:run: expected a function, got " .. type(fn), 2)
  end
  while self.is_taken do
    self.released = self.released or node.condition()
    self.released:wait()
  end
  local _ <close> = self
  self.is_taken = true
  return release(self, fn(...)) -- if a limit ends this release, `__close` repeats it
end

--- Whether a task holds the lock now.
---@return boolean
function Lock:is_held()
  return self.is_taken
end

return tasks
