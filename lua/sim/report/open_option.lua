--- Implements --open for the commands that store no run themselves: explore, challenge and shrink.
--- It does what `report --open` would do afterwards.

local interrupts = require "sim.base.interrupts"
local last_run = require "sim.store.last_run"

local open_option = {
  option = { name = "open", is_neutral = true,
    help = "Afterwards, show the report of the run in the browser" },
}

--- If --open was given, opens the page of the run that the command has just shown. This function
--- writes only to stderr, since stdout may be JSON.
---@param opts sim.CommandLine
function open_option.after(opts)
  if not opts.open or interrupts.is_pending() then
    return
  end
  io.stdout:flush()
  if last_run.is_fresh then
    io.stderr:write(require("sim.report.of_store").write({ open = true }), "\n")
  else
    io.stderr:write("hearsay: warning: --open has no effect: there is no run to show\n")
  end
end

return open_option
