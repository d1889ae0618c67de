--- Reads GraphML (graphml.graphdrawing.org): its nodes, its edges, and their data. The nodes and
--- edges of a nested graph belong to the whole graph, and an edge at a port belongs to its node.

local declared = require "hearsay.internal.graph_file.declared"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local read_xml = require "hearsay.internal.graph_file.xml"
local refuse = require "hearsay.internal.graph_file.refuse"

local RESERVED = { id = true, source = true, target = true } -- data cannot replace these

local UNSUPPORTED = { hyperedge = "a hyperedge is not a link; replace it with edges",
  locator = "a locator refers to another file; put its nodes and edges here" }

---@class hearsay.graph_file.Graphml
---@field prefix string the prefix of GraphML's own elements; those of extensions have others
---@field names table<string, string> the name of each key's attribute, by the key's id
---@field defaults table<string, table<string, string>> the default data of a "node" and an "edge"
---@field items table<string, hearsay.graph_file.Item[]> the same for the nodes and edges so far

---@param document hearsay.graph_file.Graphml
---@param element hearsay.graph_file.Element
---@return string? # the name without its prefix; nil for an element of an extension
local function kind_of(document, element)
  local prefix, name = element.name:match("^(.-)([^:]*)$")
  return prefix == document.prefix and name or nil
end

---@param element hearsay.graph_file.Element
---@return string
local function content(element)
  return element.text:match("^%s*(.*%S)") or ""
end

---@param document hearsay.graph_file.Graphml
---@param key hearsay.graph_file.Element
local function read_key(document, key)
  local id, domain = key.attributes.id or "", key.attributes["for"] or "all"
  local name = key.attributes["attr.name"] or id
  local default = lists.find(key, function(child) return kind_of(document, child) == "default" end)
  document.names[id] = name
  for kind, defaults in pairs(document.defaults) do
    if default and content(default) ~= "" and (domain == kind or domain == "all") then
      defaults[name] = not RESERVED[name] and content(default) or nil
    end
  end
end

-- Collects the nodes and edges inside a graph, a node or an edge.
---@param document hearsay.graph_file.Graphml
---@param parent hearsay.graph_file.Element
---@param fields table<string, string>? the fields that get the parent's own data
local function collect(document, parent, fields)
  for _, element in ipairs(parent) do
    local kind = kind_of(document, element)
    if UNSUPPORTED[kind] then
      refuse(element.line, UNSUPPORTED[kind])
    elseif kind == "graph" then
      collect(document, element)
    elseif document.items[kind] then
      local item = { place = element.line }
      table.insert(document.items[kind], item)
      collect(document, element, element.attributes)
      item.fields = latencies.with_defaults(element.attributes, document.defaults[kind])
    elseif kind == "data" and fields then
      local id = element.attributes.key or ""
      local name = document.names[id] or id
      if not RESERVED[name] then
        fields[name] = content(element)
      end
    end
  end
end

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  local roots = read_xml(text)
  local root = roots[1]
  local prefix = root and root.name:match("^(.-)graphml$")
  if not prefix or roots[2] then
    refuse((roots[2] or roots).line, "expected </graphml>; save the whole graph as GraphML")
  end
  local document = { prefix = prefix, names = {}, defaults = { node = {}, edge = {} },
    items = { node = {}, edge = {} } }
  local graphs = {}
  for _, element in ipairs(root) do
    if kind_of(document, element) == "key" then
      read_key(document, element)
    elseif kind_of(document, element) == "graph" then
      table.insert(graphs, element)
    end
  end
  if graphs[2] then
    refuse(graphs[2].line, "the file has a second graph; save each graph in a file of its own")
  end
  collect(document, root)
  declared.build(document.items.node, document.items.edge, graph)
end
