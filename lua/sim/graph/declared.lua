--- The graphs that scripts say they use (see hearsay.gossip.graph). A simulated node has no files,
--- so the simulator reads a graph file for it, and sends each node its part in `init`.

local failure = require "sim.base.failure"
local graph = require "sim.graph"
local graphs = require "hearsay.graph"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local script_files = require "hearsay.script_files"
local sources = require "sim.base.sources"

---@class sim.graph.Declared
---@field name string? of a built-in graph
---@field nodes string[]? those that a table names
---@field files {name: string, script: string, node: string}[]

---@class sim.graph.ScriptFile
---@field name string as the script has it
---@field path string where it was found
---@field graph hearsay.graph.Graph
---@field hops integer
---@field warning string?

local declared = {}

--- What the scripts of a world have declared in their main parts.
---@param world table
---@return sim.graph.Declared
function declared.of(world)
  local found = { files = {} }
  for _, statement in ipairs(world:facts("has")) do
    local file = statement.subject:match("^topology file (.*)")
    if file then
      table.insert(found.files, { name = file, script = statement.value, node = statement.node })
    elseif statement.subject == "topology" then
      found.name = statement.value
    elseif statement.subject == "topology nodes" then
      found.nodes = kinds.split(statement.value)
    end
  end
  return found
end

--- The nodes that a table or a file names; nil if there is none that can be read.
---@param found sim.graph.Declared
---@return string[]?
function declared.nodes(found)
  local file = found.files[1]
  return found.nodes or file and failure.catch(function()
    return graph.nodes_in(script_files.find(file.name, file.script, sources.read))
  end)
end

--- Reads the graph files of the scripts. Raises a failure that names a bad one.
---@param cluster table see sim.run.cluster
---@param regions? table<string, string>
---@return sim.graph.ScriptFile[]
function declared.read_files(cluster, regions)
  local files, ids = {}, cluster.nodes
  local of_scripts = lists.filter(declared.of(cluster.world).files, function(file)
    return cluster.is_script(file.node)
  end)
  for i, file in ipairs(of_scripts) do
    local read, why = failure.catch(function()
      local path = script_files.find(file.name, file.script, sources.read)
      local built, warning = graphs.for_script(path, ids, graph.host(nil, regions))
      return { name = file.name, path = path, graph = built, warning = warning,
        hops = graphs.hops(built.neighbours, ids, ids[1]) }
    end)
    files[i] = failure.need(read, ("topology %s: %s"):format(file.name, why))
  end
  return files
end

--- The field `graphs` of a node's `init`.
---@param files sim.graph.ScriptFile[]
---@param id string
---@return table<string, hearsay.gossip.graph.Part>
function declared.parts(files, id)
  local parts = {}
  for _, file in ipairs(files) do
    parts[file.name] = { neighbours = file.graph.neighbours[id], hops = file.hops,
      warning = file.warning }
  end
  return parts
end

return declared
