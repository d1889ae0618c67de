--- Finds out whether a script's own parameter `topology` leaves --topology without any effect.
--- The option keeps Maelstrom's meaning: it chooses the topology message, and sets no parameter.

local declared = require "sim.graph.declared"
local description = require "sim.options.description"
local graph = require "sim.graph"
local lists = require "sim.base.lists"
local scripts = require "sim.options.scripts"

---@param run sim.Description
---@param argument string? a further argument for the script
---@return string? # the name of the graph that the script chooses for itself, if it uses one
local function chosen_by(run, argument)
  local args = lists.append(lists.append({}, run.args), { argument })
  local graphs = (scripts.graph(description.vary(run, { args = args })) or {}).declared
  if graphs and graphs.is_own and not declared.is_set_aside(graphs) then
    return (graphs.files[1] or graphs).name
  end
  return nil
end

--- Returns the graph that a script runs in place of that of --topology, if the argument
--- topology=NAME would choose the latter. A graph file always has an effect, since it may name the
--- nodes and their latencies.
---@param run sim.Description
---@return string?
return function(run)
  if not (run.given.topology and run.engine) or run.mix or graph.is_file(run.topology) then
    return nil
  end
  local own = chosen_by(run)
  return own ~= run.topology and own and chosen_by(run, "topology=" .. run.topology) == run.topology
    and own or nil
end
