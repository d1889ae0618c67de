---@meta hearsay.retry
-- Written by `make docs`.

---Pauses between retries that grow up to a cap.
---
---    local pauses = retry.backoff { first = 0.1, cap = 1, random = node.random }
---    while not node.rpc(dest, body, 0.5) do node.sleep(pauses:next()) end
---
---Use a cap. Without one the pauses grow so long during a partition that nodes stay silent long
---after it has healed.
---@class hearsay.retry
local retry = {}

---@class hearsay.retry.backoff.options
---@field first? number (default 0.1) first pause in seconds
---@field factor? number (default 2) by which each pause is longer than the one before
---@field cap? number longest pause in seconds; default 1, or `first` if that is longer
---@field jitter? number (default 0.2) part of a pause that is random, from 0 to 1; needs `random`
---@field random? fun():number returns a number from 0 to 1, such as node.random

---A sequence of growing pauses.
---
---Raises on invalid options
---@param options? hearsay.retry.backoff.options
---@return hearsay.retry.Backoff # with `:next()` and `:reset()`
function retry.backoff(options) end

---@class hearsay.retry.Backoff
local a_backoff = {}

---The next pause. The n-th is min(cap, first * factor^(n-1)), less a random part, so that nodes
---that failed together do not retry together.
---@return number # seconds
function a_backoff:next() end

---Starts again from the first pause. Call it after a success.
function a_backoff:reset() end

return retry
