--- Lets the objects that are written in Lua take back the changes of a handler that fails.
--- core/node/tasks/undo.h has the rules. In plain Lua there is no handler, so nothing is undone.

local host = package.loaded["hearsay.host"] -- only a node has this module

local function do_nothing() end

---@class hearsay.internal.undo
local undo = {}

--- Notes that the running task has done something that cannot be undone. An error then keeps all
--- changes of its step, and a full node lets it finish.
---@type fun()
undo.note_effect = host and host.note_effect or do_nothing

--- Returns a number for the running request, or nil in any other task.
---@type fun(): integer?
undo.maker = host and host.maker or do_nothing

--- Notes that an object is about to change, and returns whether that change needs notes. `owner` is
--- true for a kept object, and otherwise what `maker` returned when the object was made. Objects
--- call this through hearsay.durable.registry.
---@type fun(owner: true|integer|nil): boolean?
undo.note_change = host and host.note_change or do_nothing

--- Says how to take back a part of the change that `note_change` has announced, if it needs notes.
--- Call it before you set `t[key]`, and an undo puts the present value back. If `t` is a function,
--- an undo calls it with the other arguments. An undo goes through the notes from last to first.
---@type fun(t: table|function, key: any, a: any?, b: any?)
undo.note = host and host.note_undo or do_nothing

--- Calls a function whose work is right whether or not the step is undone, and returns its result.
--- It may start and cancel tasks and timers, but must not wait.
---@type fun(fn: function, ...: any): any
undo.aside = host and host.aside or function(fn, ...) return fn(...) end

return undo
