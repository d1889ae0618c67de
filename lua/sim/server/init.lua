--- A server file gets `sim.server` from its sandbox (see sim.server.library). So this module runs
--- only if someone starts a server file as a plain script.

error("sim.server is only for server files, which the simulator runs: test FILE.lua", 3)
