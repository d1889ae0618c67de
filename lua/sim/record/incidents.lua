--- An incident is an event during a run that may lead to a finding, such as a script error or a
--- malformed reply. A run keeps the first incident of each kind, and counts the others. Starts and
--- stops of nodes are recorded in sim.record.events instead.
---
--- Each incident also produces a warning for the user. The detectors of findings read the
--- incidents, never those warnings.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local warnings = require "sim.base.warnings"

---@alias sim.IncidentKind
---| "script error" # a node logged an uncaught error
---| "traceback" # a program logged an error, which it may have caught
---| "broken fact"
---| "different graphs" # the nodes disagree about the links of their graph
---| "disconnected graph" # the script's graph has separate parts; this leads to no finding
---| "different commits" # a node lacks committed offsets at the end
---| "replicas differ" # the nodes differ in an object of the library at the end
---| "keeps refusing" # a kind of generated request gets only error 11 in the end
---| "endless start" # a script's on_init has not returned in the end
---| "late start" # it has returned, but too late for the node to serve any client
---| "data race" # a program's race detector reported a race
---| "graph fails" # a real node could not build the graph
---| "unstored replica" # a real node would refuse to start, since a restart would lose a replica
---| "other program" # only in a stored run: another program ran in place of the script
---| "no handler"
---| "bad field"
---| "endless retries"
---| "ignored node" # the simulator has stopped reading the node's output
---| "malformed reply"
---| "second reply"
---| "unknown request" # a service got a request of a type that it does not know
---| "degraded" # nodes do worse than without the faults, or decay; see sim.run.recovery
---| "census failed" # the `measure` of a workload's census raised an error
---| "limit" # the run reached a limit of the simulator or the machine

---@class (exact) sim.Incident
---@field kind sim.IncidentKind
---@field node string
---@field text string
---@field time integer? nanoseconds since the load began
---@field count integer? default: 1
---@field node_count integer? for a script error: how many nodes had an error at this line
---@field summary string? a short text for the verdict
---@field advice string? an extra row on the screen, which suggests what to do
---@field excerpt string[]? extra rows on the screen, which quote the script's source
---@field rule string? for a broken fact: the rule that it breaks
---@field name string? for a limit: which limit was reached
---@field excuses sim.Excuses? for a limit: which failures it may explain
---@field needs_no_fault true? for "degraded": true if the nodes also degrade without any fault

---@alias sim.Note fun(incident: sim.Incident)

local incidents = {}

--- Maps an incident's kind to the `kind` of its warning. A limit's warning uses the limit's name.
---@type table<sim.IncidentKind, string>
incidents.LABELS = {
  ["script error"] = "script errors", ["broken fact"] = "broken facts",
  ["different graphs"] = "different graphs", ["graph fails"] = "graph fails",
  ["other program"] = "other program", ["no handler"] = "no handler", ["bad field"] = "bad field",
  ["endless retries"] = "endless retries", ["ignored node"] = "ignored nodes",
  ["malformed reply"] = "malformed replies", ["second reply"] = "second replies",
  ["unknown request"] = "unknown requests", ["degraded"] = "degraded", ["limit"] = "limit",
  ["different commits"] = "different commits", ["data race"] = "data races",
  ["disconnected graph"] = "disconnected graph", ["census failed"] = "census failed",
  ["traceback"] = "tracebacks", ["replicas differ"] = "replicas differ",
  ["keeps refusing"] = "keeps refusing", ["unstored replica"] = "unstored replica",
  ["endless start"] = "endless start", ["late start"] = "late start",
}

local text, integer = schema.text, schema.integer

--- The schema of a list of incidents in a file.
incidents.schema = schema.list(schema.object(
  { kind = text, node = text, text = text, count = integer },
  { time = integer, summary = text, rule = text, name = text, excuses = text,
    node_count = integer }, schema.any))

--- The `kind` of an incident's warning.
---@param incident sim.Incident
---@return string
function incidents.label(incident)
  return incident.name or incidents.LABELS[incident.kind]
end

--- Returns a run's incidents of one kind. Only the kind "limit" can have more than one.
---@param run sim.Run
---@param kind sim.IncidentKind
---@return sim.Incident[]
function incidents.all(run, kind)
  assert(incidents.LABELS[kind], "not the kind of an incident")
  return lists.filter(run.incidents or {}, function(incident) return incident.kind == kind end)
end

---@param run sim.Run
---@param kind sim.IncidentKind
---@return sim.Incident?
function incidents.first(run, kind)
  return incidents.all(run, kind)[1]
end

--- Records an incident and its warning, or only counts it if there was an earlier one like it.
--- Warnings about the simulator's limits are put before all other warnings.
---@param run {incidents: sim.Incident[], warnings: sim.Warning[]} a run that is still in progress
---@param incident sim.Incident
function incidents.add(run, incident)
  local same_kind = incidents.all(run --[[@as sim.Run]], incident.kind)
  local label = incidents.label(incident)
  local earlier = lists.find(same_kind, function(other) return other.name == incident.name end)
  incident.count, incident.text = incident.count or 1, format.clean(incident.text)
  incident.excerpt = incident.excerpt and lists.map(incident.excerpt, function(line)
    return format.clean(line)
  end)
  if earlier then
    earlier.count = earlier.count + incident.count
    warnings.find(run.warnings, label).count = earlier.count
    return
  end
  table.insert(run.incidents, incident)
  table.insert(run.warnings, 1 + (incident.kind == "limit" and #same_kind or #run.warnings),
    { kind = label, count = incident.count, node = incident.node, time = incident.time,
      text = incident.text, summary = incident.summary, advice = incident.advice,
      rule = incident.rule, ["our-limit"] = incident.excuses, excerpt = incident.excerpt })
end

return incidents
