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

---Makes a group commit. It collects items in batches, and flushes one batch at a time, in order.
---A batch takes items until its flush begins. The options are:
---
---- `flush(items)` may wait. It returns a list with a result for each item, or nil and an error.
---  If the list is too short, the other callers get nil, and the node warns once.
---- `window` is the min seconds from a batch's first item to its flush; default 0.
---- `max_bytes` bounds a batch as JSON; a larger item is flushed alone. It may be a function, such
---  as `flow.limit`. By default there is no bound, and the items need not be JSON.
---@param options { flush: function, window: number?, max_bytes: number|function? }
---@return hearsay.tasks.Group
function tasks.group_commit(options) end

---@class hearsay.tasks.Lock
local a_lock = {}

---Waits until the lock is free, and holds it while a function runs. Tasks get it in the order of
---their calls. An error or a limit of the node releases it too. It raises if this task holds the
---lock already.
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

---@class hearsay.tasks.Group
local a_group = {}

---Adds an item to the next batch, and waits for its flush. If `flush` raises, the call that ran it
---raises too, and the others of its batch return error 13. While 64 full batches wait, it refuses
---the item with error 11. `flush` must not call it.
---@param item any not nil
---@return any # the item's result, or nil
---@return any # the error
function a_group:add(item) end

return tasks
