--- Builds a graph whose file declares its nodes, and refers to them by id: GraphML, GML and
--- node-link JSON. If the ids are only numbers, and all labels differ, the labels name the nodes.

local refuse = require "hearsay.internal.graph_file.refuse"

---@class hearsay.graph_file.Item a node with an `id`, or a link with a `source` and a `target`
---@field place hearsay.graph_file.Place
---@field fields table<string, string>

local declared = {}

---@param nodes hearsay.graph_file.Item[]
---@return boolean
local function has_labels(nodes)
  local is_taken = {}
  for _, node in ipairs(nodes) do
    local label = node.fields.label or node.fields.name or ""
    local key = label:gsub("[%s,/-]+", ""):gsub("^%d+$", "n%0")
    if not tonumber(node.fields.id) or key == "" or is_taken[key] or key:find("^c%d+$") then
      return false -- the simulator keeps c1, c2, .. for its clients
    end
    is_taken[key] = true
  end
  return true
end

---@param nodes hearsay.graph_file.Item[]
---@param links hearsay.graph_file.Item[]
---@param graph hearsay.graph_file.Links
function declared.build(nodes, links, graph)
  local names, is_labelled = {}, has_labels(nodes)
  for i, node in ipairs(nodes) do
    local id = node.fields.id or refuse(node.place, "the node has no id; give it one")
    local is_known = names[id] ~= nil
    names[id] = is_labelled and (node.fields.label or node.fields.name) or id
    if graph:node(names[id], node.place) ~= graph.nodes[i] or is_known then
      refuse(node.place, 'an earlier node is called "%s" too; rename one', id)
    end
  end
  for _, link in ipairs(links) do
    local fields, ends = link.fields, {}
    for i, key in ipairs({ "source", "target" }) do
      local id = fields[key] or refuse(link.place, 'the link has no "%s"; give it one', key)
      if nodes[1] and not names[id] then
        refuse(link.place, 'there is no node with the id "%s"; add it to the nodes', id)
      end
      ends[i], fields[key] = names[id] or id, nil
    end
    fields.id = nil
    graph:link_with(ends[1], ends[2], link.place, fields)
  end
end

return declared
