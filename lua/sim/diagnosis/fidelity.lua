--- Finds the reasons why a simulated run may not show how the user's script behaves on real nodes.
--- Each reason becomes an incident, and later a finding with the same name.

local find_graph_mistake = require "sim.diagnosis.graphs"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local old_programs = require "sim.diagnosis.old_programs"

local fidelity = {
  ---@type sim.IncidentKind[]
  KINDS = { "other program", "different graphs", "graph fails" },
}

---@param cluster table see sim.run.cluster
---@return sim.Incident[]
function fidelity.find(cluster)
  return lists.append(old_programs.find(cluster.world, false), { find_graph_mistake(cluster) })
end

--- Adds the incidents to a run that has ended.
---@param run sim.Run
function fidelity.collect(run)
  for _, incident in ipairs(fidelity.find(run.cluster)) do
    incidents.add(run, incident)
  end
end

--- Returns a sentence for each of these incidents, for commands that do not show the warnings of a
--- run.
---@param run sim.Run
---@return string[]
function fidelity.warnings(run)
  return lists.map(fidelity.KINDS, function(kind)
    local incident = incidents.first(run, kind)
    return incident and ("warning: %s: %s: %s"):format(kind, incident.node, incident.text)
  end)
end

return fidelity
