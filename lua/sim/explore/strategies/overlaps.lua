--- The strategy whose faults overlap. With random choice alone, most pairs of faults would hardly
--- ever be on together. So these seeds go through triples of faults that cover every pair, as in
--- pairwise testing. Each triple runs with five nodes and with three.

local lists = require "sim.base.lists"
local mixes = require "sim.explore.mixes"
local randoms = require "hearsay.random"

-- The share of this strategy's seeds that also get partitions, which most quorum bugs need.
local PARTITION_SHARE = 0.6
local LOADS = { { 10, 6 }, { 20, 4 }, { 10, 4 } } -- rates and time limits

-- Greedily chooses triples of the numbers from 1 to `count`, such that every pair is in some
-- triple.
---@param count integer
---@return integer[][]
local function cover(count)
  local is_covered, triples = {}, {}
  local function key(a, b)
    return math.min(a, b) * count + math.max(a, b)
  end
  local function best_third(a, b)
    local best, most = nil, -1
    for c = 1, count do
      local gain = (is_covered[key(a, c)] and 0 or 1) + (is_covered[key(b, c)] and 0 or 1)
      if c ~= a and c ~= b and gain > most then
        best, most = c, gain
      end
    end
    return best
  end
  for a = 1, count do
    for b = a + 1, count do
      if not is_covered[key(a, b)] then
        local c = best_third(a, b)
        triples[#triples + 1] = { a, b, c }
        is_covered[key(a, b)], is_covered[key(a, c or b)], is_covered[key(b, c or a)] =
          true, true, true
      end
    end
  end
  return triples
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local allowed, index, random = context.faults, context.index,
    randoms.stream(context.seed, "overlaps")
  local triples = cover(#allowed)
  -- Fewer than two faults may be allowed, if this seed's script parameters turn the disk off.
  local names = not triples[1] and allowed
    or lists.map(triples[index // 2 % #triples + 1], function(at) return allowed[at] end)
  if random:unit() < PARTITION_SHARE and lists.contains(allowed, "partition")
    and not lists.contains(names, "partition") then
    table.insert(names, "partition")
  end
  local changes = mixes.draw_setting(context, {})
  changes.nemesis, changes["node-count"] = names[1] and names, index % 2 == 0 and 5 or 3
  changes.rate, changes["time-limit"] = table.unpack(LOADS[random:upto(#LOADS)])
  changes["nemesis-interval"] = random:upto(2) / 2
  return mixes.finish(changes, context)
end

---@type sim.Strategy
return {
  name = "overlapping faults",
  weight = { cheap = 8, moderate = 8, costly = 1 },
  conflicts = { "nemesis", "adversary" },
  faults = mixes.faults,
  why_not = function(_, names) return not names[2] and "it needs two faults" or nil end,
  draw = draw,
}
