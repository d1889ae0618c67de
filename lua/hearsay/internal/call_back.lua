--- Calls a callback of the script. Its error is reported as if it had ended a task of its own, and
--- the caller goes on.

local host = require "hearsay.host"

---@param fn function
---@param ... any the callback's arguments
return function(fn, ...)
  if not xpcall(fn, host.report_error, ...) then
    host.note_failure()
  end
end
