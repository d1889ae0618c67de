--- Reads a matrix, with or without the names of its nodes. A matrix of zeros and ones only says
--- which nodes are linked. In any other matrix, the cells are latencies. The diagonal is no link.
---
---     0 1 1          rtt,a,b,c
---     1 0 0          a,0,5,9
---     1 0 0          b,5,0,

local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"

local WORDS = { [""] = 0, ["-"] = 0, ["–"] = 0, ["—"] = 0, inf = 0, infinity = 0, nan = 0,
  na = 0, ["n/a"] = 0, none = 0, null = 0, ["false"] = 0, ["true"] = 1 }
local SUMS = { "total", "sum", "average", "mean", "median" }
local NO_LATENCIES = lists.matches("weight weights cost costs price distance distances dist km mi "
  .. "miles hops bandwidth capacity throughput bps kbps mbps gbps mbit gbit loss jitter", "%S+")

local matrix = {}

---@param cell string?
---@return number? # 0 if the cell means "no link", and nil if it is not a number
local function entry(cell)
  cell = cell or ""
  return tonumber(cell) or WORDS[cell:lower()] or (latencies.number(cell))
end

-- Whether a test holds for the entries of all rows, from a column on.
---@param rows hearsay.graph_file.Row[]
---@param left integer
---@param test fun(value: number?): any
---@return boolean
local function all_entries(rows, left, test)
  for _, row in ipairs(rows) do
    for column = left, #row do
      if not test(entry(row[column])) then
        return false
      end
    end
  end
  return true
end

---@param value number?
---@return boolean
local function is_number(value)
  return value ~= nil
end

---@param value number?
---@return boolean
local function is_bit(value)
  return value == 0 or value == 1
end

---@param cell string?
---@return boolean
local function is_whole(cell)
  return math.tointeger(tonumber(cell or "")) ~= nil
end

