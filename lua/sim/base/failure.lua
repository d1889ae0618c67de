--- The simulator's name for hearsay.failure.
-- @module sim.base.failure

return require "hearsay.failure"
