--- Checks the names in a file that people type.

local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"

local NO_NODE = { "none", "(none)", "null", "nil", "nan", "n-a", "#n-a", "-", "--", "–", "—" }

-- Whether a name looks like several nodes, as "n1 n2" and "n1..n4" do, or like the end of "(a, b)".
---@param name string
---@param graph hearsay.graph_file.Links
---@return any
local function is_list(name, graph)
  local words = lists.matches(name, "[^ ;|]+")
  local nodes = lists.filter(words, function(word)
    return graph.by_spelling[word] or word:find("^n%d+$")
  end)
  return words[2] and #nodes == #words or name:find("^n%d+%-n%d+$") or name:find("^[^(%[]*[)%]]$")
    or name:find("..", 1, true) or name:find("…")
end

--- Refuses ambiguous names in a file that does not declare its nodes: two spellings of one name, a
--- word for "no neighbour", or a list. A name that begins a link cannot be one of the last two.
---@param graph hearsay.graph_file.Links
return function(graph)
  local spellings = {}
  for _, node in ipairs(graph.nodes) do
    local key = node.id:lower()
    if spellings[key] then
      refuse(node.place, 'are "%s" and "%s" one node? Spell them alike, or rename one', node.name,
        spellings[key])
    end
    spellings[key] = node.name
    local is_placeholder = lists.contains(NO_NODE, key) and node.name ~= "Nan" -- a first name
    if not node.is_listed and (is_placeholder or is_list(node.name, graph)) then
      refuse(node.place, 'is "%s" one node? If so, begin a line with it. Otherwise write two nodes '
        .. "on each line, and nothing in place of a missing neighbour", node.name)
    end
  end
end
