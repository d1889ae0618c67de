--- Reads an adjacency list, in which each line has a node and its neighbours. It also reads
--- networkx's multiline form (right): a line with a node and its degree, and then one line for each
--- neighbour.
---
---     0 1 2          a: b c          0 2
---     1 2            b: c            1 {'weight': 5}
---     2                              2 {}

local failure = require "hearsay.internal.failure"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"

local NOTE = "read as an adjacency list: a node and its neighbours on each line"

local adjacency = {}

-- Parses a line such as "a: b, c" into a list of the node and its neighbours. Returns nil if the
-- line does not have that form.
---@param row sim.graph.Row
---@return string[]?
local function after_colon(row)
  local text = row.text:gsub("%s#.*", ""):gsub('"([^%s"]+)"', "%1"):gsub("'([^%s']+)'", "%1")
  local node, rest = text:gsub("%sand%s", " "):match("^%s*([^%s:,;]+)%s*:(.*)$")
  if not node then
    return nil
  elseif rest:find("^%S") and rest:find(":") then -- the colons belong to names, as in "a:1 b:2"
    return nil
  end
  return lists.append({ node }, lists.matches(rest, "[^%s,;%[%]]+"))
end

-- Whether rows without colons are an adjacency list. Each node must begin exactly one row. In
-- addition, the rows must be unlikely to be an edge list. Any of these signs is enough: a row has
-- one cell or more than three; a third cell is not a number; or some rows have three cells, and
-- every link is listed at both of its ends.
---@param rows sim.graph.Row[]
---@return boolean
local function lists_neighbours(rows)
  local neighbours = {}
  for _, row in ipairs(rows) do
    if neighbours[row.cells[1]] or row.attributes then
      return false
    end
    neighbours[row.cells[1]] = {}
    for i = 2, #row.cells do
      -- A node would not list a neighbour twice, so this is probably a matrix.
      if neighbours[row.cells[1]][row.cells[i]] then
        return false
      end
      neighbours[row.cells[1]][row.cells[i]] = true
    end
  end
  local has_third, is_no_edge, is_mutual = false, false, true
  for _, row in ipairs(rows) do
    local node, third = row.cells[1], row.cells[3]
    for i = 2, #row.cells do
      local other = row.cells[i]
      if not neighbours[other] or other == node then
        return false
      end
      is_mutual = is_mutual and neighbours[other][node] == true
    end
    has_third = has_third or third ~= nil
    local has_odd_width = #row.cells == 1 or #row.cells > 3
    local is_third_a_name = third ~= nil and not latencies.number(third)
    is_no_edge = is_no_edge or has_odd_width or is_third_a_name
  end
  return is_no_edge or has_third and is_mutual
end

-- Whether the rows have networkx's multiline form: a node and its degree, and then one row for each
-- neighbour.
---@param rows sim.graph.Row[]
---@return boolean
local function has_blocks(rows)
  local left, has_neighbours = 0, false
  for _, row in ipairs(rows) do
    if left > 0 and row.attributes and #row.cells == 1 then
      left, has_neighbours = left - 1, true
    elseif left == 0 and not row.attributes and #row.cells == 2 and row.cells[2]:find("^%d+$") then
      left = tonumber(row.cells[2]) --[[@as number]]
    else
      return false
    end
  end
  return has_neighbours
end

---@param rows sim.graph.Row[]
---@return sim.graph.File
local function read_blocks(rows)
  local nodes, edges = {}, {}
  for _, row in ipairs(rows) do
    if row.attributes then
      edges[#edges + 1] = { from = nodes[#nodes].name, to = row.cells[1], line = row.number,
        attributes = row.attributes }
    else
      nodes[#nodes + 1] = { name = row.cells[1], line = row.number }
    end
  end
  local notes = latencies.choose(edges, latencies.keys(edges))
  table.insert(notes, 1, "read as networkx's multiline adjacency list")
  return { nodes = nodes, edges = edges, notes = notes }
end

--- Reads the rows as an adjacency list. Returns nil if they have another format.
---@param rows sim.graph.Row[]
---@param text string the whole file
---@return sim.graph.File?
function adjacency.read(rows, text)
  if has_blocks(rows) then
    return read_blocks(rows)
  end
  local has_colons = #lists.filter(rows, after_colon) == #rows
  local is_of_networkx = text:find("^#[^\n]*\n%s*# GMT ") ~= nil
  if not (has_colons or is_of_networkx or lists_neighbours(rows)) then
    return nil
  end
  local nodes, edges = {}, {}
  for i, row in ipairs(rows) do
    local cells = has_colons and after_colon(row) or row.cells
    failure.need(not row.attributes, ("line %d: expected a node and its neighbours; is a line of "
      .. "this multiline adjacency list missing?"):format(row.number))
    nodes[i] = { name = cells[1], line = row.number }
    for k = 2, #cells do
      edges[#edges + 1] = { from = cells[1], to = cells[k], line = row.number }
    end
  end
  return { nodes = nodes, edges = edges, notes = { NOTE } }
end

return adjacency
