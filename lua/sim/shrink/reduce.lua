--- The steps that make a failing run smaller. Each tries candidates, see sim.shrink.trials.
--
-- They remove halves of a list, then quarters and so on, as in delta debugging (Zeller,
-- Hildebrandt: "Simplifying and isolating failure-inducing input", IEEE TSE 28(2), 2002).

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local scenario = require "sim.shrink.scenario"
local services = require "sim.services"
local timeline = require "sim.record.timeline"
local verdicts = require "sim.show.verdict"

local reduce = {}

local EARLY_US = 500000 -- soon after the start, yet late enough for a cluster to have settled
local MANY_SEEDS, RARE_SEEDS = 40, 1000
local FEW_NODES = 5 -- reduce.nodes tries to remove each of the last few nodes
local THIN_LOAD = 500 -- a trial with at most this many operations is cheap
local LONG_FAULT = 20 -- seconds

local function without(list, at, count)
  local rest = table.move(list, 1, at - 1, 1, {})
  return table.move(list, at + count, #list, at, rest)
end

-- Calls try(rest, first) for ever smaller parts of the list that `current` returns, late parts
-- first. `rest` is the list without the part, and `first` the first item of the part. Returns
-- false if the budget ran out before all parts were tried.
local function each_part(trials, share, current, try)
  local step = #current()
  while step >= 1 do
    for at = (#current() - 1) // step * step + 1, 1, -step do
      local list = current()
      if at <= #list then
        if not trials:has_budget(share) then
          return false
        end
        try(without(list, at, step), list[at])
      end
    end
    step = step > 1 and math.min((step + 1) // 2, math.max(#current(), 1)) or 0
  end
  return true
end

--- Tries to replace the generated faults with an explicit list. Returns whether the run still fails
--- with one of a few seeds.
---@param trials sim.Trials
---@return boolean
function reduce.explicit_faults(trials)
  local written = scenario.with(trials.best, { faults = scenario.faults_of(trials.run) })
  return (trials:try_seeds(written, 4))
end

--- Tries to replace the generated operations with an explicit list. Returns whether the run still
--- fails with one of a few seeds.
---@param trials sim.Trials
---@return boolean
function reduce.explicit_load(trials)
  local load = scenario.written_load_of(trials.run)
  local written = scenario.with(trials.best, { load = load })
  local last_second = load[1] and load[#load].time_us // 1000000 + 1 or 0
  -- the last reads of --read-back may follow the time limit
  if last_second > written.opts.time_limit then
    written = scenario.with_options(written, { ["time-limit"] = last_second })
  end
  return (trials:try_seeds(written, 4))
end

--- Tries to remove faults. Removing an early fault may change which node has a role, such as
--- leader, so that later faults hit the wrong node. Further attempts therefore swap two nodes, or
--- use another seed.
---@param trials sim.Trials
---@param attempts integer the number of attempts for each removal
---@param share number the fraction of the budget at which to stop
function reduce.faults(trials, attempts, share)
  if not trials.best.faults then
    reduce.windows(trials, share)
    return
  end
  each_part(trials, share, function() return trials.best.faults end, function(rest, first)
    local candidate, nodes = scenario.with(trials.best, { faults = rest }), trials.run.opts.nodes
    local variants = { candidate }
    for a = 1, math.min(#nodes, attempts) do
      for b = 1, a - 1 do
        variants[#variants + 1] = scenario.swap(candidate, nodes, a, b, first.from_us)
      end
    end
    for i = 0, attempts - 1 do
      local seed = i >= #variants and i or candidate.opts.seed
      if trials:try(scenario.with_options(variants[i % #variants + 1], { seed = seed })) then
        return
      end
    end
  end)
end

--- Tries to remove generated faults by their numbers, with --fault-windows. This is the fallback
--- for a run that stops failing when its faults are listed explicitly.
---@param trials sim.Trials
---@param share number the fraction of the budget at which to stop
function reduce.windows(trials, share)
  local function try(rest)
    local kept = {}
    for _, window in ipairs(rest) do
      kept[window.number] = true
    end
    trials:try(scenario.with_options(trials.best, { ["fault-windows"] = kept }))
  end
  local has_ended = each_part(trials, share, function() return trials.run.faults end, try)
  trials.is_searched.faults = trials.is_searched.faults or has_ended
end

--- Lowers the rate of a generated load until the load is small or the run stops failing. This helps
--- with a bug that needs time to show, where ending the load early would hide it.
---@param trials sim.Trials
function reduce.rate(trials)
  local is_kept = true
  while is_kept and #scenario.load_of(trials.run) > THIN_LOAD do
    local opts = trials.best.opts
    is_kept = trials:try_seeds(scenario.with_options(trials.best, { rate = opts.rate / 10,
      operations = opts.operations and math.ceil(opts.operations / 10) }), 2)
  end
end

--- Bisects for the fewest generated operations with which the run still fails.
---@param trials sim.Trials
function reduce.load_end(trials)
  local passing, failing = 0, #scenario.load_of(trials.run)
  while failing - passing > 1 and trials:has_budget() do
    local middle = (passing + failing) // 2
    if trials:try(scenario.with_options(trials.best, { operations = middle })) then
      failing = middle
    else
      passing = middle
    end
  end
  trials.is_searched.load = failing - passing <= 1
end

--- Leaves whole kinds of operations out of a generated load. Returns whether any could go.
---@param trials sim.Trials
---@return boolean
function reduce.kinds(trials)
  local before, load = trials.best, scenario.load_of(trials.run)
  local names = lists.distinct(lists.map(load, function(request) return request.f end))
  local left = #names
  for _, name in ipairs(names) do
    local left_out = lists.append(lists.append({}, trials.best.left_out or {}), { name })
    local smaller = scenario.with(trials.best, { left_out = left_out })
    if left > 1 and trials:try(scenario.with_options(smaller, { operations = #load })) then
      left = left - 1
    end
  end
  return trials.best ~= before
end

--- Removes operations from an explicit load.
---@param trials sim.Trials
---@param attempts integer the number of seeds to try for each removal
---@param share number the fraction of the budget at which to stop
function reduce.load(trials, attempts, share)
  each_part(trials, share, function() return trials.best.load or {} end, function(rest)
    trials:try_seeds(scenario.with(trials.best, { load = rest }), attempts)
  end)
end

--- Removes the reads of keys other than the one that shows the failure. Most come from --read-back.
---@param trials sim.Trials
function reduce.reads(trials)
  local rules, key = trials.run.rules, nil
  for _, row in ipairs(rules.is_about and rules.read_back and verdicts.of(trials.run).rows or {}) do
    key = key or row.severity == "error" and type(row.case) == "table" and row.case.key or nil
  end
  local rest = lists.filter(trials.best.load or {}, function(request)
    return not rules.read_back or rules.read_back(request) or key and rules.is_about(request, key)
  end)
  if trials.best.load and #rest < #trials.best.load then
    trials:try(scenario.with(trials.best, { load = rest }))
  end
end

-- Tries the simpler values of an operation, such as a transaction without one of its steps.
---@param trials sim.Trials
---@param at integer the operation's index in the load
---@return boolean is_kept
local function simplify_operation(trials, at)
  local request, smaller = trials.best.load[at], trials.run.rules.smaller
  for _, value in ipairs(smaller and request and smaller(request.f, request.value) or {}) do
    local load = lists.append({}, trials.best.load)
    load[at] = scenario.with(request, { value = value })
    if trials:try(scenario.with(trials.best, { load = load })) then
      return true
    end
  end
  return false
end

-- Tries to remove the faults or the operations, one at a time. If an operation cannot be removed,
-- it tries to simplify it.
---@param trials sim.Trials
---@param field "faults"|"load"
local function remove_each(trials, field)
  for at = #(trials.best[field] or {}), 1, -1 do
    local list = trials.best[field]
    if list[at] and trials:has_budget()
      and not trials:try(scenario.with(trials.best, { [field] = without(list, at, 1) })) then
      while field == "load" and trials:has_budget() do
        if not simplify_operation(trials, at) then
          break
        end
      end
    end
  end
end

--- Tries to remove each fault, each operation and each part of an operation alone, with the run's
--- own seed, until nothing more can be removed. It has its own budget, since bisection may have
--- used up the shared one.
---@param trials sim.Trials
---@param share number the size of that budget, as a multiple of the standard budget
---@return boolean # true if the run is minimal; false if the budget ran out first
function reduce.singles(trials, share)
  return trials:with_budget(share, function()
    repeat
      local before = trials.best
      remove_each(trials, "faults")
      remove_each(trials, "load")
    until trials.best == before or not trials:has_budget()
    return trials:has_budget()
  end)
end

--- Removes the faults that waited for a message that never came.
---@param trials sim.Trials
function reduce.idle_faults(trials)
  local effective = trials.best.faults and scenario.faults_of(trials.run)
  if effective and #effective < #trials.run.faults then
    trials:try(scenario.with(trials.best, { faults = effective }))
  end
end

-- Returns a scenario without the single-message faults that begin in an interval.
---@param self sim.Scenario
---@param from_us number
---@param to_us number
---@return sim.Scenario
local function without_faults_in(self, from_us, to_us)
  return scenario.with(self, { faults = lists.filter(self.faults, function(fault)
    local is_within = from_us <= fault.from_us and fault.from_us < to_us
    return not (is_within and faults.get(fault.name).takes_kind)
  end) })
end

--- Removes operations together with the faults on their messages. Otherwise those faults would hit
--- the messages of later operations.
---@param trials sim.Trials
---@param share number the fraction of the budget at which to stop
function reduce.stretches(trials, share)
  each_part(trials, share, function() return trials.best.load end, function(rest, first)
    local load, to_us = trials.best.load or {}, math.huge
    for _, request in ipairs(rest) do
      to_us = math.min(to_us, request.time_us > first.time_us and request.time_us or to_us)
    end
    local from_us = first == load[1] and 0 or first.time_us
    local shorter = scenario.with(trials.best, { load = rest })
    if trials:try(without_faults_in(shorter, from_us, to_us)) then
      reduce.idle_faults(trials)
    end
  end)
end

--- Reassigns the operations to as few clients as possible.
---@param trials sim.Trials
function reduce.clients(trials)
  local nodes, free_us, most = #trials.run.opts.client_nodes, {}, 0
  local load = lists.map(lists.filter(trials.run.history, function(op) return not op.final end),
    function(op)
      local worker = op.worker % nodes
      while (free_us[worker] or -1) >= op.invoke_us do
        worker = worker + nodes
      end
      free_us[worker], most = op.complete_us or math.huge, math.max(most, worker)
      return worker
    end)
  local written = scenario.written_load_of(trials.run)
  for i, request in ipairs(written) do
    request.worker = load[i]
  end
  local each = most // nodes + 1
  if trials.best.load and each * nodes < trials.run.opts.concurrency then
    trials:try(scenario.with_options(scenario.with(trials.best, { load = written }),
      { concurrency = each > 1 and { count = each, per_node = true } }))
  end
end

-- Whether one node gets all operations and no node sends a message to another. The other nodes then
-- affect only the busy node's random numbers, so some seed should fail without them.
---@param run sim.Run
---@return boolean
local function has_one_busy_node(run)
  local load = lists.filter(run.history, function(op) return not op.final end)
  return load[1] ~= nil and run.counts.servers.sent == 0 and not run.opts.engine.server
    and not lists.find(load, function(op) return op.node ~= load[1].node end)
end

-- Returns a scenario whose only node is the one that gets all operations.
---@param self sim.Scenario
---@param run sim.Run
---@return sim.Scenario
local function on_busy_node(self, run)
  local nodes = lists.append({}, run.opts.nodes)
  for place = 2, #nodes do
    if nodes[place] == run.history[1].node then
      self = scenario.swap(self, nodes, 1, place, 0)
    end
  end
  while nodes[2] do
    self = scenario.without_last(self, nodes)
    table.remove(nodes)
  end
  return self
end

--- Tries to remove the faults that had no effect. Such a fault may seem necessary, because removing
--- it changes the random numbers of the faults after it. So this tries many other seeds.
---@param trials sim.Trials
---@param may_remove_nodes boolean whether idle nodes may be removed too
function reduce.placeholders(trials, may_remove_nodes)
  local best, run = trials.best, trials.run
  local rest = lists.filter(best.faults or {}, function(fault)
    return not lists.find(run.faults, function(window)
      return window.fault == fault.name and window.from_us == fault.from_us
        and not timeline.took_effect(window)
    end)
  end)
  if #rest == #(best.faults or {}) then
    return
  end
  local candidate, seed = scenario.with(best, { faults = rest }), 0
  if may_remove_nodes and trials.min_nodes == 1 and has_one_busy_node(run) then
    candidate = on_busy_node(candidate, run)
  end
  trials:with_budget(0.25, function()
    repeat
      seed = seed + 1
    until trials:try(scenario.with_options(candidate, { seed = seed }))
      or seed == RARE_SEEDS or not trials:has_budget()
  end)
end

--- Removes nodes.
---@param trials sim.Trials
function reduce.nodes(trials)
  local function remove_one()
    local nodes, best = trials.run.opts.nodes, trials.best
    local seeds = has_one_busy_node(trials.run) and MANY_SEEDS or 2
    for place = #nodes, best.faults and math.max(1, #nodes - FEW_NODES + 1) or #nodes, -1 do
      local swapped = place < #nodes and scenario.swap(best, nodes, place, #nodes, 0) or best
      if trials:try_seeds(scenario.without_last(swapped, nodes), seeds) then
        return true
      end
    end
  end
  repeat
    local has_shrunk = #trials.run.opts.nodes > trials.min_nodes and trials:has_budget()
      and remove_one()
  until not has_shrunk
end

--- Tries much smaller clusters, while faults and operations still come from the seed.
---@param trials sim.Trials
function reduce.node_count(trials)
  for _, count in ipairs({ 1, 2, 3, 5, 10 }) do
    local nodes = trials.run.opts.nodes
    local changes = { ["node-count"] = count, nodes = false } ---@type sim.Changes
    if #nodes > FEW_NODES then
      changes.faults = scenario.faults_among(trials.best.opts.faults, nodes, count)
    end
    if count >= #nodes or not trials:has_budget(0.2)
      or count >= trials.min_nodes
      and trials:try_seeds(scenario.with_options(trials.best, changes), 2) then
      return
    end
  end
end

--- Tries to remove options, and arguments of the script, one at a time.
---@param trials sim.Trials
---@param names string[] the options that may be removed
---@param fixed string[] the script's first arguments, which must stay
function reduce.options(trials, names, fixed)
  local seeds = trials.run.opts.engine.server and 1 or 2
  for _, name in ipairs(names) do
    if trials.best.opts.given[name] and trials:has_budget() then
      trials:try_seeds(scenario.without_option(trials.best, name), seeds)
    end
  end
  for at = #trials.best.opts.args, #fixed + 1, -1 do
    if trials:has_budget() then
      local args = without(trials.best.opts.args, at, 1)
      trials:try_seeds(scenario.with_options(trials.best, { args = args }), 2)
    end
  end
end

-- Whether a fault affects the links of a service, which no simpler fault can do.
---@param fault sim.TimedFault
---@param run sim.Run
---@return boolean
local function names_a_service(fault, run)
  local names = services.names_in(run)
  return lists.find(lists.append(lists.append({}, fault.nodes or {}), fault.others or {}),
    function(id) return lists.contains(names, id) end) ~= nil
end

--- Tries to replace each fault with a simpler kind of fault. A fault's definition names that kind
--- in `shrink.simpler`.
---@param trials sim.Trials
---@param allowed string[] the faults that a run may have
function reduce.to_simpler(trials, allowed)
  local nodes = trials.run.opts.nodes
  for at = #(trials.best.faults or {}), 1, -1 do
    local fault = trials.best.faults[at]
    local simpler = fault and faults.get(fault.name).shrink.simpler
    local side = lists.contains(allowed, simpler) and not names_a_service(fault, trials.run)
      and (fault.nodes or { nodes[1] })
    if side and fault.others and #fault.others < #side then
      side = fault.others
    end
    local needs_others = side and faults.get(simpler).strikes == "links"
    if side and not (needs_others and #side == #nodes) and trials:has_budget() then
      local list = lists.append({}, trials.best.faults)
      list[at] = { name = simpler, nodes = side, from_us = fault.from_us, to_us = fault.to_us }
      trials:try(scenario.with(trials.best, { faults = list }))
    end
  end
end

--- Extends a run's only fault to cover all operations. Fewer operations may then suffice.
---@param trials sim.Trials
function reduce.widen(trials)
  local only, load = trials.best.faults and trials.best.faults[1], trials.best.load
  if only and not trials.best.faults[2] and load and #load > 1 and trials:has_budget() then
    local wide = scenario.with(only, { to_us = math.max(only.to_us, load[#load].time_us),
      from_us = math.min(only.from_us, math.max(load[1].time_us - 1000, 0)) })
    trials:try_seeds(scenario.with(trials.best, { faults = { wide } }), 2)
  end
end

--- Moves all events closer to the start, and ends the load soon after the last event.
---@param trials sim.Trials
function reduce.span(trials)
  local best = trials.best
  local first_us = best.faults and best.load and math.min(
    best.faults[1] and best.faults[1].from_us or math.huge,
    best.load[1] and best.load[1].time_us or math.huge)
  if first_us and first_us > 2 * EARLY_US and first_us < math.huge then
    local shift_us = (first_us // EARLY_US - 1) * EARLY_US
    local early = scenario.with_times(best, function(us) return math.max(us - shift_us, 0) end)
    trials:try_seeds(early, 3)
  end
  local last_us = 0
  for _, window in ipairs(trials.run.faults) do
    if not (window.is_of_rollout and trials.best.faults) then -- that follows the load
      last_us = math.max(last_us, window.to_us - 1)
    end
  end
  for _, request in ipairs(scenario.load_of(trials.run)) do
    last_us = math.max(last_us, request.time_us)
  end
  for _, end_us in ipairs({ last_us, scenario.end_us(trials.run) }) do
    local seconds = end_us // 1000000 + 1
    if seconds < trials.run.opts.time_limit then
      trials:try(scenario.with_options(trials.best, { ["time-limit"] = seconds }))
    end
  end
end

--- Shortens each very long fault to the whole seconds that the failure needs. Later events move
--- earlier by the same amount.
---@param trials sim.Trials
function reduce.durations(trials)
  for at = 1, trials.best.load and #(trials.best.faults or {}) or 0 do
    local whole, fault = trials.best, trials.best.faults[at]
    local passing, failing = 0, fault and (fault.to_us - fault.from_us) // 1000000 or 0
    local is_long = failing >= LONG_FAULT
    while is_long and failing - passing > 1 and trials:has_budget(2) do
      local seconds = math.min((passing + failing) // 2, 2 * passing + LONG_FAULT)
      local end_us = fault.from_us + seconds * 1000000
      local shorter = scenario.with_times(whole, function(us)
        return math.max(math.min(us, end_us), us - (fault.to_us - end_us))
      end)
      local time_limit = math.max(whole.opts.time_limit - (fault.to_us - end_us) // 1000000, 1)
      if trials:try(scenario.with_options(shorter, { ["time-limit"] = time_limit })) then
        failing = seconds
      else
        passing = seconds
      end
    end
  end
end

-- Delays each operation to a multiple of `unit`, and shifts all later events by the same amount.
---@param self sim.Scenario a scenario with an explicit load
---@param unit integer microseconds
---@return sim.Scenario
local function on_grid(self, unit)
  return scenario.with_times(self, function(us)
    local shift_us = 0
    for _, request in ipairs(self.load) do
      if request.time_us <= us then
        shift_us = shift_us + -(request.time_us + shift_us) % unit
      end
    end
    return us + shift_us
  end)
end

-- Rounds times while nearly keeping each fault's distance from the operation before it. This is the
-- fallback for a fault that must hit one particular message.
---@param trials sim.Trials
local function round_gently(trials)
  for _, unit in ipairs({ 100000, 10000, 1000 }) do
    if trials.best.load and trials:try(on_grid(trials.best, unit)) then
      break
    end
  end
  for _, unit in ipairs({ 1000, 500, 100, 10, 1 }) do
    local function round(us)
      return (us + unit // 2) // unit * unit
    end
    if trials:try(scenario.with_times(trials.best, round)) then
      return
    end
  end
end

--- Makes the times round numbers.
---@param trials sim.Trials
function reduce.times(trials)
  for _, unit in ipairs({ 100000, 10000, 1000 }) do
    local function round(us)
      return (us + unit - 1) // unit * unit
    end
    if trials:try(scenario.with_times(trials.best, round)) then
      return
    end
  end
  round_gently(trials)
end

return reduce
