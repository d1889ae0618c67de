--- Counts the syncs or the thread stalls of some nodes. The `slow-disk` and `stall` faults report
--- that count as their effect.

local activity = {}

--- Returns a function that says how many syncs or stalls the nodes have had since this call.
---@param cluster table
---@param ids string[]
---@param what "syncs"|"stalls" the events to count
---@return fun(): integer
function activity.counter(cluster, ids, what)
  local function sum()
    local count = 0
    for _, id in ipairs(ids) do
      count = count + cluster.world:activity(id)[what]
    end
    return count
  end
  local before = sum()
  return function() return sum() - before end
end

return activity
