-- Runs a command of the simulator, and then prints how many hundreds of Lua instructions the
-- simulator itself has taken: for the clients, the checker, the screen, the store and the report.
--
--     ./node --lua tests/sim/runs/counted.lua test challenges/echo_1.lua

-- A read counts as long much earlier, so that a run of seconds is treated like a run of minutes.
require("sim.base.reads").LONG = 20

local count = 0
debug.sethook(function() count = count + 1 end, "", 100)
local status = require("sim.main")(...)
debug.sethook()
print("instructions " .. count)
os.exit(status)
