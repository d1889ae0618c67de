--- Warns if one source of latencies replaces another that the user has chosen. The links of a graph
--- file come first, then the regions of --network, and last --latency and --latency-dist. These two
--- are not called unused, since they still apply to services such as lin-kv.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

-- Whether every link of the graph has its own latency. If not, --latency is meant for the others.
---@param plan sim.network.Plan
---@return boolean
local function covers_links(plan)
  local has_latency = {}
  for _, edge in ipairs(plan:latencies()) do
    has_latency[edge.from .. "\0" .. edge.to] = true
  end
  for id, others in pairs(plan:neighbours()) do
    for _, other in ipairs(others) do
      if not (has_latency[id .. "\0" .. other] or has_latency[other .. "\0" .. id]) then
        return false
      end
    end
  end
  return true
end

---@param plan sim.network.Plan
---@param typed string[] the names of the options that the user has typed
---@return string[] warnings
return function(plan, typed)
  local flags = lists.map({ "latency", "latency-dist" }, function(name)
    return lists.contains(typed, name) and "--" .. name or nil
  end)
  local applies = table.concat(flags, " and ") .. (flags[2] and " apply" or " applies")
  local has_matrix, file = plan.net and plan.net.latencies[1], plan:latencies()[1] and plan.topology
  local sentences = {}
  if has_matrix and flags[1] then
    table.insert(sentences, ("--network %s sets the latencies between nodes, so %s only to "
      .. "services such as lin-kv"):format(plan.wanted.network, applies))
  elseif file and flags[1] and covers_links(plan) then
    table.insert(sentences, ("%s sets the latencies of its links, so %s only to nodes without a "
      .. "link, and to services"):format(file, applies))
  end
  if has_matrix and file and lists.contains(typed, "network") then
    table.insert(sentences, ("%s sets the latencies of its links, in place of those of "
      .. "--network %s"):format(file, plan.wanted.network))
  end
  return lists.map(sentences, function(sentence) return format.clean("warning: " .. sentence) end)
end
