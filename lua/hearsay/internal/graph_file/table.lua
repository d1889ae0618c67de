--- Reads a table with one separator, and decides whether it is an edge list, a matrix, or a list of
--- each node's neighbours.

local cells = require "hearsay.internal.graph_file.cells"
local edge_list = require "hearsay.internal.graph_file.edge_list"
local headers = require "hearsay.internal.graph_file.headers"
local lists = require "hearsay.internal.lists"
local matrix = require "hearsay.internal.graph_file.matrix"
local neighbours = require "hearsay.internal.graph_file.neighbours"
local refuse = require "hearsay.internal.graph_file.refuse"

---@class hearsay.graph_file.Row
---@field [integer] string the cells
---@field line integer
---@field attributes? string what networkx writes in braces after a link

---@param line string
---@param separator string
---@param number integer
---@return hearsay.graph_file.Row
local function row_of(line, separator, number)
  local attributes = line:find("}$", -1) and line:match("^[^{]*(%b{})$")
  line = attributes and line:sub(1, -#attributes - 1) or line
  -- These are the nodes of networkx's grids, bold cells, and a unit after a heading.
  if line:find("(", 1, true) or line:find("*", 1, true) then
    line = line:gsub("%((%-?%d+,[%d, -]+)%)", function(tuple) return (tuple:gsub(", *", "_")) end)
      :gsub("%*%*(.-)%*%*", "%1")
    line = separator == " " and line:gsub(" (%(%S?%S?%S?s%))", "%1") or line
  end
  local row = cells.split(line, separator, number) --[[@as hearsay.graph_file.Row]]
  row.line, row.attributes = number, attributes
  return row
end

-- Removes the empty cells that appear if links are aligned with several tabs. A number after a name
-- and a gap may be the latency of a link without its second node, so that gap stays.
---@param row hearsay.graph_file.Row
---@return hearsay.graph_file.Row
local function without_gaps(row)
  for column = #row, 2, -1 do
    if row[column] == "" and (column > 2 or tonumber(row[1]) or not tonumber(row[3])) then
      table.remove(row, column)
    end
  end
  return row
end

---@param text string
---@param separator string
---@param graph hearsay.graph_file.Links
return function(text, separator, graph)
  local next_line = cells.lines(text)
  local line, number, comment = next_line()
  local rows = { row_of(assert(line), separator, number) }
  local header = headers.find(rows[1])
  if not header and comment and not comment:find('"') then
    header = headers.find(row_of(comment, cells.separator(comment), number - 1))
    if header and #header.row == #rows[1] then
      table.insert(rows, 1, header.row)
    else
      header = nil
    end
  end
  -- Counting the nodes here refuses a huge file before the rest of it is split.
  local mentions, count = {}, 0
  local columns = header and { header.from, header.to } or { 1, 2 }
  for later, later_number in next_line do
    local row = row_of(later, separator, later_number)
    rows[#rows + 1] = row[1] and row or refuse(later_number, "expected the names of nodes")
    for _, column in ipairs(columns) do
      local name = row[column] == "" and row[column + 1] or row[column]
      if name and not mentions[name] then
        mentions[name], count = true, count + 1
      end
    end
    graph:check_count(count - 2) -- the header may be repeated
  end
  if header and header.lists then
    neighbours.read_columns(rows, header, graph)
  elseif header and not (mentions[rows[1][header.from]] or mentions[rows[1][header.to]])
    and not (rows[2] and lists.contains(rows[1], rows[2][1]) and rows[2][1] ~= "") then
    edge_list.read(rows, header, graph)
  elseif not (neighbours.read_rows(rows, graph) or matrix.read(rows, separator, graph)) then
    header = edge_list.bare_header(rows, mentions)
    local may_be_aligned = separator == "\t" and not header
    edge_list.read(may_be_aligned and lists.map(rows, without_gaps) or rows, header, graph)
  end
end
