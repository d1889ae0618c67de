--- Reads a spreadsheet with a row for each node, and its neighbours in one column or in several.
---
---     node,neighbors          node,neighbor 1,neighbor 2
---     n0,"n1,n2"              n0,n1,n2

local lists = require "hearsay.internal.lists"

local neighbour_table = {}

local NODE_HEADINGS = { "node", "nodes", "id", "nodeid", "name", "source", "from", "vertex" }
local LIST_HEADINGS = { "neighbors", "neighbours", "peers", "links", "targets", "connections",
  "connectedto", "linkedto", "adjacent", "children" }
local NUMBERED_HEADINGS = { "neighbor", "neighbour", "peer", "link", "target", "child" }

local WORD, ITEM = "[^%s,;|%[%]{}'\"]+", "[^,;|%[%]{}]+"

-- The places of the columns with neighbours, or nil if the cells are not such a header.
---@param cells string[]
---@return integer[]?
local function neighbour_columns(cells)
  local columns, has_list = {}, false
  for place, cell in ipairs(cells) do
    local heading = cell:lower():gsub("%W", "")
    if place == 1 and not lists.contains(NODE_HEADINGS, heading) then
      return nil
    elseif lists.contains(LIST_HEADINGS, heading) then
      has_list = true
      table.insert(columns, place)
    elseif lists.contains(NUMBERED_HEADINGS, heading:match("^(%a+)%d+$")) then
      table.insert(columns, place)
    end
  end
  return (has_list or columns[2]) and columns or nil
end

-- The names in a cell. Spaces separate them only if each word is a node, since a name may have
-- spaces too.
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

--- Returns nil if the first row is not the header of such a table.
---@param rows sim.graph.Row[]
---@return sim.graph.File?
function neighbour_table.read(rows)
  local header = rows[1].cells
  local columns = neighbour_columns(header)
  if not columns then
    return nil
  end
  local has_row, nodes, edges = {}, {}, {}
  for i = 2, #rows do
    has_row[rows[i].cells[1]] = true
  end
  for i = 2, #rows do
    local names = {}
    for place, cell in ipairs(rows[i].cells) do
      local continues_list = place > #header and columns[#columns] == #header -- it had no quotes
      if place == 1 or continues_list or lists.contains(columns, place) then
        lists.append(names, names_in(cell, has_row))
      end
    end
    nodes[#nodes + 1] = names[1] and { name = names[1], line = rows[i].number }
    for k = 2, #names do
      edges[#edges + 1] = { from = names[1], to = names[k], line = rows[i].number }
    end
  end
  return { nodes = nodes, edges = edges,
    notes = { "read as a table of nodes and their neighbours" } }
end

return neighbour_table
