-- Supports the older API of hearsay.raft: calls that take a callback, and the option `resend`.

local errors = require "hearsay.errors"
local node = require "hearsay"

local compat = {}

--- Returns a copy of the options in which `resend` is renamed to `retry`.
---@param given table
---@return table
function compat.options(given)
  local options = {}
  for name, value in pairs(given) do
    options[name] = value
  end
  options.retry, options.resend = given.retry or given.resend, nil
  return options
end

--- Runs a function in a task of its own, once the group has started.
---@param group table
---@param fn function
local function in_background(group, fn)
  if group.requests then
    node.spawn(fn)
  else
    node.on_init(fn)
  end
end

--- Implements `group:change(operation, done)`. If the result is a table whose `type` is "error",
--- `done` gets it as an error.
---@param group table
---@param operation any
---@param done fun(result: any, err: table?)
function compat.change(group, operation, done)
  in_background(group, function()
    local result, err = group:change(operation)
    if type(result) == "table" and result.type == "error" then
      done(nil, errors.from_body(result))
    else
      done(result, err)
    end
  end)
end

--- Implements `group:read(done)`.
---@param group table
---@param done fun(ok: boolean?, err: table?)
function compat.read(group, done)
  in_background(group, function() done(group:read()) end)
end

return compat
