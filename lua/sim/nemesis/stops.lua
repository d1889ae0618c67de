--- Simple helpers that stop and resume nodes. The `pause` fault, the disk faults and custom faults
--- use them. Most faults that kill nodes use sim.nemesis.triggers instead.

local lifecycle = require "sim.nemesis.lifecycle"
local overlap = require "sim.nemesis.overlap"
local targets = require "sim.nemesis.targets"

local stops = {}

--- Returns the `begin` of a fault that stops some nodes for a while.
---@param name string the name of the fault. If faults with this name overlap, a node resumes when
---   the last one ends
---@param verb string the word for the fault's description, such as "killed"
---@param stop fun(cluster: table, id: string)
---@param go_on fun(cluster: table, id: string) resumes or restarts a node that `stop` has stopped
---@return sim.Begin
function stops.for_a_while(name, verb, stop, go_on)
  return function(cluster, random, nodes)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local stopped, releases, count = {}, {}, 0
    for _, id in ipairs(group) do
      local key = name .. " " .. id
      local is_running = cluster.world:is_running(id) -- another fault may have killed the node
      if is_running then
        stop(cluster, id)
        count = count + 1
      end
      if is_running or overlap.is_held(cluster, key) then
        stopped[#stopped + 1] = id
        releases[#stopped] = overlap.hold(cluster, key, true)
      end
    end
    if stopped[1] then
      return who .. " " .. verb, function()
        for i, id in ipairs(stopped) do
          if not releases[i]() then
            go_on(cluster, id)
          end
        end
      end, stopped, nil, { effects = function() return count end }
    end
  end
end

--- Returns the nodes that a fault stopped, so that the shrinker can name them in --faults.
---@param window sim.Window
---@return string[]?
function stops.nodes_of(window)
  return window.silenced
end

--- Kills a node, and returns a function that restarts it. If another fault also holds the node
--- down, the restart waits until that fault ends.
---@param cluster table
---@param id string
---@return fun()
function stops.take_away(cluster, id)
  local stopped = lifecycle.stop(cluster, id, lifecycle.STOPS.kill)
  return function() stopped:restart() end
end

return stops
