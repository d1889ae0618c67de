--- Decides whether a cluster is healthy. This is a pure function of the facts that live.status has
--- collected, and the screen, JSON, Prometheus and the exit status only render its result.
--
-- A problem names its node and a remedy. Each fact describes the present, so a problem ends with
-- its cause. A host of an earlier release lacks some facts, and a missing fact is no problem.
-- @module live.health

local clusters = require "live.cluster"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local releases = require "live.releases"
local sorted = require "hearsay.sorted"

local CLIENT_TIMEOUT = 5 -- seconds that `ask` and Maelstrom's clients wait for a reply

-- What to do about a node that is not ready, unless the node gives a reason of its own.
local REMEDIES = {
  down = "its log says why the program has ended",
  starting = "if this lasts, read its log",
  waiting = "start the nodes that its log names",
  stalled = "its program does not read its input. Check its disk, or restart the node",
  overloaded = "it refuses requests. Send fewer, or give it a faster machine",
  unconfirmed = "it needs JetStream to confirm its id. Check the NATS servers",
  draining = "start it again once it has stopped",
}

local health = {}

---@class live.Facts
---@field cluster string the cluster's name
---@field nodes table[] see live.report. A node that has not answered has the state "unreachable"
---@field waiting? live.Announcement[] the hosts that wait for an id
---@field store_problem? string why the cluster's bucket does not work; see live.stream
---@field probe_problems? string[] see live.probes

---@class live.ClusterStatus
---@field cluster string the cluster's name
---@field is_healthy boolean
---@field problems string[]
---@field upgrade? string which nodes run which release, if the releases differ but are compatible
---@field deployment? string which nodes run which script, if the scripts differ
---@field nodes table[] see live.report

-- Returns the problem of a node that cannot hear some peers. It leaves out the peers that we cannot
-- reach either, since those are listed already.
---@param node table
---@param by_id table<string, table> all nodes
---@return string?
local function hearing_problem(node, by_id)
  local ids = lists.filter(node.unheard or {}, function(id)
    return by_id[id] ~= nil and by_id[id].state ~= "unreachable"
  end)
  return ids[1] and ("%s cannot hear %s: check the network and the routes between their NATS "
    .. "servers"):format(node.node_id, table.concat(ids, " "))
end

---@param node table
---@param by_id table<string, table> all nodes
---@return string[]
local function problems_of(node, by_id)
  local id, problems = node.node_id, {}
  if not node.is_ready then
    local detail = node.why or REMEDIES[node.state]
    table.insert(problems, ("%s is %s%s"):format(id, node.state, detail and ": " .. detail or ""))
  end
  if node.problem then
    table.insert(problems, ("%s reports: %s"):format(id, node.problem))
  end
  if node.is_memory_full then
    table.insert(problems, id .. " refuses new data, since its memory is full: remove data, or "
      .. "raise --max-memory")
  end
  if (node.sync_age_seconds or 0) >= CLIENT_TIMEOUT then
    table.insert(problems, ("%s has waited %d s for a sync: check its disk")
      :format(id, node.sync_age_seconds))
  end
  if node.has_too_many_tasks then
    table.insert(problems, id .. " refuses requests, since too many wait: give their handlers a "
      .. "time-out, or raise --max-tasks")
  end
  local strangers = lists.filter(node.strangers or {}, function(peer)
    return (by_id[peer] or {}).script ~= node.script -- a script may ignore a message of its own
  end)
  if strangers[1] then
    table.insert(problems, ("%s has no handler for the messages of %s: give them the same script, "
      .. "and each service its own --cluster"):format(id, table.concat(strangers, " ")))
  end
  if node.long_message_bytes then
    table.insert(problems, ("%s could not send a message of %d bytes, too long for NATS. %s")
      :format(id, node.long_message_bytes, clusters.LONG_REMEDY))
  end
  return lists.append(problems, { hearing_problem(node, by_id) })
end

-- Returns a problem if some hosts do not talk on our subjects, so that the cluster is split.
---@param nodes table[]
---@return string?
local function split_by_subjects(nodes)
  local ours, others = {}, {}
  for _, node in ipairs(nodes) do
    if node.release then
      table.insert(node.subjects == releases.SUBJECTS and ours or others, node.node_id)
    end
  end
  if ours[1] and others[1] then
    return ("%s cannot talk to %s, whose release uses other subjects. Stop all nodes, and upgrade "
      .. "them together; see hearsay help releases#from-0170")
      :format(table.concat(ours, " "), table.concat(others, " "))
  end
  return nil
end

