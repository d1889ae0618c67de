---@meta hearsay.tasks
-- Written by `make docs`.

---Lets the tasks of one node take turns. A *task* is a running handler, timer or `node.spawn`.
---
---While one task waits, others run. A lock keeps them out of code that waits halfway:
---
---    local lock = tasks.lock()
---
---    local function add(delta)
---      local sum = assert(kv.lin:read(node.id, 0))  -- waits, but no other `add` begins
---      assert(kv.lin:write(node.id, sum + delta))
---    end
---
---    node.on("add", function(msg)
---      lock:run(add, msg.body.delta)
---      return { type = "add_ok" }
---    end)
---@class hearsay.tasks
local tasks = {}

---Makes a lock for the tasks of this node.
---@return hearsay.tasks.Lock
function tasks.lock() end

---@class hearsay.tasks.Lock
local a_lock = {}

---Waits until the lock is free, and holds it while a function runs. Tasks get it in the order of
---their calls. An error or a limit of the node releases it too. The function must not take the
---same lock again, or it waits for ever.
---@param fn function may wait
---@param ... any its arguments
---@return any # ... its results
function a_lock:run(fn, ...) end

---As `run`, but in a new task. It does nothing if the lock is held, so it suits a background loop
---that must run only once at a time.
---@param fn function
---@param ... any its arguments
function a_lock:spawn(fn, ...) end

---Whether a task holds the lock, or is about to.
---@return boolean
function a_lock:is_held() end

return tasks
