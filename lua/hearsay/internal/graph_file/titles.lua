--- Detects a title line that would be misread as a link, such as "Table 1" or "My ring". Such a
--- line looks just like two node names, so we recognize it by the header or adjacency list that
--- follows.

local edge_list = require "hearsay.internal.graph_file.edge_list"
local lists = require "hearsay.internal.lists"
local rows_of = require "hearsay.internal.graph_file.rows"

local MAX_ROWS = 4 -- the max rows of a title

local titles = {}

-- Whether a row is a header. Headings such as "start" and "end" could also be node names, so the
-- row counts as a header only if its first two cells appear in no other row.
---@param rows sim.graph.Row[]
---@param place integer
---@return boolean
local function is_header(rows, place)
  local header = rows[place]
  return rows[place + 1] ~= nil and edge_list.names_both_ends(header.cells)
    and not lists.find(rows, function(row)
      return row.text ~= header.text and (lists.contains(row.cells, header.cells[1])
        or lists.contains(row.cells, header.cells[2]))
    end)
end

-- Whether the rows from index `place` on all have the form "a: b c", and no earlier row does.
---@param rows sim.graph.Row[]
---@param place integer
---@return boolean
local function begins_neighbours(rows, place)
  for i, row in ipairs(rows) do
    local has_colon = (row.text .. " "):find("^%s*[^%s:,;]+%s*:%s") ~= nil
    if has_colon ~= (i >= place) then
      return false
    end
  end
  return true
end

--- Returns a warning if the rows seem to begin with a title.
---@param rows sim.graph.Row[] rows that are about to be read as links, from the first one on
---@return string?
function titles.doubt(rows)
  for place = 2, math.min(#rows, MAX_ROWS + 1) do
    local below = is_header(rows, place) and "is a header"
      or begins_neighbours(rows, place) and "begins a list of neighbours"
    if below then
      return ('line %d: "%s" seems to be a title, since line %d %s; delete it, or put # in front '
        .. "of it"):format(rows[1].number, rows_of.shown(rows[1].text), rows[place].number, below)
    end
  end
  return nil
end

return titles
