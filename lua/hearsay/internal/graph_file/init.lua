--- Reads a graph from a text file: an edge list, arrows, a matrix, an adjacency list, a table of
--- neighbours, or JSON. The format is detected from the content, and notes tell the user how the
--- file was interpreted. A line that can be read but may be a mistake gets a warning and no error.

local adjacency = require "hearsay.internal.graph_file.adjacency"
local arrows = require "hearsay.internal.graph_file.arrows"
local edge_list = require "hearsay.internal.graph_file.edge_list"
local failure = require "hearsay.internal.failure"
local matrix = require "hearsay.internal.graph_file.matrix"
local message = require "hearsay.internal.graph_file.message"
local misreads = require "hearsay.internal.graph_file.misreads"
local neighbour_table = require "hearsay.internal.graph_file.neighbour_table"
local rows_of = require "hearsay.internal.graph_file.rows"
local titles = require "hearsay.internal.graph_file.titles"

---@class sim.graph.Edge
---@field from string
---@field to string
---@field latency? number milliseconds
---@field line integer
---@field attributes? string the unparsed attributes from sim.graph.Row; set only during parsing

---@class sim.graph.File
---@field nodes { name: string, line: integer }[] the nodes that have a line of their own
---@field edges sim.graph.Edge[]
---@field notes string[]
---@field names_ends? boolean whether the file has a header that names the columns of both ends of a
---   link, such as "source" and "target"
---@field warning? string a warning about a line that may have been misread

local NO_LINKS = "it has no links; expected lines such as: n0 n1"

-- Formats that we recognize but do not read. Each pattern is matched against the start of the file,
-- in lower case.
local OTHERS = {
  { "^pk\3\4", "a workbook or a zip file" }, { "^\x1f\x8b", "compressed with gzip" },
  { "^bzh%d", "compressed with bzip2" }, { "\0", "a binary file" },
  { "<graphml", "GraphML" }, { "<gexf", "GEXF" }, { "^%s*<[%a?!]", "XML or HTML" },
  { "%f[%w]graph%s*%[%s*\n", "GML" }, { "%f[%w]d?i?graph%f[%W][^\n{]*{%s*\n", "Graphviz's DOT" },
  { "^%s*[%a ]*graph%f[%W][^\n{]*{[^'}]*%-[->]", "Graphviz's DOT" },
  { "%*vertices%s+%d", "Pajek" }, { "^%%%%matrixmarket", "Matrix Market" },
  { "^>>%a+6<<", "graph6" }, { "^leda%.graph", "LEDA" },
  { "%f[^\n\0]p %a+ %d+ %d+", "DIMACS" },
  { "^%s*[{%[]", 'JSON of another form than {"n0": ["n1"]}, or a printed list' },
  { '^"?id"?[,;\t]"?label', "a table of nodes, not of edges" },
}

local file = {}

---@param text string
local function refuse_others(text)
  local start = text:sub(1, 2000):lower()
  for _, other in ipairs(OTHERS) do
    if start:find(other[1]) then
      failure.raise(("it seems to be %s; save the links as CSV with the columns source and target, "
        .. "or with networkx's write_edgelist"):format(other[2]))
    end
  end
end

-- Returns an error message if the rows have a list in YAML's block style, whose items begin with a
-- dash. Other formats have such rows too, so call it only if reading them has gone wrong.
---@param rows sim.graph.Row[]
---@return string?
local function why_yaml(rows)
  for i, row in ipairs(rows) do
    local above = i > 1 and rows[i - 1].text:gsub("%s#.*", "") or "---"
    local begins_list = above:find(":%s*$") or above:find("^%-%-%-%s*$")
    if begins_list and row.text:find("^%s*%- +%S") then
      return ('line %d: it seems to be a list in block YAML, which is not read; write a node and '
        .. 'its neighbours on one line, as in "a: [b, c]", or a link on each line, as in "a b"')
        :format(row.number)
    end
  end
  return nil
