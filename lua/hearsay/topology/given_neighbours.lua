--- Implements topology.neighbours. It is a separate file so that a node that only uses the graph
--- from the `topology` message need not load all of hearsay.topology.

---@param message any a topology message, its body, or the topology in it
---@param id string
---@return string[]
return function(message, id)
  local graph = message
  for _, field in ipairs({ "body", "topology" }) do
    if type(graph) == "table" and type(graph[field]) == "table" then
      graph = graph[field]
    end
  end
  local list = type(graph) == "table" and graph[id]
  local neighbours = {}
  for _, neighbour in ipairs(type(list) == "table" and list or {}) do
    if type(neighbour) == "string" and neighbour ~= id then
      neighbours[#neighbours + 1] = neighbour
    end
  end
  return neighbours
end
