--- Tracks overlapping windows of one fault, as in `--faults loss@1-5,loss@3-8`. The end of the
--- first window must not end the second. So each window registers a hold on the setting that it
--- changes, and the setting is restored only when the last hold is released.

local overlap = {}

local holds_by_cluster = setmetatable({}, { __mode = "k" })

local function holds_of(cluster, key)
  cluster = cluster.whole or cluster -- see sim.nemesis.spared
  local holds = holds_by_cluster[cluster] or {}
  holds_by_cluster[cluster], holds[key] = holds, holds[key] or {}
  return holds[key]
end

--- Whether any fault that is still on has claimed a setting through overlap.hold.
---@param cluster table
---@param key string the name of the setting, such as "kill n1"
---@return boolean
function overlap.is_held(cluster, key)
  return holds_of(cluster, key)[1] ~= nil
end

--- Records that a fault has changed a setting, such as the loss rate, so that overlapping faults do
--- not undo each other.
---@generic T
---@param cluster table
---@param key string
---@param value T the value that the fault has set
---@return fun(): T? # a function to call when the fault ends. It returns the value of the latest
---   fault that is still on, or nil
function overlap.hold(cluster, key, value)
  local holds, own = holds_of(cluster, key), { value = value }
  holds[#holds + 1] = own
  return function()
    for i = #holds, 1, -1 do
      if holds[i] == own then
        table.remove(holds, i)
      end
    end
    return holds[1] and holds[#holds].value
  end
end

return overlap
