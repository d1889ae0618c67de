--- This module only raises an error. Server files get the real `sim.server` from their sandbox (see
--- sim.server.library), so this one loads only if someone runs a server file as a plain script.

error("sim.server is only for server files, which the simulator runs: test FILE.lua", 3)
