--- The order in which the shrinker tries the steps of sim.shrink.reduce, as a table of passes.

local ablation = require "sim.shrink.ablation"
local focus = require "sim.shrink.focus"
local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local one_outage = require "sim.shrink.one_outage"
local redraw = require "sim.shrink.redraw"
local reduce = require "sim.shrink.reduce"
local scenario = require "sim.shrink.scenario"

---@class sim.Shrinking
---@field trials sim.Trials
---@field limits sim.Limits
---@field first sim.Description the original failing run
---@field generated sim.Scenario? the best scenario before its load became explicit, if that worked
---@field minimal_size integer? the run's size when no single fault or operation could be removed
---@field is_redrawn boolean? whether the last regeneration of faults found a smaller run

---@alias sim.Pass fun(state: sim.Shrinking)
---@alias sim.Condition fun(state: sim.Shrinking): any

local MAX_WRITTEN = 3000 -- a load with more operations is not made explicit
local MAX_PRINTED = 40 -- the most operations that the printed command lists
local FEW_FAULTS, FEW_OPERATIONS = 4, 4
local LARGE, VERY_LARGE = 8, 20 -- counts of faults or operations
local REDRAWS = 2
local WIDE_LATENCY = 100 -- milliseconds
local SINGLES_BUDGET = 2 -- the budget for removing single items, as a multiple of the standard

-- Options that a run may not need. Those that affect a run most come first.
local OPTIONAL = { "no-head-of-line", "batch-time", "sync-time", "latency-dist", "latency",
  "topology", "recovery", "concurrency", "key-count", "loss", "mix", "contention", "warm-up",
  "client-latency", "fast-start", "idle", "outlast-timers", "disk" }

---@param trials sim.Trials
---@return integer
local function size_of(trials)
  return #trials.run.opts.nodes + #trials.run.faults + #scenario.load_of(trials.run)
end

-- Ways to build a pass ---------------------------------------------------------

---@param reduction function a step of the shrinker, such as reduce.faults
---@param ... number the step's further arguments, such as its attempts and its fraction of the
---   budget
---@return sim.Pass
local function step(reduction, ...)
  local arguments = { ... }
  return function(state) reduction(state.trials, table.unpack(arguments)) end
end

---@param passes sim.Pass[]
---@return sim.Pass
local function all(passes)
  return function(state)
    for _, pass in ipairs(passes) do
      pass(state)
    end
  end
end

---@param condition sim.Condition
---@param passes sim.Pass[]
---@return sim.Pass
local function when(condition, passes)
  return function(state)
    if condition(state) then
      all(passes)(state)
    end
  end
end

---@param share number the fraction of the budget after which the passes are not repeated
---@param passes sim.Pass[]
---@return sim.Pass
local function while_gaining(share, passes)
  return function(state)
    repeat
      local size = size_of(state.trials)
      all(passes)(state)
    until size_of(state.trials) == size or not state.trials:has_budget(share)
  end
end

---@type table<string, sim.Condition>
local IF = {
  faults = function(state) return state.trials.run.faults[1] end,
  many_faults = function(state) return #state.trials.run.faults > FEW_FAULTS end,
  leader = function(state) return leader.is_named(state.first, state.first.faults) end,
  deployment = function(state) return state.first.from end,
  servers = function(state) return state.first.engine.server end,
  -- For real servers, retries with other seeds hardly ever help, and each trial takes seconds.
  retries_pay = function(state) return not state.first.engine.server end,
  -- Trials of real servers are slow. So once nothing could be removed from such a run, it is not
  -- tried again until the final pass, unless its size changes.
  parts_may_go = function(state)
    return not state.first.engine.server or state.minimal_size ~= size_of(state.trials)
  end,
  adversary = function(state) return state.first.adversary[1] end,
  written_without_adversary = function(state)
    return state.generated and not state.first.adversary[1]
  end,
  all_written = function(state) return state.trials.best.load and state.trials.best.faults end,
  redrawn = function(state) return state.is_redrawn end,
  read_back = function(state) return state.first.read_back end,
  nodes_may_go = function(state)
    return not state.limits.given["node-count"] and not state.limits.given.nodes
  end,
  clients_may_go = function(state) return not state.limits.given.concurrency end,
  long_generated_load = function(state)
    return #state.trials.run.history > MAX_PRINTED and not state.trials.best.load
      and not state.trials.best.opts.given.load
  end,
  long_without_latency = function(state)
    local run = state.trials.run
    return #scenario.load_of(run) > FEW_OPERATIONS and run.opts.latency == 0
      and run.counts.servers.sent > 0 and not state.limits.given.latency
      and not state.first.engine.server
  end,
  too_long_to_write = function(state)
    return #state.trials.run.history > MAX_WRITTEN and not state.trials.best.load
      and not state.trials.best.opts.given.load and not state.limits.given.rate
  end,
  too_long_to_print = function(state)
    return state.generated and #state.trials.best.load > MAX_PRINTED
      and not state.generated.opts.given.load
  end,
}

