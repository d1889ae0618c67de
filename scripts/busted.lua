-- Runs busted in the interpreter mode of ./node, where the specs find our C
-- modules: ./node --lua scripts/busted.lua [options] [files]

-- After a failure busted would close the state itself, which LeakSanitizer takes for a leak.
local exit = os.exit
rawset(os, "exit", function(status) exit(status) end)

if package.preload["hearsay.world"] then
  require("sim.program.coverage").stand_in()
else -- a build of the host alone
  table.insert(arg, 1, "--exclude-tags=simulator")
end
require "busted.runner"({ standalone = false })
