--- Reports the nodes whose output the simulator has stopped reading. Like Maelstrom, it stops
--- reading a node after a line that cannot be delivered, such as a reply to a client that has left.
--- The node's replies are then lost until it restarts, which explains why requests to it time out.

local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

local ignored = {}

local LATE = "A client leaves when its request times out, here after %g s. Does a handler wait for "
  .. "other nodes, or for a lock, before it answers?"

---@class sim.Ignored
---@field node string
---@field time_us integer when the simulator stopped reading, in microseconds since the load began
---@field text string the reason, which quotes the offending line
---@field is_late boolean true if the offending line answered a request that had timed out

---@param run sim.Run
---@param node string
---@param until_us integer
---@return boolean
local function has_timed_out(run, node, until_us)
  return lists.filter(run.history, function(op)
    return op.node == node and op.error and op.error.name == "timeout"
      and op.complete_us <= until_us
  end)[1] ~= nil
end

---@param run sim.Run
---@return sim.Ignored[] # an entry for each ignored node, in the order of the run's nodes
local function find(run)
  return lists.map(run.opts.nodes, function(id)
    local text, world_us, is_ignored, _, has_left = run.world:warning(id)
    local time_us = is_ignored and world_us - run.start_us
    return time_us and { node = id, time_us = time_us, text = text,
      is_late = has_left and has_timed_out(run, id, time_us) } or nil
  end)
end

--- Adds the incident "ignored node" if the simulator has stopped reading any node.
---@param run sim.Run a run whose world has not been closed yet
function ignored.collect(run)
  local found = find(run)
  local first = found[1]
  if not first then
    return
  end
  local is_late, first_us = true, first.time_us
  for _, of in ipairs(found) do
    is_late, first_us = is_late and of.is_late, math.min(first_us, of.time_us)
  end
  local ids = lists.map(found, function(of) return of.node end)
  incidents.add(run, { kind = "ignored node", count = #found, node = first.node,
    time = first.time_us * 1000, text = first.text,
    advice = first.is_late and LATE:format(run.timeout) or nil,
    summary = ("%s %s ignored for %s%s at %s"):format(format.nodes(ids),
      ids[2] and "were" or "was",
      is_late and "answering too late" or "a line that could not be delivered",
      ids[2] and ", the first" or "", format.seconds(first_us * 1000)) })
end

return ignored
