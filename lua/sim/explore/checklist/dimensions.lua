--- Lists the ways in which a search varies a fault: its kind, whom it hits, when, for how long, and
--- under which load. A variation has one value in each of these dimensions, such as "kill, each
--- replica, idle, brief, steady load".
---
--- For a ✔, the search must try each value on each role that it applies to, and each value of
--- "when" also with a long outage. Later seeds try more variations, to cover every pair of values.

local lists = require "sim.base.lists"

---@class sim.Variation
---@field fault string
---@field who "each replica"|"all at once"
---@field when "under load"|"idle"|"crowded"|"at each step"|"while starting"|"twice"
---@field length "brief"|"a few seconds"|"long"
---@field load "steady load"|"sparse load"|"dense load"|"long load"|"large cluster"
---@field ends_long boolean? whether the last fault is then repeated as a long outage

---@alias sim.RoleNeed "replicas"|"cluster"|"data"|"callers"

--- A value that the search must test, such as "idle", and the variations that can test it.
---@class sim.Requirement
---@field choices sim.Variation[] a role gets the first of these variations that applies to it
---@field needs sim.RoleNeed? a role that lacks this property is not tested with the value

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

-- These values need no run of their own, because the basic checklist runs or the runs for other
-- values already use them. The run for "long load" has a high rate, so it covers "dense load".
local COVERED = { "kill", "power", "partition", "pause", "reset", "all at once", "under load",
  "brief", "a few seconds", "long", "steady load", "dense load" }

-- A run that tests one value, such as "idle", takes its other dimensions from these defaults. Each
-- list is in order of preference. DOWN has the faults for a service with roles, and CUT_OFF those
-- for a cluster.
local USUAL = { who = { "all at once", "each replica" }, when = { "under load" },
  length = { "a few seconds" }, load = { "steady load" } }
local DOWN, CUT_OFF = { "kill", "partition", "pause" }, { "partition", "pause", "kill" }

-- Some values need other settings than the defaults, or their run would be ineffective or slow. For
-- example, "while starting" is tested with a kill, and only on a role that holds data.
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

--- Returns every combination of values, as variations.
---@param values table<string, string[]>? the values to use for each dimension; by default all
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

---@param name string the name of a dimension
---@param value string
---@param outages string[] the faults to use if the value does not need a particular fault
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

--- Returns the values that need a run of their own, such as "idle", each with the variations that
--- can test it.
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

--- Returns a key for each pair of a variation's values, such as "kill/idle".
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

--- Greedily chooses a few candidates that together contain every pair of values that occurs in any
--- candidate.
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
