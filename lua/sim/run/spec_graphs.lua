--- Finds the choices of a graph that have no effect on the cluster of a spec or of the console.

local declared = require "sim.graph.declared"
local failure = require "sim.base.failure"
local graphs = require "hearsay.internal.graph"
local lists = require "sim.base.lists"

local spec_graphs = {}

---@type table<string, string|false> the answer for each command, since it takes a few short runs
local known = {}

--- Says so if a script keeps its own graph after a topology message with a built-in one. The
--- grid is exempt, since it is what Maelstrom sends to any script.
---@param world table
---@param topology any the option of testing.start
---@return string?
function spec_graphs.why_unused_option(world, topology)
  local name = type(topology) == "string" and graphs.name_of(topology)
  local found = name and name ~= "grid" and declared.of(world)
  if found and found.is_own and found.name ~= name and not declared.is_set_aside(found) then
    return ("the topology %s has no effect, since the script chooses its own graph. Remove that "
      .. "option, or give the script the argument topology=%s"):format(name, name)
  end
  return nil
end

---@param command string[]
local function check_argument(command)
  local run = require("sim.options").describe({ command[1], "--", table.unpack(command, 2) })
  require("sim.run.topology_argument").check_program(run,
    { advice = "The option topology chooses the graph of the topology message." })
end

--- Says so if a script ignores its argument `topology`.
---@param world table
---@param command string[] the script and its arguments
---@return string?
function spec_graphs.why_unused_argument(world, command)
  local word = lists.find(command, function(one) return one:find("^topology=") end)
  if not word or word == "topology=given" or not command[1]:find("^[^\n]+%.lua$")
    or declared.of(world).is_own then
    return nil
  end
  local key = table.concat(command, "\0")
  if known[key] == nil then
    local _, why = failure.catch(check_argument, command)
    known[key] = why and why:find("does not take topology=", 1, true) and why:gsub("\n", " ")
      or false
  end
  return known[key] or nil
end

return spec_graphs
