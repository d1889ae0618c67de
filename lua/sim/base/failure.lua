--- The simulator's name for hearsay.internal.failure.
-- @module sim.base.failure

return require "hearsay.internal.failure"
