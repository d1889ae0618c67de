--- The styles of a search. A style is one way to draw the nodes, the load, the network and the
--- faults of a seed. Each is a file in this folder; sim.explore.schedule gives them their seeds.

--- What a style gets for one seed.
---@class sim.SeedContext
---@field seed integer for its random streams
---@field index integer how many earlier seeds have had this style
---@field plan sim.Plan
---@field traits sim.Traits
---@field has_disk boolean with the parameters of this seed
---@field faults string[] those of the style's `faults`

--- The turns of the style swarm that another style takes over. All other seeds keep their runs.
---@class sim.Borrowed
---@field first integer
---@field step integer
---@field count integer? default: no end

---@class sim.Strategy
---@field name string
---@field noun string? stands for it after "No", if its name cannot
---@field help string what happens in its seeds, for the manual
---@field needs string? what it needs of a program, for the manual
---@field opening? fun(plan: sim.Plan, enabled: sim.Strategy[]): integer how many seeds it gets
--- before the rotation begins; `enabled` are all styles of the search
---@field is_promising? fun(plan: sim.Plan, index: integer): boolean for servers, it runs first
---@field item? fun(plan: sim.Plan, index: integer): sim.Item? of the checklist, for a run
---@field left_out? fun(plan: sim.Plan): sim.Omission[] its required runs that cannot be made
---@field weight table<sim.Cost, integer> its seeds in each round of the rotation
---@field borrows sim.Borrowed?
---@field overrides string? an option that it sets although the challenge fixes it
---@field opens_any_search boolean? it gets the first seed, whatever --seed says
---@field is_late boolean? it joins the rotation only after a hundred seeds
---@field may_be_late boolean? its outages are so long that any failure may only need more time
---@field is_extra boolean? for servers, the number of its runs does not shift the --seed of others
---@field faults fun(allowed: sim.PlannedFault[], plan: sim.Plan): string[] those that it may draw
---@field why_not? fun(plan: sim.Plan, faults: string[]): string? why it does not suit a program
---@field is_scheduled boolean? it plans its load and its faults together, in the program's own
--- time. So it gives way to the user's own faults or load
---@field min_seconds? fun(traits: sim.Traits, plan: sim.Plan): number the --time-limit it needs
---@field conflicts string[]? other options with which it is off
---@field suits_challenge boolean? it keeps to what Maelstrom can do
---@field draw fun(context: sim.SeedContext): sim.Changes

--- In the order of their openings.
---@type sim.Strategy[]
return {
  (require "sim.explore.strategies.survey"),
  (require "sim.explore.strategies.checklist"),
  (require "sim.explore.strategies.small"),
  (require "sim.explore.strategies.slow"),
  (require "sim.explore.strategies.each_fault"),
  (require "sim.explore.strategies.nested"),
  (require "sim.explore.strategies.variations"),
  (require "sim.explore.strategies.stale_leader"),
  (require "sim.explore.strategies.in_turn"),
  (require "sim.explore.strategies.dense"),
  (require "sim.explore.strategies.disks"),
  (require "sim.explore.strategies.outages"),
  (require "sim.explore.strategies.adversary"),
  (require "sim.explore.strategies.swarm"),
  (require "sim.explore.strategies.overlaps"),
  (require "sim.explore.strategies.alone"),
  (require "sim.explore.strategies.last_partition"),
  (require "sim.explore.strategies.latency"),
  (require "sim.explore.strategies.long_logs"),
}
