--- Runs a function when a block exits, even if an error or a resource limit aborts the block.
--
--     local node = require "hearsay"
--     local scope = require "hearsay.scope"
--
--     local running = 0
--
--     node.on("work", function()
--       local _ <close> = scope.on_exit(function() running = running - 1 end)
--       running = running + 1
--       node.sleep(0.1) -- may raise
--       return { type = "work_ok", running = running }
--     end)
--
-- Use it to reset any flag that other handlers wait for. Otherwise one error leaves the flag set,
-- and blocks them forever. If the flag is really a lock, use hearsay.tasks.
-- @module hearsay.scope

local expect = require "hearsay.internal.expect"

local Guard = { __close = function(self) self.fn() end }

local scope = {}

--- Returns a guard to store in a `<close>` variable.
---@param fn function the function to call when the variable goes out of scope
---@return table guard
function scope.on_exit(fn)
  if type(fn) ~= "function" then
    expect.that("scope.on_exit", false, "a function", fn)
  end
  return setmetatable({ fn = fn }, Guard)
end

return scope
