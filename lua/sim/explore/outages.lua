--- Draws the style of a seed with long outages, for workloads whose nodes act on time-outs of
--- several seconds. The usual faults end before a failure detector notices them.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local outages = {}

local SHARE = 0.4 -- of the seeds
local KINDS = { "partition", "partition", "kill", "kill", "crash", "crash", "one-way", "pause" }
local LENGTHS = { 1, 5, 10, 20 } -- seconds
local LATEST = 10 -- seconds until the last outage begins

--- Draws the options of a seed; nil if it has another style.
---@param seed integer
---@param allowed string[] faults
---@param recovery number seconds that the nodes get to recover
---@param is_virtual boolean
---@return sim.Changes?
function outages.draw(seed, allowed, recovery, is_virtual)
  local random = randoms.stream(seed, "outages")
  local kinds = lists.filter(KINDS, function(name) return lists.contains(allowed, name) end)
  if not kinds[1] or random:unit() >= SHARE then
    return nil
  end
  local drawn = { faults = {}, rate = 1, ["time-limit"] = 1,
    ["node-count"] = targets.pick(random, { 3, 5, 7, 7 }),
    latency = targets.pick(random, { 1, 20, 100 }) }
  for i = 1, targets.pick(random, { 1, 1, 2 }) do
    local name, from = targets.pick(random, kinds), random:upto(LATEST)
    local to = from + targets.pick(random, LENGTHS)
    drawn.faults[i] = { name = name, from = from, to = to }
    drawn["time-limit"] = math.max(drawn["time-limit"], to)
    if faults.get(name).erases_memory and not faults.get(name).is_permanent and is_virtual then
      -- A counter that starts again must not catch up within the time for recovery.
      drawn["warm-up"] = 2 * recovery
    end
  end
  return drawn
end

return outages
