--- Names the graph that the messages of a run used. Nodes get a topology, but may ignore it.
-- @module sim.spread.shape

local graph = require "sim.graph"
local graphs = require "hearsay.internal.graph"
local topology = require "hearsay.topology"

--- The graph that the nodes say they use.
---@alias sim.spread.Chosen {name: string, neighbours: sim.graph.Neighbours}

local shape = { OWN = "own graph" }

local ALONG = 0.9 -- the share of messages that must use a graph's links for a match
-- For the traffic to match a graph, it must use this fraction of the graph's links. USED_IF_GIVEN
-- is for a graph that the nodes were given or say they use, and USED is for any other.
local USED_IF_GIVEN, USED = 0.5, 0.9
local KNOWN = { "line", "ring", "grid", "tree2", "tree3", "tree4", "hypercube" }

---@param links integer[][] {place, place, messages}
---@param rows sim.graph.Rows
---@param used number
---@return boolean
local function follows(links, rows, used)
  local is_link, ends = {}, 0
  for a, row in ipairs(rows) do
    ends = ends + #row
    for _, b in ipairs(row) do
      is_link[a * #rows + b] = true
    end
  end
  local all, along, count = 0, 0, 0
  for _, link in ipairs(links) do
    all = all + link[3]
    if is_link[link[1] * #rows + link[2]] then
      along, count = along + link[3], count + 1
    end
  end
  return along >= ALONG * all and count >= used * ends / 2
end

---@param links integer[][]
---@return integer # the index of the node with the most messages
local function busiest(links)
  local sums, best = {}, links[1][1]
  for _, link in ipairs(links) do
    for i = 1, 2 do
      sums[link[i]] = (sums[link[i]] or 0) + link[3]
      best = sums[link[i]] > sums[best] and link[i] or best
    end
  end
  return best
end

--- Whether many messages took links that a graph does not have.
---@param links integer[][]
---@param ids string[]
---@param chosen sim.spread.Chosen
---@return boolean
function shape.leaves(links, ids, chosen)
  return not follows(links, graph.rows(chosen.neighbours, ids), 0)
end

--- Names the graph that the messages followed. Examples are the name from --topology, a built-in
--- graph such as "ring", "part of grid", or shape.OWN if nothing matches.
---@param links integer[][] at least one row of {lower node index, higher node index, messages}
---@param ids string[]
---@param name? string the name of the topology that the nodes were given
---@param given? sim.graph.Neighbours
---@param chosen? sim.spread.Chosen
---@return string name
---@return true? is_given # true if the messages followed `given`, or a part of it
function shape.name(links, ids, name, given, chosen)
  local function is_built(known, used)
    local is_known, built = pcall(topology.build, known, ids)
    return is_known and follows(links, graph.rows(built, ids), used)
  end
  local is_given = name and given and follows(links, graph.rows(given, ids), USED_IF_GIVEN)
  if chosen and follows(links, graph.rows(chosen.neighbours, ids), USED_IF_GIVEN) then
    return chosen.name, is_given or nil
  elseif name and is_given then
    return name, true
  elseif #links >= USED * #ids * (#ids - 1) / 2 then
    return "total"
  elseif follows(links, graph.rows(topology.star(ids, ids[busiest(links)]), ids), USED) then
    return "star"
  end
  local best, least -- take the closest link count, since a ring also matches a line
  for _, known in ipairs(KNOWN) do
    local gap = is_built(known, USED)
      and math.abs(topology.edges(topology.build(known, ids)) - #links)
    if gap and gap < (least or math.huge) then
      best, least = known, gap
    end
  end
  if best then
    return best
  elseif chosen and follows(links, graph.rows(chosen.neighbours, ids), 0) then
    return "part of " .. chosen.name
  elseif chosen and graphs.centre(chosen.neighbours, ids) then -- faults move the hub of a star
    return chosen.name .. " with detours"
  elseif not chosen and name and given and follows(links, graph.rows(given, ids), 0) then
    return "part of " .. name, true
  end
  return shape.OWN
end

return shape
