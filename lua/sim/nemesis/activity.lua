--- Counts the syncs or the stalls of some nodes, for the faults that cause or slow them.

local activity = {}

--- Returns a function that counts them from now on.
---@param cluster table
---@param ids string[]
---@param what "syncs"|"stalls" see world:activity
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
