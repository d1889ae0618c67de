--- Measures how values reached the nodes of each group of a mixed cluster.

local groups = {}

--- Returns two figures for each group of nodes: the fraction of the values that reached them
--- (`reached-fraction`), and the mean time that this took (`mean-ms`).
---@param run sim.Run
---@param paths sim.spread.Path[]
---@param counts fun(place: integer, from_us: integer, to_us: number): boolean whether the node with
---   this index stayed up between the two times; other nodes are left out
---@return table<sim.Group, table>
function groups.measure(run, paths, counts)
  local sums, figures = {}, {}
  for _, path in ipairs(paths) do
    for place, time_us in ipairs(assert(run.world:trace(path.value, path.mask, true)).times) do
      if counts(place, path.born_us, time_us or math.huge) then
        local group = run.layout.group_of[run.opts.nodes[place]]
        local sum = sums[group] or { wanted = 0, reached = 0, timed = 0, us = 0 }
        sums[group], sum.wanted = sum, sum.wanted + 1
        sum.reached = sum.reached + (time_us and 1 or 0)
        if time_us and place ~= path.origin then
          sum.timed, sum.us = sum.timed + 1, sum.us + time_us - path.born_us
        end
      end
    end
  end
  for group, sum in pairs(sums) do
    figures[group] = { ["reached-fraction"] = sum.reached / sum.wanted,
      ["mean-ms"] = sum.timed > 0 and sum.us / sum.timed / 1000 or nil }
  end
  return figures
end

return groups
