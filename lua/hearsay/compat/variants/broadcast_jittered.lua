-- Replaced by challenges/variants/broadcast_buffered.lua graph=grid window=0.5 jitter=0.5.
require("hearsay.compat.broadcast")({ policy = "batch", window = 0.5, jitter = 0.5 })
