--- The simulator's name for hearsay.lists.
-- @module sim.base.lists

return require "hearsay.lists"
