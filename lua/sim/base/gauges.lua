--- Handles the measures that our library records as gauges. A gauge is a state of a node, such as
--- its Raft term. It is shown as its last value and as steps over time, since its mean is
--- meaningless.

local lists = require "sim.base.lists"

local gauges = {}

local NAMES = { ["raft role"] = true, ["raft term"] = true, ["raft commit"] = true }
local ROLES = { [0] = "no leader", "follower", "leader" }
local PERIOD_US = 1000000 -- a running node records each gauge at least this often
-- A node that records nothing for this long has stopped. The margin allows for a slow clock.
local SILENT_US = 2500000

---@alias sim.GaugeStep [integer, integer, number] a period's start and end in microseconds, and the
---   gauge's value during it

--- Whether a measure counts the committed entries that a node has not acknowledged to its leader.
---@param name string
---@return boolean
function gauges.is_lag(name)
  return name:find("^raft lag of ") ~= nil
end

--- Whether a measure is a gauge.
---@param name string
---@return boolean
function gauges.has(name)
  return NAMES[name] or gauges.is_lag(name)
end

--- Returns the word for a value of a gauge whose numbers are only codes, such as Raft's role.
---@param name string
---@param value number
---@return string?
function gauges.word(name, value)
  return name == "raft role" and ROLES[value] or nil
end

--- Returns the names that are not gauges.
---@param names string[]
---@return string[]
function gauges.without(names)
  return lists.filter(names, function(name) return not gauges.has(name) end)
end

-- Returns the indices of the readings, sorted by time. A sampled series is not in time order.
---@param times integer[]
---@return integer[]
local function in_order(times)
  local places = {}
  for i = 1, #times do
    places[i] = i
  end
  table.sort(places, function(a, b)
    return times[a] < times[b] or times[a] == times[b] and a < b
  end)
  return places
end

--- Returns each node's intervals of constant value. There is a gap where a node recorded nothing.
---@param series sim.Series a series that has `times` and `nodes`
---@param start_us integer when the load began
---@return table<string, sim.GaugeStep[]>
function gauges.steps(series, start_us)
  local by_node, read_us, is_sample = {}, {}, series.count > #series.values
  for _, i in ipairs(in_order(series.times)) do
    local id, time_us = series.nodes[i], series.times[i] - start_us
    local value = math.tointeger(series.values[i]) or series.values[i]
    local steps = by_node[id] or {}
    local last = steps[#steps]
    local goes_on = last and (is_sample or time_us - read_us[id] < SILENT_US)
    if goes_on and last[3] == value then
      last[2] = time_us + PERIOD_US
    else
      if goes_on then
        last[2] = time_us
      end
      table.insert(steps, { time_us, time_us + PERIOD_US, value })
    end
    by_node[id], read_us[id] = steps, time_us
  end
  return by_node
end

--- Returns each node's last value of a gauge. A node that stopped recording well before the others,
--- for example because it crashed, is left out.
---@param by_node table<string, sim.GaugeStep[]>
---@return table<string, number>
function gauges.last(by_node)
  local end_us, last = -math.huge, {}
  for _, steps in pairs(by_node) do
    end_us = math.max(end_us, steps[#steps][2])
  end
  for id, steps in pairs(by_node) do
    if end_us - steps[#steps][2] < SILENT_US then
      last[id] = steps[#steps][3]
    end
  end
  return last
end

return gauges
