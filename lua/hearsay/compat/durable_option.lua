--- Guesses whether a policy that does not declare `stores_values` stores its values on disk itself.
--- We assume that it does if its `start` reads the option `durable`.

--- Makes `options.durable` readable, and records whether it is read. The option is hidden from
--- `pairs`, because most policies reject options that they do not know.
---@param options table the options that will be passed to the policy's `start`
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
