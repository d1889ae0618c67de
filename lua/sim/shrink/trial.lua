--- Runs and judges one candidate for the shrinker.

local decide = require "sim.verdict.decide"
local finding = require "sim.verdict.finding"
local policy = require "sim.verdict.policy"
local repetition = require "sim.run.repetition"
local runs = require "sim.run"

---@class sim.Trial
---@field run sim.Run? the finished run, whose world is closed; nil if it could not run
---@field problem string? why it could not run
---@field work integer? its cost, where a script's message costs 1; nil if it could not be judged
---@field found sim.Finding? the finding for which it fails

local trial = {}

-- Starting a node costs about as much as this many messages.
local START, START_OF_SERVER = 60, 400

--- Returns the finding that makes a run fail, or nil. It judges as --strict does, so a script error
--- comes before the wrong history that it causes.
---@param run sim.Run
---@param needs_success boolean whether the run also fails if some kind of operation never succeeds,
---   or if failed operations leave the checker without a conclusion
---@return sim.Finding?
function trial.failure_of(run, needs_success)
  local decision = decide(run.findings, policy.of(run, "strict", "search"))
  if decision.mark == "INVALID" then
    return decision.cause
  elseif run.decision.mark == "INVALID" and needs_success then
    return finding.with({ run.decision.cause }, "failed operations")
  end
  return nil
end

--- Runs a test, and judges it.
---@param opts sim.Description
---@param needs_success boolean whether the run also fails if some kind of operation never succeeds
---@param max_wait integer? see sim.RunHow
---@return sim.Trial
function trial.run(opts, needs_success, max_wait)
  local run, problem = runs.make(opts, { on_start = repetition.record,
    without_second_chance = not needs_success, max_wait = max_wait })
  local _ <close> = run and run.world
  if not run or finding.first({ run.decision.cause }, "cannot judge") then
    return { run = run, problem = problem }
  end
  local counts = run.world:counts()
  local starts = (opts.engine.server and START_OF_SERVER or START) * #run.opts.nodes
  return { run = run, found = trial.failure_of(run, needs_success),
    work = (counts.clients.sent + counts.servers.sent + starts) * opts.engine.cost }
end

return trial
