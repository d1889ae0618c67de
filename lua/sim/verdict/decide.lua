--- Decides the verdict of a run from its findings and a policy. It reads nothing else.

local finding = require "sim.verdict.finding"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"

---@class (exact) sim.Decision
---@field mark sim.Mark
---@field valid sim.Validity
---@field cause sim.Finding? the first finding with that mark; nil if the mark is VALID
---@field findings sim.Finding[] those that count, in order of precedence
---@field policy sim.Policy

-- A proven defect says more than a gap does.
---@type sim.Mark[]
local PRECEDENCE = { "INVALID", "DEFECT", "UNKNOWN", "DOUBT" }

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

-- The limit of ours that excuses the first crash or hang which would fail the run, or else all.
---@param findings sim.Finding[]
---@param policy sim.Policy
---@return sim.Finding?
local function obstacle_in(findings, policy)
  local limits = finding.all(findings, "cannot judge")
  for _, found in ipairs(findings) do
    if policy[found.code] == "INVALID" and found.class ~= "violation" and found.class ~= "gap" then
      return lists.find(limits, function(limit) return excuses(limit, found) end)
    end
  end
  local is_failing = lists.find(findings, function(found)
    return policy[found.code] == "INVALID" or policy[found.code] == "DEFECT"
  end)
  return is_failing
    and lists.find(limits, function(limit) return limit.evidence.excuses == "all" end)
end

-- After an interrupt nothing else counts, since the nodes might have recovered. After an excused
-- crash or hang only violations do, since all the rest may follow from it. A limit that excuses
-- all leaves nothing.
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
      return found == obstacle or found.class == "violation" and obstacle.evidence.excuses ~= "all"
    end
    return found.class ~= "limit"
  end)
end

-- A finding that explains others shares their mark, or else has its own mark in place of theirs.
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

---@param findings sim.Finding[]
---@param policy sim.Policy
---@return sim.Decision
return function(findings, policy)
  findings, policy = with_explanation(counted(finding.sorted(findings), policy), policy)
  local first = {} ---@type table<sim.Mark, sim.Finding>
  for _, found in ipairs(findings) do
    first[policy[found.code]] = first[policy[found.code]] or found
  end
  local valid = true ---@type sim.Validity
  if first["INVALID"] then
    valid = false
  elseif first["UNKNOWN"] then
    valid = "unknown"
  end
  local mark = lists.find(PRECEDENCE, function(of) return first[of] end)
  return frozen.verdict({ mark = mark or "VALID", valid = valid, cause = first[mark],
    findings = findings, policy = policy })
end
