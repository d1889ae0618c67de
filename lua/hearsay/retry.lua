--- Pauses between retries that grow up to a cap.
--
--     local pauses = retry.backoff { first = 0.1, cap = 1, random = node.random }
--     while not node.rpc(dest, body, 0.5) do node.sleep(pauses:next()) end
--
-- Use a cap. Without one the pauses grow so long during a partition that nodes stay silent long
-- after it has healed.
-- @module hearsay.retry

local take_options = require "hearsay.take_options"

local OPTIONS = {
  first = { "number", default = 0.1, from = 0 },
  factor = { "number", default = 2, from = 1 },
  cap = { "number", from = 0 },
  jitter = { "number", from = 0 },
  random = { "function" },
}

local Backoff = { __name = "hearsay.backoff" }
Backoff.__index = Backoff

--- The next pause. The n-th is min(cap, first * factor^(n-1)), less a random part, so that nodes
-- that failed together do not retry together.
-- @treturn number seconds
function Backoff:next()
  local pause = self.pause
  self.pause = math.min(self.cap, pause * self.factor)
  return self.random and pause * (1 - self.jitter * self.random()) or pause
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
-- @tparam[opt=0.2] number options.jitter part of a pause that is random, from 0 to 1; needs
--   `random`
-- @tparam[opt] fun():number options.random returns a number from 0 to 1, such as node.random
-- @treturn backoff with `:next()` and `:reset()`
-- @raise on invalid options
function retry.backoff(options)
  local self = setmetatable(take_options("retry.backoff", OPTIONS, options or {}), Backoff)
  self.cap = self.cap or math.max(1, self.first)
  self.jitter = math.min(self.jitter or 0.2, 1)
  self:reset()
  return self
end

return retry
