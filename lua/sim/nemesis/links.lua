--- Code that the faults of individual links share. Such a fault takes two groups of nodes, as in
--- `hold:n0/n1+n2`. Without the second group it affects the links to all other nodes, and without
--- the first it picks a random node.

local lists = require "sim.base.lists"
local overlap = require "sim.nemesis.overlap"
local partition = require "sim.nemesis.partition"
local services = require "sim.services"
local targets = require "sim.nemesis.targets"

local links = {}

--- Returns the senders and the receivers for a link fault. If --faults did not name them, the
--- sender is a random node, and the receivers are all other nodes.
---@param cluster table
---@param random table
---@param from string[]?
---@param to string[]?
---@return string[] from
---@return string[] to
function links.ends(cluster, random, from, to)
  from = from or { targets.pick(random, cluster.nodes) }
  return from, to or targets.others(cluster.nodes, from)
end

--- Returns the `begin` function of a fault that holds, drops or copies messages on some links.
---@param which string "all" to delay every message, or "first", "drop" or "copy" to delay, lose or
---   copy one message on each link
---@param text string the format of the description, with a %s each for the affected messages, the
---   senders and the receivers
---@return sim.Begin
function links.holding(which, text)
  return function(cluster, random, nodes, others, kind)
    local what = which == "all" and "messages" or "one " .. (kind or "message")
    local from, to = links.ends(cluster, random, nodes, others)
    local holds = {}
    for _, src in ipairs(from) do
      for _, dest in ipairs(to) do
        holds[#holds + 1] = cluster.world:hold(src, dest, which, kind)
      end
    end
    if not holds[1] then
      return nil
    end
    local count = 0
    local function release()
      local caught
      for _, hold in ipairs(holds) do
        local first, held = cluster.world:release(hold)
        caught, count = first or caught, count + held
      end
      return caught
    end
    local senders, receivers = partition.names(from, "nodes"), partition.names(to, "others")
    return text:format(what, senders, receivers), release, nil, nil, {
      struck = lists.append(lists.append({}, from), to), effects = function() return count end,
      idle_text = ("no %s came from %s to %s (no effect)"):format(kind or "message", senders,
        receivers),
    }
  end
end

-- Starts a message fault, such as loss, on the links between two groups, in both directions.
---@param cluster table
---@param name string
---@param amount number
---@param nodes string[]
---@param others string[]? the second group; by default all nodes and services
---@return fun(): integer # a function that ends the fault, and returns how many messages it
---   affected
local function weaken(cluster, name, amount, nodes, others)
  local world, rest = cluster.world, targets.others(others or cluster.nodes, nodes)
  lists.append(rest, others and {} or services.names_in(cluster))
  local inward = world:weaken(name, amount, nodes,
    others or lists.append(lists.append({}, rest), nodes))
  local outward = world:weaken(name, amount, rest, nodes)
  return function() return world:restore(name, inward) + world:restore(name, outward) end
end

--- Returns the `begin` function of a fault that affects messages at random. It covers the whole
--- network, or only the links that --faults names.
---@param name string the kind of disturbance, such as "loss" or "spike"
---@param amount number
---@param text string the description of the fault
---@return sim.Begin
function links.disturbing(name, amount, text)
  return function(cluster, _, nodes, others)
    if nodes then
      local finish, count = weaken(cluster, name, amount, nodes, others), 0
      local where = not others and "at " .. partition.names(nodes, "nodes")
        or ("between %s and %s"):format(partition.names(nodes, "nodes"),
          partition.names(others, "others"))
      return text .. " " .. where, function() count = finish() end, nil, nil, {
        struck = lists.append(lists.append({}, nodes), targets.others(others or {}, nodes)),
        effects = function() return count end }
    end
    local before, after = cluster.world:fault(name, amount), nil
    local release = overlap.hold(cluster, name, amount)
    return text, function() after = cluster.world:fault(name, release() or 0) end, nil, nil,
      { effects = function() return after - before end }
  end
end

return links
