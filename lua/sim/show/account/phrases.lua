--- Describes findings in a few words, such as "3 values lost". sim.show.account.wordings says which
--- function belongs to which finding.

local anomalies = require "sim.diagnosis.anomalies"
local convergence = require "sim.checkers.convergence"
local exit_warnings = require "sim.run.exit_warnings"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local stale = require "sim.services.stale"
local value = require "sim.base.value"
local warnings = require "sim.base.warnings"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

local phrases = {}

---@param found sim.Finding
---@return string
function phrases.summary(found)
  return found.evidence.summary or "1 problem in the nodes"
end

---@type sim.Phrase
function phrases.interrupted()
  return "interrupted; these results are incomplete"
end

---@type sim.Phrase
function phrases.limit(found)
  return found.node .. ": " .. found.evidence.incident.text
end

---@type sim.Phrase
function phrases.exit(found, run)
  local exit = found.evidence.exit -- nil if the exit has ended the run
  return exit and exit_warnings.summary(run, exit) or phrases.summary(found)
end

---@type sim.Phrase
function phrases.refuted(found, run, beside)
  local missing = run.wait and run.wait.defect
    and math.tointeger(found.evidence.result["lost-count"])
  if missing and missing > 0 then -- the run has not waited for them, so they may only be late
    return format.count(missing, "value") .. " missing in the final reads"
  end
  local wrong = {}
  words[run.workload].bad(found.evidence.result, wrong)
  local is_stale = stale.is_certain(stale.blamed(run) or {})
  return anomalies(wrong, beside)
    .. (is_stale and ", because seq-kv answered from an old state" or "")
end

---@type sim.Phrase
function phrases.unknown(found, run)
  local text = words[run.workload].unknown
  return type(text) == "function" and text(found.evidence.result) or text
end

---@type sim.Phrase
function phrases.diverged(found)
  local wrong = {}
  convergence.bad(found.evidence.result, wrong)
  return table.concat(wrong, ", ")
end

---@type sim.Phrase
function phrases.availability(found, run)
  local asked = run.opts.availability
  return ("availability %.4f is below the required %s"):format(
    found.evidence.result["ok-fraction"], asked == "total" and "1" or tostring(asked))
end

---@type sim.Phrase
function phrases.no_success(found, run)
  return ("no %s succeeded"):format(workloads.message(run.workload, found.location))
end

---@type sim.Phrase
function phrases.checker_failed(found)
  return "the workload's checker failed: " .. found.evidence.result.error:match("^[^\n]*")
end

---@type sim.Phrase
function phrases.contradiction(found)
  local field = found.evidence.result[found.location]
  local first = type(field) == "table" and field[1] or field
  return ('its result has "valid?" true, and also %s: %s'):format(found.location,
    format.cut(format.clean(type(first) == "string" and first or value.text(first)), 200))
end

---@type sim.Phrase
function phrases.no_final_read()
  return "no final read succeeded, so nothing shows what the nodes have kept"
end

---@type sim.Phrase
function phrases.hung(found, run)
  local ids = lists.map(found.evidence.silences, function(of) return of.node end)
  local storm = warnings.find(run.warnings, "message storm") and "in a storm of messages, " or ""
  if not lists.find(found.evidence.silences, function(of) return of.last_us ~= nil end) then
    return ("%s%s never answered"):format(storm, format.nodes(ids))
  end
  return ("%s%s stopped answering%s at %s"):format(storm, format.nodes(ids),
    ids[2] and ", the first" or "", format.seconds(found.time))
end

---@type sim.Phrase
function phrases.mostly_fails(found, run)
  local failed, total = found.evidence.failed, found.evidence.total
  return ("%d%% of the %srequests failed without any fault%s (%s of %s)"):format(
    100 * failed // total,
    found.location and workloads.message(run.workload, found.location) .. " " or "",
    found.evidence.is_decline
      and (" from %s on"):format(format.seconds(found.evidence.first.invoke_us * 1000)) or "",
    format.whole(failed), format.whole(total))
end

return phrases
