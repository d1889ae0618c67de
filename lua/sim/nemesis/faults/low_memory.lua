--- The `low-memory` fault brings a script to one of its two limits of memory. Above --max-memory,
--- it refuses new data. At the hard limit, some of its allocations fail.

local format = require "sim.base.format"
local stops = require "sim.nemesis.stops"
local targets = require "sim.nemesis.targets"

local ONE_IN = { 30, 100, 300, 1000 } -- one in this many allocations fails
local SOFT_SHARE = 0.25 -- of the windows, in which the nodes only refuse new data

---@param world table
---@param group string[]
---@param who string
---@return string text
---@return function ending
---@return string[] nodes
---@return nil
---@return table details
local function refuse_new_data(world, group, who)
  local before, count = {}, 0
  for i, id in ipairs(group) do
    before[i] = world:full_memory(id, true)
  end
  return ("the memory is full at %s"):format(who), function()
    for i, id in ipairs(group) do
      count = count + math.max(0, world:full_memory(id, false) - before[i])
    end
  end, group, nil, { effects = function() return count end }
end

---@type sim.Fault
return {
  help = "a script refuses new data, or some of its allocations fail. After a failed allocation, a "
    .. "node with a disk restarts",
  strikes = "nodes", takes_nodes = true, is_special = true, engines = { "lua" },
  stopped = "short of memory",
  effect = { verb = "refused", noun = "allocation", idle = "the nodes allocated little meanwhile" },
  begin = function(cluster, random, nodes)
    local world, group, who = cluster.world, targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local one_in, before, count = targets.pick(random, ONE_IN), {}, 0
    if random:unit() < SOFT_SHARE then
      return refuse_new_data(world, group, who)
    end
    for i, id in ipairs(group) do
      before[i] = world:low_memory(id, one_in)
    end
    local details = { effects = function() return count end }
    return ("one allocation in %d fails at %s"):format(one_in, who), function()
      local restarted = {}
      for i, id in ipairs(group) do
        -- A restart resets the count of failed allocations, so the difference may be negative.
        local failed = math.max(0, world:low_memory(id, 0) - before[i])
        count = count + failed
        if failed > 0 and world:is_running(id) and world:files(id)[1] then
          -- kill and restart, as an operator would to raise the limit
          stops.take_away(cluster, id)()
          table.insert(restarted, id)
        end
      end
      if restarted[1] then
        details.ending = ("; then %s restarted"):format(format.nodes(restarted))
      end
    end, group, nil, details
  end,
  explore = { declared_share = 0.2 },
  shrink = { simpler = false, nodes_of = stops.nodes_of },
}
