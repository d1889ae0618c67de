--- Reads lines in which an arrow or a colon leads from a node to its neighbours.
---
---     a -> b, c        a -- b 20        a <-> b <-> c        n0-n1        a: b c

local cells = require "hearsay.internal.graph_file.cells"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"

local ARROWS = { "<?[-=]+>", "<%-+", "%s%-%-+%s", "→", "←", "↔" }
local LATENCY = { title = "the ends of the lines" }

local arrows = {}

-- Replaces each arrow with a line feed. Names can contain dashes too, so a dash is an arrow only
-- between spaces, between numbered nodes, or in a line with two words and nothing else.
---@param line string
---@return string
local function mark_arrows(line)
  local dashed = line:gsub("–", "-"):gsub("—", "-")
  local chain, rest = dashed:match("^%s*(n?%d+%-[-n%d]*%d)(.*)$")
  if chain and (rest:find("^;?$") or rest:find("^[%s,;:]+[%d.]+ ?m?s?$")) then
    return chain:gsub("%-+", "\n") .. rest:gsub("^[%s,;:]+", " ")
  elseif dashed:find("^%s*[%w_]+%-+[%w_]+$") then
    return (dashed:gsub("%-+", "\n"))
  end
  line = line:find("[,|\t]") and line or dashed:gsub(" %- ", "\n")
  for _, arrow in ipairs(ARROWS) do
    line = line:gsub(arrow, "\n")
  end
  return line
end

--- Returns the nodes of a line, each but the last of which is linked to the next; then the
--- neighbours of the last node, and the latency. Returns nil if the line has another form.
---@param line string
---@return string[]? chain
---@return string[]? neighbours
---@return string? latency
function arrows.parse(line)
  local quoted = {} -- a quoted name is set aside, and \1 with its index stands for it
  line = line:gsub('"([^"]*)"', function(name) return "\1" .. #lists.append(quoted, { name }) end)
  local function names_in(text)
    return lists.map(lists.matches(text, "[^%s,;%[%]]+"), function(word)
      return quoted[tonumber(word:match("^\1(%d+)$"))] or word:match("^'(.+)'$") or word
    end)
  end
  local node, list = line:match("^%s*([^%s:,;]+)%s*:(.*)$")
  if node and not list:find("[:(){}=>]") and not list:find("^%S*%s%-%-%s") then
    return names_in(node), names_in((list:gsub("%sand%s", " ")))
  end
  local before, last = mark_arrows(line):match("^(.*\n)([^\n{[]*)$")
  local chain = names_in(before or "")
  if not before or #chain ~= select(2, before:gsub("\n", "")) then
    return nil
  end
  local name, latency = last:match("^%s*([^%s,]-):?%s+(%d[^;]*);?$")
  if name and name ~= "" and latencies.number(latency) then
    return chain, names_in(name), latency
  end
  return not last:find("[^%s,;]%s+[^%s,;]") and chain or nil, names_in(last)
end

---@param text string
---@param graph hearsay.graph_file.Links
function arrows.read(text, graph)
  graph.form = "each link counts in both directions"
  for line, number in cells.lines(text) do
    local chain, neighbours, latency = arrows.parse(line)
    if not (chain and chain[1] and neighbours) then
      refuse(number, 'expected a line such as "a: b c", "a -> b, c" or "a -- b 20", got '
        .. '"%s". Put names with spaces in quotes, and # before a title', line)
    elseif latency and line:find("^%s*%d+%D+%d+%s+%d+$") then
      refuse(number, 'is the last number a neighbour or a latency? Write "0 -> 1, 2" or '
        .. '"0 -> 1 2ms"')
    end
    ---@cast chain string[]
    ---@cast neighbours string[]
    for i = 2, #chain do
      graph:link(chain[i - 1], chain[i], number, latency, LATENCY)
    end
    graph:node(chain[#chain], number).is_listed = true
    for _, neighbour in ipairs(neighbours) do
      graph:link(chain[#chain], neighbour, number, latency, LATENCY)
    end
  end
end

return arrows
