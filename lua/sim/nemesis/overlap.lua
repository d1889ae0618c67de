--- Windows of one fault may overlap, as in `--faults loss@1-5,loss@3-8`. The end of the first must
-- not end the second, so each window holds what it has changed, and the last one restores it.

local overlap = {}

local holds_by_cluster = setmetatable({}, { __mode = "k" })

local function holds_of(cluster, key)
  cluster = cluster.whole or cluster -- see sim.nemesis.spared
  local holds = holds_by_cluster[cluster] or {}
  holds_by_cluster[cluster], holds[key] = holds, holds[key] or {}
  return holds[key]
end

--- Whether a window holds something.
---@param cluster table
---@param key string such as "kill n1"
---@return boolean
function overlap.is_held(cluster, key)
  return holds_of(cluster, key)[1] ~= nil
end

--- Holds something for a window.
---@generic T
---@param cluster table
---@param key string
---@param value T what the window has set
---@return fun(): T? release returns the value of the latest window that still holds it, or nil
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