end

---@param found sim.graph.File
---@param warning string?
local function add_warning(found, warning)
  if warning then
    found.warning = found.warning and found.warning .. "; " .. warning or warning
  end
end

-- Reads the rows as an edge list. If they cannot be read, and the first one looks like a title,
-- then the error names the title, since it has hidden the format of the other rows.
---@param rows sim.graph.Row[]
---@param header sim.graph.Header?
---@return sim.graph.File
local function read_links(rows, header)
  local of_title = titles.doubt(rows)
  local found, why = failure.catch(edge_list.read, rows, header)
  found = failure.need(found, of_title or why)
  add_warning(found, of_title)
  return found
end

---@param rows sim.graph.Row[]
---@param text string
---@param is_node fun(name: string): boolean
---@return sim.graph.File
local function read(rows, text, is_node)
  local square = matrix.find_named(rows)
  if square then
    return matrix.read(square)
  end
  local neighbours = neighbour_table.read(rows)
  if neighbours then
    return neighbours
  end
  local header = edge_list.header(rows, is_node)
  if header and header.is_sure then
    return edge_list.read(rows, header)
  end
  local found = adjacency.read(rows, text)
  if found then
    return found
  end
  square = matrix.find_bare(rows)
  if square then
    return matrix.read(square)
  end
  matrix.refuse_near_miss(rows)
  return read_links(rows, header)
end

-- Returns a warning if two names differ only in case or in a final full stop, which suggests a
-- typo.
---@param edges sim.graph.Edge[]
---@return string?
local function alike_names(edges)
  local spellings = {}
  for _, edge in ipairs(edges) do
    for _, name in ipairs({ edge.from, edge.to }) do
      local key = name:lower():gsub("%.$", "")
      spellings[key] = spellings[key] or name
      if spellings[key] ~= name then
        return ("line %d: %s and %s are two nodes"):format(edge.line, rows_of.shown(name),
          rows_of.shown(spellings[key]))
      end
    end
  end
  return nil
end

---@param found sim.graph.File
---@return sim.graph.File
local function with_doubts(found)
  add_warning(found, alike_names(found.edges))
  return found
end

--- Converts a name in a file to a node id. networkx numbers its nodes, so "3" becomes "n3". Commas
--- become spaces, since an id cannot contain them.
---@param name string
---@return string
function file.id_of(name)
  local is_float = name:find("^%d+%.0+$") or name:find("^%d[%d.]*[eE]%+%d+$") -- as numpy writes it
  local digits = name:match("^%d+$") or is_float and math.tointeger(tonumber(name))
  return digits and "n" .. digits or (name:gsub("%s*,%s*", " "))
end

--- Parses a graph file. Raises a failure that names the invalid line, or the unsupported format.
---@param content string
---@param is_node fun(name: string): boolean whether a name is a known node, and so not a heading
---@return sim.graph.File
function file.parse(content, is_node)
  local text = rows_of.plain(content)
  local of_json = message.read(text)
  if of_json then
    return with_doubts(of_json)
  end
  refuse_others(text)
  local rows = rows_of.read(text)
  failure.need(rows[1], NO_LINKS)
  local found, why = failure.catch(function()
    return arrows.read(rows) or read(rows, text, is_node)
  end)
  found = failure.need(found, why and (why_yaml(rows) or why))
  if found.edges[1] and found.edges[1].from:find("^%- +%[") then -- "- [a, b]", split at its comma
    local of_yaml = why_yaml(rows)
    failure.need(not of_yaml, of_yaml)
  end
  if not found.edges[1] and found.nodes[1] then
    failure.raise(('%s. Line %d has only the name "%s"'):format(NO_LINKS, found.nodes[1].line,
      rows_of.shown(found.nodes[1].name)))
  end
  failure.need(found.edges[1], NO_LINKS)
  add_warning(found, misreads.check(found))
  return with_doubts(found)
end

return file
