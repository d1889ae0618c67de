--- A finding is one thing that a run shows, such as lost values or a crashed node. It has a code,
--- whose record in sim.verdict.codes says what it means for the verdict.

local codes = require "sim.verdict.codes"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

--- The findings that a simulator limit may have caused. "node": the crashes and hangs of the node
--- that hit the limit. "run": the crashes and hangs of any node. "all": every finding, since the
--- limit may have changed what the nodes read.
---@alias sim.Excuses "nothing"|"node"|"run"|"all"

--- The evidence for a finding. Each code uses only a few of these fields.
---@class (exact) sim.Evidence
---@field summary string? a few words for the headline
---@field problem sim.Problem?
---@field incident sim.Incident?
---@field exit sim.Exit?
---@field group string? the kind of warning that lists `exit`: "restarts", "exits" or "crashes"
---@field defect sim.Defect?
---@field logged sim.LoggedProblem[]? the problems in the logs of a run of Maelstrom
---@field result table? the result of a checker
---@field symptoms string[]? the kinds of errors in the checker's result
---@field effects sim.Finding[]? the findings that this finding explains, because they disappear if
---   the run gets more time
---@field ends_wait true? true for the defect for which the run did not wait for missing values.
---   It is the cause of the failure, since those values may only be late
---@field missed table[]? the limits of the challenge that the run missed
---@field silences sim.Silence[]?
---@field excuses sim.Excuses? the findings that a simulator limit may have caused
---@field first sim.Operation? the first operation that failed
---@field failed integer? the number of failed operations
---@field total integer? the number of operations that were considered
---@field is_decline boolean? true if operations mostly succeeded before `first`; `failed` and
---   `total` then count from `first` on

---@class (exact) sim.Detected the fields of a finding that a detector supplies
---@field class sim.Class? a class that overrides the usual class of the code
---@field node string?
---@field time integer? when it happened, in nanoseconds since the load began
---@field location string? a source line, rule or operation that distinguishes findings with the
---   same code
---@field evidence sim.Evidence?

---@class (exact) sim.Finding: sim.Detected
---@field code sim.Code
---@field class sim.Class
---@field evidence sim.Evidence

local finding = {}

---@type table<sim.Code, sim.CodeEntry>
local RECORDS = {}
for _, record in ipairs(codes) do
  RECORDS[record.code] = record
end

---@param name string?
---@return boolean
function finding.is_code(name)
  return RECORDS[name] ~= nil
end

---@param code sim.Code
---@param seen sim.Detected
---@return sim.Finding
function finding.new(code, seen)
  local class = assert(RECORDS[code], "not the code of a finding").class
  return { code = code, class = seen.class or class, node = seen.node, time = seen.time,
    location = seen.location, evidence = seen.evidence or {} }
end

--- Returns the findings with a code.
---@param findings sim.Finding[]
---@param code sim.Code
---@return sim.Finding[]
function finding.all(findings, code)
  return lists.filter(findings, function(found) return found.code == code end)
end

--- Returns the first finding with a code, or nil. To look for several codes, give them a trait.
---@param findings sim.Finding[]
---@param code sim.Code
---@return sim.Finding?
function finding.first(findings, code)
  return lists.find(findings, function(found) return found.code == code end)
end

--- Returns whether a finding has a trait.
---@param found sim.Finding?
---@param trait sim.FindingTrait
---@return boolean
function finding.has(found, trait)
  return found ~= nil and lists.contains(RECORDS[found.code].traits or {}, trait)
end

--- Returns the first of some findings that has a trait, or nil.
---@param findings sim.Finding[]
---@param trait sim.FindingTrait
---@return sim.Finding?
function finding.with(findings, trait)
  return lists.find(findings, function(found) return finding.has(found, trait) end)
end

--- Returns findings in order of precedence.
---@param findings sim.Finding[]
---@return sim.Finding[]
function finding.sorted(findings)
  local in_order = {}
  for _, record in ipairs(findings[1] and codes or {}) do
    lists.append(in_order, finding.all(findings, record.code))
  end
  return in_order
end

--- Returns the finding that ended the run, such as a crash or a stuck node.
---@param findings sim.Finding[]
---@return sim.Finding?
function finding.fatal(findings)
  return lists.find(findings, function(found) return found.evidence.problem end)
end

--- Returns the visible symptom of a finding. For a finding that explains others, such as "late",
--- that is the first finding that it explains. Any other finding is its own symptom.
---@param found sim.Finding?
---@return sim.Finding?
function finding.symptom(found)
  return found and found.evidence.effects and found.evidence.effects[1] or found
end

--- Returns the `kind` of the warning that reports a finding, such as "script errors"; nil if no
--- warning reports it.
---@param found sim.Finding
---@return string?
function finding.warning_kind(found)
  return found.evidence.incident and incidents.label(found.evidence.incident)
    or found.evidence.group
end

--- Returns the findings that no other finding explains.
---@param findings sim.Finding[]
---@return sim.Finding[]
function finding.unexplained(findings)
  local effects = {}
  for _, found in ipairs(findings) do
    lists.append(effects, found.evidence.effects or {})
  end
  return lists.filter(findings, function(found) return not lists.contains(effects, found) end)
end

--- Returns whether a finding shows that the history breaks the workload's guarantee, whether or not
--- the checker itself has noticed that.
---@param found sim.Finding
---@return boolean
function finding.refutes_history(found)
  return found.code == "history"
    or found.code == "defect" and (found.location == "workload" or found.location == "refused adds")
end

--- Returns whether two findings may show the same bug. A location or a list of symptoms is compared
--- only if both findings have it.
---@param a sim.Finding
---@param b sim.Finding
---@return boolean
function finding.are_alike(a, b)
  if finding.refutes_history(a) and finding.refutes_history(b) then
    local of_a, of_b = a.evidence.symptoms or {}, b.evidence.symptoms or {}
    return not (of_a[1] and of_b[1])
      or lists.find(of_b, function(name) return lists.contains(of_a, name) end) ~= nil
  end
  return a.code == b.code and (a.location == b.location or not (a.location and b.location))
end

--- Returns the outline of a finding: the fields that `are_alike` compares, in a form that JSON can
--- hold.
---@param found sim.Finding
---@return table
function finding.outline(found)
  return { code = found.code, location = found.location,
    evidence = { symptoms = found.evidence.symptoms } }
end

return finding
