--- Writes a graph in the DOT language of Graphviz.
-- @module sim.graph.dot

local figures = require "sim.graph.figures"
local format = require "sim.base.format"

local dot = {}

---@param text string
---@return string
local function quoted(text)
  return '"' .. format.clean(text):gsub('[\\"]', "\\%0") .. '"'
end

---@class sim.graph.Drawing
---@field name string
---@field ids string[]
---@field rows sim.graph.Rows
---@field latencies sim.graph.Edge[]
---@field regions string[]
---@field region_of table<string, string>
---@field warning? string
---@field notes? string[] remarks on how the graph's file was interpreted

--- Returns the DOT text of a graph. Regions become clusters, latencies become labels of links, and
--- the nodes whose loss would split the graph are filled.
---@param drawing sim.graph.Drawing
---@return string
function dot.write(drawing)
  local ids, lines = drawing.ids, { ("graph %s {"):format(quoted(drawing.name)) }
  local is_cut, labels = {}, {}
  for _, place in ipairs(figures.cut_nodes(drawing.rows)) do
    is_cut[place] = true
  end
  for place, id in ipairs(ids) do
    lines[#lines + 1] = ("  %s%s;"):format(quoted(id), is_cut[place] and " [style=filled]" or "")
  end
  for i, region in ipairs(drawing.regions) do
    lines[#lines + 1] = ("  subgraph cluster_%d {\n    label=%s;"):format(i, quoted(region))
    for _, id in ipairs(ids) do
      if drawing.region_of[id] == region then
        lines[#lines + 1] = ("    %s;"):format(quoted(id))
      end
    end
    lines[#lines + 1] = "  }"
  end
  for _, edge in ipairs(drawing.latencies) do
    local label = (' [label="%g ms"]'):format(edge.latency)
    labels[edge.from .. "\0" .. edge.to], labels[edge.to .. "\0" .. edge.from] = label, label
  end
  for _, link in ipairs(figures.links(drawing.rows)) do
    local a, b = ids[link[1]], ids[link[2]]
    lines[#lines + 1] = ("  %s -- %s%s;"):format(quoted(a), quoted(b), labels[a .. "\0" .. b] or "")
  end
  return table.concat(lines, "\n") .. "\n}\n"
end

return dot
