--- Reads an edge list, in which each line has two nodes and, optionally, attributes of their link.
---
---     # a comment          source;target;latency          0 1 {'weight': 2.5}
---     n0 n1 20             n0;n1;12,5                     1 2 {}

local failure = require "hearsay.internal.failure"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local rows_of = require "hearsay.internal.graph_file.rows"

local edge_list = {}

---@class sim.graph.Header
---@field from integer the column with the first end of each link
---@field to integer the column with the second end
---@field names string[] the headings of all columns
---@field first integer the first row with an edge
---@field is_sure? boolean whether we recognized the headings of both node columns, such as "source"
---   and "target". Otherwise the row could also be the node names above a matrix

-- Maps each known column heading, or first word of a heading, to "from" or "to": the end of a link
-- that such a column holds.
local ROLES = {}
for role, words in pairs({
  from = "source src from start origin sender u node node1 nodea head left fromnodeid",
  to = "target dest dst destination to end receiver v node2 nodeb tail right neighbor neighbour "
    .. "peer tonodeid",
}) do
  for word in words:gmatch("%S+") do
    ROLES[word] = role
  end
end

-- Parses a row as a header with a column for each end of a link, such as "source, target". Returns
-- nil if the row is not such a header.
---@param cells string[]
---@param first integer
---@param is_node fun(name: string): boolean
---@return sim.graph.Header?
local function named_header(cells, first, is_node)
  local header = { names = cells, first = first, is_sure = true }
  for i, cell in ipairs(cells) do
    local name = cell:lower()
    local role = ROLES[name:gsub("%W", "")] or ROLES[name:match("^%a%a+%f[%W]")]
    if role == "from" and header.from then
      role = "to" -- a header such as "node, node"
    end
    if role and not is_node(cell) and not (#cell > 1 and latencies.meaning(cell)) then
      header[role] = header[role] or i
    end
  end
  return header.from and header.to and header or nil
end

--- Whether some headings name both ends of a link, as source and target do.
---@param cells string[]
---@return boolean
function edge_list.names_both_ends(cells)
  return named_header(cells, 2, function() return false end) ~= nil
end

-- Whether the first row looks like a header even though we do not recognize its words, for example
-- because it has text where the next row has a number.
---@param cells string[]
---@param below string[] the cells of the next row
---@return boolean
local function has_other_words(cells, below)
  for i = 3, #cells do
    if not latencies.number(cells[i]) and latencies.number(below[i] or "") then
      return #below <= #cells
    end
  end
  return #cells >= 2 and #cells <= 3 and not table.concat(cells):find("%d")
    and below[1]:find("^n?%d+$") ~= nil
end

-- Returns the headings in a row. Rejoins a heading such as "latency (ms)" that was split at its
-- space.
---@param cells string[]
---@return string[]
local function headings(cells)
  local joined = {}
  for _, cell in ipairs(cells) do
    if joined[1] and cell:find("^[(%[].*[)%]]$") then
      joined[#joined] = joined[#joined] .. " " .. cell
    else
      joined[#joined + 1] = cell
    end
  end
  return joined
end

-- Whether a row such as "node1 node2" is a link rather than a header. It is a link if one of its
-- numbered names appears again in a later row.
---@param rows sim.graph.Row[]
---@param place integer the index of the row
---@return boolean
local function has_numbered_node(rows, place)
  local cells = rows[place].cells
  if cells[3] and not latencies.number(cells[3]) then
    return false
  end
  for _, cell in ipairs({ cells[1], cells[2] }) do
    for i = place + 1, cell:find("%a ?[_-]?%d+$") and #rows or 0 do
      if rows[i].text ~= rows[place].text and lists.contains(rows[i].cells, cell) then
        return true
      end
    end
  end
  return false
end

--- Finds the header, if there is one. It may be below a title, or in a comment.
---@param rows sim.graph.Row[]
---@param is_node fun(name: string): boolean
---@return sim.graph.Header?
function edge_list.header(rows, is_node)
  local unknown
  for i = 1, math.min(#rows, 5) do
    local cells, below = rows[i].cells, rows[i + 1] and rows[i + 1].cells
    if is_node(cells[1]) or cells[2] and is_node(cells[2]) or has_numbered_node(rows, i) then
      break
    end
    local found = named_header(headings(cells), i + 1, is_node)
    if found then
      for column = #found.names + 1, rows[i].width - #cells + #found.names do
        found.names[column] = "" -- an empty heading still counts as a column
      end
      return found
    elseif i == 1 and below and has_other_words(cells, below) then
      unknown = { from = 1, to = 2, names = headings(cells), first = 2 }
    end
  end
  local comment = rows[1].comment and headings(rows[1].comment)
  local commented = comment and #comment == #rows[1].cells and named_header(comment, 1, is_node)
  return unknown or commented or nil
end

---@param row sim.graph.Row
---@param header sim.graph.Header?
---@return sim.graph.Edge
local function edge_of(row, header)
  local cells = row.cells
  local from, to, max_cells = cells[1], cells[2], row.attributes and 2 or 3
  if header then
    from, to, max_cells = cells[header.from], cells[header.to], math.max(max_cells, #header.names)
  end
  local has_both_ends = from and to and from ~= "" and to ~= ""
  if not has_both_ends or #cells > max_cells then
    local hint = ""
    if row.attributes then
      hint = ". Put names with spaces in quotes"
    elseif not header and #cells > max_cells then
      hint = '. Name the columns in a header, or write neighbours as "a: b c d"'
    end
    failure.raise(("line %d: expected two nodes and perhaps a latency, got %s%s"):format(row.number,
      rows_of.shown(row.text), hint))
  end
  return { from = from, to = to, line = row.number, attributes = row.attributes }
end

-- Returns a warning if the first line may be a count of the nodes and links, as is common in
-- programming exercises. Such a line is also a valid link, so we still read it as a link.
---@param edges sim.graph.Edge[]
---@return string?
local function warning_of_counts(edges)
  local first = edges[1]
  if not (edges[2] and first.from:find("^%d+$") and tonumber(first.to) == #edges - 1) then
    return nil
  end
  local is_node, count = {}, 0
  for i = 2, #edges do
    for _, name in ipairs({ edges[i].from, edges[i].to }) do
      count = count + (is_node[name] and 0 or 1)
      is_node[name] = true
    end
  end
  if count > tonumber(first.from) or first.latency then
    return nil
  end
  return ('line %d: "%s %s" is read as a link. If it counts the nodes and links, delete it')
    :format(first.line, first.from, first.to)
end

--- Reads the rows as edges. Raises a failure that names a bad line.
---@param rows sim.graph.Row[]
---@param header sim.graph.Header?
---@return sim.graph.File
function edge_list.read(rows, header)
  local first, names = header and header.first or 1, header and header.names or {}
  local edges, columns = {}, {}
  for i = first, #rows do
    edges[#edges + 1] = edge_of(rows[i], header)
  end
  local function texts_of(column)
    local texts = {}
    for i = 1, #edges do
      local cell = rows[first + i - 1].cells[column]
      texts[i] = cell ~= "" and cell or nil
    end
    return texts
  end
  for column, name in ipairs(names) do
    if header and column ~= header.from and column ~= header.to then
      columns[#columns + 1] = { kind = "column", name = name, texts = texts_of(column) }
    end
  end
  local notes = latencies.choose(edges, lists.append(columns, latencies.keys(edges)))
  if #names < 3 then
    notes[#notes + 1] = latencies.take(edges, texts_of(3), "the third column")
  end
  return { nodes = {}, edges = edges, notes = notes, names_ends = header and header.is_sure,
    warning = not header and warning_of_counts(edges) or nil }
end

return edge_list