-- Whether rows without names are a square of numbers. Up to three rows could also be links between
-- numbered nodes, so they need a diagonal of zeros, only zeros and ones, or a fraction as a "node".
---@param rows hearsay.graph_file.Row[]
---@return boolean
local function is_square(rows)
  local width, has_zeros, has_only_nodes = 0, true, true
  for i, row in ipairs(rows) do
    width, has_zeros = math.max(width, #row), has_zeros and entry(row[i]) == 0
    has_only_nodes = has_only_nodes and is_whole(row[1]) and is_whole(row[2])
  end
  if width ~= #rows or width < 2 or rows[1].attributes
    or not all_entries({ rows[1] }, 1, is_number) then
    return false
  end
  return width > 3 or not has_only_nodes and all_entries(rows, 1, is_number)
    or width == 3 and (has_zeros or all_entries(rows, 1, is_bit))
end

-- Whether the first row names the columns, and each later row begins with a name. If the names are
-- numbers, the corner must show that the first row is not a row of a matrix without names.
---@param head hearsay.graph_file.Row
---@param body hearsay.graph_file.Row[]
---@return boolean
local function has_names(head, body)
  local row = body[1]
  if not (body[2] and row[1] and head[2] and (entry(row[2]) or entry(body[2][2]))) then
    return false
  elseif head[1] == row[1] and #row == #head + 1 then -- there is no corner
    return body[2][1] == head[2] and #body == #head
  elseif not entry(head[2]) then
    return head[3] ~= nil and (not entry(row[1]) or lists.contains(head, row[1]))
  end
  local has_corner = not entry(head[1])
    or head[1] == "" and ((row[2] or "") ~= "" or is_bit(entry(head[2])))
  return has_corner and head[3] ~= nil and entry(row[1]) == entry(head[2])
end

-- Returns the node of each column, spelled as its row spells it.
---@param head hearsay.graph_file.Row
---@param body hearsay.graph_file.Row[]
---@return string[] names the first is that of the column with the rows' names
local function named_columns(head, body)
  local rows = {}
  for _, row in ipairs(body) do
    if rows[row[1]:lower()] then
      refuse(row.line, 'the matrix has a second row for "%s"; delete or rename one', row[1])
    end
    rows[row[1]:lower()] = row[1]
  end
  if not lists.find(head, function(name) return rows[name:lower()] end) then
    refuse(head.line, "no column has the name of a row. Name the rows and columns of a matrix "
      .. 'alike, or name the columns of a list of links "source" and "target"')
  end
  local names = lists.map(head, function(name) return rows[name:lower()] or name end)
  return rows[head[1]:lower()] and lists.append({ "" }, names) or names
end

-- A row may have no column, and a column no row. But a row of sums is no node, and a row's smallest
-- cell on the diagonal shows that its column is the same node under another name.
---@param names string[]
---@param body hearsay.graph_file.Row[]
local function check_lone_rows(names, body)
  for i, row in ipairs(body) do
    local column = names[i + 1]
    if lists.contains(SUMS, row[1]:lower()) or lists.contains(SUMS, names[#names]:lower()) then
      refuse(row.line, "a row or a column of sums is not a node; delete it")
    elseif column and not lists.contains(names, row[1])
      and not lists.find(body, function(other) return other[1] == column end)
      and all_entries({ row }, 2, function(value)
        return not value or value == 0 or value >= (entry(row[i + 1]) or 0)
      end) then
      refuse(row.line, 'are "%s" and "%s" one node? Spell them alike, or move one', row[1], column)
    end
  end
end

-- Spaces do not show which cell of a short row is blank, unless the rows are a lower triangle.
---@param body hearsay.graph_file.Row[]
---@param width integer
local function check_blanks(body, width)
  local is_triangle = true
  for i, row in ipairs(body) do
    is_triangle = is_triangle and #row == #body[1] + i - 1
  end
  local short = not is_triangle and lists.find(body, function(row) return #row < width end)
  if short then
    refuse(short.line, "the row has too few cells, and spaces do not show which are blank. Write - "
      .. "in each blank cell, or separate the cells with commas")
  end
end

-- Returns the field for the cells' latencies, or nil if the cells only say which nodes are linked.
---@param corner string
---@param line integer the corner's line
---@param has_bits boolean whether all cells are 0 or 1
---@return hearsay.graph_file.Field?
local function field_of_cells(corner, line, has_bits)
  local field = latencies.field_of(corner, "its cells")
  if field or has_bits then
    return field
  end
  for word in corner:lower():gmatch("%a+") do
    if lists.contains(NO_LATENCIES, word) then
      refuse(line, '"%s" is no latency. Write "latency" there if the cells are latencies, and '
        .. "otherwise 1 for each link and 0 in the other cells", corner)
    end
  end
  return { title = "its cells" }
end

-- pandas and R write the number of each row in a first column, which has no name. Returns the rows
-- without such a column. If the other columns have numbers too, those are the names of the nodes.
---@param rows hearsay.graph_file.Row[]
---@return hearsay.graph_file.Row[]
local function without_row_numbers(rows)
  local head = rows[1]
  if head[1] ~= "" or lists.find(head, is_whole)
    or lists.find(rows, function(row) return row ~= head and not (is_whole(row[1]) and row[2]) end)
  then
    return rows
  end
  return lists.map(rows, function(row)
    return table.move(row, 2, #row, 1, { line = row.line })
  end)
end

--- Reads the rows, and returns whether they are a matrix.
---@param rows hearsay.graph_file.Row[]
---@param separator string
---@param graph hearsay.graph_file.Links
---@return boolean
function matrix.read(rows, separator, graph)
  rows = without_row_numbers(rows)
  local head, body, left, names = rows[1], table.move(rows, 2, #rows, 1, {}), 1, {}
  if has_names(head, body) then
    left, names = 2, named_columns(head, body)
    check_lone_rows(names, body)
  elseif is_square(rows) then
    body = rows
    for i = 1, #rows do
      names[i] = tostring(i - 1)
    end
  elseif #head == #body and is_square(body)
    and (not entry(head[1]) or head[#head] == tostring(#head - 1)) then
    names = head
  else
    return false
  end
  if separator == " " then
    check_blanks(body, #names)
  end
  local corner = left == 2 and names[1] or ""
  local field = field_of_cells(corner, head.line, all_entries(body, left, is_bit))
  for column = left, #names do
    graph:node(names[column], head.line).is_listed = true
  end
  for i, row in ipairs(body) do
    local name = left == 2 and row[1] or names[i]
    graph:node(name, row.line).is_listed = true
    if #row > #names then
      refuse(row.line, "the row is longer than the header; name each column of the matrix")
    end
    for column = left, #row do
      if entry(row[column]) ~= 0 then
        graph:link(name, names[column], row.line, row[column], field)
      end
    end
  end
  graph.form = ("read as a matrix of %d rows and %d columns"):format(#body, #names - left + 1)
  return true
end

return matrix
