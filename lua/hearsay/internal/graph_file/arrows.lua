--- Reads links that are drawn as arrows.
---
---     a -> b          a -- b 20          a -> b, c          a <-> b <-> c          n0-n1

local edge_list = require "hearsay.internal.graph_file.edge_list"
local failure = require "hearsay.internal.failure"
local lists = require "hearsay.internal.lists"

local ARROWS = { "<?[-=]+>", "<%-+", "<>", "%s%-+%s", "%s–%s", "%s—%s", "→", "←", "↔" }

local arrows = {}

-- Puts spaces around a dash that links two nodes, as in "n0-n1". Names can contain dashes too, so
-- this changes only two unambiguous kinds of line: numbered nodes joined by dashes, with an
-- optional latency, and exactly two words joined by dashes.
---@param text string
---@return string
local function with_spaced_dashes(text)
  local plain = text:gsub("–", "-"):gsub("—", "-")
  local chain, rest = plain:match("^%s*(n?%d+%-[-n%d]*%d)(.*)$")
  if chain and (rest:find("^[%s;]*$") or rest:find("^[%s,;:]+[%d.]+ ?m?s?%s*$")) then
    return chain:gsub("%-+", " - ") .. rest:gsub("^[%s,;:]+", " ")
  end
  local from, to = plain:match("^%s*([%w_]+)%-+([%w_]+)%s*$")
  return from and from .. " - " .. to or text
end

-- Splits a line at its arrows, and returns the list of words in each piece.
---@param text string
---@return string[][]
local function groups_of(text)
  text = with_spaced_dashes((text:gsub("%s#.*", "")))
  for _, arrow in ipairs(ARROWS) do
    text = text:gsub(arrow, "\n")
  end
  return lists.map(lists.matches(text .. "\n", "([^\n]*)\n"), function(group)
    return lists.matches(group:gsub(":%s", " "):gsub("(%d) +(m?s)%f[%W]", "%1%2"), '[^%s,;"]+')
  end)
end

-- Removes a latency from the words after a line's last arrow, and returns it. In "0 -> 1, 2" the
-- last number is a node, not a latency.
---@param groups string[][]
---@param text string
---@return string?
local function take_latency(groups, text)
  local last = groups[#groups]
  local lists_numbers = groups[1][1]:find("^%d") and text:find(",")
  if #last == 2 and last[2]:find("^%d") and not lists_numbers then
    return table.remove(last)
  end
  return nil
end

--- Reads the rows as arrows. Returns nil unless every row has an arrow and no `{` or `[`, and each
--- arrow has exactly one node before it. Raises a failure that names the line if a row is invalid.
---@param rows sim.graph.Row[]
---@return sim.graph.File?
function arrows.read(rows)
  local links = {}
  for _, row in ipairs(rows) do
    local groups = groups_of(row.text)
    if not groups[2] or #groups[1] ~= 1 or row.text:find("[{[]") then
      return nil
    end
    local latency = take_latency(groups, row.text)
    for i = 2, #groups do
      if #groups[i - 1] ~= 1 then
        return nil
      end
      for _, to in ipairs(groups[i]) do
        table.insert(links, { number = row.number, text = row.text, width = 3,
          cells = { groups[i - 1][1], to, latency } })
      end
    end
  end
  for _, row in ipairs(rows) do
    if row.text:find("^%s*%d+%D+%d+%s+%d+%s*$") then
      failure.raise(('line %d: is the last number a neighbour or a latency? Write "0 -> 1, 2" or '
        .. '"0 -> 1 2ms"'):format(row.number))
    end
  end
  local found = edge_list.read(links, { from = 1, to = 2, names = {}, first = 1 })
  table.insert(found.notes, 1, "each arrow is a link in both directions")
  return found
end

return arrows