-- Single passes ----------------------------------------------------------------

---@type sim.Pass
local function renew_budget(state)
  state.trials:refund(1)
end

---@type sim.Pass
local function without_faults(state)
  local seeds = state.first.engine.server and 1 or 4
  state.trials:try_seeds(scenario.with(state.trials.best, { faults = {} }), seeds)
end

-- Sets a minimum of two nodes if the run has faults, but a single node fails alike without any
-- fault. That failure would be a different bug, such as a leader that waits for votes although it
-- has no peers.
---@param trials sim.Trials
local function rule_out_one_node(trials)
  local alone = scenario.with_options(scenario.with(trials.best, { faults = {} }),
    { ["node-count"] = 1, nodes = false })
  if trials.best.opts.load then
    alone.load = lists.map(trials.best.opts.load, function(request)
      return scenario.with(request, { worker = 0 })
    end)
  end
  local has_faults = lists.find(trials.run.faults, function(window)
    return not window.is_of_rollout
  end)
  if has_faults and #trials.run.opts.nodes > 1 and trials:count_failing(alone, 1) > 0 then
    trials.min_nodes = 2
  end
end

---@param state sim.Shrinking
---@param name string the option's name
---@return boolean
local function may_go(state, name)
  -- Some workloads wait for the nodes to agree at the end (`census.settling`). They need
  -- --recovery, or a node that is merely slow would fail too.
  local census = state.trials.run.rules.census
  return state.limits.given[name] == nil and not (name == "recovery" and census and census.settling)
end

-- Tries to drop the recovery phase that follows the load. Otherwise its operations could trigger
-- the bug, and the shrinker would remove the load's operations, which are the ones that the story
-- shows.
---@type sim.Pass
local function without_recovery(state)
  for _, name in ipairs({ "outlast-timers", "recovery" }) do
    if may_go(state, name) then
      reduce.options(state.trials, { name }, state.trials.best.opts.args)
    end
  end
end

---@type sim.Pass
local function without_options(state)
  local trials = state.trials
  reduce.options(trials, lists.filter(OPTIONAL, function(name) return may_go(state, name) end),
    trials.best.opts.from and trials.best.opts.args or state.limits.args) -- both scripts have them
  -- --may-refuse must stay as long as --recovery does. Otherwise a follower that refuses requests
  -- would be reported as stuck.
  if not trials.best.opts.recovery and may_go(state, "may-refuse") then
    reduce.options(trials, { "may-refuse" }, trials.best.opts.args)
  end
end

---@type sim.Pass
local function simpler_faults(state)
  reduce.to_simpler(state.trials, state.limits.faults)
end

---@type sim.Pass
local function without_placeholders(state)
  reduce.placeholders(state.trials, IF.nodes_may_go(state))
end

---@type sim.Pass
local function write_load(state)
  local generated = state.trials.best
  if #state.trials.run.history <= MAX_WRITTEN and reduce.explicit_load(state.trials) then
    state.generated = generated
  end
end

---@type sim.Pass
local function first_singles(state)
  state.minimal_size = reduce.singles(state.trials, 0.25) and size_of(state.trials) or nil
end

---@type sim.Pass
local function back_to_generated_load(state)
  state.trials:refund(0.5)
  state.trials:try(state.generated)
end

-- A bug that needs many operations, such as one at the 100th order, often needs only one kind of
-- them. That kind can stay generated, so the command remains short.
---@type sim.Pass
local function without_kinds(state)
  local trials = state.trials
  local best, run = trials.best, trials.run
  renew_budget(state)
  if not (trials:try(state.generated) and reduce.kinds(trials)) then
    trials.best, trials.run = best, run
    return
  end
  reduce.load_end(trials)
  state.generated = trials.best
  local count = #scenario.load_of(trials.run)
  if count > #best.load then -- later passes may still make the explicit load short enough
    trials.best, trials.run = best, run
  elseif count > MAX_PRINTED or not reduce.explicit_load(trials) then
    state.generated = nil
  end
end

-- Removes operations together with their faults, and then faults alone.
local STRETCHES = all {
  renew_budget,
  while_gaining(0.25, {
    when(IF.all_written, { step(reduce.stretches, 0.25) }),
    step(reduce.faults, 1, 0.25),
  }),
}

-- Returns a pass that starts afresh with a short load and newly generated faults. The pass does
-- nothing if the run already has few faults and operations.
---@param few integer the number of operations that is small enough
---@return sim.Pass
local function resample(few)
  return function(state)
    local trials, first, given = state.trials, state.first, state.limits.given
    local before = trials.best
    local may_redraw = not (given.load or given.faults)
      and (first.adversary[1] or first.ambush[1] or first.nemesis[1])
    for _ = 1, may_redraw and REDRAWS or 0 do
      local best, run, size = trials.best, trials.run, size_of(trials)
      renew_budget(state)
      if #scenario.load_of(run) <= few and #run.faults <= LARGE
        or not redraw.try(trials, first, 1) then
        break
      elseif reduce.explicit_faults(trials) then
        STRETCHES(state)
        reduce.singles(trials, 0.25)
      end
      if not trials.best.faults or size_of(trials) > size then
        trials.best, trials.run = best, run
      end
    end
    renew_budget(state)
    state.is_redrawn = trials.best ~= before
  end
