--- Retries: pauses that grow up to a cap, a loop with a deadline, and a circuit breaker.
--
--     local node = require "hearsay"
--     local retry = require "hearsay.retry"
--
--     node.on("stamp", function()
--       local pauses = retry.backoff { first = 0.1, cap = 1, random = node.random }
--       while true do
--         local reply = node.rpc("lin-tso", { type = "ts" }, 0.5)
--         if reply then return { type = "stamp_ok", ts = reply.ts } end
--         node.sleep(pauses:next())
--       end
--     end)
--
-- The cap keeps the pauses short in a long partition, so that nodes talk again soon after it has
-- healed. Pauses have jitter only if you pass `random`.
--
-- The caller supplies the clock, the sleep and the random numbers, so all of this also runs in a
-- plain test.
-- @module hearsay.retry

local take_options = require "hearsay.take_options"

local OPTIONS = {
  first = { "number", default = 0.1, from = 0 },
  factor = { "number", default = 2, from = 1 },
  cap = { "number", from = 0 },
  jitter = { "number", from = 0 },
  random = { "function" },
}

local CALL_OPTIONS = {
  attempts = { "number", from = 1 },
  deadline = { "number", from = 0 },
  backoff = { "table", default = {} },
  sleep = { "function" },
  now = { "function" },
  retryable = { "function" },
}

local BREAKER_OPTIONS = {
  failures = { "number", default = 5, from = 1 },
  cooldown = { "number", default = 1, from = 0 },
  now = { "function", needed = true },
}

local Backoff = { __name = "hearsay.backoff" }
Backoff.__index = Backoff
Backoff.__hearsay_data = false

--- The next pause. The n-th is min(cap, first * factor^(n-1)), less a random part, so that nodes
-- that failed together do not retry together.
-- @treturn number seconds
function Backoff:next()
  local pause, random = self.pause, self.random
  self.pause = math.min(self.cap, pause * self.factor)
  return random and pause * (1 - self.jitter * random()) or pause
end

--- Starts again from the first pause. Call it after a success.
function Backoff:reset()
  self.pause = math.min(self.first, self.cap)
end

local retry = {}

--- A sequence of growing pauses.
-- @tparam[opt] table options
-- @tparam[opt=0.1] number options.first first pause in seconds
-- @tparam[opt=2] number options.factor by which each pause is longer than the one before
-- @tparam[opt] number options.cap longest pause in seconds; default 1, or `first` if that is longer
-- @tparam[opt=0.2] number options.jitter part of a pause that is random, from 0 to 1.
--   Without `random` there is none
-- @tparam[opt] fun():number options.random returns a number from 0 to 1, such as node.random
-- @treturn backoff with `:next()` and `:reset()`
-- @raise on invalid options
function retry.backoff(options)
  local self = setmetatable(take_options("retry.backoff", OPTIONS, options or {}), Backoff)
  if self.jitter and self.jitter > 0 and not self.random then
    error("retry.backoff: jitter needs the option random, such as node.random", 2)
  end
  self.cap = self.cap or math.max(1, self.first)
  self.jitter = math.min(self.jitter or 0.2, 1)
  self:reset()
  return self
end

--- Calls a function until it succeeds. It stops after `attempts` calls, at an error that is not
-- retryable, and when the next pause would not end before the deadline.
--
-- After a timeout, a request may have had its effect, and only the caller knows whether a second
-- one does harm. So `retryable` has no default. For an add, which must not count twice, return
-- `err.definite`. For a read, or another idempotent request, return true.
-- @tparam function fn gets the number of the attempt, from 1; returns anything but nil on success,
--   or nil and an error
-- @tparam table options needs `sleep` and `retryable`, unless `attempts` is 1
-- @tparam[opt] integer options.attempts max calls; default 5, or no limit if there is a deadline
-- @tparam[opt] number options.deadline seconds from now; needs `now`
-- @tparam[opt] backoff|table options.backoff from retry.backoff, which is reset first; or its
--   options
-- @tparam[opt] fun(seconds:number) options.sleep such as node.sleep
-- @tparam[opt] fun():number options.now a clock in seconds, such as node.now
-- @tparam[opt] fun(err:any):boolean options.retryable whether to try again after an error
-- @return the results of `fn`; or nil, the last error and the number of calls
-- @raise on invalid options
function retry.call(fn, options)
  options = take_options("retry.call", CALL_OPTIONS, options or {})
  local attempts = options.attempts or options.deadline and math.huge or 5
  if type(fn) ~= "function" then
    error("retry.call: expected a function, got " .. type(fn), 2)
  elseif options.deadline and not options.now then
    error("retry.call: now must be a function, got nil", 2)
  elseif attempts > 1 and not options.sleep then
    error("retry.call: sleep must be a function, got nil", 2)
  elseif attempts > 1 and not options.retryable then
    error("retry.call: retryable must be a function, since a call that timed out may have had its "
      .. "effect. Let it return err.definite, or true if a repeat does no harm", 2)
  end
  local pauses = options.backoff
  if getmetatable(pauses) ~= Backoff then
    pauses = retry.backoff(pauses)
  end
  pauses:reset()
  local stop = options.deadline and options.now() + options.deadline
  local attempt = 0
  while true do
    attempt = attempt + 1
    local results = table.pack(fn(attempt))
    if results[1] ~= nil then
      return table.unpack(results, 1, results.n)
    end
    local err = results[2]
    local may_retry = attempt < attempts and options.retryable(err)
    local pause = may_retry and pauses:next()
    if not pause or stop and options.now() + pause >= stop then
      return nil, err, attempt
    end
    options.sleep(pause)
  end
end

local Breaker = { __name = "hearsay.breaker" }
Breaker.__index = Breaker
Breaker.__hearsay_data = false

function Breaker:is_cool()
  return self.now() - self.opened_at >= self.cooldown
end

--- Whether to make a call now. Report its outcome with `success` or `failure`. An open breaker
-- allows one trial call after each cooldown.
-- @treturn boolean
function Breaker:allow()
  if not self.opened_at then
    return true
  elseif not self:is_cool() then
    return false
  end
  self.opened_at, self.is_trial = self.now(), true
  return true
end

--- Reports that a call worked. The breaker closes.
function Breaker:success()
  self.failed, self.opened_at, self.is_trial = 0, nil, false
end

--- Reports that a call failed. The breaker opens at its limit, and again when a trial fails. A call
-- from before it opened does not prolong the cooldown.
function Breaker:failure()
  self.failed = self.failed + 1
  if self.is_trial or not self.opened_at and self.failed >= self.failures then
    self.opened_at, self.is_trial = self.now(), false
  end
end

--- The state of the breaker.
-- @treturn string "closed": it allows all calls; "open": none; "half-open": a trial is allowed or
--   under way
function Breaker:state()
  if not self.opened_at then
    return "closed"
  end
  return (self.is_trial or self:is_cool()) and "half-open" or "open"
end

--- A circuit breaker: it stops calls to a node that has failed several times in a row.
-- @tparam table options
-- @tparam[opt=5] integer options.failures failures in a row that open it
-- @tparam[opt=1] number options.cooldown seconds until it allows a trial call
-- @tparam fun():number options.now a clock in seconds, such as node.now
-- @treturn breaker
-- @raise on invalid options
function retry.breaker(options)
  local self = setmetatable(take_options("retry.breaker", BREAKER_OPTIONS, options or {}), Breaker)
  self:success()
  return self
end

return retry
