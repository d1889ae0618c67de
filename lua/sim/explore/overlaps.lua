--- Draws faults that last and overlap. Chance alone leaves holes: most pairs of faults would hardly
--- ever be on together. So these seeds go through triples of faults that hold every pair, as in
--- pairwise testing, and take each triple with five nodes and with three.

local lists = require "sim.base.lists"
local randoms = require "hearsay.random"

local overlaps = {}

local EVERY, FIRST = 6, 3 -- seeds 3, 9, 15, ..
local PARTITION_SHARE = 0.6 -- of these seeds have partitions too, which most bugs of quorums need

-- Returns triples of the numbers from 1 to `count` that hold every pair of them. It is greedy.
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

--- Draws the faults and the nodes of a seed; nil if it has another style.
---@param seed integer
---@param allowed string[] faults
---@return sim.Changes?
function overlaps.draw(seed, allowed)
  if seed % EVERY ~= FIRST or not allowed[2] then
    return nil
  end
  local triples, turn = cover(#allowed), seed // EVERY
  local random = randoms.stream(seed, "overlaps")
  local names = lists.map(triples[turn // 2 % #triples + 1], function(at) return allowed[at] end)
  if random:unit() < PARTITION_SHARE and lists.contains(allowed, "partition")
    and not lists.contains(names, "partition") then
    table.insert(names, "partition")
  end
  local load = ({ { 10, 6 }, { 20, 4 }, { 10, 4 } })[random:upto(3)]
  return { nemesis = names, ["node-count"] = turn % 2 == 0 and 5 or 3, rate = load[1],
    ["time-limit"] = load[2], ["nemesis-interval"] = random:upto(2) / 2 }
end

return overlaps
