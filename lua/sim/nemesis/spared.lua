--- Keeps faults away from the roles that a server file marks as `spared`. This module covers faults
--- of nodes, clocks, threads and disks. The simulated network protects the links between two spared
--- nodes, but their links to other nodes can still fail.

local lists = require "sim.base.lists"

local spared = {}

local OF_NODES = { nodes = true, clocks = true, threads = true, disks = true }

--- Returns the spared role that protects a node from a fault, or nil if the node is not protected.
---@param opts sim.Description
---@param fault sim.Fault
---@param id string a node's id, or the name of a role
---@return sim.RoleNodes?
function spared.role_of(opts, fault, id)
  for _, role in ipairs(opts.roles or {}) do
    if role.spared and OF_NODES[fault.strikes]
      and (role.name == id or lists.contains(role.nodes, id)) then
      return role
    end
  end
end

--- Filters a list of nodes to those that a fault may affect.
---@param opts sim.Description
---@param fault sim.Fault
---@param ids string[]
---@return string[] # the nodes that are not spared; `ids` itself if that is all of them
function spared.without(opts, fault, ids)
  if not opts.roles then
    return ids
  end
  local exposed = lists.filter(ids, function(id) return not spared.role_of(opts, fault, id) end)
  return #exposed == #ids and ids or exposed
end

--- Wraps a fault's `begin` so that it cannot pick a spared node. The wrapper removes those nodes
--- from `cluster.nodes` and from the targets that --faults names.
---@param opts sim.Description
---@param fault sim.Fault
---@return sim.Begin
function spared.begin(opts, fault)
  return function(cluster, random, nodes, ...)
    local exposed = spared.without(opts, fault, cluster.nodes)
    if exposed == cluster.nodes then
      return fault.begin(cluster, random, nodes, ...)
    end
    nodes = nodes and spared.without(opts, fault, nodes)
    if (nodes or exposed)[1] then
      local view = setmetatable({ nodes = exposed, whole = cluster },
        { __index = cluster, __newindex = cluster })
      return fault.begin(view, random, nodes, ...)
    end
  end
end

return spared
