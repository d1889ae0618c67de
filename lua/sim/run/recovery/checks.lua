--- Lists the recovery checks in the order in which they run, after all faults have ended. Each
--- entry says which runs get the check, and how long it may take. The comment above it says what
--- the check demands.

local culprits = require "sim.run.recovery.culprits"
local extension = require "sim.base.extension"
local lists = require "sim.base.lists"
local readiness = require "sim.run.recovery.readiness"
local replicas = require "sim.run.recovery.replicas"
local stats = require "sim.checkers.stats"
local timeline = require "sim.record.timeline"

---@alias sim.CheckPhase
---| "history" # its operations go into the history
---| "probes" # its operations and messages are not counted
---| "judged" # it depends on the first verdict

---@class sim.Check
---@field name string
---@field phase sim.CheckPhase
---@field applies fun(run: sim.Driver): any
---@field reviews string? if set, the check runs only after a problem with this code; other checks
---   run only while there is no problem
---@field seconds? fun(run: sim.Driver): number? returns the check's time limit; by default that is
---   60 s, or --recovery if that is longer
---@field pause number? seconds between two attempts; nil if there is only one attempt
---@field steps sim.CheckSteps

local OUTAGES, LONG_US = { "kill", "partition" }, 10000000

---@param run sim.Driver
---@return boolean
local function had_faults(run)
  return timeline.effective(run)[1] ~= nil
end

---@param run sim.Driver
---@return boolean
local function had_one_long_outage(run)
  local windows = timeline.effective(run)
  return #windows == 1 and lists.contains(OUTAGES, windows[1].fault)
    and windows[1].to_us - windows[1].from_us >= LONG_US
end

-- Whether the final reads may be repeated. Maelstrom reads only once, and so do we in any run that
-- Maelstrom supports.
---@param run sim.Driver
---@return boolean
local function may_read_again(run)
  local engine = run.opts.engine
  local may_be_late = engine.server ~= nil
    or engine.is_virtual and run.opts.recovery ~= nil and not run.is_maelstroms
  return may_be_late and readiness.has_majority(run)
end

---@param run sim.Driver
---@return number? seconds
local function recovery(run)
  return run.opts.recovery
end

---@type sim.Check[]
return {
  -- A node that refuses work after an error of its disk survives a restart.
  { name = "failed disks", phase = "history",
    applies = function(run) return run.cluster.disks end,
    steps = require "sim.run.recovery.failed_disks" },

  -- Each kind of operation of a user's workload succeeds once. A cluster that its deployment has
  -- blocked until the end of the load gets some more load too.
  { name = "more load", phase = "history",
    applies = function(run)
      local opts, deployment = run.opts, run.cluster.deployment
      return opts.recovery and opts.rate > 0 and not opts.load and opts.engine.is_virtual
        and readiness.has_majority(run) and (deployment and deployment.was_blocked
          or extension.is_file(run.workload) and not stats.check(run.history)["valid?"])
    end,
    steps = require "sim.run.recovery.more_load" },

  -- With --read-back, every change can be read.
  { name = "last changes", phase = "history",
    applies = function(run) return run.opts.read_back and not run.opts.load end,
    seconds = function(run) return not (had_faults(run) and may_read_again(run)) and 0 or nil end,
    pause = 1, steps = require "sim.run.recovery.last_changes" },

  -- The final reads lack no value. They repeat, unless Maelstrom could make the run.
  { name = "final operations", phase = "history",
    applies = function(run) return run.rules.final end,
    seconds = function(run) return not may_read_again(run) and 0 or nil end,
    pause = 1, steps = require "sim.run.recovery.final_operations" },

  -- With --converge, all nodes have the same data.
  { name = "converge", phase = "probes",
    applies = function(run) return run.opts.converge and run.rules.contents end,
    seconds = function(run) return not run.opts.engine.is_virtual and 5 or nil end,
    steps = require "sim.run.recovery.converge" },

  -- Values that are still missing get their time before any probe writes.
  { name = "late values", phase = "probes",
    applies = function(run) return run.opts.recovery and not run.is_control end,
    steps = require "sim.run.settling.late_values" },

  -- The objects that the library replicates are equal on all nodes.
  { name = "replicas", phase = "probes", applies = replicas.applies, steps = replicas },

  -- Each node answers each kind of operation.
  { name = "serves", phase = "probes",
    applies = recovery,
    seconds = recovery, steps = require "sim.run.recovery.serves" },

  -- A new change becomes visible at the node that accepted it.
  { name = "shows changes", phase = "probes",
    applies = function(run)
      return run.serving and run.rules.new_work and (run.faults[1] or run.is_control)
    end,
    seconds = recovery, steps = require "sim.run.recovery.shows_changes" },

  -- No server keeps exiting.
  { name = "steady", phase = "probes",
    applies = function(run) -- without a fault, an exit with an error is a finding already
      return run.cluster.servers and (had_faults(run) or (culprits.recent_exit(run) or {}).is_clean)
    end,
    pause = culprits.STEADY, steps = require "sim.run.recovery.steady" },

  -- Requests succeed as often and as fast as in the same run without faults.
  { name = "as control", phase = "probes",
    applies = function(run)
      return run.serving and run.control and had_faults(run)
        and not lists.find(run.opts.nodes, function(id) return not run.world:is_running(id) end)
    end,
    seconds = recovery, pause = 2, steps = require "sim.run.recovery.as_control" },

  -- Without faults, late requests succeed as often as early ones.
  { name = "decay", phase = "probes",
    applies = function(run)
      return run.serving and run.control and (run.control_share or timeline.is_fault_free(run))
    end,
    steps = require "sim.run.recovery.decay" },

  -- After a long outage, each node still serves once its timers have fired.
  { name = "keeps serving", phase = "probes",
    applies = function(run)
      return run.serving and run.opts.engine.is_virtual and not run.is_control
        and (run.opts.outlast_timers or had_one_long_outage(run))
    end,
    seconds = recovery, steps = require "sim.run.recovery.keeps_serving" },

  -- The servers' answers to probes pass the workload's checker.
  { name = "last reads", phase = "probes",
    applies = function(run) return run.probes and run.serving end,
    pause = 4, steps = require "sim.run.recovery.last_reads" },

  -- A fault is blamed for a stuck node only if the run without faults has none.
  { name = "stuck", phase = "probes", reviews = "stuck",
    applies = function(run) return run.control end,
    steps = require "sim.run.recovery.stuck" },

  -- A kind of operation that always failed in a short load succeeds somewhere.
  { name = "second chance", phase = "judged",
    applies = function(run) -- with --recovery, the probes have already retried each kind
      return not (run.opts.recovery and readiness.has_majority(run))
    end,
    seconds = function(run) return not run.opts.engine.is_virtual and 10 or nil end,
    steps = require "sim.run.recovery.second_chance" },
}
