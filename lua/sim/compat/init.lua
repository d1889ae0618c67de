--- Maps the module names of earlier releases to today's modules, since users' workloads and faults
--- may require them. `require` calls this searcher for a module "sim.*" that it finds nowhere else.
-- @module sim.compat

local MOVED = {
  ["sim.assets"] = "sim.base.assets",
  ["sim.challenges"] = "sim.options.challenges",
  ["sim.checkers.value"] = "sim.base.value",
  ["sim.cli.kinds"] = "sim.base.kinds",
  ["sim.cli.node"] = "cli.node",
  ["sim.cli.progress"] = "sim.base.progress",
  ["sim.cli.terminal"] = "cli.terminal",
  ["sim.escape"] = "sim.base.escape",
  ["sim.extension"] = "sim.base.extension",
  ["sim.failure"] = "sim.base.failure",
  ["sim.format"] = "sim.base.format",
  ["sim.graph.file"] = "hearsay.internal.graph_file",
  ["sim.lists"] = "sim.base.lists",
  ["sim.nemesis.earlier_life"] = "sim.nemesis.earlier_incarnation",
  ["sim.run.extension"] = "sim.base.extension",
  ["sim.run.laboratory"] = "sim.run.topology_setup",
  ["sim.run.sources"] = "sim.base.sources",
  ["sim.run.trial"] = "sim.compat.trial",
  ["sim.run.warnings"] = "sim.base.warnings",
  ["sim.schema"] = "sim.base.schema",
  ["sim.show.examples"] = "sim.base.examples",
  ["sim.show.findings"] = "sim.compat.findings",
  ["sim.show.format"] = "sim.base.format",
  ["sim.show.trace"] = "cli.trace",
  ["sim.show.words"] = "sim.diagnosis.words",
  ["sim.stats"] = "sim.base.stats",
  ["sim.system"] = "sim.base.system",
  ["sim.verdict"] = "sim.show.verdict",
  ["sim.workloads.reads"] = "sim.base.reads",
}

-- Old custom workloads pass one of these two former modules to the txn checker. That argument is
-- now a boolean that says whether keys hold lists, so `require` returns the matching boolean.
local VALUES = {
  ["sim.checkers.txn.list_versions"] = true,
  ["sim.checkers.txn.register_versions"] = false,
}

--- A searcher for require.
---@param name string
---@return function?
return function(name)
  if MOVED[name] then
    return function() return (require(MOVED[name])) end
  elseif VALUES[name] ~= nil then
    return function() return VALUES[name] end
  end
end
