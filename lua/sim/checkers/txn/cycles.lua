--- Cycles of dependencies, by the kinds of their edges: the anomalies of Adya and their relatives.
--
--   - G0: ww. Writes of two transactions are interleaved
--   - G1c: ww and at least one wr. Each saw or overwrote something of the other
--   - G-single: exactly one rw. One saw only a part of the other, or missed it
--   - G-nonadjacent: two or more rw, no two in a row. Snapshots that nobody could have taken
--   - G2-item: two or more rw. Write skew
--   - G0-process .., G0-realtime ..: the same where the order that clients saw is needed as well
--   - G-causal: G-single of only wr, rw and the order. A read missed an earlier write
--
-- The search looks for the shortest cycle of each name in each strongly connected component. It
-- starts with the worst names, and skips those that an anomaly already found implies. For each edge
-- of the right kind it looks for the shortest path back. No path leads to a component of higher
-- rank, and ranks roughly follow time, so each search visits few transactions.
-- @module sim.checkers.txn.cycles

local dependencies = require "sim.checkers.txn.dependencies"
local graph = require "sim.checkers.graph"
local models = require "sim.checkers.txn.models"
local patience = require "sim.checkers.patience"

local WW, WR, RW = dependencies.WW, dependencies.WR, dependencies.RW
local ORDER, THEN = dependencies.ORDER, dependencies.THEN

local cycles = {}

local function set(...)
  local labels = { [THEN] = true }
  for _, label in ipairs({ ... }) do
    labels[label] = true
  end
  return labels
end

-- The classes of cycles, the worst first. A cycle has one edge labelled `start`, and otherwise only
-- `allowed` edges. A class without `start` also allows rw edges, but no two in a row. `order` is
-- ORDER if the order that clients saw counts.
local function classes(suffix, order)
  return {
    { name = "G0" .. suffix, start = WW, allowed = set(WW, order) },
    { name = "G1c" .. suffix, start = WR, allowed = set(WW, WR, order) },
    { name = "G-single" .. suffix, start = RW, allowed = set(WW, WR, order) },
    { name = "G-nonadjacent" .. suffix, allowed = set(WW, WR, order) },
    { name = "G2-item" .. suffix, start = RW, allowed = set(WW, WR, RW, order) },
  }
end

local CAUSAL = { name = "G-causal", start = RW, allowed = set(WR, ORDER) }

-- Lists the edges labelled `start` that may lie on a cycle, those with the closest ranks first.
-- Each is a pair of vertices: where the path back begins and where it ends.
local function candidates(g, start, ranks)
  local edges = {}
  for _, vertex in ipairs(g.vertices) do
    for i, target in ipairs(g.targets[vertex]) do
      if g.labels[vertex][i] == start and ranks[target] >= ranks[vertex] then
        edges[#edges + 1] = { target, vertex, gap = ranks[target] - ranks[vertex] }
      end
    end
  end
  table.sort(edges, function(a, b)
    if a.gap ~= b.gap then
      return a.gap < b.gap
    elseif a[2] ~= b[2] then
      return a[2] < b[2]
    end
    return a[1] < b[1]
  end)
  return edges
end

-- The shortest cycle of a class, as steps from transaction to transaction: {from, label}; or nil.
local function shortest(g, class)
  local _, ranks = g:components(class.allowed)
  local best, best_length = nil, math.huge
  for _, edge in ipairs(candidates(g, class.start, ranks)) do
    patience.check()
    local to, from = edge[1], edge[2]
    local path, labels, length = g:path(to, from, { allowed = class.allowed, free = THEN,
      ranks = ranks, least = ranks[from], longest = best_length - 2 })
    if path then
      best, best_length = { { from = from, label = class.start } }, length + 1
      for i, label in ipairs(labels) do
        best[#best + 1] = label ~= THEN and { from = path[i], label = label } or nil
      end
    end
    if best_length == 2 then
      break
    end
  end
  return best
end

-- The same for cycles without two rw in a row. The search is in a graph that has each transaction
-- twice, to remember whether the last edge was rw. A cycle there may pass a transaction twice. It
-- then splits into two cycles. One has no rw edge, so a worse class reports it.
local function nonadjacent(g, class)
  local double = graph.new()
  for _, vertex in ipairs(g.vertices) do
    for i, target in ipairs(g.targets[vertex]) do
      local label = g.labels[vertex][i]
      if label == RW then
        double:edge(vertex, -target, RW)
      elseif class.allowed[label] then
        double:edge(vertex, target, label)
        double:edge(-vertex, target, label)
      end
    end
  end
  local steps = shortest(double, { start = RW })
  local seen = {}
  for _, step in ipairs(steps or {}) do
    step.from = math.abs(step.from)
    if seen[step.from] then
      return nil
    end
    seen[step.from] = true
  end
  return steps
end

--- Looks for cycles.
-- @tparam graph g from sim.checkers.txn.dependencies
-- @tparam[opt] string seen_by "process" or "realtime", which order the graph has
-- @tparam[opt] boolean is_causal whether to look for G-causal, too
-- @treturn {table,...} cases, the shortest first: {name, steps}, where steps is a list of {from,
--   label} that leads back to where it begins
function cycles.find(g, seen_by, is_causal)
  local cases, is_implied_at = {}, {} -- by vertex: the names that the cycles around it imply
  local components = g:components()
  if not components[1] then
    return cases
  end
  local function search(all, among)
    for _, component in ipairs(among) do
      local part, is_implied = g:part(component), {}
      for _, vertex in ipairs(component) do
        for name in pairs(is_implied_at[vertex] or {}) do
          is_implied[name] = true
        end
        is_implied_at[vertex] = is_implied
      end
      for _, class in ipairs(all) do
        local steps = not is_implied[class.name]
          and (class.start and shortest or nonadjacent)(part, class)
        if steps then
          cases[#cases + 1] = { name = class.name, steps = steps }
          for name in pairs(models.implied({ class.name })) do
            is_implied[name] = true
          end
        end
      end
    end
  end

  search(classes("", nil), seen_by and g:components(set(WW, WR, RW)) or components)
  if seen_by then
    local ordered = classes("-" .. seen_by, ORDER)
    ordered[#ordered + 1] = is_causal and CAUSAL or nil
    search(ordered, components)
  end
  table.sort(cases, function(a, b)
    if #a.steps ~= #b.steps then
      return #a.steps < #b.steps
    end
    return a.steps[1].from < b.steps[1].from
  end)
  return cases
end

return cycles
