---@meta hearsay.retry
-- Written by `make docs`.

---Retries: pauses that grow up to a cap, a loop with a deadline, and a circuit breaker.
---
---    local node = require "hearsay"
---    local retry = require "hearsay.retry"
---
---    node.on("stamp", function()
---      local pauses = retry.backoff { first = 0.1, cap = 1, random = node.random }
---      while true do
---        local reply = node.rpc("lin-tso", { type = "ts" }, 0.5)
---        if reply then return { type = "stamp_ok", ts = reply.ts } end
---        node.sleep(pauses:next())
---      end
---    end)
---
---The cap keeps the pauses short in a long partition, so that nodes talk again soon after it has
---healed. Pauses have jitter only if you pass `random`.
---
---The caller supplies the clock, the sleep and the random numbers, so all of this also runs in a
---plain test.
---@class hearsay.retry
local retry = {}

---@class hearsay.retry.backoff.options
---@field first? number (default 0.1) first pause in seconds
---@field factor? number (default 2) by which each pause is longer than the one before
---@field cap? number longest pause in seconds; default 1, or `first` if that is longer
---@field jitter? number (default 0.2) part of a pause that is random, from 0 to 1. Without `random` there is none
---@field random? fun():number returns a number from 0 to 1, such as node.random

---A sequence of growing pauses.
---
---Raises on invalid options
---@param options? hearsay.retry.backoff.options
---@return hearsay.retry.Backoff # with `:next()` and `:reset()`
function retry.backoff(options) end

---@class hearsay.retry.call.options
---@field attempts? integer max calls; default 5, or no limit if there is a deadline
---@field deadline? number seconds from now; needs `now`
---@field backoff? hearsay.retry.Backoff|table from retry.backoff, which is reset first; or its options
---@field sleep? fun(seconds:number) such as node.sleep
---@field now? fun():number a clock in seconds, such as node.now
---@field retryable? fun(err:any):boolean whether to try again after an error

---Calls a function until it succeeds. It stops after `attempts` calls, at an error that is not
---retryable, and when the next pause would not end before the deadline.
---
---After a timeout, a request may have had its effect, and only the caller knows whether a second
---one does harm. So `retryable` has no default. For an add, which must not count twice, return
---`err.definite`. For a read, or another idempotent request, return true.
---
---Raises on invalid options
---@param fn function gets the number of the attempt, from 1; returns anything but nil on success, or nil and an error
---@param options hearsay.retry.call.options needs `sleep` and `retryable`, unless `attempts` is 1
---@return any # the results of `fn`; or nil, the last error and the number of calls
function retry.call(fn, options) end

---@class hearsay.retry.breaker.options
---@field failures? integer (default 5) failures in a row that open it
---@field cooldown? number (default 1) seconds until it allows a trial call
---@field now fun():number a clock in seconds, such as node.now

---A circuit breaker: it stops calls to a node that has failed several times in a row.
---
---Raises on invalid options
---@param options hearsay.retry.breaker.options
---@return hearsay.retry.Breaker
function retry.breaker(options) end

---@class hearsay.retry.Backoff
local a_backoff = {}

---The next pause. The n-th is min(cap, first * factor^(n-1)), less a random part, so that nodes
---that failed together do not retry together.
---@return number # seconds
function a_backoff:next() end

---Starts again from the first pause. Call it after a success.
function a_backoff:reset() end

---@class hearsay.retry.Breaker
local a_breaker = {}

---Whether to make a call now. Report its outcome with `success` or `failure`. An open breaker
---allows one trial call after each cooldown.
---@return boolean
function a_breaker:allow() end

---Reports that a call worked. The breaker closes.
function a_breaker:success() end

---Reports that a call failed. The breaker opens at its limit, and again when a trial fails. A call
---from before it opened does not prolong the cooldown.
function a_breaker:failure() end

---The state of the breaker.
---@return string # "closed": it allows all calls; "open": none; "half-open": a trial is allowed or under way
function a_breaker:state() end

return retry
