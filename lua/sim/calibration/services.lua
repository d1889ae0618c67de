--- Records which of a workload's declared services the nodes call, how often, and with which
--- messages.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schedule = require "sim.nemesis.schedule"
local sorted = require "hearsay.sorted"

--- A declared service, as a search sees it.
---@class sim.ServiceTraits
---@field name string
---@field is_called boolean whether a node called the service after the load had begun
---@field is_mute boolean true if the service was called, but never replied
---@field gap integer the most seconds for which the service had to wait for its next call
---@field requests string[] the kinds of those calls that --faults can name
---@field replies string[] the same for the service's replies

local services = {}

local UNKNOWN_GAP = 40 -- the seconds between calls that we assume if calibration has seen none

---@param calls sim.ServiceRequest[]
---@return integer seconds
local function longest_gap(calls)
  local gap_us, last_us = 0, 0
  for _, call in ipairs(calls) do
    gap_us, last_us = math.max(gap_us, call.time_us - last_us), call.time_us
  end
  return math.ceil(gap_us / 1e6)
end

-- Returns the distinct kinds of some message bodies, in the order of their first occurrence. As in
-- the network, a body's `kind` counts in place of its `type`.
---@param bodies table[]
---@return string[]
local function kinds_of(bodies)
  return json.array(lists.distinct(lists.map(bodies, function(body)
    local kind = type(body.kind) == "string" and body.kind or body.type
    return type(kind) == "string" and schedule.is_kind(kind) and kind or nil
  end)))
end

--- Returns the traits of each service that the run's workload declares, sorted by name.
---@param run sim.Run
---@return sim.ServiceTraits[]
function services.of(run)
  return json.array(lists.map(sorted.keys(run.services or {}), function(name)
    local calls = lists.filter(run.services[name].received, function(request)
      return request.time_us >= 0
    end)
    local replies = lists.map(calls, function(request) return request.reply end)
    return { name = name, is_called = calls[1] ~= nil, is_mute = #calls > 0 and #replies == 0,
      gap = calls[1] and longest_gap(calls) or UNKNOWN_GAP,
      requests = kinds_of(lists.map(calls, function(request) return request.body end)),
      replies = kinds_of(replies) }
  end))
end

return services
