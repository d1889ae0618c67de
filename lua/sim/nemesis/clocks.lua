--- Code that the clock faults share. It handles overlapping windows, and counts how often the
--- programs used their wrong clocks. A fault has no effect if no program uses the clock.

local overlap = require "sim.nemesis.overlap"

---@class sim.ClockFault
---@field name "skew"|"drift" the method of the world that sets the clock
---@field normal number the value of a correct clock
---@field counted "wall_readings"|"uses" the events that count as effects: readings of the wall
---   clock, or all clock readings and timers that fired

local clocks = {}

---@type sim.ClockFault
clocks.WALL = { name = "skew", normal = 0, counted = "wall_readings" }

--- Makes the clocks of some nodes wrong.
---@param fault sim.ClockFault
---@param cluster table
---@param group string[]
---@param values number[] the offset or the rate for each node of the group
---@return function finish # the function that ends the fault
---@return table details # the affected nodes, and a function that counts the uses of their clocks
function clocks.begin(fault, cluster, group, values)
  local world, releases = cluster.world, {}
  local function count()
    local sum = 0
    for _, id in ipairs(group) do
      sum = sum + world:clock_counts(id)[fault.counted]
    end
    return sum
  end
  for i, id in ipairs(group) do
    world[fault.name](world, id, values[i])
    releases[i] = overlap.hold(cluster, fault.name .. " " .. id, values[i])
  end
  local before, effects = count(), 0
  return function()
    effects = count() - before
    for i, id in ipairs(group) do
      world[fault.name](world, id, releases[i]() or fault.normal)
    end
  end, { struck = group, effects = function() return effects end }
end

return clocks
