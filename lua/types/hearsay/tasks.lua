---@meta hearsay.tasks
-- Written by `make docs`.

---Locks and group commit for the tasks of a node. A *task* is a running handler, timer or
---`node.spawn`.
---
---While one task waits, other tasks run. A lock keeps them out of code that waits halfway through:
---
---    local kv = require "hearsay.kv"
---    local node = require "hearsay"
---    local tasks = require "hearsay.tasks"
---
---    local lock = tasks.lock()
---
---    local function add(delta)
---      local sum = assert(kv.lin:read(node.id, 0))  -- waits, but no other `add` begins
---      assert(kv.lin:write(node.id, sum + delta))
---    end
---
---    node.on("deposit", { delta = "integer" }, function(msg)
---      lock:run(add, msg.body.delta)
---      return { type = "deposit_ok" }
---    end)
---
---With *group commit*, tasks share one slow step, such as a write to a store:
---
---    local tickets = tasks.group_commit {
---      window = 0.01,
---      flush = function(buyers)  -- one update for all buyers of a window
---        local sold, err = kv.lin:update("sold", function(n) return n + #buyers end, 0)
---        if not sold then return nil, err end
---        local numbers = {}
---        for i = 1, #buyers do numbers[i] = sold - #buyers + i end
---        return numbers
---      end,
---    }
---
---    node.on("buy", { buyer = "string" }, function(msg)
---      local number, err = tickets:add(msg.body.buyer)
---      return number and { type = "buy_ok", number = number }, err
---    end)
---@class hearsay.tasks
local tasks = {}

---Makes a lock for the tasks of this node.
---@return hearsay.tasks.Lock
function tasks.lock() end

---Creates a group commit, which collects items in batches and flushes one batch at a time, in
---order. A batch accepts items until its flush begins. The options are:
---
---- `flush(items)` may wait. It returns a list with a result for each item, or nil and an error.
---  If the list is too short, the callers without a result get nil, and the node warns once.
---- `window` is the minimum time in seconds from a batch's first item to its flush; default 0.
---- `max_bytes` limits the size of a batch as JSON; a larger item is flushed alone. It may be a
---  function, such as `flow.limit`. By default there is no limit, and the items need not be JSON.
---@param options { flush: function, window: number?, max_bytes: number|function? }
---@return hearsay.tasks.Group
function tasks.group_commit(options) end

---@class hearsay.tasks.Lock
local a_lock = {}

---Waits until the lock is free, and holds it while a function runs. Tasks get the lock in the
---order of their calls. The lock is also released if an error or a resource limit aborts the
---function. Raises an error if this task already holds the lock.
---@param fn function the function to run, which may wait
---@param ... any the arguments of `fn`
---@return any # ... the results of `fn`
function a_lock:run(fn, ...) end

---Like `run`, but in a new task. It does nothing if the lock is held, so it suits a background
---loop of which only one instance may run.
---@param fn function
---@param ... any the arguments of `fn`
function a_lock:spawn(fn, ...) end

---Whether a task holds the lock, or Lock:spawn has reserved it for a task that has yet to start.
---@return boolean
function a_lock:is_held() end

---@class hearsay.tasks.Group
local a_group = {}

---Adds an item to the next batch, and waits until that batch is flushed. If `flush` raises an
---error, the call that ran `flush` raises it too, and the other calls of the batch return error 13
---(crash). While 64 full batches are waiting, this returns error 11 (temporarily-unavailable).
---`flush` must not call this method.
---@param item any any value except nil
---@return any # the item's result, or nil
---@return any # the error
function a_group:add(item) end

return tasks
