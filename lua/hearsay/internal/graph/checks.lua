--- Checks a graph for a malformed table, unknown ids, one-way links, and disconnected parts.

local failure = require "hearsay.internal.failure"
local graph_names = require "hearsay.internal.graph.names"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local sorted = require "hearsay.sorted"
local topology = require "hearsay.topology"

local checks = {}

local NAMED = 8 -- max nodes that an error message lists

---@param names string[]
---@param max integer
---@return string # such as "n3, n4 and 20 more"
local function listed(names, max)
  return table.concat(names, ", ", 1, math.min(#names, max))
    .. (#names > max and (" and %d more"):format(#names - max) or "")
end

-- Whether a value is a list, which may have gaps.
---@param list any
---@return boolean
local function is_list(list)
  if type(list) ~= "table" then
    return false
  elseif json.is_array(list) or list[1] then
    return true
  end
  for place in pairs(list) do
    if math.type(place) ~= "integer" or place < 1 then
      return false
    end
  end
  return true
end

--- Returns the error message for a name that is not a node's id.
---@param name any
---@param ids string[]
---@return string
function checks.unknown(name, ids)
  local shown = require("cli.layout").clean(tostring(name):sub(1, 200))
  return ("there is no node %s; the nodes are %s"):format(shown,
    #ids > NAMED and ids[1] .. " to " .. ids[#ids] or table.concat(ids, ", "))
end

--- Checks a table of neighbours, and raises a failure if it is malformed. Returns a copy with a
--- list for each node, without self-loops and duplicates.
---@param made table
---@param ids string[]
---@param node_of fun(name: any): string? the id that a name stands for
---@return hearsay.internal.graph.Neighbours
function checks.cleaned(made, ids, node_of)
  local given, unknown, neighbours = {}, {}, {}
  for key, list in pairs(made) do
    local id = node_of(key)
    if id then
      given[id] = list
    else
      unknown[tostring(key)] = true
    end
  end
  if made[1] and type(made[1]) ~= "table" then
    failure.raise(("expected a table from each id to its neighbours, such as { %s = { %q }, .. }, "
      .. "and not one list"):format(ids[1], ids[#ids]))
  elseif next(unknown) then
    failure.raise(checks.unknown(sorted.keys(unknown)[1], ids))
  end
  for _, id in ipairs(ids) do
    local list, is_there = given[id] or {}, { [id] = true }
    if not is_list(list) then
      failure.raise(("expected the neighbours of %s to be a list of ids"):format(id))
    end
    neighbours[id] = json.array()
    for _, name in ipairs(graph_names.of_list(list)) do
      local neighbour = node_of(name)
      if not neighbour then
        failure.raise(("a neighbour of %s: %s"):format(id, checks.unknown(name, ids)))
      elseif not is_there[neighbour] then
        is_there[neighbour] = true
        table.insert(neighbours[id], neighbour)
      end
    end
  end
  return neighbours
end

--- Adds the other direction to each link that has only one.
---@param neighbours hearsay.internal.graph.Neighbours
---@param ids string[]
---@return hearsay.internal.graph.Neighbours both a copy of the graph with every link in both
---   directions
---@return string? one_way a message that lists the one-way links; nil if there are none
function checks.both_ways(neighbours, ids)
  local both, is_linked, one_way = {}, {}, {}
  for _, id in ipairs(ids) do
    both[id], is_linked[id] = lists.append(json.array(), neighbours[id]), {}
    for _, other in ipairs(neighbours[id]) do
      is_linked[id][other] = true
    end
  end
  for _, id in ipairs(ids) do
    for _, other in ipairs(neighbours[id]) do
      if not is_linked[other][id] then
        table.insert(both[other], id)
        table.insert(one_way, id .. " to " .. other)
      end
    end
  end
  return both, one_way[1] and "one-way links: " .. listed(one_way, 3)
end

--- Returns the connected components of a graph, the largest first. Each is a list of ids.
---@param both hearsay.internal.graph.Neighbours a graph that lists each link at both ends
---@param ids string[]
---@return string[][] parts
---@return table<string, string[]> part_of maps each id to its component
function checks.parts(both, ids)
  local parts, part_of = {}, {}
  for _, id in ipairs(ids) do
    if not part_of[id] then
      table.insert(parts, { number = #parts + 1 })
      for member in pairs(topology.path_lengths(both, id)) do
        part_of[member] = parts[#parts]
      end
    end
    table.insert(part_of[id], id)
  end
  table.sort(parts, function(a, b) return #a > #b or #a == #b and a.number < b.number end)
  return parts, part_of
end

--- Returns a message that lists the nodes outside the largest connected component.
---@param both hearsay.internal.graph.Neighbours a graph that lists each link at both ends
---@param ids string[]
---@return string? # nil if the graph is connected
function checks.why_parted(both, ids)
  local parts, part_of = checks.parts(both, ids)
  if not parts[2] then
    return nil
  end
  local others = lists.filter(ids, function(id) return part_of[id] ~= parts[1] end)
  return ("the graph is not connected: it has %d parts, and no path leads from %s to %s")
    :format(#parts, parts[1][1], listed(others, NAMED))
end

--- Checks that every node can reach every other node, when one-way links are followed only in their
--- own direction. If not, returns a message that names nodes with no path between them.
---@param neighbours hearsay.internal.graph.Neighbours
---@param ids string[]
---@return string? # nil if the graph is connected
function checks.why_apart(neighbours, ids)
  local both, one_way = checks.both_ways(neighbours, ids)
  local why = checks.why_parted(both, ids)
  if why or not one_way then
    return why
  end
  local backwards = { [ids[1]] = {} }
  for _, id in ipairs(ids) do
    for _, neighbour in ipairs(neighbours[id]) do
      lists.add(backwards, neighbour, id)
    end
  end
  local from = topology.path_lengths(neighbours, ids[1])
  local to = topology.path_lengths(backwards, ids[1])
  for _, id in ipairs(ids) do
    if not (from[id] and to[id]) then
      local source, target = ids[1], id
      if from[id] then
        source, target = id, ids[1]
      end
      return ("the graph is not connected: no path leads from %s to %s. List each link at both "
        .. "of its ends; %s"):format(source, target, one_way)
    end
  end
  return nil
end

return checks
