--- Finds out when each value reached each node, from the messages of a program in any language.
--
-- The core rules out the fields that cannot be values (core/sim/observers/carriers.h).
-- This module chooses among the rest, and accepts a choice only if it agrees with every read: a
-- read shows no more values than had arrived when it ended, and no fewer than when it began.
-- @module sim.spread.arrivals

local add = require("sim.base.lists").add
local count_of = require("sim.base.reads").count

local arrivals = {}

local REAL_TIME_SLACK_US = 50000 -- a process may handle a read before an earlier message
local ALL_SUBSETS = 4 -- fields of which each combination is tried

---@class sim.spread.Way how one value spread; times are those of the world's clock
---@field value integer
---@field origin integer the place of the node that got it from a client
---@field born_us integer when it did
---@field mask integer the fields that carried it
---@field took integer[] microseconds until each node that it reached, in order
---@field hops integer
---@field copies integer
---@field teachers integer

-- A counter beside a value can look like a value for a while. So a field with a single number
-- counts only if no other field of its message has carried more values.
---@param fields integer[][] see world:traffic
---@return integer lists the mask of the fields that are lists
---@return integer singles the mask of the others
local function likely_fields(fields)
  local best, lists, singles = {}, 0, 0
  for _, field in ipairs(fields) do
    local rival = best[field[2]]
    if not rival or field[4] > rival[4] or field[4] == rival[4] and field[3] > rival[3] then
      best[field[2]] = field
    end
  end
  for _, field in ipairs(fields) do
    local leader = best[field[2]]
    if field[3] == 1 and field[4] * 2 > leader[4] then
      lists = lists | field[1]
    elseif field == leader then
      singles = singles | field[1]
    end
  end
  return lists, singles
end

-- Traces all values. Returns nil if the fields leave a gap in the way of one.
---@param world hearsay.world.world
---@param values integer[][]
---@param mask integer
---@return sim.spread.Way[]?
---@return integer teachers the fields that were the first to bring a value to a node
local function trace_all(world, values, mask)
  local ways, teachers = {}, 0
  for i, row in ipairs(values) do
    local way = world:trace(row[1], mask)
    if not way then
      return nil, mask
    end
    way.value, way.origin, way.born_us, way.mask = row[1], row[2], row[3], mask
    ways[i], teachers = way, teachers | way.teachers
  end
  return ways, teachers
end

-- How many times of a sorted list are not after a time.
---@param times integer[]
---@param time_us integer
---@return integer
local function count_until(times, time_us)
  local low, high = 0, #times
  while low < high do
    local middle = (low + high + 1) // 2
    if times[middle] <= time_us then
      low = middle
    else
      high = middle - 1
    end
  end
  return low
end

---@class sim.spread.Read
---@field from_us integer
---@field to_us integer
---@field count integer of its values

-- A node need not show its own values at once, nor any value after a kill.
---@param world hearsay.world.world
---@param ways sim.spread.Way[]
---@param reads table<integer, sim.spread.Read[]> by place
---@param outages table<integer, integer[]> by place, see sim.spread
---@return boolean
local function agrees_with_reads(world, ways, reads, outages)
  local given = {} -- by place: when the node got values from clients
  for _, way in ipairs(ways) do
    add(given, way.origin, way.born_us)
  end
  for place, list in pairs(reads) do
    local own, others = given[place] or {}, world:arrivals(place, ways[1].mask)
    local killed_us = outages[place] and outages[place][1] or math.huge
    for _, read in ipairs(list) do
      if read.count > count_until(others, read.to_us) + count_until(own, read.to_us)
        or read.to_us < killed_us and read.count < count_until(others, read.from_us) then
        return false
      end
    end
  end
  return true
end

---@param run table see sim.run.runner
---@return table<integer, sim.spread.Read[]>
local function reads_of(run)
  local places, reads = {}, {}
  local slack_us = run.opts.engine.is_virtual and 1 or REAL_TIME_SLACK_US
  for place, id in ipairs(run.opts.nodes) do
    places[id] = place
  end
  for _, op in ipairs(run.history) do
    local count = op.f ~= run.rules.spreads and op.outcome == "ok" and count_of(op)
    if count then
      add(reads, places[op.node], { from_us = run.start_us + op.invoke_us - slack_us,
        to_us = run.start_us + op.complete_us, count = count })
    end
  end
  return reads
end

---@param mask integer
---@return integer[]
local function bits_of(mask)
  local bits = {}
  for bit = 0, 31 do
    if mask >> bit & 1 == 1 then
      bits[#bits + 1] = 1 << bit
    end
  end
  return bits
end

-- The masks to try: all fields, and then fewer, since some may only announce values.
---@param mask integer
---@return integer[] # those with more fields first
local function masks_to_try(mask)
  local bits, masks, is_listed = bits_of(mask), { mask }, { [mask] = true }
  for i, larger in ipairs(masks) do -- the list grows meanwhile
    for _, bit in ipairs((i == 1 or #bits <= ALL_SUBSETS) and bits or {}) do
      if not is_listed[larger & ~bit] then
        is_listed[larger & ~bit], masks[#masks + 1] = true, larger & ~bit
      end
    end
  end
  return masks
end

-- A field that every value first came in, although the others would have brought it too, may only
-- announce values. Returns the masks without such a field.
---@param world hearsay.world.world
---@param ways sim.spread.Way[]
---@param mask integer
---@return integer[]
local function rivals_of(world, ways, mask)
  local rivals = {}
  for _, bit in ipairs(bits_of(mask)) do
    local is_rival, has_taught = true, false
    for _, way in ipairs(ways) do
      if is_rival and way.hops > 0 then
        local without = way.teachers & bit ~= 0 and world:trace(way.value, mask & ~bit)
        has_taught, is_rival = true, without and #without.took == #way.took or false
      end
    end
    if is_rival and has_taught then
      rivals[#rivals + 1] = mask & ~bit
    end
  end
  return rivals
end

--- The way of each value, in the order in which nodes got them from clients.
---@param run table see sim.run.runner
---@param traffic table see world:traffic
---@param outages table<integer, integer[]> by place, see sim.spread
---@return sim.spread.Way[]? # nil if the messages and the reads do not show it
function arrivals.find(run, traffic, outages)
  if not traffic.fields or not traffic.values[1] then
    return nil
  end
  local lists, singles = likely_fields(traffic.fields)
  local reads = reads_of(run)
  local function try(mask)
    local ways, teachers = trace_all(run.world, traffic.values, mask)
    if mask & singles & ~teachers ~= 0 then -- a single number that is never news is no copy
      ways = trace_all(run.world, traffic.values, mask & (lists | teachers))
    end
    return ways and agrees_with_reads(run.world, ways, reads, outages) and ways or nil
  end
  for _, mask in ipairs(masks_to_try(lists | singles)) do
    local ways = try(mask)
    if ways then
      for _, rival in ipairs(rivals_of(run.world, ways, mask)) do
        if try(rival) then
          return nil -- there are too few reads to tell
        end
      end
      return ways
    end
  end
  return nil
end

return arrivals
