--- Draws seeds for an application with roles: under a steady load, one kind of fault strikes one
--- node after the other.
---
--- An application has no elections for an ambush to aim at. Its bugs need a fault that begins while
--- a request is under way, and often one that outlasts a time-out, a lease or a cache entry.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local spared = require "sim.nemesis.spared"
local targets = require "sim.nemesis.targets"

local applications = {}

local EVERY = 2 -- seeds of every three
local KINDS = { "pause", "power", "hold", "kill", "partition" } -- in turn
local MIN_WINDOWS, MAX_WINDOWS = 3, 5
local LENGTHS, RESTARTS = { 1.5, 3, 6, 0.7 }, { 0.1, 1.5 } -- seconds, in turn for each kind
local GAP = 1 -- second between two windows, and before the first

--- Draws the options of a seed; nil if it is of another style.
---@param opts sim.Description
---@param seed integer
---@param survey sim.Survey
---@param allowed string[] faults
---@return sim.Changes?
function applications.draw(opts, seed, survey, allowed)
  local kinds = lists.filter(KINDS, function(name) return lists.contains(allowed, name) end)
  local round, place = (seed - 2) // 3, (seed - 2) % 3
  if not opts.roles or not opts.nodes[2] or not kinds[1] or place >= EVERY then
    return nil
  end
  local number = round * EVERY + place
  local name, lap = kinds[number % #kinds + 1], number // #kinds
  local random, fault = randoms.stream(seed, "application"), faults.get(name)
  local nodes = random:shuffle(lists.append({}, spared.without(opts, fault, opts.nodes)))
  if not nodes[1] then
    return nil
  end
  local lengths = fault.erases_memory and RESTARTS or LENGTHS
  local windows, time, length = {}, GAP, lengths[lap % #lengths + 1]
  for i = 1, math.max(MIN_WINDOWS, math.min(#nodes, MAX_WINDOWS)) do
    windows[i] = { name = name, nodes = { nodes[i % #nodes + 1] }, from = time, to = time + length }
    time = time + length + GAP
  end
  return { faults = windows, ["time-limit"] = math.ceil(time), rate = length > 2 and 10 or 20,
    latency = targets.pick(random, { 10, 30 }), ["key-count"] = targets.pick(random, { 1, 2 }),
    ["latency-dist"] = number % 2 == 1 and "exponential" or nil, -- one request overtakes another
    ["load-style"] = lists.contains(survey.load_styles, "unique-values") and "unique-values" or nil,
    concurrency = { count = targets.pick(random, { 2, 3 }), per_node = true } }
end

return applications
