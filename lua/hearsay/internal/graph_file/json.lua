--- Reads JSON: each node's neighbours as in a topology message, a list of links, or nodes and links
--- as networkx and D3 write them. The decoder keeps no lines, so messages name the entry instead.
---
---     {"n0": ["n1"]}      [["a", "b"]]      {"nodes": [{"id": 0}], "links": [{"source": 0, ..}]}

local check_names = require "hearsay.internal.graph_file.check_names"
local declared = require "hearsay.internal.graph_file.declared"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"
local sorted = require "hearsay.sorted"
local user_text = require "hearsay.internal.user_text"

---@param value any
---@return string?
local function text_of(value)
  return (type(value) == "string" or type(value) == "number") and tostring(value) or nil
end

-- Refuses an id that is a list or an object, as in networkx's grids.
---@param id any
---@param place hearsay.graph_file.Place
local function check_id(id, place)
  if id ~= json.null and type(id) == "table" then
    refuse(place, "the id of a node must be a string or a number. In networkx, call "
      .. "convert_node_labels_to_integers before you save the graph")
  end
end

-- Converts the entries of a list of nodes or of links. A node may be just its id, and a link may be
-- a list of its ends and perhaps its latency or its attributes.
---@param list any
---@param kind "node"|"link"
---@return hearsay.graph_file.Item[]
local function items_of(list, kind)
  local items = {}
  for i, entry in ipairs(json.is_array(list) and list or {}) do
    local place, fields = ("%s %d"):format(kind, i), { id = text_of(entry) }
    if type(entry) == "table" then
      check_id(entry[kind == "node" and "id" or "source"] or entry[1], place)
    end
    if json.is_array(entry) then
      local is_square = #entry == 3 and #list == 3 and math.type(entry[1]) and math.type(entry[3])
      if #entry > 3 or is_square then
        refuse(place, 'is it a link? Write {"source": 0, "target": 1}, or save a matrix as CSV')
      end
      fields = { source = text_of(entry[1]), target = text_of(entry[2]),
        latency = text_of(entry[3]) }
      entry = entry[3]
    end
    entry = type(entry) == "table" and entry or {}
    -- Cytoscape puts all fields into `data`. In networkx that is an attribute like any other.
    local data = type(entry.data) == "table" and entry.data or nil
    local has_own = not data or entry.id or entry.source or entry.from or fields.source
    for _, from in ipairs({ has_own and entry or {}, data }) do
      for key, value in pairs(from) do
        fields[key] = fields[key] or text_of(value)
      end
    end
    fields.source, fields.target = fields.source or fields.from, fields.target or fields.to
    items[i], fields.from, fields.to = { place = place, fields = fields }, nil, nil
  end
  return items
end

-- D3's older files, and those of networkx 1, refer to a node by its position or by its name.
---@param nodes hearsay.graph_file.Item[]
---@param links hearsay.graph_file.Item[]
local function resolve_ends(nodes, links)
  local by_id, by_position, by_name = {}, {}, {}
  for i, node in ipairs(nodes) do
    local id = node.fields.id or tostring(i - 1)
    node.fields.id, by_id[id], by_position[tostring(i - 1)] = id, id, id
    by_name[node.fields.name or id] = id
  end
  for _, ids in ipairs({ by_id, by_position, by_name }) do
    if not lists.find(links, function(link)
      return not (ids[link.fields.source] and ids[link.fields.target])
    end) then
      for _, link in ipairs(links) do
        link.fields.source, link.fields.target = ids[link.fields.source], ids[link.fields.target]
      end
      return
    end
  end
end

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  text = ("\n" .. text):gsub("\n *[#/`][^\n]*", "\n"):sub(2) -- comments, and Markdown's fences
  local value, why = json.decode(text, true)
  if type(value) ~= "table" then
    refuse(user_text.line_counter(text)((tonumber((why or ""):match("byte (%d+)")) or 0) + 1),
      "expected a graph in JSON: %s", why or "an object or a list")
  end
  if value.regions and (value.round_trip or value.latency) then
    refuse(1, "it describes regions, and no links between nodes; give it as --network")
  end
  for _, key in ipairs({ "body", "topology", "graph", "elements" }) do
    if type(value[key]) == "table" and not json.is_array(value[key]) and not value.nodes then
      value = value[key]
    end
  end
  local list = json.is_array(value) and value or value.links or value.edges
  if json.is_array(list) and type(list[1]) ~= "string" then
    local nodes, links = items_of(value.nodes, "node"), items_of(list, "link")
    resolve_ends(nodes, links)
    declared.build(nodes, links, graph)
    return
  end
  graph.form = "read as each node's neighbours; each link counts in both directions"
  for _, name in ipairs(sorted.keys(value)) do
    local place = ('the entry "%s"'):format(name)
    if not json.is_array(value[name]) or #lists.map(value[name], text_of) < #value[name] then
      refuse(place, 'expected neighbours, as in {"n0": ["n1"]}, or a file with "nodes" and "links"')
    end
    graph:node(name, place).is_listed = true
    for _, neighbour in ipairs(value[name]) do
      graph:link(name, tostring(neighbour), place)
    end
  end
  check_names(graph)
end
