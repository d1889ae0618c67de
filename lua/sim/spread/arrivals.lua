--- Finds out when each value reached each node, from the messages of a program in any language.
--
-- The core rules out the fields that cannot be values (core/sim/observers/carriers.h).
-- This module chooses among the rest, and accepts a choice only if it agrees with every read: a
-- read shows no more values than had arrived when it ended, and no fewer than when it began.
-- @module sim.spread.arrivals

local add = require("sim.base.lists").add
local filter = require("sim.base.lists").filter
local map = require("sim.base.lists").map
local count_of = require("sim.base.reads").count

local arrivals = {}

local REAL_TIME_SLACK_US = 50000 -- a process may handle a read before an earlier message
local ALL_SUBSETS = 4 -- up to this many fields, every combination is tried

---@class sim.spread.Path how one value spread; times are those of the world's clock
---@field value integer
---@field origin integer the index of the node that got the value from a client
---@field born_us integer when the origin got the value
---@field mask integer the fields that carried it
---@field took integer[] microseconds until each node that it reached, in order
---@field hops integer
---@field copies integer
---@field teachers integer

--- Why the values of a run could not be traced. The manual explains each reason.
---@alias sim.spread.Untraced "values-not-found"|"reads-disagree"|"too-few-reads"|"through-services"
---| "unclear-values"|"too-many-fields"|"unreadable-message"|"out-of-memory"

---@class sim.spread.Field a place in the messages of one type, which may hold values
---@field bit integer its bit in a mask of fields
---@field type integer a hash of the message type
---@field is_list boolean
---@field values integer how many distinct values it has carried
---@field beside integer the mask of the fields that appeared in the same message as this field

---@param rows integer[][] see world:traffic
---@return sim.spread.Field[]
local function fields_of(rows)
  return map(rows, function(row)
    return { bit = row[1], type = row[2], is_list = row[3] == 1, values = row[4], beside = row[5] }
  end)
end

-- The field that has carried the most values, among those that `is_candidate` accepts. A list wins
-- a tie, and otherwise the earlier field.
---@param fields sim.spread.Field[]
---@param is_candidate fun(other: sim.spread.Field): boolean
---@return sim.spread.Field
local function leader_of(fields, is_candidate)
  local best
  for _, field in ipairs(filter(fields, is_candidate)) do
    if not best or field.values > best.values
      or field.values == best.values and field.is_list and not best.is_list then
      best = field
    end
  end
  return best
end

-- A counter beside a value can look like a value for a while. So a field is likely to hold values
-- only if it has carried about as many as the best field in the same messages.
---@param fields sim.spread.Field[]
---@return integer lists the mask of the likely fields that are lists
---@return integer singles the mask of the likely fields with a single number
---@return integer doubtful the mask of the best single numbers that stand beside a better list
local function likely_fields(fields)
  local lists, singles, doubtful = 0, 0, 0
  for _, field in ipairs(fields) do
    local leader = leader_of(fields, function(other) return other.bit & field.beside ~= 0 end)
    if field.is_list then
      lists = lists | (field.values * 2 > leader.values and field.bit or 0)
    elseif field == leader then
      singles = singles | field.bit
    elseif field == leader_of(fields, function(other)
      return other.type == field.type and not other.is_list
    end) then
      doubtful = doubtful | field.bit
    end
  end
  return lists, singles, doubtful
end

-- Traces all values. Returns nil if a node sent a value before these fields had brought it there.
---@param world hearsay.world.world
---@param values integer[][]
---@param mask integer
---@return sim.spread.Path[]?
---@return integer teachers the fields that were the first to bring a value to a node
local function trace_all(world, values, mask)
  local paths, teachers = {}, 0
  for i, row in ipairs(values) do
    local path = world:trace(row[1], mask)
    if not path then
      return nil, mask
    end
    path.value, path.origin, path.born_us, path.mask = row[1], row[2], row[3], mask
    paths[i], teachers = path, teachers | path.teachers
  end
  return paths, teachers
end

-- Counts the times in a sorted list that are at most `time_us`.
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

