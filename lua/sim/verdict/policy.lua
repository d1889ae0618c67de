--- A policy maps the code of each finding to the mark that it gives a run. The marks are in the
--- records of sim.verdict.codes, and this file chooses which of them apply.

local codes = require "sim.verdict.codes"
local workloads = require "sim.workloads"

--- The names of the base policies. "maelstrom" judges nodes in one of Maelstrom's workloads.
--- "hearsay" judges real servers and all other workloads. "jepsen" judges an imported history that
--- is not known to come from Maelstrom.
---@alias sim.PolicyName "maelstrom"|"hearsay"|"jepsen"

--- An amendment changes a few entries of a policy under some condition.
---
--- "lenient" applies with --no-strict: the findings that the checker overlooks only warn. "strict"
--- applies with --strict: those findings rank with the checker's own, so a script error is the
--- cause even if the history is wrong too.
---
--- "short" applies with --load or --operations: a shrunk run has very few operations, and its
--- command must still pass once the bug is repaired.
---
--- "search" applies to every seed of `explore`, whose faults, latency and load can cause some
--- findings in a correct program. "slowed" applies if the search has chosen a latency, a size or a
--- load, and "deadline" if the user or a challenge has said how long nodes may take.
---
--- "compared" applies in a challenge or a search, unless the user has set --converge. Neither the
--- challenges nor a weak consistency model require that nodes agree. "latency" applies if latency
--- was added to a challenge that has none. The nodes need not cope with that, so a bug is only a
--- DEFECT, and slowness is accepted.
---
--- "hopeless" applies if a challenge has stopped the run for sending too many messages. "ranked"
--- applies in `compare`, which holds the rows of its table to the limits, and not single runs.
---@alias sim.Amendment "lenient"|"strict"|"short"|"search"|"compared"|"latency"
---| "slowed"
---| "deadline"
---| "hopeless"
---| "ranked"

--- What a policy makes of a finding: a mark, or one of two other values. "OVERLOOKED" makes the run
--- INVALID, but leaves the results under Maelstrom's keys as they are. "SAME" is for a finding that
--- only explains other findings, as "late" explains lost values; it gets their ruling.
---@alias sim.Ruling sim.Mark|"OVERLOOKED"|"SAME"

---@alias sim.Policy table<sim.Code, sim.Ruling>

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

--- Returns the policy of a run, with the given amendments and the amendments that its options
--- imply.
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
  if run.opts.no_strict then
    table.insert(amendments, "lenient")
  end
  return policy.get(run.policy, table.unpack(amendments))
end

return policy
