--- A server file gets `sim.server` from its sandbox: see sim.server.library. So this runs only if
--- such a file was started as a script.

error("sim.server is only for server files, which the simulator runs: test FILE.lua", 3)
