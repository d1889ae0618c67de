--- Finds out which faults a shrunk run needs, by running it without each kind.
--
-- Taking a fault away shifts the timing of all that follows, so one run that passes proves nothing.
-- A fault counts as a cause only if the run passes without it for several seeds.

local deployment = require "sim.shrink.deployment"
local json = require "hearsay.json"
local reach = require "sim.diagnosis.reach"
local scenario = require "sim.shrink.scenario"

---@class sim.Causes
---@field causes string[] the kinds of faults without which the run passes
---@field beyond string[] the features of the run that Maelstrom lacks
---@field seeds integer how many seeds were tried, and passed, without each cause
---@field failing integer? how many of those seeds show the bug when no fault is removed
---@field is_complete boolean? whether the budget sufficed to try removing each fault and operation

local ablation = {}

local SEEDS, FEW_SEEDS = 12, 4
local DELAYED_US = 100000

-- Returns the best scenario with the times at which its requests were really sent, if any was more
-- than DELAYED_US late. A fault may matter only because it delays a client. With these times, the
-- delay remains when the fault is removed.
---@param trials sim.Trials
---@return sim.Scenario
local function with_true_times(trials)
  local planned, sent = trials.best.load or {}, scenario.written_load_of(trials.run)
  for at, request in ipairs(planned) do
    if sent[at] and sent[at].time_us - request.time_us > DELAYED_US then
      return scenario.with(trials.best, { load = sent })
    end
  end
  return trials.best
end

-- Returns the scenarios without a kind of fault. Without its deployment, a run has either script.
---@param whole sim.Scenario
---@param name string
---@return sim.Scenario[]
local function variants_without(whole, name)
  if name == "deploy" then
    return deployment.alternatives(whole)
  end
  return { scenario.without(whole, { name }) }
end

--- Finds the kinds of faults that the failure needs, by running the best scenario without each kind
--- in turn. If such a run still fails, it becomes the best scenario and this returns nil, so that
--- the caller shrinks further.
---@param trials sim.Trials
---@return sim.Causes?
function ablation.find(trials)
  local is_cheap = trials:has_budget(1.5) and not trials.run.opts.engine.server
  local found, seeds = json.array(), is_cheap and SEEDS or FEW_SEEDS
  local timed = with_true_times(trials)
  for _, name in ipairs(reach.kinds(trials.run)) do
    local is_needed, timed_variants = true, variants_without(timed, name)
    for at, variant in ipairs(variants_without(trials.best, name)) do
      local is_kept, has_passed = trials:try_seeds(variant, seeds, true)
      if is_kept or timed ~= trials.best and trials:try(timed_variants[at]) then
        return nil
      end
      is_needed = is_needed and has_passed
    end
    found[#found + 1] = is_needed and name or nil
  end
  if trials.best.opts.given["no-head-of-line"] and trials:try_seeds(
    scenario.with_options(trials.best, { ["no-head-of-line"] = false }), seeds) then
    return nil
  end
  return { causes = found, beyond = reach.beyond_maelstrom(trials.run), seeds = seeds,
    failing = found[1] and trials:count_failing(trials.best, seeds) }
end

--- Returns a result that names no cause, for when there is no time for further runs.
---@param run sim.Run
---@return sim.Causes
function ablation.unknown(run)
  return { causes = json.array(), beyond = reach.beyond_maelstrom(run), seeds = 0 }
end

return ablation
