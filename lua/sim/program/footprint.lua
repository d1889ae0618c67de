--- Estimates the memory that a cluster needs, so that a run or a spec that cannot fit is refused
--- before it starts. Every estimate is a lower bound, so that no cluster is refused that can run.

local declared = require "sim.graph.declared"
local format = require "sim.base.format"
local graph = require "sim.graph"
local json = require "hearsay.json"
local worlds = require "hearsay.world"

---@class sim.footprint.Cluster
---@field nodes string[]
---@field script? string[] the script and its arguments, if the nodes are scripts in this process
---@field limits? string[] the --max options of ./node and their values
---@field topology? string the graph of the nodes' topology message, if they get one
---@field is_shared boolean whether the scripts share one copy of the ids and of the topology
---@field is_mixed? boolean whether some nodes run other scripts, so that a sample says too little
---@field option string the option that sets the number of nodes, for the advice

local footprint = {}

local NODE_BYTES = 80000 -- the smallest script
local TOTAL_LINK_BYTES = 130 -- a link of the graph `total`, while we build that graph
local LINK_BYTES = 250 -- a link of another graph, whose generator has a table for each link
local LINK_TEXT_BYTES = 10 -- both ends of a link in a topology message
local FIRST_ROUNDS = 2 -- seconds
local MEASURED_FROM = 1000 -- a smaller cluster starts so soon that measuring it first gains nothing

---@param what string
---@param needed number bytes
---@param available number bytes
---@param advice string
---@return string?
local function why_over(what, needed, available, advice)
  if needed <= available then
    return nil
  end
  return ("%s need at least %.1f GB of memory, and %.1f GB are available%s"):format(what,
    needed / 1e9, available / 1e9, advice)
end

--- Returns why a built-in graph cannot be built in the available memory, or nil if it may fit.
---@param name string
---@param count integer the number of nodes
---@param available number bytes
---@param option string the option that sets the number of nodes
---@param copies? integer how many messages each hold the text of the whole graph
---@return string?
function footprint.why_graph_too_large(name, count, available, option, copies)
  local links = graph.link_count(name, count) or 0
  local link_bytes = name:lower() == "total" and TOTAL_LINK_BYTES or LINK_BYTES
  return why_over(("the %s links of %s"):format(format.whole(links), name),
    links * (link_bytes + (copies or 0) * LINK_TEXT_BYTES), available, "; lower " .. option)
end

-- Whether the nodes get the graph `total` as a view of their ids. The simulator then builds no
-- graph, and only what a script copies from the view takes memory.
---@param cluster sim.footprint.Cluster
---@return boolean
local function has_view(cluster)
  return cluster.topology == "total" and cluster.script ~= nil and cluster.is_shared
end

-- Returns a world with one node of the cluster, and whether its script has loaded.
---@param cluster sim.footprint.Cluster
---@param id string
---@return table world
---@return boolean? has_loaded
local function load_node(cluster, id)
  local world = worlds.new({ seed = 1, limits = cluster.limits, lenient = true,
    large = cluster.is_shared })
  return world, (world:add_node(id, cluster.script))
end

-- Returns the name of the script's built-in graph, if the simulator builds that for all nodes.
---@param cluster sim.footprint.Cluster
---@return string?
local function built_graph(cluster)
  local world <close>, has_loaded = load_node(cluster, cluster.nodes[1])
  local name = has_loaded and cluster.is_shared and declared.of(world).name
  return name and name ~= "total" and name or nil
end

-- Starts one node of the cluster on its own, and returns the most bytes that it keeps after one of
-- its first messages, or after the first rounds of its gossip policy. All nodes get that far at the
-- same time. Returns 0 if the node does not answer, as when it waits for a service.
---@param cluster sim.footprint.Cluster
---@param id string
---@return integer
local function measure_node(cluster, id)
  local world <close>, has_loaded = load_node(cluster, id)
  if not has_loaded then
    return 0
  end
  local ids_text = json.encode(cluster.nodes)
  local ids = json.raw(world:share("node_ids", ids_text) or ids_text)
  local built = declared.built_in({ world = world, nodes = cluster.nodes,
    is_large = cluster.is_shared })
  local requests = { { type = "init", msg_id = 1, node_id = id, node_ids = ids, all_started_in = 0,
    graphs = built and declared.parts({ built }, id) } }
  local total = has_view(cluster) and world:share("topology")
  if total then
    table.insert(requests,
      { type = "topology", msg_id = 2, topology = json.raw(total), shape = { hops = 1 } })
  end
  local bytes, reply = 0, {}
  world:add("c0", "client", function(body)
    reply = body
    world:stop()
  end)
  for _, request in ipairs(requests) do
    world:send("c0", id, request)
    world:run(1)
    if reply.type ~= request.type .. "_ok" then
      return bytes
    end
    bytes = math.max(bytes, world:memory(id) or 0)
  end
  local found = declared.of(world)
  if found.policy and (found.is_own or total) then -- a policy makes its links in its first round
    world:run(FIRST_ROUNDS)
  end
  return math.max(bytes, world:memory(id) or 0)
end

-- Returns the bytes of the smallest of three nodes, since a hub or a leader may need far more than
-- the others.
---@param cluster sim.footprint.Cluster
---@param fitting number the measuring stops at the first node that needs at most this many bytes
---@return integer
local function measure_nodes(cluster, fitting)
  local ids, min = cluster.nodes, math.maxinteger
  for _, place in ipairs({ #ids, #ids // 2, 2 }) do
    local has_run, bytes = pcall(measure_node, cluster, ids[place]) -- the run reports any error
    min = math.min(min, has_run and bytes or 0)
    if min <= fitting then
      break
    end
  end
  return min
end

--- Returns why a cluster cannot fit in the available memory, or nil if it may fit.
---@param cluster sim.footprint.Cluster
---@param available number bytes
---@return string?
function footprint.why_too_large(cluster, available)
  local count, option = #cluster.nodes, cluster.option
  local nodes = format.count(count, "node")
  local why = cluster.script and why_over(nodes, count * NODE_BYTES, available,
    ("; lower %s to under %s"):format(option, format.whole(available // NODE_BYTES)))
  if not why and cluster.topology and not has_view(cluster) then
    why = footprint.why_graph_too_large(cluster.topology, count, available, option,
      cluster.is_shared and 0 or count)
  end
  if why or not cluster.script or cluster.is_mixed or count < MEASURED_FROM then
    return why
  end
  local has_run, name = pcall(built_graph, cluster) -- the run reports any error
  why = has_run and name and footprint.why_graph_too_large(name, count, available, option) or nil
  if why then
    return why
  end
  local bytes = measure_nodes(cluster, available / count)
  return why_over(nodes, count * bytes, available, (". Each node keeps %s kB%s; lower %s"):format(
    format.whole(bytes / 1000), has_view(cluster) and " with the topology total" or "", option))
end

return footprint
