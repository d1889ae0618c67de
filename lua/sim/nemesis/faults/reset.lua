--- The `reset` fault resets the TCP connections of servers. core/sim/supervisor/net/resets.h says
--- which connections, and when.

local json = require "hearsay.json"
local overlap = require "sim.nemesis.overlap"
local targets = require "sim.nemesis.targets"

---@type sim.Begin
local function begin(cluster, random, nodes)
  local world, group, who = cluster.world, targets.chosen_or_drawn(cluster.nodes, random, nodes)
  local function order(id, name)
    world:instruct(id, json.encode({ type = name }))
  end
  local function count()
    local sum = 0
    for _, id in ipairs(group) do
      sum = sum + #world:notes(id, "reset")
    end
    return sum
  end
  local releases, before = {}, count()
  for i, id in ipairs(group) do
    releases[i] = overlap.hold(cluster, "reset " .. id, true)
    order(id, "begin resets")
  end
  local function finish()
    for i, id in ipairs(group) do
      order(id, "reset idle")
      order(id, releases[i]() and "begin resets" or "end resets")
    end
  end
  return ("connections of %s are reset"):format(who), finish, nil, nil,
    { struck = group, effects = function() return count() - before end }
end

---@type sim.Fault
return {
  help = "a TCP reset replaces a server's reply. Idle connections are reset when the fault ends",
  strikes = "nodes", takes_nodes = true, is_special = true,
  engines = { "supervised" }, needs_servers = true,
  effect = { verb = "reset", noun = "connection", idle = "no connection was open or in use" },
  begin = begin,
  explore = { drawn = "always" },
  shrink = { simpler = false, nodes_of = function(window) return window.struck end },
}
