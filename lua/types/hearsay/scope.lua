---@meta hearsay.scope
-- Written by `make docs`.

---Runs a function when a block ends, also by an error or a limit of the node.
---
---    local _ <close> = scope.on_exit(function() is_busy = false end)
---    is_busy = true
---    send_all() -- may raise
---
---Use it for each flag that other handlers wait for. Otherwise one error stops them all for good.
---For a flag that is a lock, use hearsay.tasks.
---@class hearsay.scope
local scope = {}

---Returns a value for a `<close>` variable.
---@param fn function is called when the variable's block ends
---@return table # guard
function scope.on_exit(fn) end

return scope
