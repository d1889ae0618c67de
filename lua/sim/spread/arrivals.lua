--- Finds out when each value reached each node, from the messages of a program in any language.
--
-- The core rules out the message fields that cannot hold values (core/sim/observers/carriers.h).
-- This module chooses among the remaining fields, and accepts a choice only if it agrees with every
-- read. A read must show at least as many values as had arrived when it began, and at most as many
-- as had arrived when it ended.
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
---@field mask integer the bit mask of the message fields that carry values
---@field took integer[] the microseconds that the value took to each node that it reached,
---   ascending
---@field hops integer the largest number of hops to a node
---@field copies integer how often the value arrived, including duplicates
---@field teachers integer the bit mask of the fields that first brought the value to some node

--- Why the values of a run could not be traced. The manual explains each reason.
---@alias sim.spread.Untraced
---| "values-not-found" # no message between nodes has the values as plain numbers
---| "reads-disagree" # reads show more or fewer values than the numbers in the messages explain
---| "too-few-reads" # the reads cannot tell whether a message carries values or announces them
---| "through-services" # the nodes talk only to services
---| "unclear-values" # the clients' values are not distinct integers from 0
---| "too-many-fields" # too many fields look like values at one time
---| "unreadable-message" # the simulator could not scan a message
---| "out-of-memory" # the simulator had no memory for the trace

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

-- Guesses which message fields hold the values. A counter in the same message can look like a value
-- for a while. So each field is compared with the field of its messages that carried the most
-- values. A list must have carried over half as many; a single number must be that best field.
---@param fields sim.spread.Field[]
---@return integer lists # the mask of the likely fields that are lists
---@return integer singles # the mask of the likely fields that hold a single number
---@return integer doubtful # the mask of the single numbers that are the best of their message
---   type, but lose to another field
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

-- Traces all values, assuming that the message fields in `mask` carry them. Returns nil if that
-- cannot be so, because a node sent a value before those fields had brought it there.
---@param world hearsay.world.world
---@param values integer[][]
---@param mask integer
---@return sim.spread.Path[]?
---@return integer teachers # the mask of the fields that first brought a value to some node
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
---@field count integer the number of values that the read returned

-- Whether every read returned a number of values that agrees with the traced arrivals. A read may
-- lack the values that its node got directly from clients. Once a node has been killed, its reads
-- may lack any value.
---@param world hearsay.world.world
---@param paths sim.spread.Path[]
---@param reads table<integer, sim.spread.Read[]> the reads, by node index
---@param outages table<integer, integer[]> the times of kills and restarts, by node index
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

-- Returns the sets of fields to try as carriers of values: first all of `mask`, then subsets. A
-- subset may be right because a field may only announce a value, as in "I have 17", without
-- delivering it.
---@param mask integer
---@return integer[] # the bit masks, those with more fields first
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

-- Finds the fields that may only announce values without delivering them, and returns `mask`
-- without each in turn. Such a field was the first to bring every value to some node, yet the other
-- fields reach just as many nodes.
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

-- Drops the fields that are probably counters, and returns the paths without them. A counter can
-- equal a value by chance, and then seems to deliver it early. So a suspect field is kept only if
-- the other fields cannot explain the run.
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
---@param run table the finished run
---@param traffic table the result of world:traffic
---@param outages table<integer, integer[]> the times of kills and restarts, by node index
---@return sim.spread.Path[]? # the paths; nil if the messages and reads do not reveal them
---@return sim.spread.Untraced? # the reason why there are no paths; nil if clients sent no value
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
  -- As a last resort, try the doubtful fields too. In a tree, one message type may carry a single
  -- value on the way up, and that value plus a list on the way down.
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
