--- Finds late values, slow replies and missed limits. These depend on the other findings of a run
--- and on its figures, so this detector runs last.

local challenges = require "sim.options.challenges"
local copy_of = require "sim.base.copy"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local timing = require "sim.record.timing"

-- Returns the findings that disappeared when the run was repeated with more time. `cured` lists
-- their codes and locations. Returns nil if `cured` has entries but none matches a finding, which
-- can happen in a stored run that was edited.
---@param findings sim.Finding[]
---@param cured sim.Finding[]
---@return sim.Finding[]?
local function effects_in(findings, cured)
  local effects = lists.filter(findings, function(found)
    return lists.find(cured, function(of)
      return of.code == found.code and of.location == found.location
    end)
  end)
  return (effects[1] or not cured[1]) and effects or nil
end

---@param run sim.Run
---@param findings sim.Finding[]
---@return sim.Finding?
local function find_delay(run, findings)
  local delay = run.wait and run.wait.delay
  local effects = delay and effects_in(findings, delay.cured)
  if not (delay and effects) then
    return nil
  end
  local counts_as_lost = run.policy == "maelstrom" and not timing.had_long_outage(run)
    and delay.is_of_values and lists.find(effects, finding.refutes_history)
  return finding.new(counts_as_lost and "late" or "late recovery",
    { location = delay.timer and delay.timer.place, evidence = { effects = effects } })
end

---@param run sim.Run
---@param findings sim.Finding[]
---@return sim.Finding?
local function find_slow_reply(run, findings)
  local slow = run.slow_reply
  local effects = slow and effects_in(findings, slow.cured)
  return slow and effects and finding.new("slow reply", { node = slow.node,
    time = slow.invoke_us * 1000, location = slow.f, evidence = { effects = effects } })
end

-- Marks the defect for which a run did not wait for its missing values, and puts it first.
---@param run sim.Run
---@param findings sim.Finding[]
---@return sim.Finding[]
local function with_reason_not_to_wait(run, findings)
  local location = run.wait and run.wait.defect
  local wrong = location and lists.find(finding.all(findings, "defect"), function(found)
    return found.location == location
  end)
  if not wrong then
    return findings
  end
  local marked = copy_of(wrong, { evidence = copy_of(wrong.evidence, { ends_wait = true }) })
  return lists.append({ marked }, lists.filter(findings, function(one) return one ~= wrong end))
end

---@param run sim.Run
---@param findings sim.Finding[] the findings of the other detectors
---@param figures table the run's latencies and message counts (sim.run.results)
---@return sim.Finding[] # the given findings and the new ones, in order of precedence
return function(run, findings, figures)
  local all = lists.append({ find_slow_reply(run, findings) or find_delay(run, findings) },
    with_reason_not_to_wait(run, findings))
  local missed = challenges.missed(run.challenge, figures, run.opts)
  if missed[1] then
    table.insert(all,
      finding.new("over the limits", { location = run.challenge, evidence = { missed = missed } }))
  end
  return finding.sorted(all)
end
