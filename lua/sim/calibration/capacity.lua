--- Measures the size of a service's connection pools and request queues. Calibration pauses a role
--- that other roles call, such as a database, and sends a burst of requests. If more requests wait
--- than a caller has connections, its pool is full. If the service refuses the last requests of the
--- burst, its queue is full too.

local lists = require "sim.base.lists"

--- The limits of a service, divided by the number of nodes that have clients. A limit is nil if the
--- test's burst of requests did not reach it.
---@class sim.Capacity
---@field pool number? the most connections that a caller opens
---@field queue number? how many requests can wait before further requests are refused

local capacity = {}

local BURST, RATE = 80, 400 -- requests to each node with clients, and their rate per second
-- This many refusals in a row mean a full queue. A service that sheds only a share of its load
-- rarely refuses so many in a row.
local REFUSALS = 8
-- Seconds at which the requests are counted, and at which the pause ends. Both come before TCP
-- retries a handshake.
local LOOK_AT, PAUSE = 0.4, 0.5

--- Returns the options of the run that measures the capacity of a role's callers.
---@param opts sim.Description
---@param role sim.RoleTraits
---@return sim.Changes
function capacity.options(opts, role)
  local count = #opts.client_nodes
  return { rate = RATE * count, operations = BURST * count,
    concurrency = { count = BURST, per_node = true }, ["time-limit"] = PAUSE,
    faults = { { name = "pause", nodes = { role.name }, from = 0, to = PAUSE } },
    recovery = false, ["quiet-time"] = 0 }
end

-- Counts the connections that some nodes have opened, and not closed, by `until_us`.
---@param segments sim.SentSegment[]
---@param ids string[]
---@param until_us number
---@return integer
local function count_connections(segments, ids, until_us)
  local count = 0
  for _, segment in ipairs(segments) do
    if segment.time_us <= until_us and lists.contains(ids, segment.src) then
      if segment.kind == "tcp_syn" then
        count = count + 1
      elseif segment.kind == "tcp_fin" or segment.kind == "tcp_reset" then
        count = math.max(0, count - 1)
      end
    end
  end
  return count
end

--- Returns the pool and queue limits that the burst reached.
---@param run sim.Run a run with the options of capacity.options
---@param segments sim.SentSegment[] the TCP segments that were sent to the paused role
---@param callers sim.RoleTraits[] the roles that call the paused role
---@return sim.Capacity
function capacity.of(run, segments, callers)
  local waiting, refused, found = 0, 0, {}
  for _, op in ipairs(run.history) do
    if op.invoke_us <= LOOK_AT * 1e6 then
      local has_ended = (op.complete_us or math.huge) <= LOOK_AT * 1e6
      waiting = waiting + (has_ended and 0 or 1)
      refused = has_ended and op.error and refused + 1 or 0
    end
  end
  local nodes = #run.opts.client_nodes
  for _, caller in ipairs(callers) do
    local count = count_connections(segments, caller.nodes, run.start_us + LOOK_AT * 1e6)
    if count < waiting then
      found.pool = math.max(found.pool or 0, count / nodes)
    end
  end
  found.queue = refused >= REFUSALS and waiting / nodes or nil
  return found
end

return capacity