end

-- The order --------------------------------------------------------------------

local CHEAP = all {
  when(IF.too_long_to_write, { step(reduce.rate) }), -- first, since it makes every later run cheap
  step(one_outage.try),
  when(IF.faults, { without_faults }),
  when(IF.nodes_may_go, { step(rule_out_one_node), step(reduce.node_count) }),
  without_recovery,
  -- A fault that targets the leader adds operations to the load, but a fault that names a node does
  -- not. So the load must become explicit before the faults do.
  when(IF.leader, { step(reduce.explicit_load) }),
  step(reduce.explicit_faults),
  when(IF.servers, { step(focus.on_witness), step(focus.on_fault), renew_budget }),
  when(IF.long_generated_load, { step(reduce.load_end) }),
  write_load,
  when(IF.deployment, { without_recovery }), -- --from implies --recovery until the load is listed
  when(IF.read_back, { step(reduce.reads) }),
  step(reduce.faults, 1, 0.1),
  step(reduce.load, 1, 0.2),
  first_singles,
  when(IF.too_long_to_print, { without_kinds }),
  when(IF.adversary, { when(IF.faults, { STRETCHES, resample(FEW_OPERATIONS) }) }),
}

local SETTING = all { without_options, when(IF.nodes_may_go, { step(reduce.nodes) }) }

local PARTS = all {
  when(IF.parts_may_go, { step(reduce.faults, 1, 0.3) }),
  step(reduce.span),
  when(IF.parts_may_go, { step(reduce.load, 1, 0.5) }),
  step(reduce.span),
  SETTING,
  when(IF.retries_pay, {
    step(reduce.faults, 4, 0.7),
    step(reduce.load, 2, 0.8),
    when(IF.many_faults, { step(reduce.faults, 16, 1) }),
  }),
  while_gaining(0.4, { -- small runs are cheap, and each gain may allow another
    simpler_faults,
    step(reduce.widen),
    SETTING,
    when(IF.retries_pay, { step(reduce.faults, 6, 0.4), step(reduce.load, 6, 0.4) }),
  }),
}

local THOROUGH = all {
  PARTS,
  when(IF.parts_may_go, { step(reduce.singles, 0.5) }),
  when(IF.written_without_adversary, {
    when(IF.faults, { resample(LARGE), when(IF.redrawn, { PARTS }) }),
  }),
  when(IF.too_long_to_print, { back_to_generated_load, PARTS }),
  when(IF.retries_pay, { without_placeholders }),
  when(IF.clients_may_go, { step(reduce.clients) }),
}

-- Without latency, a race needs a rare coincidence, which only a long load brings about. With
-- latency, a few operations may do. The result is kept only if it is smaller.
---@type sim.Pass
local function with_latency(state)
  local trials = state.trials
  local best, run, size = trials.best, trials.run, size_of(trials)
  renew_budget(state)
  if trials:try_seeds(scenario.with_options(best, { latency = WIDE_LATENCY }), 4) then
    state.generated = nil
    all { CHEAP, THOROUGH }(state)
  end
  if size_of(trials) >= size then
    trials.best, trials.run = best, run
  end
end

local TIMES = all {
  when(IF.retries_pay, { step(reduce.durations) }),
  step(reduce.span),
  step(reduce.times),
}

-- Whether the budget ran out during the search for fewer generated operations or faults.
-- reduce.singles cannot notice that, since it looks only at explicit lists.
---@param trials sim.Trials
---@return boolean
local function has_unsearched_parts(trials)
  return not trials.best.load and trials.is_searched.load == false
    or not trials.best.faults and trials.is_searched.faults == false
end

--- Shrinks the best run, and repeats until no kind of fault can be removed. Returns the causes.
---@param trials sim.Trials
---@param limits sim.Limits
---@return sim.Causes
return function(trials, limits)
  local state = { trials = trials, limits = limits, first = trials.best.opts }
  CHEAP(state)
  if limits.gives_up and #trials.run.faults > VERY_LARGE and IF.adversary(state) then
    return ablation.unknown(trials.run)
  end
  THOROUGH(state)
  when(IF.long_without_latency, { with_latency })(state)
  while true do
    TIMES(state)
    local is_complete = reduce.singles(trials, SINGLES_BUDGET)
    local found = ablation.find(trials)
    if found then
      found.is_complete = is_complete and not has_unsearched_parts(trials)
      return found
    end
    reduce.load(trials, 1, 1)
  end
end
