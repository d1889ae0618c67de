---@meta hearsay.kv
-- Written by `make docs`.

---Maelstrom's key-value stores: lin-kv, seq-kv and lww-kv.
---
---    local kv = require "hearsay.kv"
---    local node = require "hearsay"
---
---    node.on("visit", function()
---      local n, err = kv.lin:update("visits", function(visits) return visits + 1 end, 0)
---      return n and { type = "visit_ok", visits = n }, err
---    end)
---
---Keys and values are any JSON values; null is `json.null`. Functions that fail
---return nil and an error of hearsay.errors; `err.definite` means that nothing was written. Each
---request costs two messages between servers and waits for a round trip, so call these functions in
---a handler or in node.spawn.
---
---- `kv.lin` is linearizable: it behaves like one store that does one request at a time.
---- `kv.seq` is sequentially consistent: all nodes see the same order of changes, but a node may
---  lag behind. A read, a failed request, or a write that changes nothing may see any of the last
---  32 states that is not older than the one this node saw last. A write that changes something
---  brings the node to the newest state. `barrier` is such a write.
---- `kv.lww` has two replicas that never converge, and a random one answers each request. So a read
---  may miss a write, and a cas may succeed at both replicas. Use it only for values that never
---  change, and repeat a read until it finds the value.
---
---**After a time-out nobody knows whether the request was done**, or will be done later. `update`
---repeats reads, but not a cas that timed out, because the change could be made twice. `ensure`
---makes a change exactly once, if your function can recognise it in the value, for example by an
---id. It also survives a network that delivers a cas twice.
---
---**A cas from 0 to 0 that creates the key** can succeed at two nodes: one creates the key, the
---other finds 0 there. Use `create`, which succeeds at one.
---@class hearsay.kv
---@field lin hearsay.kv.Store linearizable
---@field seq hearsay.kv.Store sequentially consistent
---@field lww hearsay.kv.Store the last write wins
local kv = {}

---@class hearsay.kv.Store
local a_store = {}

---Reads a key.
---@param key any
---@param default? any returned if the key does not exist; without it, that is an error
---@return any|nil # the value, or the default
---@return hearsay.errors.err|nil # key_does_not_exist, timeout, ..
function a_store:read(key, default) end

---Writes a key, whether it exists or not.
---@param key any
---@param value any
---@return boolean|nil # true
---@return hearsay.errors.err|nil # after a time-out the value may be written, now or later
function a_store:write(key, value) end

---Compares and sets: writes a key if it has a certain value.
---@param key any
---@param from any the value that it must have; 1, 1.0 and "1" differ
---@param to any the value to write
---@param create? boolean (default false) whether to write the key also if it does not exist. If `to` may equal `from`, two nodes can both succeed; see `create`
---@return boolean|nil # true
---@return hearsay.errors.err|nil # precondition_failed, key_does_not_exist, ..; after a time-out it may be done, now or later
function a_store:cas(key, from, to, create) end

---Creates a key. If several nodes try, one succeeds (with kv.lww one at each replica).
---@param key any
---@param value any
---@return boolean|nil # true
---@return hearsay.errors.err|nil # key_already_exists, ..; after a time-out it may be created, now or later
function a_store:create(key, value) end

---Makes sure that later reads of this node are not older than this call. With kv.seq this writes a
---new value to a key of this node's own. kv.lin needs nothing, and kv.lww has no barrier.
---@return boolean|nil # true
---@return hearsay.errors.err|nil # timeout, ..; not_supported with kv.lww
function a_store:barrier() end

---Calls `barrier` and then `read`. With kv.lww the error is not_supported.
---@param key any
---@param default? any
---@return any # like read
function a_store:read_newest(key, default) end

---Changes a key: reads it, calls a function with the value, and writes the result with a cas. If
---another node was faster, it tries again after a growing random pause, until the store's
---`deadline`. With kv.seq each try after the first begins with a barrier.
---
---It does not repeat a cas that timed out. That error is not definite, and calling `update` again
---may make the change twice; see `ensure`.
---@param key any
---@param fn function called in each try with a copy of the value, which it may change. Returns the new value; or nil to change nothing; or nil and an error, which is treated like a failed request. So `precondition_failed` is tried again; refuse with an error of your own. It may wait
---@param default? any passed to `fn` if the key does not exist, which is then created; without it, that is an error
---@return any|nil # the new value, or the old one if `fn` returned nil
---@return hearsay.errors.err|nil # after the deadline the last error, such as precondition_failed
function a_store:update(key, fn, default) end

---Makes a change exactly once: like update, but after a time-out it reads the key again and
---continues. The function must return nil if the value already has its change.
---
---    local id = ids.counter()
---    kv.lin:ensure("log", function(log)
---      for _, entry in ipairs(log) do
---        if entry.id == id then return nil end -- it is there
---      end
---      log[#log + 1] = { id = id, text = text }
---      return log
---    end, json.array())
---
---The key must never get an earlier value again. Then a cas that the store does late, after its
---time-out, finds another value and fails.
---@param key any
---@param fn function like that of update
---@param default? any like that of update
---@return any # like update; the error is not definite if nobody knows whether the last cas was done
function a_store:ensure(key, fn, default) end

---@class hearsay.kv.Store.with.options
---@field timeout? number (default 1) seconds until a request counts as lost; should exceed a round trip
---@field deadline? number (default 5) seconds until update and ensure give up
---@field pause? number (default 0.02) longest pause after the first failed try, in seconds. The limit doubles with each try; the pause is a random part of it
---@field cap? number (default 1) longest pause after any try, in seconds

---Returns the same store with other parameters.
---
---    local store = kv.lin:with { timeout = 0.3 }
---
---Raises on invalid options
---@param options hearsay.kv.Store.with.options
---@return hearsay.kv.Store
function a_store:with(options) end

return kv
