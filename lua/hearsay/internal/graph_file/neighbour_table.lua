--- Reads a spreadsheet with a row for each node, and its neighbours in one column or in several.
---
---     node,neighbors          node,neighbor 1,neighbor 2
---     n0,"n1,n2"              n0,n1,n2

local edge_list = require "hearsay.internal.graph_file.edge_list"
local failure = require "hearsay.internal.failure"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local rows_of = require "hearsay.internal.graph_file.rows"

local neighbour_table = {}

local NODE_HEADINGS = { "node", "nodes", "id", "nodeid", "name", "source", "from", "vertex" }
local LIST_HEADINGS = { "neighbors", "neighbours", "peers", "links", "targets", "connections",
  "connectedto", "linkedto", "adjacent", "children" }
local NUMBERED_HEADINGS = { "neighbor", "neighbour", "peer", "link", "target", "child" }

local TITLES = 5 -- the header must be within this many rows, since a title may precede it
local WORD, ITEM = "[^%s,;|%[%]{}'\"]+", "[^,;|%[%]{}]+"

---@class sim.graph.NeighbourHeader
---@field row integer the index of the header row, which may be below a title
---@field width integer
---@field node integer the column of the nodes
---@field neighbours integer[] the columns of their neighbours

---@param rows sim.graph.Row[]
---@return sim.graph.NeighbourHeader?
local function find_header(rows)
  for row = 1, math.min(#rows, TITLES) do
    local node, neighbours, has_list = nil, {}, false
    for place, cell in ipairs(rows[row].cells) do
      local heading = cell:lower():gsub("%W", "")
      if lists.contains(NODE_HEADINGS, heading) then
        node = (not node or heading == "node") and place or node
      elseif lists.contains(LIST_HEADINGS, heading) then
        has_list = true
        table.insert(neighbours, place)
      elseif lists.contains(NUMBERED_HEADINGS, heading:match("^(%a+)%d+$")) then
        table.insert(neighbours, place)
      end
    end
    local is_edge_list = edge_list.names_both_ends(rows[row].cells) and not neighbours[2]
      -- A table with a latency column has one link per row, so it is an edge list too.
      or lists.filter(rows[row].cells, latencies.meaning)[1] ~= nil
    if node and not is_edge_list and (has_list or neighbours[2]) then
      return { row = row, width = #rows[row].cells, node = node, neighbours = neighbours }
    end
  end
  return nil
end

-- Splits a cell into names. A name may contain spaces, so spaces separate names only if every word
-- is a node.
---@param cell string
---@param has_row table<string, true> the first cell of each row
---@return string[]
local function names_in(cell, has_row)
  local words = lists.matches(cell, WORD)
  local nodes = lists.filter(words, function(word) return has_row[word] or word:find("^n?%d+$") end)
  if #nodes == #words then
    return words
  elseif has_row[cell] then
    return { cell }
  end
  return lists.map(lists.matches(cell, ITEM), function(item)
    return item:match("^[%s'\"]*(.-[^%s'\"])[%s'\"]*$")
  end)
end

-- Whether the rows are links such as "n0 n1 20", whose latencies have no heading.
---@param rows sim.graph.Row[]
---@param header sim.graph.NeighbourHeader
---@param has_row table<string, true>
---@return boolean
local function has_bare_latencies(rows, header, has_row)
  local has_latency = false
  for i = header.row + 1, #rows do
    local cells = rows[i].cells
    local has_named_target = cells[2] and not latencies.number(cells[2])
    local is_third_a_node = cells[3] and (has_row[cells[3]] or not latencies.number(cells[3]))
    if cells[4] or not has_named_target or is_third_a_node then
      return false
    end
    has_latency = has_latency or cells[3] ~= nil
  end
  return has_latency and header.width == 2
end

-- Whether the numbers in rows such as "a b 20" could also be neighbours. Such numbers are whole,
-- they do not stand beside ids such as n1, and each node has only one row.
---@param rows sim.graph.Row[]
---@param header sim.graph.NeighbourHeader
---@return boolean
local function may_number_neighbours(rows, header)
  local is_seen = {}
  for i = header.row + 1, #rows do
    local cells = rows[i].cells
    local node, third = cells[header.node], cells[3]
    if is_seen[node] or cells[2]:find("^n%d+$") or third and not third:find("^%d+$") then
      return false
    end
    is_seen[node] = true
  end
  return true
end

-- Reads rows such as "a b 20" as links with latencies. If the numbers could also be neighbours, it
-- adds a warning. It returns nil if the rows are not valid links, so that the numbers must be
-- neighbours.
---@param rows sim.graph.Row[]
---@param header sim.graph.NeighbourHeader
---@return sim.graph.File?
local function read_with_latencies(rows, header)
  local found = failure.catch(edge_list.read, rows,
    { from = header.node, to = header.neighbours[1], names = {}, first = header.row + 1 })
  if not (found and may_number_neighbours(rows, header)) then
    return found
  end
  local first = assert(lists.find(found.edges, function(edge) return edge.latency ~= nil end))
  found.warning = ('line %d: %d is read as a latency. If it is a neighbour, write "a: b c d"')
    :format(first.line, first.latency)
  return found
end

-- Returns a warning if a row has a number among neighbours with non-numeric names, since that
-- number may be a latency.
---@param names string[] the row's node and its neighbours
---@param line integer
---@param has_row table<string, true>
---@return string?
local function doubt_of_row(names, line, has_row)
  for k = 3, #names do
    if latencies.number(names[k]) and not latencies.number(names[2])
      and not (has_row[names[k]] or has_row["n" .. names[k]]) then
      return ("line %d: %s is read as a neighbour. If it is a latency, write one link on each "
        .. 'line, under the headings "source target latency"'):format(line, rows_of.shown(names[k]))
    end
  end
  return nil
end

-- Returns a warning if a third column that we read as neighbours may really hold latencies. That is
-- the case if the column has no heading, and every row has a number in it that is not listed as a
-- node.
---@param rows sim.graph.Row[]
---@param header sim.graph.NeighbourHeader
---@param has_row table<string, true>
---@return string?
local function doubt_of_numbers(rows, header, has_row)
  for i = header.row + 1, #rows do
    local cells = rows[i].cells
    if #cells ~= 3 or header.width ~= 2 or has_row[cells[3]] or not latencies.number(cells[3]) then
      return nil
    end
  end
  local first = rows[header.row + 1]
  return first and ("line %d: %s is read as a neighbour. If it is a latency, add that heading")
    :format(first.number, first.cells[3])
end

--- Reads the table. Returns nil if the rows do not have the header of such a table, or if its "id"
--- column turns out to number links.
---@param rows sim.graph.Row[]
---@return sim.graph.File?
function neighbour_table.read(rows)
  local header = find_header(rows)
  if not header then
    return nil
  end
  local has_row, nodes, edges = {}, {}, {}
  for i = header.row + 1, #rows do
    has_row[rows[i].cells[header.node] or ""] = true
  end
  local links = has_bare_latencies(rows, header, has_row) and read_with_latencies(rows, header)
  if links then
    return links
  end
  local warning = doubt_of_numbers(rows, header, has_row)
  for i = header.row + 1, #rows do
    local cells, line = rows[i].cells, rows[i].number
    local names = names_in(cells[header.node] or "", has_row)
    failure.need(names[1], ("line %d: the column of the nodes is empty"):format(line))
    for place, cell in ipairs(cells) do
      -- An unquoted list in the last column continues in the cells after that column.
      if lists.contains(header.neighbours, math.min(place, header.width)) then
        lists.append(names, names_in(cell, has_row))
      end
    end
    warning = warning or doubt_of_row(names, line, has_row)
    table.insert(nodes, { name = names[1], line = line })
    for k = 2, #names do
      table.insert(edges, { from = names[1], to = names[k], line = line })
    end
  end
  if header.neighbours[2] and not lists.filter(edges, function(e) return has_row[e.to] end)[1]
    and rows[header.row].cells[header.node]:lower() == "id" then
    return nil -- this is an edge list whose "id" column numbers the links
  end
  return { nodes = nodes, edges = edges, warning = warning,
    notes = { "read as a table of nodes and their neighbours" } }
end

return neighbour_table
