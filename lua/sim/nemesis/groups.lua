--- Resolves the groups of nodes that --faults can name: a region, as in kill:tokyo@4-9, a role of a
--- server file, as in power:db@3-4, and a share of all nodes, as in kill:20%@4-9.
-- @module sim.nemesis.groups

local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local services = require "sim.services"

local groups = {}

--- Whether a word in --faults, such as "tokyo" or "20%", could name a group of nodes. With
--- --network or roles, any word is accepted here, and is checked when the run begins.
---@param word string
---@param opts sim.Description
---@return boolean
function groups.may_be(word, opts)
  return opts.network ~= nil or opts.roles ~= nil or word == leader.WORD or word:find("%%$") ~= nil
end

--- Says what --faults accepts in place of a node, for an error message.
---@param ids string[] the nodes of the run
---@param takes_services boolean? whether the fault can also strike a service
---@return string
function groups.expected(ids, takes_services)
  return ('expected a node such as %s, %s"%s", a share such as 20%%, or a region of --network')
    :format(ids[1], takes_services and "a service, " or "", leader.WORD)
end

--- The nodes of a region.
---@param region string
---@param ids string[]
---@param net sim.network.Network
---@return string[]
function groups.of_region(region, ids, net)
  return lists.filter(ids, function(id) return net.region_of[id] == region end)
end

---@param word string
---@param cluster table
---@param random hearsay.random.random
---@return string[]
local function nodes_of(word, cluster, random)
  local regions = cluster.net and cluster.net.regions or {}
  if lists.contains(cluster.nodes, word) or lists.contains(cluster.services, word) then
    return { word }
  elseif lists.contains(regions, word) then
    local ids = groups.of_region(word, cluster.nodes, cluster.net)
    failure.need(ids[1], ("no node is in the region %s"):format(word))
    return ids
  elseif word == leader.WORD then -- the leader is known only when the fault begins
    return { word }
  end
  local names = lists.append({}, regions)
  for _, role in ipairs(cluster.roles or {}) do
    if role.name == word then
      return role.nodes
    end
    table.insert(names, role.name)
  end
  failure.need(word:find("%%$"), ("there is no node or %s %s%s"):format(
    cluster.roles and "role" or "region", word,
    names[1] and "; " .. kinds.suggest(word, names) or ""))
  local percent = kinds.number(0, 100)(word:sub(1, -2))
  failure.need(percent and percent > 0, word .. ": expected a share above 0 and up to 100%")
  local count = math.max(1, math.floor(#cluster.nodes * percent / 100 + 0.5))
  return table.move(random:shuffle(lists.append({}, cluster.nodes)), 1, count, 1, {})
end

-- Expands the targets of a fault, such as "tokyo" or "20%", into node ids. If any target is a
-- group, the list's field `name` keeps the original words for the fault's description.
---@param words string[]
---@param cluster table
---@param random hearsay.random.random
---@return string[]
local function expand(words, cluster, random)
  local ids, is_chosen, has_group = {}, {}, false
  for _, word in ipairs(words) do
    for _, id in ipairs(nodes_of(word, cluster, random)) do
      has_group = has_group or id ~= word
      if not is_chosen[id] then
        is_chosen[id], ids[#ids + 1] = true, id
      end
    end
  end
  return has_group and setmetatable(ids, { __index = { name = table.concat(words, ", ") } })
    or words
end

--- Returns the faults of --faults, with each group replaced by its nodes. Raises a failure if a
--- word names neither a node nor a group.
---@param opts sim.Description
---@param net sim.network.Network?
---@param own_services string[]? the names of the services that the workload declares
---@return sim.Scheduled[]
function groups.resolve(opts, net, own_services)
  local cluster, resolved = { nodes = opts.nodes, net = net, roles = opts.roles,
    services = lists.append(lists.append({}, services.names), own_services or {}) }, {}
  for i, fault in ipairs(opts.faults) do
    local random = randoms.stream(opts.seed, "group " .. i)
    resolved[i] = { name = fault.name, kind = fault.kind, turn = fault.turn, from = fault.from,
      to = fault.to }
    for _, field in ipairs({ "nodes", "others" }) do
      resolved[i][field] = fault[field] and expand(fault[field], cluster, random)
    end
  end
  return resolved
end

return groups
