--- Reads the DOT language of Graphviz. A label such as "5 ms", which `hearsay topology --dot`
--- writes, is a latency, unless the edge has an attribute that names one.

local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"
local sorted = require "hearsay.sorted"
local tokenize = require "hearsay.internal.graph_file.dot_tokens"

--- The graph, or a subgraph. A subgraph that is named again is the same one, with all its nodes.
---@class hearsay.graph_file.DotScope
---@field [integer] string the names of its nodes, and those of its subgraphs
---@field lines table<string, integer> the line at which it first has each of them
---@field parent? hearsay.graph_file.DotScope
---@field subgraphs table<string, hearsay.graph_file.DotScope>
---@field defaults table<string, string> the attributes that `edge [..]` has set in it

---@class hearsay.graph_file.DotEdge
---@field from string
---@field to string
---@field line integer
---@field attributes table<string, string> its own
---@field defaults table<string, string> those of `edge [..]` where it was first named

---@class hearsay.graph_file.DotParser
---@field graph hearsay.graph_file.Links
---@field tokens hearsay.graph_file.DotTokens
---@field is_strict boolean whether an edge that is repeated is the same edge
---@field is_directed boolean
---@field edges hearsay.graph_file.DotEdge[]
---@field by_key table<string, hearsay.graph_file.DotEdge> the edges that a later statement can name
local Parser = {}
Parser.__index = Parser

---@param parent? hearsay.graph_file.DotScope
---@return hearsay.graph_file.DotScope
local function new_scope(parent)
  return { lines = {}, parent = parent, subgraphs = {}, defaults = {} }
end

---@param to table<string, string>
---@param from table<string, string>
---@return table<string, string> to
local function assign(to, from)
  for name, value in pairs(from) do
    to[name] = value
  end
  return to
end

---@param scope? hearsay.graph_file.DotScope
---@return table<string, string> # a new table with the defaults of a scope and of those around it
local function defaults_of(scope)
  return scope and assign(defaults_of(scope.parent), scope.defaults) or {}
end

--- Reads any lists of attributes.
---@return table<string, string>
function Parser:attributes()
  local tokens, found = self.tokens, {}
  while tokens:take("[") do
    while not tokens:take("]") do
      local name = tokens:expect("id")
      found[name] = tokens:take("=") and tokens:expect("id") or ""
      local _ = tokens:take(",") or tokens:take(";")
    end
  end
  return found
end

---@param scope? hearsay.graph_file.DotScope
---@param name string
---@param line integer
function Parser:add_node(scope, name, line)
  while scope and not scope.lines[name] do
    scope.lines[name], scope[#scope + 1] = line, name
    self.graph:check_count(#scope)
    scope = scope.parent
  end
end

---@param scope hearsay.graph_file.DotScope
---@param from string
---@param to string
---@param line integer
---@param attributes table<string, string>
function Parser:add_edge(scope, from, to, line, attributes)
  local name, key = self.is_strict and "" or attributes.key, nil
  if name then
    key = table.concat((self.is_directed or from < to) and { from, to, name } or { to, from, name },
      "\0")
  end
  local edge = self.by_key[key]
  if not edge then
    edge = { from = from, to = to, line = line, attributes = {}, defaults = defaults_of(scope) }
    table.insert(self.edges, edge)
    if key then
      self.by_key[key] = edge
    end
  end
  assign(edge.attributes, attributes)
end

--- Reads a subgraph, or nodes with their ports, and returns the names. An assignment has none.
---@param scope hearsay.graph_file.DotScope
---@return string[]
function Parser:group(scope)
  local tokens, names = self.tokens, {}
  if tokens:take("subgraph") or tokens.kind == "{" then
    local name = tokens:take("id")
    local inner = scope.subgraphs[name] or new_scope(scope)
    if name then
      scope.subgraphs[name] = inner
    end
    self:block(inner)
    return inner
  end
  repeat
    local line, name = tokens.line, tokens:expect("id")
    if tokens:take("=") then
      tokens:expect("id")
    else
      self:add_node(scope, name, line)
      table.insert(names, name)
    end
    while tokens:take(":") do
      tokens:expect("id")
    end
  until not tokens:take(",")
  return names
end

--- Reads a statement with nodes, subgraphs or edges.
---@param scope hearsay.graph_file.DotScope
function Parser:statement(scope)
  local line, groups = self.tokens.line, {}
  repeat
    table.insert(groups, self:group(scope))
  until not self.tokens:take("--")
  local attributes = self:attributes()
  for i = 2, #groups do
    for _, from in ipairs(groups[i - 1]) do
      for _, to in ipairs(groups[i]) do
        self:add_edge(scope, from, to, line, attributes)
      end
    end
  end
end

--- Reads statements in braces.
---@param scope hearsay.graph_file.DotScope
function Parser:block(scope)
  local tokens = self.tokens
  tokens:expect("{")
  while not tokens:take("}") do
    if tokens:take("edge") then
      assign(scope.defaults, self:attributes())
    elseif tokens:take("node") or tokens:take("graph") then
      self:attributes()
    elseif not tokens:take(";") then
      self:statement(scope)
    end
  end
end

-- Whether two names are one number, as 1 and 1.0 are. In DOT they are two nodes.
---@param names string[]
---@return boolean
local function has_equal_numbers(names)
  local is_taken = {}
  for _, name in ipairs(names) do
    local number = tonumber(name)
    if number and is_taken[number] then
      return true
    elseif number then
      is_taken[number] = true
    end
  end
  return false
end

---@param attributes table<string, string>
local function take_label(attributes)
  local has_unit = select(2, latencies.number(attributes.label or ""))
  if has_unit and not lists.find(sorted.keys(attributes), function(name)
    return attributes[name] ~= "" and latencies.field_of(name, "")
  end) then
    attributes.latency, attributes.label = attributes.label, nil
  end
end

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  local tokens, root = tokenize(text), new_scope()
  local self = setmetatable({ graph = graph, tokens = tokens, edges = {}, by_key = {},
    is_strict = tokens:take("strict") ~= nil }, Parser)
  self.is_directed = tokens:take("digraph") ~= nil
  if not (self.is_directed or tokens:take("graph")) then
    refuse(tokens.line, 'expected DOT, which begins with "graph" or "digraph"')
  end
  tokens:take("id")
  self:block(root)
  tokens:take(";")
  if tokens.kind == "graph" or tokens.kind == "digraph" or tokens.kind == "strict" then
    refuse(tokens.line, "the file has a second graph; save each graph in a file of its own")
  end
  tokens:expect("end")
  graph.keeps_fractions = has_equal_numbers(root)
  for i, name in ipairs(root) do
    if graph:node(name, root.lines[name]) ~= graph.nodes[i] then
      refuse(root.lines[name], '"%s" differs from another name only in spaces; rename one', name)
    end
  end
  for _, edge in ipairs(self.edges) do
    local attributes = latencies.with_defaults(edge.attributes, edge.defaults)
    take_label(attributes)
    graph:link_with(edge.from, edge.to, edge.line, attributes)
  end
end
