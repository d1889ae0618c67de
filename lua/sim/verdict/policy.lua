--- What each code of a finding means for the mark of a run. lua/docs/results.md is made from this.

local workloads = require "sim.workloads"

--- maelstrom: a node in one of Maelstrom's workloads. hearsay: servers and all other workloads.
--- jepsen: a history that Maelstrom did not write.
---@alias sim.PolicyName "maelstrom"|"hearsay"|"jepsen"

--- strict: --strict. short: --load or --operations. search: a seed of `explore`.
--- compared: the search has added --converge. latency: it has added latency to a challenge.
--- slowed: it has chosen a latency or a size. deadline: the user has said how long nodes may take.
--- hopeless: a challenge has ended the run for its many messages.
---@alias sim.Amendment "strict"|"short"|"search"|"challenge"|"compared"|"latency"
---| "slowed"
---| "deadline"
---| "hopeless"

--- SAME: the finding gets the mark of its effects, and only names their cause.
---@alias sim.Policy table<sim.Code, sim.Mark|"SAME">

---@class sim.PolicyModule
---@field NAMES sim.PolicyName[]
---@field CHANGES table<sim.PolicyName|sim.Amendment, sim.Policy> how each differs from Maelstrom's
local policy = {}

policy.NAMES = { "maelstrom", "hearsay", "jepsen" }

---@type sim.Policy
local MAELSTROM = {
  ["interrupted"] = "UNKNOWN",
  ["cannot judge"] = "UNKNOWN",
  ["broken fact"] = "DEFECT",
  ["endless loop"] = "INVALID",
  ["exited"] = "INVALID",
  ["long line"] = "INVALID",
  ["storm"] = "INVALID",
  ["standstill"] = "INVALID",
  ["no answer"] = "INVALID",
  ["script error"] = "DEFECT",
  ["slow reply"] = "SAME",
  ["late"] = "SAME",
  ["late recovery"] = "SAME",
  ["stuck"] = "INVALID",
  ["history"] = "INVALID",
  ["diverged"] = "INVALID",
  ["defect"] = "DEFECT",
  ["inconclusive"] = "INVALID",
  ["availability"] = "INVALID",
  ["no success"] = "INVALID",
  ["nothing to judge"] = "INVALID",
  ["checker failed"] = "UNKNOWN",
  ["undecided"] = "UNKNOWN",
  ["too little"] = "UNKNOWN",
  ["no final read"] = "DOUBT",
  ["misnamed"] = "DOUBT",
  ["contradiction"] = "DOUBT",
  ["census failed"] = "DOUBT",
  ["other program"] = "DOUBT",
  ["different graphs"] = "DOUBT",
  ["graph fails"] = "DOUBT",
  ["different commits"] = "DOUBT",
  ["data race"] = "DOUBT",
  ["no handler"] = "DOUBT",
  ["bad field"] = "DOUBT",
  ["endless retries"] = "DOUBT",
  ["hung"] = "DOUBT",
  ["ignored"] = "DOUBT",
  ["mostly fails"] = "DOUBT",
  ["restarted"] = "DOUBT",
  ["unclean shutdown"] = "DOUBT",
  ["crashed child"] = "DOUBT",
  ["degraded"] = "DOUBT",
  ["unread node"] = "DOUBT",
  ["few answers"] = "DOUBT",
  ["over the limits"] = "DOUBT",
  ["defects failed"] = "VALID",
}

policy.CHANGES = {
  maelstrom = {},
  hearsay = {
    ["broken fact"] = "INVALID",
    ["defect"] = "INVALID",
    ["inconclusive"] = "UNKNOWN",
    ["no success"] = "UNKNOWN",
    ["nothing to judge"] = "UNKNOWN",
    ["no final read"] = "UNKNOWN",
  },
  jepsen = { ["no success"] = "VALID" },
  strict = { ["broken fact"] = "INVALID", ["script error"] = "INVALID", ["defect"] = "INVALID" },
  -- A shrunk command must pass once its bug is fixed.
  short = { ["nothing to judge"] = "VALID", ["too little"] = "VALID" },
  -- The faults, the latency and the load that a search draws can cause these in a correct program.
  search = {
    ["late recovery"] = "DOUBT",
    ["inconclusive"] = "UNKNOWN",
    ["no success"] = "UNKNOWN",
    ["nothing to judge"] = "UNKNOWN",
    ["no final read"] = "UNKNOWN",
    ["mostly fails"] = "VALID",
    ["few answers"] = "VALID",
  },
  slowed = { ["slow reply"] = "DOUBT" },
  deadline = { ["late recovery"] = "SAME" },
  hopeless = { ["over the limits"] = "INVALID" },
  -- The challenges do not ask that nodes agree. A script that did not run cannot pass.
  challenge = { ["diverged"] = "DOUBT", ["other program"] = "UNKNOWN" },
  -- A weak consistency model allows replicas to differ.
  compared = { ["diverged"] = "DOUBT" },
  -- The challenge has no latency, so no run with it fails, and a node may be slow.
  latency = {
    ["broken fact"] = "DEFECT",
    ["endless loop"] = "DEFECT",
    ["exited"] = "DEFECT",
    ["long line"] = "DEFECT",
    ["storm"] = "DEFECT",
    ["standstill"] = "DEFECT",
    ["script error"] = "DEFECT",
    ["history"] = "DEFECT",
    ["diverged"] = "DOUBT",
    ["defect"] = "DEFECT",
    ["no answer"] = "UNKNOWN",
    ["stuck"] = "UNKNOWN",
    ["slow reply"] = "VALID",
    ["late"] = "VALID",
    ["late recovery"] = "VALID",
    ["availability"] = "VALID",
    ["endless retries"] = "VALID",
    ["hung"] = "VALID",
    ["degraded"] = "VALID",
    ["unread node"] = "VALID",
  },
}

--- Returns a policy. Later amendments win.
---@param name sim.PolicyName
---@param ... sim.Amendment
---@return sim.Policy
function policy.get(name, ...)
  local marks = {}
  for code, mark in pairs(MAELSTROM) do
    marks[code] = mark
  end
  for _, change in ipairs({ name, ... }) do
    for code, mark in pairs(policy.CHANGES[change]) do
      marks[code] = mark
    end
  end
  return marks
end

--- Chooses the policy for a run of the simulator.
---@param workload string
---@param has_servers boolean
---@return sim.PolicyName
function policy.choose(workload, has_servers)
  return not has_servers and workloads.is_maelstroms(workload) and "maelstrom" or "hearsay"
end

--- The policy of a run, with the amendments of a command and those of the run's options.
---@param run sim.Run
---@param ... sim.Amendment
---@return sim.Policy
function policy.of(run, ...)
  local amendments = { ... }
  if run.opts.strict then
    table.insert(amendments, 1, "strict")
  end
  if run.opts.load or run.opts.operations then
    table.insert(amendments, "short")
  end
  return policy.get(run.policy, table.unpack(amendments))
end

return policy
