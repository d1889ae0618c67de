--- The dimensions of the checklist. A variation has one value of each. For its ✔, a search must
--- try each value on each role, and each value of "when" with a long outage. Later seeds try other
--- variations, until each pair of values has met.

local lists = require "sim.base.lists"

---@class sim.Variation
---@field fault string
---@field who "each replica"|"all at once"
---@field when "under load"|"idle"|"crowded"|"at each step"|"while starting"|"twice"
---@field length "brief"|"a few seconds"|"long"
---@field load "steady load"|"sparse load"|"dense load"|"long load"|"large cluster"
---@field ends_long boolean? its last fault then comes again, for long

---@alias sim.RoleNeed "replicas"|"cluster"|"data"|"callers"

--- The run for one value.
---@class sim.Requirement
---@field choices sim.Variation[] a role gets the first that applies to it
---@field needs sim.RoleNeed? without that, the value means nothing for a role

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

-- The runs of the columns have these values, or any variation does. A long load is dense too.
local COVERED = { "kill", "power", "partition", "pause", "reset", "all at once", "under load",
  "brief", "a few seconds", "long", "steady load", "dense load" }

-- The run for a value has these in its other dimensions, in order of preference. The roles of a
-- service go down, and the nodes of a cluster are cut off.
local USUAL = { who = { "all at once", "each replica" }, when = { "under load" },
  length = { "a few seconds" }, load = { "steady load" } }
local DOWN, CUT_OFF = { "kill", "partition", "pause" }, { "partition", "pause", "kill" }

-- What a value needs instead, to have an effect at a low cost.
local EACH, BRIEF = { "each replica" }, { "brief" }
local SETTINGS = {
  skew = { who = EACH, when = { "twice" }, length = BRIEF, needs = "replicas" },
  ["each replica"] = { needs = "cluster" },
  idle = { load = { "sparse load", "steady load" } },
  crowded = { fault = { "kill", "pause", "partition" }, length = BRIEF },
  ["at each step"] = { fault = { "pause" }, who = EACH, load = { "sparse load" } },
  ["while starting"] = { fault = { "kill" }, needs = "data" },
  twice = { fault = DOWN, who = EACH, length = BRIEF },
  ["sparse load"] = { fault = { "pause" }, when = { "idle" }, needs = "callers" },
  ["long load"] = { fault = { "power", "kill", "pause" }, length = BRIEF, needs = "data" },
  ["large cluster"] = { fault = { "pause" }, who = EACH, length = BRIEF },
}

--- A variation in words, without its fault.
---@param variation sim.Variation
---@return string
function dimensions.describe(variation)
  local length = variation.length .. (variation.ends_long and " and then long" or "")
  return table.concat({ variation.who, variation.when, length, variation.load }, ", ")
end

--- Every combination of values.
---@param values table<string, string[]>? by dimension; default: all of its values
---@return sim.Variation[]
function dimensions.product(values)
  local all = { {} }
  for _, dimension in ipairs(dimensions.ALL) do
    local longer = {}
    for _, start in ipairs(all) do
      for _, value in ipairs(values and values[dimension.name] or dimension.values) do
        table.insert(longer, setmetatable({ [dimension.name] = value }, { __index = start }))
      end
    end
    all = longer
  end
  return all
end

---@param name string of a dimension
---@param value string
---@param outages string[] faults
---@return sim.Requirement
local function requirement_of(name, value, outages)
  local setting, values = SETTINGS[value] or {}, {}
  for _, other in ipairs(dimensions.ALL) do
    values[other.name] = setting[other.name] or USUAL[other.name] or outages
  end
  values[name] = { value }
  local choices = dimensions.product(values)
  for _, choice in ipairs(choices) do
    choice.ends_long = name == "when"
  end
  return { choices = choices, needs = setting.needs }
end

--- A run for each value that the columns lack.
---@param is_service boolean whether the program has several roles
---@return sim.Requirement[]
function dimensions.required(is_service)
  local all = {}
  for _, dimension in ipairs(dimensions.ALL) do
    for _, value in ipairs(dimension.values) do
      if not lists.contains(COVERED, value) then
        table.insert(all, requirement_of(dimension.name, value, is_service and DOWN or CUT_OFF))
      end
    end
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
