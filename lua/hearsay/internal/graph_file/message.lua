--- Reads a graph in Maelstrom's JSON: a topology message, its body, or the topology in it.
---
---     {"n0": ["n1"], "n1": ["n0"]}

local failure = require "hearsay.internal.failure"
local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local message = {}

---@param value any
---@return boolean
local function is_object(value)
  return type(value) == "table" and not json.is_array(value)
end

---@param text string
---@return table<string, integer> # for each JSON string, the first line on which it appears
local function lines_of_names(text)
  local lines, number = {}, 0
  for line in text:gmatch("[^\n]*") do
    number = number + 1
    for name in line:gmatch('"([^"]*)"') do
      lines[name] = lines[name] or number
    end
  end
  return lines
end

--- Reads the graph. Returns nil if the text has another format, or has no links. Raises a failure
--- if it is malformed JSON.
---@param text string
---@return sim.graph.File?
function message.read(text)
  -- Remove comments and Markdown code fences.
  text = ("\n" .. text):gsub("\n *[#/`][^\n]*", "\n"):sub(2)
  if not text:find('^%s*{%s*"') then
    return nil
  end
  local graph, why = json.decode(text)
  graph = failure.need(graph, ("it seems to be JSON, but is malformed: %s"):format(why))
  for _, field in ipairs({ "body", "topology" }) do
    if is_object(graph[field]) then
      graph = graph[field]
    end
  end
  local nodes, edges, lines = {}, {}, lines_of_names(text)
  for i, name in ipairs(sorted.keys(graph)) do
    if not json.is_array(graph[name]) then
      return nil
    end
    nodes[i] = { name = name, line = lines[name] or 1 }
    for _, other in ipairs(graph[name]) do
      if type(other) ~= "string" and math.type(other) ~= "integer" then
        return nil
      end
      table.insert(edges, { from = name, to = tostring(other), line = lines[other] or 1 })
    end
  end
  return edges[1] and { nodes = nodes, edges = edges,
    notes = { "read as Maelstrom's JSON; each link counts in both directions" } }
end

return message
