--- Says how far a run has come, for the progress line.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local stage = {}

local SHOWN = 3 -- the maximum number of nodes that the line names

---@param run sim.Driver? the run, or nil if its cluster does not exist yet
---@return string
local function before_load(run)
  local servers = run and run.cluster.servers
  local unready = servers and lists.filter(servers.ids, function(id)
    return not servers.is_ready[id]
  end) or {}
  if unready[1] then
    return ("the load has not begun: %s %s not ready"):format(format.list(unready, SHOWN, tostring),
      unready[2] and "are" or "is")
  end
  return run and (run.opts.warm_up or 0) > 0 and "warming up" or "the load has not begun"
end

---@param run sim.Driver?
---@return integer seconds # how much of the load has passed
---@return string? activity # what the run is doing, if the load has not begun or is over
function stage.of(run)
  if not (run and run.has_begun) then
    return 0, before_load(run)
  end
  local seconds = run:time_us() // 1000000
  if seconds >= run.opts.time_limit then
    return run.opts.time_limit, "waiting for the last replies"
  end
  return seconds
end

return stage
