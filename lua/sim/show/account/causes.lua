--- Finds the root cause of an invalid run, such as an error in the script or a graph that is not
--- connected. The user should repair that cause first, so the headline names it before its
--- symptoms.

local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local script_errors = require "sim.diagnosis.script_errors"
local wordings = require "sim.show.account.wordings"

---@class (exact) sim.KnownCause the details of a root cause, as plain data
---@field source string[] the source line of a script's error, and advice about it
---@field sentence string
---@field log string? the path of the log with the traceback, relative to the run's folder

---@class (exact) sim.RootCause
---@field incident sim.Incident
---@field found sim.Finding? the finding of a script's error; a graph in several parts is no finding
---@field phrase string the start of the headline
---@field known sim.KnownCause
---@field explains sim.Problem? the problem that ended the run, if it only follows from the error

local causes = {}

---@param run sim.Run
---@param incident sim.Incident
---@return string
local function where_raised(run, incident)
  local count = assert(incident.node_count)
  if count == 1 then
    return incident.node
  elseif count == run.opts.node_count then
    return ("all %s nodes"):format(format.whole(count))
  end
  return ("%s of %s nodes"):format(format.whole(count), format.whole(run.opts.node_count))
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.RootCause?
local function script_error(run, decision)
  local found = finding.first(decision.findings, "script error")
  local fatal = finding.fatal(decision.findings)
  local incident, problem = found and found.evidence.incident, fatal and fatal.evidence.problem
  if not (found and incident) or problem and problem.crash then -- a crash already names its error
    return nil
  end
  local located, origin = script_errors.split(incident.text)
  local subject = origin and origin:gsub("^%l", string.upper) .. " failed" or "This error occurred"
  local is_only_error = incident.count == incident.node_count -- no node has logged another
  return { incident = incident, found = found, phrase = located or assert(found.evidence.summary),
    known = { source = incident.excerpt or json.array(),
      sentence = ("%s on %s."):format(subject, where_raised(run, incident)),
      log = ("node-logs/%s.log"):format(incident.node) },
    explains = problem and problem.follows_error and is_only_error and problem or nil }
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.RootCause?
local function disconnected_graph(run, decision)
  local incident = incidents.first(run, "disconnected graph")
  if incident and finding.has(finding.symptom(decision.cause), "lacks data") then
    return { incident = incident, phrase = "The graph is not connected",
      known = { source = json.array(), sentence = incident.text } }
  end
  return nil
end

--- Returns the known cause of an invalid run, or nil. It also returns nil if the finding that
--- decides the verdict stands alone in the headline, as a broken invariant does.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.RootCause?
function causes.find(run, decision)
  if decision.mark ~= "INVALID" or wordings[decision.cause.code].headline == "alone" then
    return nil
  end
  return script_error(run, decision) or disconnected_graph(run, decision)
end

--- Returns the script's error if that error itself decides the verdict, or else nil.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.RootCause?
function causes.deciding_error(run, decision)
  return finding.first({ decision.cause }, "script error") and script_error(run, decision) or nil
end

return causes
