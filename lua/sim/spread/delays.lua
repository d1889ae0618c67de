--- Divides the time that a value took to reach its last node into three parts: the time in the
--- network, the time waiting in nodes, and the time in nodes after messages were dropped.
---
--- In `time-breakdown`, the typical value is the median of `all-ms`, and the slowest value is its
--- maximum. Each has these keys:
---
---   value, origin, last-node  the value, the node that got it from a client, and the last node
---                             that it reached
---   hops                      the messages on the path from the origin to the last node
---   total-ms                  the time along that path, which is the sum of the next three keys
---   network-ms                the travel time, including queues for bandwidth and delays by faults
---   waiting-ms                the time in the path's nodes, or waiting for a paused node
---   dropped-ms                the time in a node after a drop that can have held the value up; see
---                             core/sim/observers/stalls.h
---   missed-nodes              how many nodes that were up never got the value
---   waits                     the parts of `waiting-ms`, in the order of the path; see waits.lua

local json = require "hearsay.json"
local waits = require "sim.spread.waits"

local delays = {}

---@class sim.spread.Hop one hop of a value's path; its duration is the sum of the three times below
---@field from integer the sender's node index
---@field to integer the receiver's node index
---@field waiting_us integer how long the value waited in the sender, or for a paused receiver
---@field dropped_us integer how long it then stayed in the sender after a drop
---@field network_us integer how long the message that delivered it was in the network

---@class sim.spread.Journey how one value reached the nodes
---@field value integer
---@field origin integer the index of the node that got the value from a client
---@field start_us integer when the origin got it, since the load began
---@field last integer the index of the last node that the value reached
---@field missed integer how many running nodes the value never reached
---@field times (integer|false)[] the microseconds until each node had the value, by node index
---@field senders (integer|false)[] the node from which each node first got the value, by node index
---@field hops sim.spread.Hop[] the path from the origin to the last node

--- Follows a value back from the last node that it reached.
---@param run sim.Driver
---@param path sim.spread.Path
---@param counts sim.spread.Counts
---@return sim.spread.Journey
---@return sim.spread.Wait[] # the parts of its waiting time, in the order of the path
function delays.follow(run, path, counts)
  local world = run.world
  local trace = assert(world:trace(path.value, path.mask, true))
  local last, missed, times = path.origin, 0, {}
  for place, time_us in ipairs(trace.times) do
    times[place] = time_us and time_us - path.born_us
    if counts(place, path.born_us, time_us or math.huge) then
      if not time_us then
        missed = missed + 1
      elseif time_us > trace.times[last] then
        last = place
      end
    end
  end
  local hops, stays, ids, to = json.array(), json.array(), run.opts.nodes, last
  while to ~= path.origin do
    local from, network_us = trace.senders[to], trace.network_us[to]
    local got_us = trace.times[from]
    local sent_us = math.max(got_us, trace.times[to] - network_us)
    local dropped_us = world:stalled_us(from, to, got_us, sent_us)
    table.insert(hops, 1, { from = from, to = to, waiting_us = sent_us - got_us - dropped_us,
      dropped_us = dropped_us, network_us = trace.times[to] - sent_us })
    local paused_us = math.min(trace.paused_us[to], hops[1].waiting_us)
    if paused_us > 0 then
      table.insert(stays, 1, waits.for_receiver(ids[to], paused_us))
    end
    if hops[1].waiting_us > paused_us then
      -- After a drop, the wake of the message that arrived says nothing about the time before it.
      local wake = dropped_us == 0 and world:wake(trace.ids[to]) or nil
      table.insert(stays, 1,
        waits.in_sender(ids[from], got_us, hops[1].waiting_us - paused_us, wake))
    end
    to = from
  end
  return { value = path.value, origin = path.origin, start_us = path.born_us - run.start_us,
    last = last, missed = missed, times = times, senders = trace.senders, hops = hops }, stays
end

--- Sums up a journey for `time-breakdown` in results.json.
---@param journey sim.spread.Journey
---@param stays sim.spread.Wait[]
---@param ids string[] the node ids, by node index
---@return table
function delays.sum(journey, stays, ids)
  local network_us, waiting_us, dropped_us = 0, 0, 0
  for _, hop in ipairs(journey.hops) do
    network_us = network_us + hop.network_us
    waiting_us = waiting_us + hop.waiting_us
    dropped_us = dropped_us + hop.dropped_us
  end
  return {
    value = journey.value, origin = ids[journey.origin], ["last-node"] = ids[journey.last],
    hops = #journey.hops, ["missed-nodes"] = journey.missed,
    ["total-ms"] = journey.times[journey.last] / 1000, ["network-ms"] = network_us / 1000,
    ["waiting-ms"] = waiting_us / 1000, ["dropped-ms"] = dropped_us / 1000, waits = stays,
  }
end

return delays
