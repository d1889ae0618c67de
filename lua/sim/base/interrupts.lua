--- Reports whether the user has asked the command to stop, with Ctrl-C or SIGTERM. Long loops ask
--- between their steps, so that a command ends soon and still prints what it has found.

local failure = require "sim.base.failure"
local machine = require "hearsay.machine"

local interrupts = {}

--- Whether an interrupt has arrived. It stays pending until `machine.forget_interrupt` clears it.
---@return boolean
function interrupts.is_pending()
  return not machine.wait(0)
end

--- Ends the command with the exit status of an interrupt, if an interrupt has arrived.
function interrupts.raise_if_pending()
  failure.need(not interrupts.is_pending(), "interrupted", failure.INTERRUPTED)
end

return interrupts
