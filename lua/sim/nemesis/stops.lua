--- Helpers that stop nodes for faults that do not use sim.nemesis.triggers: pause, the disk faults,
--- and users' copies of our faults.

local lifecycle = require "sim.nemesis.lifecycle"
local overlap = require "sim.nemesis.overlap"
local targets = require "sim.nemesis.targets"

local stops = {}

--- Returns the `begin` of a fault that stops some nodes for a while.
---@param name string windows with the same name may overlap
---@param verb string for its description, such as "killed"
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

--- The nodes that a window has stopped, for `shrink.nodes_of`.
---@param window sim.Window
---@return string[]?
function stops.nodes_of(window)
  return window.silenced
end

--- Kills a node. Returns the function that starts it again, unless another fault still holds it.
---@param cluster table
---@param id string
---@return fun()
function stops.take_away(cluster, id)
  local stopped = lifecycle.stop(cluster, id, lifecycle.STOPS.kill)
  return function() stopped:restart() end
end

return stops
