--- Finds a link on which two nodes disagree, when each has built the graph for itself.

---@class sim.graph.Disagreement
---@field from string one end of the link
---@field to string
---@field has string a node whose graph has the link
---@field lacks string a node whose graph does not

---@class sim.graph.Choice
---@field id string
---@field neighbours string[] the neighbours that this node has computed for itself

---@class sim.graph.View
---@field id string
---@field neighbours sim.graph.Neighbours the whole graph, as this node has built it

local lists = require "sim.base.lists"

local disagreement = {}

disagreement.ADVICE = "Each node builds the graph itself, so all must get the same result. Write "
  .. "function(ids, random), and call that random in place of math.random. Use ipairs in place of "
  .. "pairs, and neither the clock nor node.id."

---@param list string[]
---@return table<string, true?>
local function set_of(list)
  local set = {}
  for _, id in ipairs(list) do
    set[id] = true
  end
  return set
end

--- Finds a link that one end lists and the other does not. A node that has restarted may appear in
--- `choices` several times.
---@param choices sim.graph.Choice[]
---@return sim.graph.Disagreement?
function disagreement.at_ends(choices)
  local sets = {}
  for _, choice in ipairs(choices) do
    sets[choice.id] = sets[choice.id] or {}
    table.insert(sets[choice.id], set_of(choice.neighbours))
  end
  for _, choice in ipairs(choices) do
    for _, other in ipairs(choice.neighbours) do
      for _, set in ipairs(sets[other] or {}) do
        if not set[choice.id] then
          return { from = choice.id, to = other, has = choice.id, lacks = other }
        end
      end
    end
  end
  return nil
end

--- Finds a link on which two nodes disagree because their stars have different hubs. `at_ends`
--- misses this if each node takes itself for the hub, since all links then agree at their ends.
---@param stars {id: string, centre: string}[]
---@param ids string[]
---@return sim.graph.Disagreement?
function disagreement.of_stars(stars, ids)
  local first = stars[1]
  local other = lists.find(stars, function(star) return star.centre ~= first.centre end)
  local leaf = other
    and lists.find(ids, function(id) return id ~= first.centre and id ~= other.centre end)
  return other and leaf and { from = first.centre, to = leaf, has = first.id, lacks = other.id }
end

---@param a sim.graph.View
---@param b sim.graph.View
---@param ids string[]
---@return sim.graph.Disagreement?
local function only_in(a, b, ids)
  for _, id in ipairs(ids) do
    local set = set_of(b.neighbours[id])
    for _, other in ipairs(a.neighbours[id]) do
      if not set[other] then
        return { from = id, to = other, has = a.id, lacks = b.id }
      end
    end
  end
  return nil
end

--- Finds a link that is in one node's copy of the graph, but not in another's.
---@param views sim.graph.View[]
---@param ids string[]
---@return sim.graph.Disagreement?
function disagreement.between(views, ids)
  for i = 2, #views do
    local found = only_in(views[1], views[i], ids) or only_in(views[i], views[1], ids)
    if found then
      return found
    end
  end
  return nil
end

---@param found sim.graph.Disagreement
---@return string
function disagreement.describe(found)
  return ("%s has the link %s-%s, and %s does not"):format(found.has, found.from, found.to,
    found.lacks)
end

return disagreement
