--- A policy maps the code of each finding to the mark that it gives a run. The marks are in the
--- records of sim.verdict.codes, and this file chooses which of them apply.

local codes = require "sim.verdict.codes"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local workloads = require "sim.workloads"

--- The names of the base policies. "maelstrom" judges nodes in one of Maelstrom's workloads.
--- "hearsay" judges real servers and all other workloads. "jepsen" judges an imported history that
--- is not known to come from Maelstrom.
---@alias sim.PolicyName "maelstrom"|"hearsay"|"jepsen"

--- An amendment changes a few entries of a policy under some condition.
---
--- "strict" applies with --strict. "short" applies with --load or --operations: a shrunk run has
--- very few operations, and its command must still pass once the bug is repaired.
---
--- "search" applies to every seed of `explore`, whose faults, latency and load can cause some
--- findings in a correct program. "slowed" applies if the search has chosen a latency, a size or a
--- load, and "deadline" if the user or a challenge has said how long nodes may take.
---
--- "challenge" applies in a challenge, and "compared" in any other search; a search omits both if
--- the user has set --converge. Neither the challenges nor a weak consistency model require that
--- nodes agree. "latency" applies if latency was added to a challenge that has none. The nodes need
--- not cope with that, so a bug is only a DEFECT, and slowness is accepted.
---
--- "hopeless" applies if a challenge has stopped the run for sending too many messages. "refuted"
--- applies in a challenge or a search if the checker gives no verdict on a history that is known to
--- be wrong.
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
local policy = {}

policy.NAMES = { "maelstrom", "hearsay", "jepsen" }

--- Returns a base policy with amendments applied. Later amendments override earlier amendments.
---@param name sim.PolicyName
---@param ... sim.Amendment
---@return sim.Policy
function policy.get(name, ...)
  local marks = {}
  local names = { name, ... }
  for _, record in ipairs(codes) do
    marks[record.code] = record.mark
    for _, applied in ipairs(record.except and names or {}) do
      marks[record.code] = record.except[applied] or marks[record.code]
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
  return in_history ~= nil and finding.with(findings, "gives no verdict") ~= nil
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
