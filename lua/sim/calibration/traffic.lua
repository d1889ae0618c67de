--- Records which nodes talk to each other in a calibration run.

local lists = require "sim.base.lists"

---@class sim.Traffic
---@field sent table<string, integer> how many messages each node has sent to other nodes
---@field talked_us table<string, integer> when each node last sent or received such a message
---@field is_connected table<string, true> the nodes that have had a connection to another
---@field calls table<string, table<string, true>> for each node, the nodes to which it has
---   connected
---@field open table<string, integer> the number of open connections, by caller and callee
---@field reached_us integer[] for each n, the time at which a pair of nodes first had n open
---   connections
---@field replied_us table<string, integer> when each node last sent data on any connection
---@field data_us integer[] the time of each TCP data segment between two nodes

local traffic = {}

local MAX_STEPS = 6

--- Starts to record the traffic of a world.
---@param world table
---@param ids string[]
---@return sim.Traffic # a record that is updated while the world runs
function traffic.watch(world, ids)
  local seen = { sent = {}, talked_us = {}, is_connected = {}, replied_us = {}, data_us = {},
    calls = {}, open = {}, reached_us = {} }
  local function add_open(caller, callee, change)
    local pair = caller .. " " .. callee
    seen.open[pair] = math.max(0, (seen.open[pair] or 0) + change)
    if seen.open[pair] > #seen.reached_us then
      table.insert(seen.reached_us, world:now_us())
    end
  end
  local function count()
    for _, message in ipairs(world:tapped()) do
      local src, dest, now_us = message.src, message.dest, world:now_us()
      if src ~= dest and lists.contains(ids, dest) and lists.contains(ids, src) then
        seen.sent[src] = (seen.sent[src] or 0) + 1
        seen.talked_us[src], seen.talked_us[dest] = now_us, now_us
        if message.kind == "tcp_accept" then
          seen.is_connected[src], seen.is_connected[dest] = true, true
          seen.calls[dest] = seen.calls[dest] or {}
          seen.calls[dest][src] = true
          add_open(dest, src, 1)
        elseif message.kind == "tcp_fin" or message.kind == "tcp_reset" then
          add_open(src, dest, -1)
        elseif message.kind == "tcp_data" then
          table.insert(seen.data_us, now_us)
        end
      end
      if message.kind == "tcp_data" then
        seen.replied_us[src] = now_us
      end
    end
    world:tap(count)
  end
  count()
  return seen
end

---@param seen sim.Traffic
---@param callers string[]
---@param ids string[]
---@return boolean
local function has_called(seen, callers, ids)
  return lists.find(callers, function(caller)
    return lists.find(ids, function(id) return (seen.calls[caller] or {})[id] end)
  end) ~= nil
end

--- Sets the traits that follow from the recorded traffic, such as which roles call each other.
---@param seen sim.Traffic
---@param start_us integer when the load began
---@param traits sim.Traits
function traffic.describe(seen, start_us, traits)
  traits.has_peers = next(seen.sent) ~= nil
  -- Count only the connections from before the load. A later count may include connections that are
  -- no longer used, but that a garbage collector has not closed yet. sim.calibration.capacity
  -- measures pools that grow under load.
  traits.connections = #lists.filter(seen.reached_us, function(us) return us <= start_us end)
  for _, role in ipairs(traits.roles) do
    role.has_traffic = lists.find(role.nodes, function(id)
      return (seen.talked_us[id] or -1) >= start_us
    end) ~= nil
    role.has_connections = lists.find(role.nodes, function(id)
      return seen.is_connected[id] or (seen.replied_us[id] or -1) >= start_us
    end) ~= nil
    role.callers = lists.map(traits.roles, function(other)
      return has_called(seen, other.nodes, role.nodes) and other.name or nil
    end)
  end
end

--- Estimates how many round trips between nodes a write takes; nil if there are none. The traffic
--- of reads and timers makes the estimate too high, which does no harm.
---@param seen sim.Traffic
---@param run sim.Run
---@param changes integer the number of writes in the run's load
---@return integer?
function traffic.steps(seen, run, changes)
  local count = #lists.filter(seen.data_us, function(time_us)
    return time_us >= run.start_us and time_us < run.start_us + run.opts.time_limit * 1e6
  end)
  return count > 0 and math.min(MAX_STEPS, math.ceil(count / 2 / math.max(1, changes))) or nil
end

return traffic
