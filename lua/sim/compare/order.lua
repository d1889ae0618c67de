--- Orders the choices under one condition, and says whether one is clearly ahead of another. The
--- cost decides first. Among choices of the same cost, the median latency decides, and then the
--- maximum latency.

local estimates = require "sim.base.estimates"
local figures = require "sim.compare.figures"
local limits = require "sim.compare.limits"
local paired = require "sim.compare.paired"

--- How one set of runs fares against another. "same" means equal in every seed, and "close" means
--- that the seeds do not show which is better.
---@alias sim.compare.Lead "ahead"|"behind"|"same"|"close"

local order = {}

---@param side sim.compare.Side
---@param figure sim.compare.Figure
---@return number # lower is better
local function rank_of(side, figure)
  local worst = limits.worst(side, figure)
  if not worst then
    return math.huge
  end
  return figure.is_gain and -worst or worst
end

--- Sorts lines by the figures of their worst seed, the best first. At equal cost, a row whose nodes
--- used the given --topology comes before a row whose nodes ignored it.
---@param lines sim.compare.Line[]
---@param goal sim.compare.Goal
function order.sort(lines, goal)
  local keys, cost, median, max = {}, goal.cost, table.unpack(goal.latencies)
  for _, line in ipairs(lines) do
    keys[line] = { rank_of(line.side, cost), line.row.unused_topology and 1 or 0,
      rank_of(line.side, median), rank_of(line.side, max), line.row.script .. line.row.topology }
  end
  table.sort(lines, function(a, b)
    for i, key in ipairs(keys[a]) do
      if key ~= keys[b][i] then
        return key < keys[b][i]
      end
    end
    return false
  end)
end

-- Compares two sets of runs in one figure. A lead is clear if the table shows it, and if the 95 %
-- confidence interval of the difference agrees. A single seed has no interval.
---@param a sim.compare.Side
---@param b sim.compare.Side
---@param figure sim.compare.Figure
---@return sim.compare.Lead
local function lead_in(a, b, figure)
  local x, y = limits.worst(a, figure), limits.worst(b, figure)
  if not (x and y) then
    return x == y and "same" or "close"
  end
  local gap = estimates.gap(x, y)
  local difference = paired.difference(a, b, figure) or { mean = gap }
  local doubt = difference.ci95 or 0
  if gap == 0 and difference.mean == 0 and doubt == 0 then
    return "same"
  end
  local is_shown = figures.value_text(figure, x) ~= figures.value_text(figure, y)
  if not is_shown or difference.mean * (gap > 0 and 1 or -1) <= doubt then
    return "close"
  end
  return rank_of(a, figure) < rank_of(b, figure) and "ahead" or "behind"
end

--- Says how the runs `a` fare against the runs `b`. If both have the same cost, a clear lead in the
--- maximum latency counts, unless the median latency is clear too.
---@param a sim.compare.Side
---@param b sim.compare.Side
---@param goal sim.compare.Goal
---@return sim.compare.Lead
function order.lead(a, b, goal)
  local in_cost = lead_in(a, b, goal.cost)
  if in_cost ~= "same" then
    return in_cost
  end
  local in_median, in_max = lead_in(a, b, goal.latencies[1]), lead_in(a, b, goal.latencies[2])
  if in_median == "ahead" or in_median == "behind" or in_max == "same" then
    return in_median
  end
  return in_max
end

return order
