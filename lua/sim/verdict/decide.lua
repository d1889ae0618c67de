--- Decides the verdict of a run. The decision depends only on the run's findings and on a policy.

local finding = require "sim.verdict.finding"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"

---@class (exact) sim.Decision
---@field mark sim.Mark
---@field valid sim.Validity
---@field checker_valid sim.Validity the validity without the findings that the checker overlooks,
---   which the results have under `valid?`
---@field is_overlooked boolean true if the run fails only because of such findings
---@field cause sim.Finding? the finding that is to blame for the mark; nil if the mark is VALID
---@field findings sim.Finding[] the findings that were considered, in order of precedence
---@field policy sim.Policy

-- The first of these rulings that any finding has decides the run. A proven defect comes before
-- UNKNOWN, since it is more informative than a lack of evidence.
---@type sim.Ruling[]
local PRECEDENCE = { "INVALID", "OVERLOOKED", "DEFECT", "UNKNOWN", "DOUBT" }

---@param limit sim.Finding
---@param found sim.Finding
---@return boolean
local function excuses(limit, found)
  local scope = limit.evidence.excuses
  if scope == "all" then
    return true
  end
  local is_in_scope = scope == "run" or scope == "node" and limit.node == found.node
  local is_earlier = found.time and limit.time and found.time < limit.time
  return (found.class == "crash" or found.class == "hang") and is_in_scope and not is_earlier
end

-- Returns the simulator limit that keeps a run from being judged, if any. If a crash or a hang
-- would fail the run, this is a limit that may have caused the first such crash or hang. For any
-- other failure, it is a limit that may have caused every kind of finding (`excuses` is "all").
---@param findings sim.Finding[]
---@param policy sim.Policy
---@return sim.Finding?
local function obstacle_in(findings, policy)
  local limits = finding.all(findings, "cannot judge")
  for _, ruling in ipairs({ "INVALID", "OVERLOOKED" }) do
    for _, found in ipairs(findings) do
      if policy[found.code] == ruling and found.class ~= "violation" and found.class ~= "gap" then
        return lists.find(limits, function(limit) return excuses(limit, found) end)
      end
    end
  end
  local is_failing = lists.find(findings, function(found)
    return lists.contains({ "INVALID", "OVERLOOKED", "DEFECT" }, policy[found.code])
  end)
  return is_failing
    and lists.find(limits, function(limit) return limit.evidence.excuses == "all" end)
end

-- Returns the findings on which the verdict is based. After an interrupt, that is only the
-- interrupt, since the nodes might have recovered. If obstacle_in finds a simulator limit, only
-- that limit and the violations are kept, since the rest may be consequences. If the limit may have
-- caused any finding, only the limit is kept. All other limits are dropped.
---@param findings sim.Finding[]
---@param policy sim.Policy
---@return sim.Finding[]
local function counted(findings, policy)
  local interrupt = finding.first(findings, "interrupted")
  if interrupt then
    return { interrupt }
  end
  local obstacle = obstacle_in(findings, policy)
  return lists.filter(findings, function(found)
    if obstacle then
      local is_proof = found.class == "violation" and not finding.has(found, "measured")
      return found == obstacle or is_proof and obstacle.evidence.excuses ~= "all"
    end
    return found.class ~= "limit"
  end)
end

-- Handles a finding that explains others; for example, "late" explains lost values. If the policy
-- maps that finding to SAME, it gets the mark of the findings that it explains, but at least DOUBT.
-- Otherwise it keeps its own mark, and the findings that it explains are removed.
---@param findings sim.Finding[]
---@param policy sim.Policy
---@return sim.Finding[]
---@return sim.Policy
local function with_explanation(findings, policy)
  local found = lists.find(findings, function(one) return one.evidence.effects end)
  if not found then
    return findings, policy
  elseif policy[found.code] ~= "SAME" then
    return finding.unexplained(findings), policy
  end
  local shared = lists.find(PRECEDENCE, function(mark)
    return lists.find(found.evidence.effects, function(of) return policy[of.code] == mark end)
  end)
  return findings, setmetatable({ [found.code] = shared or "DOUBT" }, { __index = policy })
end

-- Returns the cause of a mark. Values that the run did not wait for are not to blame.
---@param first sim.Finding? the first finding that gives the run its mark
---@param findings sim.Finding[]
---@return sim.Finding?
local function cause_of(first, findings)
  return first and finding.refutes_history(first)
    and lists.find(findings, function(found) return found.evidence.ends_wait end) or first
end

---@param findings sim.Finding[]
---@param policy sim.Policy
---@return sim.Decision
return function(findings, policy)
  findings, policy = with_explanation(counted(finding.sorted(findings), policy), policy)
  local first = {} ---@type table<sim.Ruling, sim.Finding>
  for _, found in ipairs(findings) do
    first[policy[found.code]] = first[policy[found.code]] or found
  end
  local checker_valid = true ---@type sim.Validity
  if first["INVALID"] then
    checker_valid = false
  elseif first["UNKNOWN"] then
    checker_valid = "unknown"
  end
  local ruling = lists.find(PRECEDENCE, function(of) return first[of] end)
  local is_overlooked = ruling == "OVERLOOKED"
  return frozen.verdict({ mark = is_overlooked and "INVALID" or ruling or "VALID",
    valid = not is_overlooked and checker_valid, checker_valid = checker_valid,
    is_overlooked = is_overlooked, cause = cause_of(first[ruling], findings),
    findings = findings, policy = policy })
end
