--- What a search may do: the options that are fixed, and the faults that it may draw. A plan is
-- plain data, so that each thread can get a copy.

local description = require "sim.options.description"
local engines = require "sim.engines"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local nemesis = require "sim.nemesis"
local options = require "sim.options"

---@class sim.Plan
---@field fixed table<string, true> options that are not drawn
---@field faults string[] the faults that may be drawn
---@field with_disk string[] and those that may if the nodes have a disk
---@field of_adversary string[] those that only the adversary may use
---@field of_disks string[] those that only seeds with planned faults use, see plan.disk_faults
---@field for_workload string[] and those that may if the workload asks for them
---@field also string[] the faults that the user has asked for and the adversary cannot use
---@field added string[] faults that are drawn apart from all others, by their `own_share`
---@field is_maelstrom boolean keeps to the network of Maelstrom
---@field node_counts integer[] those that the network and the topology allow, in order
---@field max_rate number? the rate of the challenge
---@field survey sim.Survey

local plan = {}

-- A challenge fixes these, even where it leaves them at their defaults.
local CONDITIONS = { "latency", "latency-dist", "topology", "concurrency" }

local MAX_NODES = 7

---@param when string see sim.ExploreTraits
---@param engine sim.Engine
---@return string[]
local function drawn(when, engine)
  return faults.ranked(function(fault)
    return fault.explore.drawn == when
      and lists.contains(fault.explore.engines or fault.engines, engine.name)
  end)
end

-- Fixes the options of a challenge, except for its load and the times of its faults.
local function keep_to(self, challenge)
  self.is_maelstrom, self.with_disk, self.of_adversary = true, json.array(), json.array()
  self.of_disks = json.array()
  self.faults, self.max_rate = lists.append(json.array(), challenge.nemesis), challenge.rate
  for _, name in ipairs(CONDITIONS) do
    self.fixed[name] = true
  end
end

-- A network or a graph may name nodes, or need a number of them.
---@param opts sim.Description
---@return integer[]
local function possible_node_counts(opts)
  local counts = json.array()
  for count = 1, MAX_NODES do
    if failure.catch(function()
      return options.check(description.vary(opts, { ["node-count"] = count })):neighbours()
    end) then
      table.insert(counts, count)
    end
  end
  return counts
end

--- The possible number of nodes that is next to a wish; nil if the run must keep its own nodes.
---@param self sim.Plan
---@param wish integer
---@return integer?
function plan.node_count(self, wish)
  local counts = self.node_counts
  return lists.filter(counts, function(count) return count >= wish end)[1] or counts[#counts]
end

-- Whether a list names a fault. A file may have several names.
---@param names string[]
---@param name string
---@return boolean
local function has_fault(names, name)
  return lists.filter(names, function(other)
    return other:gsub("^%./", "") == name:gsub("^%./", "")
  end)[1] ~= nil
end

-- The faults that a server file asks for, as --also does.
---@param opts sim.Description
---@return string[]
local function faults_of_server(opts)
  local file = opts.engine.server
  return file and lists.map(file.fields.faults or {}, function(name) return file:locate(name) end)
    or {}
end

--- Makes the plan of a search. The caller adds `survey`, see sim.explore.survey. Raises a
--- failure if a run cannot have a fault that is asked for.
---@param opts sim.Description what the user gave
---@param wanted {also: string[], without: string[], asked: table?} faults; and the options
--- that the user gave, if others were chosen since
---@param challenge? sim.Description the run of the challenge to keep to
---@return sim.Plan
function plan.new(opts, wanted, challenge)
  wanted = { also = lists.append(faults_of_server(opts), wanted.also), without = wanted.without,
    asked = wanted.asked }
  local self = { fixed = {}, faults = drawn("always", opts.engine),
    with_disk = drawn("with a disk", opts.engine),
    of_disks = drawn("for programs with a disk", opts.engine),
    of_adversary = drawn("by the adversary", opts.engine), is_maelstrom = false }
  for name in pairs(opts.given) do
    self.fixed[name] = true
  end
  self.fixed["node-count"] = (wanted.asked or opts.given)["node-count"] and true
  local has_own_nodes = self.fixed["node-count"] or opts.given.nodes or opts.given.faults
    or opts.load or opts.live
  self.node_counts = has_own_nodes and json.array() or possible_node_counts(opts)
  if challenge then
    keep_to(self, challenge)
  end
  if opts.given.nemesis then
    self.with_disk, self.of_adversary, self.of_disks = json.array(), json.array(), json.array()
    self.faults = lists.filter(opts.nemesis, function(name) return faults.get(name).ambush end)
  end
  for _, name in ipairs(wanted.also) do
    if not lists.contains(self.faults, name) then
      table.insert(self.faults, name)
    end
  end
  local function is_allowed(name)
    local is_unasked = not lists.contains(wanted.also, name)
    local is_implied = is_unasked and faults.implies_any(name, wanted.without)
    return not has_fault(wanted.without, name) and not is_implied
      and (engines.can(opts.engine, name) or not is_unasked) -- then it is refused below
  end
  self.added = lists.filter(faults.ranked(function(fault) return fault.explore.own_share end),
    function(name) return is_allowed(name) and engines.can(opts.engine, name) end)
  self.faults = lists.filter(self.faults, function(name)
    return is_allowed(name) and not lists.contains(self.added, name)
  end)
  self.with_disk = lists.filter(self.with_disk, function(name)
    return is_allowed(name) and not lists.contains(self.faults, name)
  end)
  self.of_adversary = lists.filter(self.of_adversary, is_allowed)
  self.of_disks = lists.filter(self.of_disks, is_allowed)
  self.for_workload = lists.filter((challenge or opts.given.nemesis) and {} or faults.all,
    function(name) return is_allowed(name) and not lists.contains(self.faults, name) end)
  local extra = lists.filter(self.faults, function(name) return has_fault(wanted.also, name) end)
  self.also = lists.filter(extra, function(name) return not faults.get(name).adversary end)
  if extra[1] then
    options.check(description.vary(opts, { nemesis = extra }))
  end
  return self
end

--- The faults that only some programs get: those with a disk, or with a certain workload.
---@param self sim.Plan
---@param has_disk boolean
---@return string[]
function plan.special_faults(self, has_disk)
  local names = lists.append({}, has_disk and self.with_disk or {})
  return lists.append(names, lists.filter(self.survey.faults, function(name)
    return lists.contains(self.for_workload, name) and not lists.contains(names, name)
  end))
end

--- The faults of disks that go with some others, as kill-at does with kill.
---@param self sim.Plan
---@param names string[]
---@return string[]
function plan.disk_faults(self, names)
  return lists.filter(self.of_disks, function(name)
    return lists.contains(names, faults.get(name).explore.implies)
      and not lists.contains(names, name)
  end)
end

--- The faults that a search may use, for the shrinker.
---@param self sim.Plan
---@param failing sim.Description the run that it has found
---@return string[]
function plan.allowed(self, failing)
  local names = lists.append(nemesis.names(failing), self.faults)
  return lists.append(names, plan.special_faults(self, self.survey.has_disk))
end

return plan
