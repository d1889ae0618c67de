--- The graph that a script chooses for itself (see hearsay.gossip), and whether the values of a run
--- followed the one of --topology.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local warnings = require "sim.base.warnings"

local own_topology = {
  --- The kind of the warning when the values did not follow an explicit --topology.
  UNUSED = "unused topology",
}

---@param world table
---@param subject string
---@return string?
local function declared(world, subject)
  for _, statement in ipairs(world:facts("has")) do
    if statement.subject == subject then
      return statement.value
    end
  end
  return nil
end

--- The built-in graph that the nodes say they use.
---@param world table
---@return string?
function own_topology.name(world)
  return declared(world, "topology")
end

--- The file whose graph the nodes want as their topology message.
---@param world table
---@return string?
function own_topology.file(world)
  return declared(world, "topology file")
end

--- Warns that a run has used another graph than that of --topology.
---@param run sim.Run
---@param given string
---@param used string
function own_topology.warn(run, given, used)
  local is_chosen = own_topology.name(run.world) or own_topology.file(run.world)
  warnings.add(run.warnings, own_topology.UNUSED, "--topology " .. given, nil,
    ("the values took %s instead. %s"):format(used == "own graph" and "another graph" or used,
      is_chosen and "The script chooses its own topology; set that to given"
        or "Do the nodes ignore the topology message?"))
end

--- Warns if the values of a run that was measured did not follow an explicit --topology.
---@param run sim.Run
function own_topology.check(run)
  local used = run.spread and run.spread.graph
  if not used or used["is-given"] or not (run.opts.given.topology and run.rules.has_topology) then
    return
  end
  local has_forgotten = not run.cluster.repeats_setup and lists.filter(run.faults, function(window)
    return faults.traits(window.fault).erases_memory -- a node that restarts gets no topology
  end)[1]
  if own_topology.name(run.world) or not has_forgotten then
    own_topology.warn(run, run.opts.topology, used.name)
  end
end

--- That warning of a run, as a sentence.
---@param run sim.Run
---@return string?
function own_topology.warning(run)
  for _, warning in ipairs(run.warnings) do
    if warning.kind == own_topology.UNUSED then
      return ("%s: %s"):format(warning.node, warning.text)
    end
  end
  return nil
end

return own_topology
