--- Follows a run up with further runs, if time may be all that its nodes lacked. The answer becomes
--- a fact of the run's record, from which sim.verdict.detect.timing makes a finding.
---
--- A search, and a command that it prints, may take several runs. Any other command takes one at
--- most, which is bounded by the work of the first.

local decide = require "sim.verdict.decide"
local extension = require "sim.base.extension"
local finding = require "sim.verdict.finding"
local lacks = require "sim.run.follow_up.lacks"
local lateness = require "sim.run.follow_up.lateness"
local lists = require "sim.base.lists"
local policy = require "sim.verdict.policy"
local reruns = require "sim.run.reruns"
local results = require "sim.run.results"
local slow_replies = require "sim.run.follow_up.slow_replies"
local sources = require "sim.nemesis.sources"

--- What a search adds to the options of a run.
---@class sim.Terms
---@field timers integer[]? seconds, of the slow timers that other runs have shown
---@field patience number? seconds of the longest timer for which a run can afford to wait
---@field is_long boolean? the outage is one of those after which nodes may back off
---@field has_recovery boolean? the user has given --recovery
---@field has_quiet_time boolean? and --quiet-time
---@field budget sim.Budget? outside a search: the bound of the only repeat
---@field max_work integer? outside a search: the work at which any repeat is given up

local follow_up = {}

local MAX_WORK = 1e6 -- of a run that is repeated outside a search, in turns of a script

-- The extra work that a repeat gets if its delay is measured, in the units of `world:work`. A
-- search waits for several timers of up to 100,000 turns each, and its commands need that room.
local MEASURING_WORK = 10000000

---@param run sim.Run
---@return boolean
local function has_own_code(run)
  return lists.find({ run.workload, table.unpack(sources.names(run.opts)) }, extension.is_file)
    ~= nil
end

-- The terms outside a search; nil if the run is not repeated. Other programs than scripts take
-- seconds for each run, so only the commands that a search prints repeat them.
-- Servers take minutes.
---@param run sim.Run
---@return sim.Terms?
---@return sim.Wait? reason for a run that lacks values
local function terms_outside_search(run)
  local opts = run.opts
  local measures_delay = opts.load or (opts.strict and (opts.recovery or opts.operations))
  if opts.engine.server or not (opts.engine.is_script or opts.strict or opts.load) then
    return nil
  elseif run.turns * opts.engine.cost > MAX_WORK then
    return nil, { is_too_large = true }
  end
  local budget = reruns.budget(run)
  if measures_delay then
    return { max_work = budget.max_work + MEASURING_WORK }
  elseif finding.first(run.findings, "script error") then
    return nil
  elseif has_own_code(run) then
    return nil, { gap = "own code" }
  end
  return { budget = budget, max_work = budget.max_work }
end

--- Returns the record of a run with what further runs show. This may close the run's world.
---@param run sim.Run
---@param terms sim.Terms? of a search
---@return sim.Run run
---@return sim.Run? extended the run with more time, if the delay is one that a search allows
function follow_up.of(run, terms)
  if not run.timers or run.interrupted then
    return run
  end
  local decision, reason = decide(run.findings, policy.of(run, "search")), nil
  if not terms then
    terms, reason = terms_outside_search(run)
  end
  if not terms then
    if reason and lacks.values(run, decision.cause) then
      return results.amend(run, { wait = reason })
    end
    return run
  end
  do
    local _ <close> = run.world -- one world at a time
  end
  if slow_replies.may_explain(run, decision.cause) then
    local slow_reply = slow_replies.find(run, decision.cause, terms)
    if slow_reply or terms.budget then
      return results.amend(run, { slow_reply = slow_reply })
    end
  end
  local wait, extended = lateness.find(run, decision, terms)
  return wait and results.amend(run, { wait = wait }) or run, extended
end

return follow_up