-- Whether the size of every read fits the traced arrivals. A node need not show at once the values
-- that clients gave it, and need not show any value once it has been killed.
---@param world hearsay.world.world
---@param paths sim.spread.Path[]
---@param reads table<integer, sim.spread.Read[]> by place
---@param outages table<integer, integer[]> by place, see sim.spread
---@return boolean
local function agrees_with_reads(world, paths, reads, outages)
  local given = {} -- by node index: when the node got values from clients
  for _, path in ipairs(paths) do
    add(given, path.origin, path.born_us)
  end
  for place, list in pairs(reads) do
    local own, others = given[place] or {}, world:arrivals(place, paths[1].mask)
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

-- Returns alternative masks, each without one field. If a field delivered every value first
-- somewhere, although the other fields would reach the same nodes, it may only announce values.
---@param world hearsay.world.world
---@param paths sim.spread.Path[]
---@param mask integer
---@return integer[]
local function alternatives_to(world, paths, mask)
  local alternatives = {}
  for _, bit in ipairs(bits_of(mask)) do
    local is_candidate, has_taught = true, false
    for _, path in ipairs(paths) do
      if is_candidate and path.hops > 0 then
        local without = path.teachers & bit ~= 0 and world:trace(path.value, mask & ~bit)
        has_taught, is_candidate = true, without and #without.took == #path.took or false
      end
    end
    if is_candidate and has_taught then
      alternatives[#alternatives + 1] = mask & ~bit
    end
  end
  return alternatives
end

-- Returns the mask of the scalar fields that carried at most half of the values, as a counter
-- might.
---@param fields sim.spread.Field[]
---@param value_count integer
---@return integer
local function rare_singles(fields, value_count)
  local mask = 0
  for _, field in ipairs(fields) do
    mask = mask | (not field.is_list and field.values * 2 <= value_count and field.bit or 0)
  end
  return mask
end

---@param paths sim.spread.Path[]
---@return integer # how many pairs of a value and a node were reached
local function count_reached(paths)
  local count = 0
  for _, path in ipairs(paths) do
    count = count + #path.took
  end
  return count
end

-- A counter can equal a value by chance, and then seems to bring it early. So a suspect field
-- counts only if the other fields fail to explain the run without it.
---@param paths sim.spread.Path[]
---@param suspects integer a mask of fields
---@param try fun(mask: integer): sim.spread.Path[]?
---@return sim.spread.Path[]
local function without_counters(paths, suspects, try)
  for _, bit in ipairs(bits_of(paths[1].mask & suspects)) do
    local others = try(paths[1].mask & ~bit)
    if others and count_reached(others) == count_reached(paths) then
      paths = others
    end
  end
  return paths
end

--- Returns the path of each value, in the order in which nodes got the values from clients.
---@param run table see sim.run.runner
---@param traffic table see world:traffic
---@param outages table<integer, integer[]> by place, see sim.spread
---@return sim.spread.Path[]? # nil if the messages and the reads do not show it
---@return sim.spread.Untraced? # why they do not; nil also if no client gave a value
function arrivals.find(run, traffic, outages)
  if traffic.problem or not traffic.values[1] then
    return nil, traffic.problem
  end
  local fields = fields_of(traffic.fields)
  local lists, singles, doubtful = likely_fields(fields)
  local reads = reads_of(run)
  local function try(mask)
    local paths, teachers = trace_all(run.world, traffic.values, mask)
    if mask & ~lists & ~teachers ~= 0 then -- ignore scalar fields that never brought a new value
      paths = trace_all(run.world, traffic.values, mask & (lists | teachers))
    end
    return paths and agrees_with_reads(run.world, paths, reads, outages) and paths or nil
  end
  local masks = masks_to_try(lists | singles)
  -- One message type may carry a single value towards the root, and both that field and a list
  -- back.
  if doubtful ~= 0 then
    masks[#masks + 1] = lists | singles | doubtful
  end
  for _, mask in ipairs(masks) do
    local paths = try(mask)
    if paths then
      for _, alternative in ipairs(alternatives_to(run.world, paths, mask)) do
        if try(alternative) then
          return nil, "too-few-reads"
        end
      end
      return without_counters(paths, rare_singles(fields, #traffic.values), try)
    end
  end
  return nil, traffic.fields[1] and "reads-disagree" or "values-not-found"
end

return arrivals
