--- The option `topology` of gossip.start: finds the graph that a script names.
-- @module hearsay.gossip.graph

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"
local topology = require "hearsay.topology"
local topology_names = require "hearsay.topology_names"

---@alias hearsay.gossip.graph.Graph table<string, string[]> each id's neighbours

local graph = {}

local SEED = 1 -- of a random graph, which all nodes must draw alike

---@param name string
---@return boolean
local function is_built_in(name)
  for _, known in ipairs(topology.names) do
    if known == name then
      return true
    end
  end
  return topology_names.read(name) ~= nil
end

--- Says what is wrong with the option, if anything is.
---@param wanted any
---@return string?
function graph.why_not(wanted)
  if type(wanted) == "function" then
    return nil
  elseif type(wanted) ~= "string" then
    return "topology must be a name, a file or a function, got " .. type(wanted)
  end
  local _, _, hint = topology_names.read(wanted)
  if hint then
    return ("topology %s: %s"):format(wanted, hint)
  elseif wanted == "given" or is_built_in(wanted) or wanted:find("[./]") then
    return nil
  end
  local names = { table.unpack(topology.names) }
  for _, family in ipairs(topology_names.families) do
    names[#names + 1] = family.form
  end
  return ("unknown topology %s; known are %s, given, and files such as ./%s"):format(wanted,
    table.concat(names, ", "), wanted)
end

-- Calls the script's own function, and checks this node's part of the result.
---@param make function
---@return hearsay.gossip.graph.Graph
local function of_function(make)
  local random = require("hearsay.random_graphs").stream(SEED)
  local made = make(table.move(node.ids, 1, #node.ids, 1, {}), random, {})
  local own = type(made) == "table" and made[node.id]
  if type(own) ~= "table" then
    error(("the function for the topology must return a table of id to a list of ids; it has no "
      .. "list for %s"):format(node.id), 0)
  end
  for _, id in ipairs(own) do
    if not dispatch.place_of(id) then
      error(("the function for the topology links %s to %s, which is no node"):format(node.id,
        tostring(id)), 0)
    end
  end
  return made
end

-- Reads a file as --topology does.
---@param path string
---@return hearsay.gossip.graph.Graph
local function of_file(path)
  if path:find("%.lua$") then
    return of_function(dofile(path))
  end
  local graph_file = require "hearsay.graph_file"
  local function node_of(name)
    return dispatch.place_of(name) and name
      or dispatch.place_of(graph_file.id_of(name)) and graph_file.id_of(name)
  end
  local file <close> = assert(io.open(path, "rb"))
  local found, why = require("hearsay.failure").catch(graph_file.parse, file:read("a"), node_of)
  local made, is_linked = {}, {}
  for _, id in ipairs(node.ids) do
    made[id], is_linked[id] = {}, { [id] = true }
  end
  for _, edge in ipairs((found or error(("topology %s: %s"):format(path, why), 0)).edges) do
    local a, b = node_of(edge.from), node_of(edge.to)
    if not (a and b) then
      error(("topology %s: line %d: there is no node %s"):format(path, edge.line,
        a and edge.to or edge.from), 0)
    elseif not is_linked[a][b] then
      is_linked[a][b], is_linked[b][a] = true, true
      table.insert(made[a], b)
      table.insert(made[b], a)
    end
  end
  return made
end

--- Calls `use` with the graph once it is known, and gives a spread the method `take_topology`.
---@param spread table
---@param wanted string|function|nil the option
---@param use fun(found: hearsay.gossip.graph.Graph)
function graph.follow(spread, wanted, use)
  local is_file = type(wanted) == "string" and wanted ~= "given" and not is_built_in(wanted)
  -- A script in the simulator has no files, so the simulator sends it that graph.
  local is_sent = wanted == "given" or is_file and node.is_checked and not pcall(io.type, false)
  function spread.take_topology(_, msg)
    if is_sent and type(msg.body.topology) == "table" then
      use(msg.body.topology)
    end
  end
  if type(wanted) == "string" and wanted ~= "given" then
    dispatch.declare(is_file and "topology file" or "topology", wanted)
  end
  if wanted and not is_sent then
    node.on_init(function()
      if type(wanted) ~= "string" then
        use(of_function(wanted))
      elseif is_file then
        use(of_file(wanted))
      else
        use(topology.build(wanted, node.ids))
      end
    end)
  end
end

--- Estimates the max hops between two nodes, by two searches. That is exact on a tree, and at least
--- half of it on any graph.
---@param found hearsay.gossip.graph.Graph
---@return integer hops at least 1
function graph.hops(found)
  local farthest, most = node.id, 1
  for _ = 1, found[node.id] and 2 or 0 do
    local lengths = topology.path_lengths(found, farthest)
    for _, id in ipairs(node.ids) do
      if found[id] and (lengths[id] or 0) >= most then
        farthest, most = id, lengths[id]
      end
    end
  end
  return most
end

return graph
