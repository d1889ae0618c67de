--- The strategies of a search. A strategy is one way to choose the nodes, the load, the network and
--- the faults for a seed. Each is a file in this folder, and sim.explore.schedule assigns them
--- their seeds. JSON results call a strategy a "style".

--- The input from which a strategy generates the run for one seed.
---@class sim.SeedContext
---@field seed integer the seed for the strategy's random streams
---@field index integer how many earlier seeds this strategy has had
---@field plan sim.Plan
---@field traits sim.Traits
---@field has_disk boolean whether the nodes use a disk with this seed's script parameters
---@field faults string[] the result of the strategy's `faults` function

--- The runs of the strategy swarm that another strategy takes over: from index `first`, every
--- `step`-th run. Borrowing leaves the runs of all other seeds unchanged.
---@class sim.Borrowed
---@field first integer
---@field step integer
---@field count integer? how many runs are borrowed; by default there is no limit

---@class sim.Strategy
---@field name string
---@field noun string? replaces the name after "Not tried:", if the name would not fit there
---@field help string what happens in the strategy's runs, for the manual
---@field needs string? what the strategy requires of a program, for the manual
---@field opening? fun(plan: sim.Plan, enabled: sim.Strategy[]): integer how many seeds it gets
--- before the rotation begins; `enabled` lists all strategies that the search uses
---@field is_promising? fun(plan: sim.Plan, index: integer): boolean whether a run is likely to find
---   a bug. For servers, such runs move to the front
---@field item? fun(plan: sim.Plan, index: integer): sim.Item? the checklist item that a run tests
---@field left_out? fun(plan: sim.Plan): sim.Omission[] the required runs that cannot be made
---@field weight table<sim.Cost, integer> how many seeds the strategy gets in each round
---@field borrows sim.Borrowed?
---@field overrides string? an option that the strategy sets, although the challenge fixes it
---@field opens_any_search boolean? the strategy gets the first seed, whatever --seed is
---@field is_late boolean? the strategy joins the rotation only after a hundred seeds
---@field may_be_late boolean? the outages are so long that a failed run may only need more time
---@field is_extra boolean? for servers, the strategy's runs do not shift the --seed of other runs
---@field faults fun(allowed: sim.PlannedFault[], plan: sim.Plan): string[] selects the faults that
---   the strategy may use
---@field why_not? fun(plan: sim.Plan, faults: string[]): string? why the strategy does not suit the
---   program
---@field is_scheduled boolean? the strategy times its load and its faults itself, so it is turned
---   off if the user gives faults or --load
---@field min_seconds? fun(traits: sim.Traits, plan: sim.Plan): number the shortest --time-limit
---   that the strategy can use
---@field conflicts string[]? other options that turn the strategy off if the user sets them
---@field suits_challenge boolean? whether the strategy also runs with --challenge
---@field draw fun(context: sim.SeedContext): sim.Changes

--- The strategies get their opening seeds in this order.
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
