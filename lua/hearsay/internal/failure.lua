--- Failures that are not bugs, such as a bad option, a missing file or a node that died. Code
-- raises a failure where it notices one. The command line prints its message, without a traceback.
-- @module hearsay.internal.failure

local failure = { INTERRUPTED = 2, BAD_OPTIONS = 254, COULD_NOT_RUN = 255 } -- exit statuses

local Failure = { __tostring = function(self) return self.message end }

--- Raises a failure. The exit status is optional.
function failure.raise(message, status)
  error(setmetatable({ message = message, status = status }, Failure))
end

--- Like assert: returns the value, or raises a failure if the value is nil or false.
function failure.need(value, message, status)
  return value or failure.raise(message, status)
end

--- Calls a function and returns its result. If the function raises a failure, returns nil, the
--- message and the exit status. Other errors are raised again.
function failure.catch(fn, ...)
  local ok, result = xpcall(fn, debug.traceback, ...)
  if ok then
    return result
  elseif getmetatable(result) ~= Failure then
    error(result, 0)
  end
  return nil, result.message, result.status
end

return failure
