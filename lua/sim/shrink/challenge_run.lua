--- Checks whether a shrunk run's bug also shows under the load of its challenge. A small run may
--- need a fault only to make two requests overlap, which happens anyway under a real load.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local sources = require "sim.nemesis.sources"
local trial = require "sim.shrink.trial"

---@class sim.ChallengeFailure
---@field name string the challenge's name
---@field has-faults boolean whether that run has the challenge's faults
---@field command string

local challenge_run = {}

local MAX_OPERATIONS = 5000 -- limits the load, unless Maelstrom cannot produce the shrunk run
-- These options carry over from the shrunk run. They select the program and the checks, not the
-- load.
local KEPT = { "workload", "consistency-models", "strict", "no-strict", "converge", "no-sandbox",
  "no-file-latencies", "bin" }

-- Returns the challenge to try for a workload: its last one with faults, or else its last one. A
-- single-node script gets the workload's single-node challenge, if there is one.
---@param workload string
---@param is_alone boolean whether the script is meant for one node
---@return table? task
local function task_of(workload, is_alone)
  local all = lists.filter(challenges.all, function(task)
    return task.options:match("^%-w (%S+)") == workload
  end)
  if is_alone and all[1] and challenges.describe(all[1]).node_count == 1 then
    return all[1]
  end
  local hard = lists.filter(all, function(task) return challenges.describe(task).nemesis[1] end)
  return hard[#hard] or all[#all]
end

---@param task table
---@param opts sim.Description
---@return sim.Description
local function with_conditions(task, opts)
  local asked = challenges.describe(task)
  return description.vary(description.only(opts, KEPT), { seed = 1, rate = asked.rate,
    ["node-count"] = asked.node_count, concurrency = { count = asked.concurrency },
    ["time-limit"] = asked.time_limit, nemesis = asked.nemesis[1] and asked.nemesis })
end

--- Runs the program under its challenge's load, and returns that run if it shows the same bug. It
--- does so only for scripts, since other programs are too slow.
---@param trials sim.Trials
---@param is_beyond_maelstrom boolean
---@param given table<string, string|boolean> the user's options
---@return sim.ChallengeFailure?
function challenge_run.find(trials, is_beyond_maelstrom, given)
  local shrunk = trials.run
  local task = shrunk.opts.engine.is_script and not (shrunk.opts.mix or shrunk.opts.from)
    and (shrunk.faults[1] or is_beyond_maelstrom)
    and task_of(shrunk.workload, given["node-count"] == "1")
  if not task then
    return nil
  end
  local own = with_conditions(task, shrunk.opts)
  local fault_free = description.vary(own, sources.none({ ["time-limit"] = not is_beyond_maelstrom
    and math.min(own.time_limit, math.floor(MAX_OPERATIONS / own.rate)) or nil }))
  for _, opts in ipairs({ fault_free, is_beyond_maelstrom and own.nemesis[1] and own or nil }) do
    local tried = not interrupts.is_pending() and trial.run(opts, trials:needs_success())
    if tried and trials:is_bug(tried.found) and not tried.run.interrupted then
      return { name = task.name, ["has-faults"] = opts == own, command = tried.run.command }
    end
  end
end

return challenge_run
