--- Reads a graph from a square matrix, with or without the names of its nodes. A matrix of zeros
--- and ones only says which nodes are linked. In any other matrix, the cells are latencies.
---
---     0 1 1          ,a,b,c
---     1 0 0          a,0,5,9
---     1 0 0          b,5,0,
---                    c,9,,0

local failure = require "hearsay.internal.failure"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"

local TITLES = 5 -- a matrix must begin within this many rows, since a title may precede it
local NO_LINK = { [""] = true, ["-"] = true, inf = true, infinity = true, nan = true, na = true,
  ["n/a"] = true, none = true, null = true, ["false"] = true }

---@class sim.graph.Matrix
---@field names string[] the node of each column
---@field rows { name: string, line: integer, cells: string[] }[] in the order of the file
---@field corner string the top left cell, above the row names; it may give a unit, such as "ms"

local matrix = {}

-- Returns the number in a cell, 0 if the cell means "no link", or nil if it is not a number.
---@param cell string?
---@return number?
local function entry(cell)
  cell = (cell or ""):lower()
  if NO_LINK[cell] then
    return 0
  elseif cell == "true" then
    return 1
  end
  return (latencies.number(cell))
end

---@param cells string[]
---@return boolean
local function is_numeric(cells)
  return #lists.filter(cells, entry) == #cells
end

