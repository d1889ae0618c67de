--- A policy maps the code of each finding to the mark that it gives a run. The table of findings in
--- lua/docs/results.md is generated from this file.

local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local workloads = require "sim.workloads"

--- The names of the base policies. "maelstrom" judges nodes in one of Maelstrom's workloads.
--- "hearsay" judges real servers and all other workloads. "jepsen" judges an imported history that
--- is not known to come from Maelstrom.
---@alias sim.PolicyName "maelstrom"|"hearsay"|"jepsen"

--- An amendment changes a few entries of a policy under some condition.
---
--- "strict" applies with --strict, and "short" with --load or --operations. "search" applies to
--- every seed of `explore`. "challenge" applies in a challenge, and "compared" in any other search;
--- a search omits both if the user has set --converge. "latency" applies if latency was added to a
--- challenge that has none, and "slowed" if the search has chosen a latency, a size or a load.
--- "deadline" applies if the user or a challenge has said how long nodes may take. "hopeless"
--- applies if a challenge has stopped the run for sending too many messages. "refuted" applies in a
--- challenge or a search if the checker gives no verdict on a history that is known to be wrong.
---@alias sim.Amendment "strict"|"short"|"search"|"challenge"|"compared"|"latency"
---| "slowed"
---| "deadline"
---| "hopeless"
---| "refuted"

--- Maps each finding code to a mark. "SAME" is for a finding that only explains other findings, as
--- "late" explains lost values; it gets the mark of those findings.
---@alias sim.Policy table<sim.Code, sim.Mark|"SAME">

---@class sim.PolicyModule
---@field NAMES sim.PolicyName[]
---@field CHANGES table<sim.PolicyName|sim.Amendment, sim.Policy> the entries in which each policy
---   or amendment differs from Maelstrom's policy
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
  ["empty register"] = "DOUBT",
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
  -- A shrunk run has very few operations. Its command must still pass once the bug is repaired.
  short = { ["nothing to judge"] = "VALID", ["too little"] = "VALID" },
  -- The faults, the latency and the load that a search generates can cause these findings in a
  -- correct program.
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
  refuted = { ["defect"] = "INVALID" },
  -- The challenges do not require that nodes agree. If another program ran in place of the script,
  -- the script cannot pass.
  challenge = { ["diverged"] = "DOUBT", ["other program"] = "UNKNOWN" },
  -- A weak consistency model allows replicas to differ.
  compared = { ["diverged"] = "DOUBT" },
  -- These marks apply if we add latency to a challenge that has none. The challenge does not
  -- require the nodes to cope with that, so a bug is only a DEFECT, and slowness is accepted.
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

--- Returns a base policy with amendments applied. Later amendments override earlier amendments.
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

-- Returns whether we know that a history is wrong, although Maelstrom's checker cannot judge it.
---@param findings sim.Finding[]
---@return boolean
local function is_refuted(findings)
  local in_history = lists.find(finding.all(findings, "defect"), function(found)
    return not found.evidence.incident
  end)
  return in_history ~= nil and finding.first(findings, "undecided", "too little") ~= nil
end

--- Returns the policy of a run, with the given amendments and the amendments that its options
--- imply.
---@param run sim.Run
---@param ... sim.Amendment
---@return sim.Policy
function policy.of(run, ...)
  local amendments = { ... }
  local is_ours = lists.contains(amendments, "challenge") or lists.contains(amendments, "search")
  if is_ours and is_refuted(run.findings) then
    table.insert(amendments, 1, "refuted")
  end
  if run.opts.strict then
    table.insert(amendments, 1, "strict")
  end
  if run.opts.load or run.opts.operations then
    table.insert(amendments, "short")
  end
  return policy.get(run.policy, table.unpack(amendments))
end

return policy
