--- The simulator's name for hearsay.internal.lists.
-- @module sim.base.lists

return require "hearsay.internal.lists"
