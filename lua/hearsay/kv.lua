--- Maelstrom's key-value stores: lin-kv, seq-kv and lww-kv.
--
--     local kv = require "hearsay.kv"
--     local node = require "hearsay"
--
--     node.on("visit", function()
--       local n, err = kv.lin:update("visits", function(visits) return visits + 1 end, 0)
--       return n and { type = "visit_ok", visits = n }, err
--     end)
--
-- Keys and values are any JSON values; null is `json.null`. Functions that fail
-- return nil and an error of hearsay.errors; `err.definite` means that nothing was written. Each
-- request costs two messages between servers and waits for a round trip, so call these functions in
-- a handler or in node.spawn.
--
-- - `kv.lin` is linearizable: it behaves like one store that does one request at a time.
-- - `kv.seq` is sequentially consistent: all nodes see the same order of changes, but a node may
--   lag behind. A read, a failed request, or a write that changes nothing may see any of the last
--   32 states that is not older than the one this node saw last. A write that changes something
--   brings the node to the newest state. `barrier` is such a write.
-- - `kv.lww` has two replicas that never converge, and a random one answers each request. So a read
--   may miss a write, and a cas may succeed at both replicas. Use it only for values that never
--   change, and repeat a read until it finds the value.
--
-- **After a time-out nobody knows whether the request was done**, or will be done later. `update`
-- repeats reads, but not a cas that timed out, because the change could be made twice. `ensure`
-- makes a change exactly once, if your function can recognise it in the value, for example by an
-- id. It also survives a network that delivers a cas twice.
--
-- **A cas from 0 to 0 that creates the key** can succeed at two nodes: one creates the key, the
-- other finds 0 there. Use `create`, which succeeds at one.
-- @module hearsay.kv

local brief = require "hearsay.brief"
local codes = require "hearsay.codes"
local copies = require "hearsay.internal.copies"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local ids = require "hearsay.ids"
local json = require "hearsay.json"
local node = require "hearsay"
local retry = require "hearsay.retry"
local take_options = require "hearsay.take_options"

require("hearsay.internal.cluster").note_use_of_services()

local Store = { __name = "hearsay.kv" }
Store.__index = Store
Store.__hearsay_data = false

-- Nobody writes this value, so a cas from it fails if the key exists.
local NEVER_WRITTEN = "hearsay.kv: no key has this value"

-- After these errors a change is tried again: the next try may find another state.
local IS_RACE = { precondition_failed = true, temporarily_unavailable = true }

local function need(value, name, what)
  if value == nil then
    error(("kv.%s: expected a %s; for JSON's null use json.null"):format(name, what), 3)
  end
end

function Store:ask(body)
  local reply, err = node.rpc(self.service, body, self.timeout)
  if not reply then
    return nil, err
  elseif reply.type ~= body.type .. "_ok" or (body.type == "read" and reply.value == nil) then
    return nil, errors.new("crash", ("%s: expected %s_ok%s, got %s"):format(self.service, body.type,
      body.type == "read" and " with a value" or "", brief(reply)))
  end
  return reply
end

--- Reads a key.
-- @param key
-- @param[opt] default returned if the key does not exist; without it, that is an error
-- @return[1] the value, or the default
-- @treturn[2] nil
-- @treturn[2] err key_does_not_exist, timeout, ..
function Store:read(key, default)
  need(key, "read", "key")
  local reply, err = self:ask { type = "read", key = key }
  if reply then
    return reply.value
  elseif err.name == "key_does_not_exist" and default ~= nil then
    return default
  end
  return nil, err
end

--- Writes a key, whether it exists or not.
-- @param key
-- @param value
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] err after a time-out the value may be written, now or later
function Store:write(key, value)
  need(key, "write", "key")
  need(value, "write", "value")
  local reply, err = self:ask { type = "write", key = key, value = value }
  return reply and true, err
end

