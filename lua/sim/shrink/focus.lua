--- Two aggressive first steps of the shrinker, for real servers, whose runs are too slow for
--- bisection.

local lists = require "sim.base.lists"
local scenario = require "sim.shrink.scenario"
local verdicts = require "sim.show.verdict"
local witness = require "sim.diagnosis.witness"

local focus = {}

local MAX_FAULTS = 8 -- how many faults are tried alone, the latest first
local MARGIN_US = 500000 -- operations this close to a fault are kept with it
local SEEDS = 3

-- A scenario whose load ends soon after its last fault or operation.
---@param candidate sim.Scenario a scenario with explicit faults and operations
---@return sim.Scenario
local function ending_early(candidate)
  local last_us = 0
  for _, fault in ipairs(candidate.faults) do
    last_us = math.max(last_us, fault.to_us)
  end
  for _, request in ipairs(candidate.load) do
    last_us = math.max(last_us, request.time_us)
  end
  return scenario.with_options(candidate, { ["time-limit"] = last_us // 1000000 + 1 })
end

--- Tries each of the last few faults alone, with only the operations during it or just before or
--- after it.
---@param trials sim.Trials
function focus.on_fault(trials)
  local all, load = trials.best.faults or {}, scenario.written_load_of(trials.run)
  for at = #all, math.max(1, #all - MAX_FAULTS + 1), -1 do
    local fault = all[at]
    local from_us = math.max(0, fault.from_us - MARGIN_US)
    local near = lists.filter(load, function(request)
      return from_us <= request.time_us and request.time_us <= fault.to_us + MARGIN_US
    end)
    local alone = scenario.with_times(scenario.with(trials.best,
      { faults = { fault }, load = near }), function(us) return us - from_us end)
    if near[1] and trials:try(ending_early(alone)) then
      return
    end
  end
end

--- Keeps only the operations that prove the first anomaly.
---@param trials sim.Trials
function focus.on_witness(trials)
  local run = trials.run
  local row = lists.find(verdicts.of(run).rows, function(one)
    return one.severity == "error" and one.case
  end)
  local proof = lists.map(witness.places(row and row.case, witness.finder(run.history)),
    function(place) return run.history[place] end)
  local load = scenario.written_load_of(scenario.with(run, { history = proof }))
  if load[1] and trials.best.faults then
    trials:try_seeds(ending_early(scenario.with(trials.best, { load = load })), SEEDS)
  end
end

return focus
