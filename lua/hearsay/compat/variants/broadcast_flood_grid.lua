-- Replaced by challenges/broadcast_3b.lua with --topology grid.
require("hearsay.compat.broadcast")({ policy = "flood" }, "grid")