-- Reads a matrix in which each row begins with a node's name, below a header with the same names.
---@param rows sim.graph.Row[]
---@param top integer the index of the header row
---@return sim.graph.Matrix?
local function with_names(rows, top)
  local count, heading = #rows - top, rows[top].cells
  if count < 2 or #heading ~= count and #heading ~= count + 1 then
    return nil
  end
  local found = { names = table.move(heading, #heading - count + 1, #heading, 1, {}), rows = {},
    corner = #heading > count and heading[1] or "" }
  -- `open` maps a node's name to its column; `is_taken` marks the columns whose row was found.
  local open, is_taken = {}, {}
  for place, name in ipairs(found.names) do
    open[tonumber(name) or name:lower()] = place
  end
  for place, name in ipairs(found.names) do
    open[name] = place
  end
  for i = 1, count do
    local cells = rows[top + i].cells
    local place = open[cells[1]] or open[cells[1]:lower()] or open[tonumber(cells[1])]
    if not place or is_taken[place] or #cells > count + 1 then
      return nil
    end
    is_taken[place], found.names[place] = true, cells[1]
    found.rows[i] = { name = cells[1], line = rows[top + i].number,
      cells = table.move(cells, 2, #cells, 1, {}) }
  end
  -- An edge list with numbered nodes can pass the checks above by accident: in the rows "0 1 5", "1
  -- 2 3" and "5 2 4", the first row looks like a header for the other two. So we also require that
  -- the top left cell is not a number, and that the header or the first row has a matrix's full
  -- width.
  local is_marked = not tonumber(found.corner)
    and (#heading > count or #found.rows[1].cells == count)
  local numeric = lists.filter(found.rows, function(row)
    return row.cells[1] and is_numeric(row.cells)
  end)
  return is_marked and numeric[1] and found or nil
end

-- Whether a square block of numbers looks like a matrix. The block could also be an edge list,
-- especially if it is 3 by 3, since an edge list with latencies has three columns.
---@param found sim.graph.Matrix
---@return boolean
local function looks_like_one(found)
  local count, corner = #found.rows, entry(found.rows[1].cells[1])
  local is_binary, is_even, is_mirrored, is_triangle, is_whole = true, true, true, true, true
  for a, row in ipairs(found.rows) do
    is_even = is_even and entry(row.cells[a]) == corner
    is_whole = is_whole and row.cells[1]:find("^%d+$") ~= nil
    for b = 1, count do
      local here, there = entry(row.cells[b]), entry(found.rows[b].cells[a])
      is_binary = is_binary and (here == 0 or here == 1)
      is_mirrored = is_mirrored and (here == 0) == (there == 0)
      is_triangle = is_triangle and (here == 0 or there == 0)
    end
  end
  if count == 2 then
    return not is_whole and corner == 0 and is_even
  elseif count == 3 then
    return is_binary or is_even and (is_mirrored or is_triangle)
  end
  return is_binary or is_even or is_mirrored
end

-- Reads a matrix whose rows contain only numbers, starting at the row `first`. The row before that
-- may name the nodes.
---@param rows sim.graph.Row[]
---@param first integer
---@return sim.graph.Matrix?
local function without_names(rows, first)
  local count, found = #rows - first + 1, { names = {}, rows = {}, corner = "" }
  local above = rows[first - 1] and rows[first - 1].cells or {}
  for i = 1, count do
    local row = rows[first + i - 1]
    if #row.cells > count or row.width < count or row.attributes or not is_numeric(row.cells) then
      return nil
    end
    found.names[i] = #above == count and above[i] or tostring(i - 1)
    found.rows[i] = { name = found.names[i], line = row.number, cells = row.cells }
  end
  -- Detect a first row such as ",0,1,2". It looks numeric, but is the header of a matrix with
  -- numbered rows and columns.
  local has_corner = count > 2 and rows[first].cells[1] == ""
    and rows[first].cells[3] == "1" and rows[first + 2].cells[1] == "1"
  if count > 1 and not has_corner and looks_like_one(found) then
    return found
  end
  return nil
end

-- Whether a row is 0, 1, 2, .., which pandas writes above columns without names.
---@param cells string[]
---@return boolean
local function counts_up(cells)
  for i, cell in ipairs(cells) do
    if cell ~= tostring(i - 1) then
      return false
    end
  end
  return #cells > 2
end

--- Finds a matrix whose rows and columns have names.
---@param rows sim.graph.Row[]
---@return sim.graph.Matrix?
function matrix.find_named(rows)
  for top = 1, math.min(#rows, TITLES) do
    local found = with_names(rows, top)
    if found or is_numeric(rows[top].cells) then
      return found
    end
  end
  return nil
end

--- Finds a matrix whose rows have only numbers.
---@param rows sim.graph.Row[]
---@return sim.graph.Matrix?
function matrix.find_bare(rows)
  for first = 1, math.min(#rows, TITLES) do
    if is_numeric(rows[first].cells) then
      return without_names(rows, first)
        or counts_up(rows[first].cells) and without_names(rows, first + 1) or nil
    end
  end
  return nil
end

-- Detects a matrix whose row names are in some column other than the first, and returns that
-- column. In every row, that column must hold one of the headings, and all other cells must be
-- numbers.
---@param rows sim.graph.Row[]
---@return integer?
local function later_column_of_names(rows)
  local heading = rows[1].cells
  for column = 2, #heading == #rows and #rows > 2 and #heading or 0 do
    local matching = lists.filter({ table.unpack(rows, 2) }, function(row)
      local name = row.cells[column]
      return lists.contains(heading, name) and not entry(name)
        and #lists.filter(row.cells, entry) == #row.cells - 1
    end)
    if #matching == #rows - 1 then
      return column
    end
  end
  return nil
end

--- Raises a failure if the rows look like a malformed matrix: several rows begin with a name from
--- the first row, followed by numbers. Call it only if no valid matrix was found.
---@param rows sim.graph.Row[]
function matrix.refuse_near_miss(rows)
  local column = later_column_of_names(rows)
  failure.need(not column, ("it seems to be a matrix with the names of its rows in column %s; "
    .. "make that the first column"):format(column))
  local heading, is_heading, matches, odd = rows[1].cells, {}, 0, nil
  for _, name in ipairs(heading) do
    is_heading[name] = not entry(name) or heading[1] == ""
  end
  for i = 2, #rows do
    local cells = rows[i].cells
    if is_heading[cells[1]] and #cells > 2 and entry(cells[2]) and entry(cells[3]) then
      matches = matches + 1
    else
      odd = odd or rows[i]
    end
  end
  failure.need(matches < 2, "it seems to be a matrix, but " .. (odd
    and ("no column is named as line %d begins"):format(odd.number)
    or ("it has %d rows, and other columns than theirs"):format(#rows - 1)))
end

--- Converts a matrix to links. Raises a failure that names the line of an invalid latency.
---@param found sim.graph.Matrix
---@return sim.graph.File
function matrix.read(found)
  local nodes, edges, texts, is_binary = {}, {}, {}, true
  for i, row in ipairs(found.rows) do
    nodes[i] = { name = row.name, line = row.line }
    for column, cell in ipairs(row.cells) do
      if entry(cell) ~= 0 and found.names[column] ~= row.name then
        edges[#edges + 1] = { from = row.name, to = found.names[column], line = row.line }
        texts[#edges], is_binary = cell, is_binary and entry(cell) == 1
      end
    end
  end
  local meaning = latencies.meaning(found.corner)
  local note = is_binary and not meaning and "no latencies: it has only zeros and ones"
    or latencies.take(edges, texts, "its cells", meaning)
  return { nodes = nodes, edges = edges,
    notes = { ("read as a matrix of %d nodes"):format(#nodes), note } }
end

return matrix
