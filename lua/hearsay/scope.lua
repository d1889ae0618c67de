--- Runs a function when a block ends, also by an error or a limit of the node.
--
--     local _ <close> = scope.on_exit(function() is_busy = false end)
--     is_busy = true
--     send_all() -- may raise
--
-- Use it for each flag that other handlers wait for. Otherwise one error stops them all for good.
-- For a flag that is a lock, use hearsay.tasks.
-- @module hearsay.scope

local Guard = { __close = function(self) self.fn() end }

local scope = {}

--- Returns a value for a `<close>` variable.
---@param fn function is called when the variable's block ends
---@return table guard
function scope.on_exit(fn)
  if type(fn) ~= "function" then
    require("hearsay.internal.expect").that("scope.on_exit", false, "a function", fn)
  end
  return setmetatable({ fn = fn }, Guard)
end

return scope