--- Compares and sets: writes a key if it has a certain value.
-- @param key
-- @param from the value that it must have; 1, 1.0 and "1" differ
-- @param to the value to write
-- @tparam[opt=false] boolean create whether to write the key also if it does not exist. If `to` may
--   equal `from`, two nodes can both succeed; see `create`
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] err precondition_failed, key_does_not_exist, ..; after a time-out it may be
--   done, now or later
function Store:cas(key, from, to, create)
  expect.that("kv.cas", not create or create == true, "true or false for create", create)
  need(key, "cas", "key")
  need(from, "cas", "value to compare with")
  need(to, "cas", "value to set")
  local reply, err = self:ask { type = "cas", key = key, from = from, to = to,
    create_if_not_exists = create == true }
  return reply and true, err
end

--- Creates a key. If several nodes try, one succeeds (with kv.lww one at each replica).
-- @param key
-- @param value
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] err key_already_exists, ..; after a time-out it may be created, now or later
function Store:create(key, value)
  need(key, "create", "key")
  need(value, "create", "value")
  local ok, err = self:cas(key, NEVER_WRITTEN, value, true)
  if err and err.name == "precondition_failed" then
    err = errors.new("key_already_exists", ("there is a key %s already"):format(json.encode(key)))
  end
  return ok, err
end

--- Makes sure that later reads of this node are not older than this call. With kv.seq this writes a
-- new value to a key of this node's own. kv.lin needs nothing, and kv.lww has no barrier.
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] err timeout, ..; not_supported with kv.lww
function Store:barrier()
  if self.reads == "old" then
    return self:write("barrier of " .. node.id, ids.counter())
  elseif self.reads == "any" then
    return nil, errors.new("not_supported", self.service
      .. " has no barrier: one of its replicas may always be behind")
  end
  return true
end

--- Calls `barrier` and then `read`. With kv.lww the error is not_supported.
-- @param key
-- @param[opt] default
-- @return like read
function Store:read_newest(key, default)
  need(key, "read_newest", "key")
  key = copies.of(key) -- the caller's table may change while this call waits
  local ok, err = self:barrier()
  if not ok then
    return nil, err
  end
  return self:read(key, default)
end

-- The function of update may change its argument, so the original is copied.
local function frozen(value)
  return type(value) == "table" and json.raw(json.encode(value)) or value
end

-- Reads, calls the function, and writes if nobody else did meanwhile. Returns the value; or nil, an
-- error, and whether it comes from the cas. If the read failed, nothing was written: the error is
-- definite.
function Store:try(key, fn, default, attempt)
  local read = attempt > 1 and self.reads == "old" and self.read_newest or self.read
  local old, err = read(self, key)
  local is_new = default ~= nil and err and err.name == "key_does_not_exist"
  if is_new then
    old = copies.of(default)
  elseif err then
    return nil, err.definite and err or errors.new("temporarily_unavailable",
      ("%s: key %s could not be read: %s"):format(self.service, json.encode(key), tostring(err)))
  end
  local from = frozen(old)
  local names = package.loaded["hearsay.crdt.names"]
  local draft, new, problem
  if names then -- the value may be the state of a CRDT
    draft, new, problem = names.draft(fn, old)
  else
    new, problem = fn(old)
  end
  if new == nil and problem == nil then
    return old
  elseif new == nil then
    return nil, problem
  end
  local ok
  ok, err = self:cas(key, from, new, is_new)
  if ok then
    return new
  elseif err.name == "key_does_not_exist" then -- but it was read: the other replica of kv.lww
    err = errors.new("precondition_failed", err.text)
  end
  if draft and err.definite then
    names.discard(draft)
  end
  return nil, err, true
end

-- Tries until the change is made or the deadline comes. `in_doubt` is the error of a cas that timed
-- out: nobody knows whether it was done. With `ensure` a cas that was refused is in doubt as well,
-- until the function has seen that the change is missing: the network may have delivered it twice.
function Store:change(key, fn, default, is_repeatable)
  key, default = copies.of(key), copies.of(default) -- they may change while this call waits
  local in_doubt, refused, has_lost_race
  local function see(old)
    local new, problem = fn(old)
    refused = new == nil and refused
    return new, problem
  end
  local value, err = retry.call(function(attempt)
    local value, err, is_refused = self:try(key, see, default, attempt)
    has_lost_race = is_refused and err.name == "precondition_failed"
    if value == nil and not err.definite then
      in_doubt = err
    elseif is_refused and is_repeatable and err.name ~= "abort" then
      -- `abort` leaves no doubt, since it comes from a service that refuses all writes.
      refused = err
    end
    return value, err
  end, {
    now = node.now, sleep = node.sleep, deadline = self.deadline,
    backoff = { first = self.pause, cap = math.max(self.pause, self.cap), jitter = 1,
      random = node.random },
    retryable = function(err) return IS_RACE[err.name] or is_repeatable and not err.definite end,
  })
  if value ~= nil then
    return value
  elseif has_lost_race and not refused then
    err = errors.new("precondition_failed",
      ("%s: key %s %s"):format(self.service, json.encode(key), codes.CONTENDED))
  end
  return nil, in_doubt or refused and errors.new("timeout", ("%s: nothing was read of key %s "
    .. "after its last cas: %s"):format(self.service, json.encode(key), tostring(refused))) or err
