-- Replaced by challenges/variants/broadcast_buffered.lua.
require("hearsay.compat.broadcast")({ policy = "batch", window = 0.2 }, "star")
