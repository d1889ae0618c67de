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

--- Says which seeds a strategy takes over from the `swarm` strategy: swarm's run number `first`,
--- and every `step`-th run after it. Unlike a new weight, this leaves the runs of all other seeds
--- unchanged.
---@class sim.Borrowed
---@field first integer
---@field step integer
---@field count integer? how many runs are borrowed; by default there is no limit

---@class sim.Strategy one way to generate runs. A search first gives each strategy its `opening`
---   seeds, and then repeats a round in which the strategies take turns
---@field name string
---@field noun string? a phrase for the screen's "Not tried:" list, such as "run on one node alone";
---   by default the name
---@field opening? fun(plan: sim.Plan, enabled: sim.Strategy[]): integer how many seeds the strategy
---   gets at the start of a search; `enabled` lists all strategies that the search uses
---@field is_promising? fun(plan: sim.Plan, index: integer): boolean whether the strategy's run
---   number `index` is likely to find a bug. For servers, such runs are made first
---@field item? fun(plan: sim.Plan, index: integer): sim.Item? the role and the fault that a run
---   tests, if its result is shown in the checklist table
---@field left_out? fun(plan: sim.Plan): sim.Omission[] the runs that the strategy has to skip, each
---   with a reason for the user
---@field weight table<sim.Cost, integer> how many seeds the strategy gets in each round, by the
---   cost of a run, as in `{ cheap = 12, costly = 2 }`
---@field borrows sim.Borrowed? the seeds that the strategy takes over from the `swarm` strategy
---@field overrides string? an option, such as "latency", that the strategy may change even with
---   --challenge
---@field opens_any_search boolean? the strategy gets the first seed, whatever --seed is
---@field is_late boolean? true if the strategy gets only its opening seeds among the first hundred
---@field may_be_late boolean? true if its outages are so long that nodes may need extra time to
---   recover before a run is judged
---@field is_extra boolean? true if the strategy's runs are skipped when the runs of servers are
---   numbered, so that they do not change the --seed of other runs
---@field faults fun(allowed: sim.PlannedFault[], plan: sim.Plan): string[] selects the faults that
---   the strategy may use
---@field why_not? fun(plan: sim.Plan, faults: string[]): string? why the strategy does not suit the
---   program
---@field is_scheduled boolean? true if the strategy times its load and its faults itself. It is
---   then turned off if the user gives faults or --load
---@field min_seconds? fun(traits: sim.Traits, plan: sim.Plan): number the shortest --time-limit
---   that the strategy can use
---@field conflicts string[]? other options that turn the strategy off if the user sets them
---@field suits_challenge boolean? whether the strategy also runs with --challenge
---@field draw fun(context: sim.SeedContext): sim.Changes generates the options for one seed

--- All strategies. A search gives them their first seeds in this order.
---@type sim.Strategy[]
return {
  (require "sim.explore.strategies.survey"),
  (require "sim.explore.strategies.contention"),
  (require "sim.explore.strategies.services"),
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
