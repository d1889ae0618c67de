--- Reads a table with a row for each node, with or without a header.
---
---     0 1 2          node,neighbors          node,neighbor 1,neighbor 2
---     1 2            n0,"n1,n2"              n0,n1,n2
---     2

local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"

local FORM = "read as a node and its neighbours on each line"

local neighbours = {}

--- Reads rows without a header, and returns whether they have this form: each name begins exactly
--- one row. Rows such as "0 1 3" could also be links with latencies, so they must then list each
--- link at both of its ends.
---@param rows hearsay.graph_file.Row[]
---@param graph hearsay.graph_file.Links
---@return boolean
function neighbours.read_rows(rows, graph)
  local listed = {}
  for _, row in ipairs(rows) do
    if (row[1] or "") == "" or listed[row[1]] or row.attributes then
      return false
    end
    listed[row[1]] = {}
  end
  local is_named, has_third, has_other_row = {}, false, false
  for _, row in ipairs(rows) do
    for i = 2, #row do
      if not listed[row[i]] or listed[row[1]][row[i]] or row[i] == row[1] then
        return false
      end
      listed[row[1]][row[i]], is_named[row[i]] = true, true
    end
    has_third = has_third or #row == 3
    has_other_row = has_other_row or #row == 1 or #row > 3 or #row == 3 and not tonumber(row[3])
  end
  local is_mutual = has_third and not lists.find(rows, function(row)
    return row[2] and not listed[row[2]][row[1]] or row[3] and not listed[row[3]][row[1]]
  end)
  if not (has_other_row or is_mutual) or #rows[1] == 1 and not is_named[rows[1][1]] then
    return false
  end
  for _, row in ipairs(rows) do
    graph:node(row[1], row.line).is_listed, graph.form = true, FORM
    for i = 2, #row do
      graph:link(row[1], row[i], row.line)
    end
  end
  return true
end

-- Splits a cell into names. A name may contain spaces, so they separate only the names of nodes.
---@param cell string
---@param has_row table<string, true>
---@param line integer
---@return string[]
local function names_in(cell, has_row, line)
  local names = {}
  for item in cell:gmatch(has_row[cell] and ".+" or "[^%s,;|%[%]{}'\"][^,;|%[%]{}\"]*") do
    item = item:match("^.*[^%s']") or item
    local words = has_row[item] and { item } or lists.matches(item, "[^%s']+")
    local nodes = lists.filter(words, function(word)
      return has_row[word] or word:find("^n?%d+$")
    end)
    if #nodes < #words and lists.find(words, function(word) return has_row[word] end) then
      refuse(line, 'is "%s" one node? If so, give it a row. Otherwise put commas in the list', item)
    end
    lists.append(names, #nodes == #words and words or { item })
  end
  return names
end

-- Refuses a number after the header's columns, since it may be a latency. It is a neighbour if it
-- has a row, or if the nodes are numbers and some such cell cannot be a latency.
---@param rows hearsay.graph_file.Row[]
---@param header hearsay.graph_file.Header
---@param has_row table<string, true>
local function check_extra_cells(rows, header, has_row)
  local width = #header.row
  local longer = lists.filter(rows, function(row) return #row > width end)
  local has_list = lists.find(longer, function(row)
    return #row > width + 1 or has_row[row[#row]]
  end)
  for _, row in ipairs(longer) do
    if latencies.number(row[#row]) and not has_row[row[#row]]
      and not (has_list and tonumber(row[header.from])) then
      refuse(row.line, 'is %s a neighbour or a latency? Give it a row, or add the heading '
        .. '"latency"', row[#row])
    end
  end
end

--- Reads the rows below a header. A list in the last column may continue in the cells after it.
---@param rows hearsay.graph_file.Row[]
---@param header hearsay.graph_file.Header
---@param graph hearsay.graph_file.Links
function neighbours.read_columns(rows, header, graph)
  local has_row, width = {}, #header.row
  rows, graph.form = table.move(rows, 2, #rows, 1, {}), FORM
  for _, row in ipairs(rows) do
    has_row[row[header.from] or ""] = true
  end
  check_extra_cells(rows, header, has_row)
  for _, row in ipairs(rows) do
    graph:node(row[header.from] or "", row.line).is_listed = true
    for column, cell in ipairs(row) do
      if header.lists[math.min(column, width)] then
        for _, name in ipairs(names_in(cell, has_row, row.line)) do
          graph:link(row[header.from], name, row.line)
        end
      end
    end
  end
  local is_id = header.row[header.from]:lower() == "id" and header.lists[header.from + 2]
  if is_id and not lists.find(rows, function(row) return has_row[row[header.from + 1]] end) then
    refuse(header.row.line, 'does "id" number the nodes or the links? Call that column "node", or '
      .. 'the others "source" and "target"')
  end
end

return neighbours
