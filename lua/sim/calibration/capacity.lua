--- Measures how many requests a service takes on at once. The survey pauses a role that others
--- call, and sends a burst. If more requests wait than a caller has connections, the rest are in
--- the queue of its pool. If the service refuses all the last ones, that queue is full.

local lists = require "sim.base.lists"

--- Both count for one node with clients. Each is nil if the burst met no such limit.
---@class sim.Capacity
---@field pool number? the connections that the callers have open at most
---@field queue number? the requests that may wait, before others are refused

local capacity = {}

local BURST, RATE = 80, 400 -- requests to each node with clients, and how many come in a second
local REFUSALS = 8 -- in a row; a service that sheds a share of its load has fewer
local LOOK_AT, PAUSE = 0.4, 0.5 -- seconds; TCP repeats a handshake only later

--- The options of the run that measures it.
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

-- The connections that some nodes have opened and not closed.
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

--- The limits that a run has met.
---@param run sim.Run with capacity.options
---@param segments sim.SentSegment[] those to the paused role
---@param callers sim.RoleTraits[] of that role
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