end

local function check_change(key, fn, name)
  if key == nil or type(fn) ~= "function" then
    error(("kv.%s: expected a key and a function"):format(name), 3)
  end
end

--- Changes a key: reads it, calls a function with the value, and writes the result with a cas. If
-- another node was faster, it tries again after a growing random pause, until the store's
-- `deadline`. With kv.seq each try after the first begins with a barrier.
--
-- It does not repeat a cas that timed out. That error is not definite, and calling `update` again
-- may make the change twice; see `ensure`.
-- @param key
-- @tparam function fn called in each try with a copy of the value, which it may change. Returns the
--   new value; or nil to change nothing; or nil and an error, which is treated like a failed
--   request. So `precondition_failed` is tried again; refuse with an error of your own. It may wait
-- @param[opt] default passed to `fn` if the key does not exist, which is then created; without it,
--   that is an error
-- @return[1] the new value, or the old one if `fn` returned nil
-- @treturn[2] nil
-- @treturn[2] err after the deadline the last error, such as precondition_failed
function Store:update(key, fn, default)
  check_change(key, fn, "update")
  return self:change(key, fn, default, false)
end

--- Makes a change exactly once: like update, but after a time-out it reads the key again and
-- continues. The function must return nil if the value already has its change.
--
--     local id = ids.counter()
--     kv.lin:ensure("log", function(log)
--       for _, entry in ipairs(log) do
--         if entry.id == id then return nil end -- it is there
--       end
--       log[#log + 1] = { id = id, text = text }
--       return log
--     end, json.array())
--
-- The key must never get an earlier value again. Then a cas that the store does late, after its
-- time-out, finds another value and fails.
-- @param key
-- @tparam function fn like that of update
-- @param[opt] default like that of update
-- @return like update; the error is not definite if nobody knows whether the last cas was done
function Store:ensure(key, fn, default)
  check_change(key, fn, "ensure")
  return self:change(key, fn, default, true)
end

local DEFAULTS = { timeout = 1, deadline = 5, pause = 0.02, cap = 1 }
local OPTIONS = {}
for name in pairs(DEFAULTS) do
  OPTIONS[name] = { "number", from = 0 }
end

--- Returns the same store with other parameters.
--
--     local store = kv.lin:with { timeout = 0.3 }
--
-- @tparam table options
-- @tparam[opt=1] number options.timeout seconds until a request counts as lost; should exceed a
--   round trip
-- @tparam[opt=5] number options.deadline seconds until update and ensure give up
-- @tparam[opt=0.02] number options.pause longest pause after the first failed try, in seconds. The
--   limit doubles with each try; the pause is a random part of it
-- @tparam[opt=1] number options.cap longest pause after any try, in seconds
-- @treturn store
-- @raise on invalid options
function Store:with(options)
  local parameters = take_options("kv.with", OPTIONS, options)
  for name in pairs(OPTIONS) do
    parameters[name] = parameters[name] or self[name]
  end
  parameters.service, parameters.reads = self.service, self.reads
  return setmetatable(parameters, Store)
end

local function store(service, reads)
  return Store.with({ service = service, reads = reads }, DEFAULTS)
end

--- The stores.
-- @tfield store lin linearizable
-- @tfield store seq sequentially consistent
-- @tfield store lww the last write wins
return {
  lin = store("lin-kv", "newest"),
  seq = store("seq-kv", "old"),
  lww = store("lww-kv", "any"),
}
