--- Finds out whether the nodes of a failed run were only slow. The result is added to the run's
--- record, and sim.verdict.detect.timing makes a finding from it.
---
--- The run itself has waited for its missing values, see sim.run.ending. Values that have come, a
--- stuck node and a client's time-out each need a repeat with a longer limit. Outside a search, the
--- simulator's work on that repeat is limited.

local decide = require "sim.verdict.decide"
local extension = require "sim.base.extension"
local finding = require "sim.verdict.finding"
local lateness = require "sim.run.follow_up.lateness"
local lists = require "sim.base.lists"
local policy = require "sim.verdict.policy"
local runs = require "sim.run"
local results = require "sim.run.results"
local slow_replies = require "sim.run.follow_up.slow_replies"
local sources = require "sim.nemesis.sources"

--- The settings for repeating a run with more time. `explore` passes its own; other commands get
--- defaults.
---@class sim.Terms
---@field timers integer[]? the slow timers that other runs of the program have set, in seconds
---@field patience number? the longest timer, in seconds, that a run can afford to wait for
---@field is_long boolean? true if the run has a long outage, after which nodes may back off
---@field has_recovery boolean? true if the user has given --recovery
---@field has_quiet_time boolean? true if the user has given --quiet-time
---@field is_brief boolean? true if only one repeat is allowed
---@field max_work integer? the amount of work at which a repeat is abandoned; nil in a search

local follow_up = {}

-- Outside a search, a run is not repeated if its nodes woke up more often than this. Each wake-up
-- is weighted by the engine's `cost`.
local MAX_WORK = 1e6

-- The extra work, in the units of `world:work`, that a repeat may do when its delay is measured. A
-- search may wait for several timers, each costing up to 100,000 wake-ups. The commands that it
-- prints must be able to wait as long.
local MEASURING_WORK = 10000000

---@param run sim.Run
---@return boolean
local function has_own_code(run)
  return lists.find({ run.workload, table.unpack(sources.names(run.opts)) }, extension.is_file)
    ~= nil
end

-- Returns the settings for repeating a run outside a search, or nil if it is not repeated. Real
-- servers are never repeated, because they take minutes. Other programs that are not scripts take
-- seconds, so they are repeated only with --strict or --load.
--
-- `measures_delay` recognises the commands that a search prints. They must measure the delay as the
-- search did, to reach the same verdict.
---@param run sim.Run
---@return sim.Terms?
local function terms_outside_search(run)
  local opts = run.opts
  local measures_delay = opts.load or (opts.strict and (opts.recovery or opts.operations))
  if opts.engine.server or not (opts.engine.is_script or opts.strict or opts.load)
    or run.turns * opts.engine.cost > MAX_WORK then
    return nil
  elseif measures_delay then
    return { max_work = runs.max_work(run) + MEASURING_WORK }
  elseif finding.first(run.findings, "script error") or has_own_code(run) then
    return nil
  end
  return { is_brief = true, max_work = runs.max_work(run) }
end

--- Returns the run's record, with the result of giving its nodes more time. This may close the
--- run's world.
---@param run sim.Run
---@param terms sim.Terms? nil outside a search
---@return sim.Run run
---@return sim.Run? extended # the longer run, if it passed with a delay that the search tolerates
function follow_up.of(run, terms)
  if not run.timers or run.interrupted then
    return run
  end
  local decision = decide(run.findings, policy.of(run, "search"))
  terms = terms or terms_outside_search(run)
  if terms then
    local _ <close> = run.world -- close this world before a repeat opens another
  end
  local slow_reply = terms and slow_replies.may_explain(run, decision.cause)
    and slow_replies.find(run, decision.cause, terms)
  if slow_reply then
    return results.amend(run, { slow_reply = slow_reply })
  end
  local wait, extended = lateness.find(run, decision, terms)
  return wait and results.amend(run, { wait = wait }) or run, extended
end

return follow_up
