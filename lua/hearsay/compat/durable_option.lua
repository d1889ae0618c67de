--- Guesses whether a policy that does not declare `stores_values` stores its own values: it does if
--- its `start` reads the option `durable`.

--- Offers the option, but not to `pairs`, since most policies refuse options that they do not know.
---@param options table for the policy's `start`
---@param durable any
---@return fun(): boolean was_read
return function(options, durable)
  local was_read = false
  setmetatable(options, { __index = function(_, name)
    if name == "durable" then
      was_read = true
      return durable
    end
  end })
  return function() return was_read end
end
