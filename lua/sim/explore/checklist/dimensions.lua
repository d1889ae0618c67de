--- The dimensions of the checklist. A variation has one value of each. A search must try a few
--- variations for its ✔, and later seeds try others until each pair of values has met.

local lists = require "sim.base.lists"

---@class sim.Variation
---@field fault string
---@field who "each replica"|"all at once"
---@field when "under load"|"idle"|"crowded"|"at each step"|"while starting"|"twice"
---@field length "brief"|"a few seconds"|"long"
---@field load "steady load"|"sparse load"|"dense load"|"long load"|"large cluster"

---@class sim.RequiredVariation: sim.Variation
---@field needs "replicas"|"data"|"callers"|"other roles"|nil of a role
---@field spares_services boolean? a service of several roles gets a fault inside a fault instead
---@field only_for "servers"|"nodes"|nil nodes: scripts, and other programs without sockets
---@field or_else string[]? the faults to take if a search lacks the first

local dimensions = {}

---@type {name: string, values: string[]}[]
dimensions.ALL = {
  { name = "fault", values = { "kill", "power", "partition", "pause", "reset", "skew" } },
  { name = "who", values = { "each replica", "all at once" } },
  { name = "when",
    values = { "under load", "idle", "crowded", "at each step", "while starting", "twice" } },
  { name = "length", values = { "brief", "a few seconds", "long" } },
  { name = "load",
    values = { "steady load", "sparse load", "dense load", "long load", "large cluster" } },
}

--- Together with the plain runs of the columns, these have every value; a long load is dense too.
--- The cheap ones come first.
---@type sim.RequiredVariation[]
dimensions.REQUIRED = {
  { fault = "pause", who = "each replica", when = "at each step", length = "a few seconds",
    load = "sparse load" },
  { fault = "pause", who = "all at once", when = "idle", length = "a few seconds",
    load = "sparse load", needs = "callers", only_for = "servers" },
  { fault = "kill", or_else = { "partition" }, who = "all at once", when = "idle",
    length = "a few seconds", load = "sparse load", needs = "other roles" },
  { fault = "kill", who = "each replica", when = "twice", length = "brief", load = "steady load",
    spares_services = true },
  { fault = "kill", who = "all at once", when = "while starting", length = "a few seconds",
    load = "steady load", needs = "data" },
  { fault = "skew", who = "each replica", when = "twice", length = "brief", load = "steady load",
    needs = "replicas" },
  { fault = "partition", who = "each replica", when = "under load", length = "a few seconds",
    load = "steady load", needs = "replicas", spares_services = true, only_for = "servers" },
  { fault = "partition", or_else = { "pause", "kill" }, who = "each replica", when = "idle",
    length = "a few seconds", load = "steady load", only_for = "nodes" },
  { fault = "kill", or_else = { "pause", "partition" }, who = "all at once", when = "crowded",
    length = "brief", load = "steady load", only_for = "servers" },
  { fault = "power", or_else = { "kill", "pause" }, who = "all at once", when = "under load",
    length = "brief", load = "long load", needs = "data", only_for = "servers" },
  { fault = "kill", or_else = { "pause" }, who = "all at once", when = "crowded", length = "brief",
    load = "long load", only_for = "nodes" },
  { fault = "pause", who = "each replica", when = "under load", length = "brief",
    load = "large cluster" },
}

--- A variation in words, without its fault.
---@param variation sim.Variation
---@return string
function dimensions.describe(variation)
  return table.concat({ variation.who, variation.when, variation.length, variation.load }, ", ")
end

--- Every combination of values.
---@return sim.Variation[]
function dimensions.product()
  local all = { {} }
  for _, dimension in ipairs(dimensions.ALL) do
    local longer = {}
    for _, start in ipairs(all) do
      for _, value in ipairs(dimension.values) do
        table.insert(longer, setmetatable({ [dimension.name] = value }, { __index = start }))
      end
    end
    all = longer
  end
  return all
end

--- A key for each pair of a variation's values.
---@param variation sim.Variation
---@return string[]
function dimensions.pairs_of(variation)
  local keys = {}
  for i, first in ipairs(dimensions.ALL) do
    for j = i + 1, #dimensions.ALL do
      table.insert(keys, variation[first.name] .. "/" .. variation[dimensions.ALL[j].name])
    end
  end
  return keys
end

--- Greedily chooses few variations that have every pair of the candidates.
---@param candidates sim.Variation[]
---@return sim.Variation[]
function dimensions.cover(candidates)
  local chosen, is_covered, keys = {}, {}, lists.map(candidates, dimensions.pairs_of)
  local function is_open(key) return not is_covered[key] end
  while true do
    local best, max_gain = nil, 0
    for at = 1, #candidates do
      local gain = #lists.filter(keys[at], is_open)
      if gain > max_gain then
        best, max_gain = at, gain
      end
    end
    if not best then
      return chosen
    end
    table.insert(chosen, candidates[best])
    for _, key in ipairs(keys[best]) do
      is_covered[key] = true
    end
  end
end

return dimensions
