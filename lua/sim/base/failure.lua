--- The simulator's form of hearsay.internal.failure. Here an error below a function of the user's
-- workload, fault, graph or network is a failure too, and so is shown without a traceback.
-- @module sim.base.failure

local plain = require "hearsay.internal.failure"
local user_code = require "sim.base.user_code"

local failure = { INTERRUPTED = plain.INTERRUPTED, BAD_OPTIONS = plain.BAD_OPTIONS,
  COULD_NOT_RUN = plain.COULD_NOT_RUN, raise = plain.raise, need = plain.need }

---@param ok boolean
---@param ... any the results of the plain `catch`, or the error that it has passed on
---@return any ...
local function with_users_errors(ok, ...)
  if ok then
    return ...
  end
  local err = ...
  local mistake = type(err) == "string" and user_code.explain(err)
  if not mistake then
    error(err, 0)
  end
  return nil, mistake, failure.BAD_OPTIONS
end

--- Calls a function and returns its result; or nil, and the message and status of its failure.
---@param fn function
---@param ... any its arguments
---@return any result
---@return any message
---@return any status
function failure.catch(fn, ...)
  return with_users_errors(pcall(plain.catch, fn, ...))
end

return failure