-- Describes which nodes have which value of a field, as in "A on n0 n1; B on n2". The text is nil
-- if all nodes agree.
---@param nodes table[]
---@param field string
---@return string?
---@return any[] values the distinct values
local function differences(nodes, field)
  local values, ids = {}, {}
  for _, node in ipairs(nodes) do
    local value = node[field]
    if value and not ids[value] then
      values[#values + 1], ids[value] = value, {}
    end
    if value then
      table.insert(ids[value], node.node_id)
    end
  end
  local parts = {}
  for i, value in ipairs(values) do
    parts[i] = ("%s on %s"):format(value, table.concat(ids[value], " "))
  end
  return parts[2] and table.concat(parts, "; "), values
end

-- Returns a problem if the nodes disagree about their graph, or if only some have a region.
---@param nodes table[]
---@return string?
local function graph_problem(nodes)
  local running = lists.filter(nodes, function(node) return node.release end)
  local without = lists.map(running, function(node)
    return not node.region and node.node_id or nil
  end)
  local graphs = differences(nodes, "graph")
  if without[1] and #without < #running then
    return ("--region is missing on %s, so a node that starts now gets no regions")
      :format(table.concat(without, " "))
  end
  local outdated = lists.map(running, function(node)
    return node.has_old_regions and node.node_id or nil
  end)
  local remedy = outdated[1]
    and ("Restart %s, since the regions have changed"):format(table.concat(outdated, " "))
    or "Give all the same topology; see hearsay help gossip#all-nodes-must-build-the-same-graph"
  return graphs and ("the nodes have built different graphs: %s. %s"):format(graphs, remedy)
end

-- Returns a problem if only some of the programs that are no scripts get the topology message.
---@param nodes table[]
---@return string?
local function missing_topology(nodes)
  local programs = lists.filter(nodes, function(node)
    return node.is_ready and node.script_errors == nil
  end)
  local without = lists.map(programs, function(node)
    return not node.graph and node.node_id or nil
  end)
  return without[1] and #without < #programs
    and "--topology is missing on " .. table.concat(without, " ") or nil
end

-- Returns a problem for each reason for which the services of some nodes refuse requests.
---@param nodes table[]
---@return string[]
local function services_problems(nodes)
  local ids = {}
  for _, node in ipairs(nodes) do
    if node.services_refuse then
      lists.add(ids, node.services_refuse, node.node_id)
    end
  end
  return lists.map(sorted.keys(ids), function(what)
    return ("the services on %s refuse %s"):format(table.concat(ids[what], " "), what)
  end)
end

-- Returns the problems of the nodes that have not answered. The hosts that wait for an id come
-- first, since they are the likely cause. They are no problem while every id has a host.
---@param facts live.Facts
---@return string[]
local function absence_problems(facts)
  local absent = lists.filter(facts.nodes, function(node) return node.state == "unreachable" end)
  if facts.nodes[1] and not absent[1] then
    return {}
  end
  local problems = lists.map(facts.waiting or {}, function(host)
    return ("a host on %s waits for %s"):format(host.machine, host.why)
  end)
  table.sort(problems)
  local remedy = #problems < #absent and ": check that its host runs, and can reach NATS" or ""
  for _, node in ipairs(absent) do
    table.insert(problems, node.node_id .. " is unreachable" .. remedy)
  end
  if not facts.nodes[1] then
    table.insert(problems, ("no node of the cluster %s answers"):format(facts.cluster))
  end
  return problems
end

--- Lists everything that makes the cluster unhealthy.
---@param facts live.Facts
---@return live.ClusterStatus
function health.judge(facts)
  local nodes, by_id, problems = facts.nodes, {}, json.array()
  for _, node in ipairs(nodes) do
    by_id[node.node_id] = node
  end
  lists.append(problems, absence_problems(facts))
  for _, node in ipairs(nodes) do
    if node.state ~= "unreachable" then
      lists.append(problems, problems_of(node, by_id))
    end
  end
  local mix, running = differences(nodes, "release")
  local split, upgrade = split_by_subjects(nodes), nil
  if split then
    table.insert(problems, 1, split) -- it explains the other problems
  elseif releases.can_mix(running) then
    upgrade = mix
  else
    table.insert(problems, "mixed releases may lose data: " .. mix)
  end
  local sizes = differences(nodes, "cluster_size")
  if sizes then
    table.insert(problems, "--nodes differs: " .. sizes)
  end
  lists.append(problems, { graph_problem(nodes) })
  lists.append(problems, { missing_topology(nodes) })
  lists.append(problems, services_problems(nodes))
  lists.append(problems, { facts.store_problem })
  lists.append(problems, facts.probe_problems or {})
  return { cluster = facts.cluster, is_healthy = not problems[1], problems = problems,
    upgrade = upgrade, deployment = differences(nodes, "script"), nodes = nodes }
end

return health
