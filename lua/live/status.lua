--- `./live status`: lists the nodes of a cluster, and says whether it is healthy.
-- @module live.status

local clusters = require "live.cluster"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local probes = require "live.probes"
local releases = require "live.releases"
local sorted = require "hearsay.sorted"
local streams = require "live.stream"
local token = require "live.token"
local views = require "live.status_views"

local FIRST_ASKED = 100 -- we ask n0 to n99 at first; each answer lists the ids of all nodes
local REQUEST = '{"type":"live_status"}'

local status = {
  summary = "list the nodes, and check the cluster's health",
  usage = { "[OPTIONS]" },
  about = { "Shows each node's state, machine, release, uptime, restarts, traffic, drops, memory "
    .. "and region, and its script's hash, errors and measures. The cluster is healthy if all "
    .. "nodes are ready, report no problem, have built the same graph, and run one release or two "
    .. "consecutive ones, and if requests to `any` and to the services are answered." },
  examples = { { "how is the cluster?", "status" }, { "for Prometheus", "status --prometheus" } },
  options = clusters.with_options({
    { name = "json", help = "Print JSON" },
    { name = "prometheus", help = "Print Prometheus's text format" },
    { name = "timeout", takes = "S", parse = kinds.above_zero, default = 2,
      help = "Seconds to wait for the nodes" },
  }),
  status = "0 healthy, 1 not healthy, 254 bad options, 255 NATS is unreachable",
}

---@class live.ClusterStatus
---@field cluster string the cluster's name
---@field is_healthy boolean
---@field problems string[]
---@field upgrade? string which nodes run which release, if the releases differ but are compatible
---@field deployment? string which nodes run which script, if the scripts differ
---@field nodes table[] see live.report

---@param text string
---@return table? answer nil unless the text is a host's answer to `live_status`
local function read_answer(text)
  local answer = json.decode(text)
  local is_status = type(answer) == "table" and answer.type == "live_status_ok"
  if is_status and type(answer.node_id) == "string" and json.is_array(answer.node_ids)
    and type(answer.state) == "string" and type(answer.release) == "string" then
    return answer
  end
  return nil
end

-- Asks all hosts for their status at once. This needs no JetStream, and creates nothing in NATS.
---@param cluster table see live.cluster
---@param seconds number
---@return table<string, table> answers each host's answer, by node id
---@return integer count the number of nodes in the cluster; 0 if no host has answered
local function ask_all(cluster, seconds)
  local connection, inbox = cluster.connection, "_INBOX." .. token()
  local answers, answered, asked, count = {}, 0, 0, 0
  local deadline = machine.now() + seconds
  connection:subscribe(inbox)
  repeat
    while asked < math.max(count, FIRST_ASKED) do
      connection:send(cluster:subject("n" .. asked), REQUEST, inbox)
      asked = asked + 1
    end
    local goes_on = connection:wait(1)
    for text in connection.next, connection do
      local answer = read_answer(text)
      if answer and not answers[answer.node_id] then
        answers[answer.node_id], answered = answer, answered + 1
        count = math.max(count, #answer.node_ids)
      end
    end
  until not goes_on or count > 0 and answered >= count or machine.now() > deadline
  return answers, count
end

-- Replaces the answers from which a host has withheld texts, if our NATS user may use the private
-- subjects. The inbox is private too, since clients can subscribe to the usual inboxes.
---@param cluster table
---@param answers table<string, table> each host's answer, by node id
---@param seconds number
local function ask_for_details(cluster, answers, seconds)
  local connection, inbox = cluster.connection, cluster:private_subject("status." .. token())
  local ids = lists.filter(sorted.keys(answers), function(id) return answers[id].has_details end)
  if not ids[1] or not connection:subscribe(inbox) then
    return
  end
  for _, id in ipairs(ids) do
    connection:send(cluster:private_subject(id), REQUEST, inbox)
  end
  local missing, deadline = #ids, machine.now() + seconds
  while missing > 0 and machine.now() < deadline and connection:wait(1) do
    for text, _, subject in connection.next, connection do
      local answer = subject == inbox and read_answer(text)
      if answer then
        answers[answer.node_id], missing = answer, missing - 1
      end
    end
    if select(2, connection:server()) then -- the server has denied us the subjects
      return
    end
  end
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
      .. "them together; see hearsay help releases#upgrade-a-cluster")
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
    or "Give all the same topology; see hearsay help graphs#all-nodes-must-build-the-same-graph"
  return graphs and ("the nodes have built different graphs: %s. %s"):format(graphs, remedy)
end

-- Detects that the machines were started with mixed-up ids: every node has started empty, beside
-- data that no node uses. If only some nodes have, we report nothing, since they may be
-- replacements on machines that had another id before.
---@param nodes table[]
---@param answers table<string, table> each host's answer, by node id
---@return string?
local function wrong_ids(nodes, answers)
  local parts = {}
  for i, node in ipairs(nodes) do
    local data = node.passed_over
    local owners = data and answers[data.id] and answers[data.id].passed_over
    if not owners or owners.own_disk == data.disk then
      return nil
    end
    parts[i] = ("%s beside %s"):format(node.node_id, data.id)
  end
  return parts[1] and ("every node started empty, beside the data of another: %s. Check --id on "
    .. "each machine; see hearsay help operations#wrong-ids"):format(table.concat(parts, ", "))
end

--- Asks the hosts and JetStream, and lists everything that makes the cluster unhealthy.
---@param cluster table
---@param seconds number
---@return live.ClusterStatus
local function collect(cluster, seconds)
  local answers, count = ask_all(cluster, seconds)
  ask_for_details(cluster, answers, seconds)
  local nodes, problems = json.array(), json.array()
  for i = 1, count do
    local id = "n" .. i - 1
    local node = answers[id] or { node_id = id, state = "unreachable", is_ready = false }
    if answers[id] then
      node.cluster_size = #node.node_ids
      node.type, node.node_ids, node.has_run, node.has_details = nil, nil, nil, nil
    end
    if not node.is_ready then
      table.insert(problems, ("%s is %s%s"):format(id, node.state,
        node.why and ": " .. node.why or ""))
    end
    if node.problem then
      table.insert(problems, ("%s reports: %s"):format(id, node.problem))
    end
    nodes[i] = node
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
  lists.append(problems, { wrong_ids(nodes, answers) })
  lists.append(problems, { graph_problem(nodes) })
  lists.append(problems, { streams.of(cluster):problem() })
  if count > 0 and not problems[1] then -- other problems explain lost requests better
    problems = json.array(probes.problems(cluster, seconds))
  elseif count == 0 then
    table.insert(problems, ("no node of the cluster %s answers"):format(cluster.name))
  end
  return { cluster = cluster.name, is_healthy = not problems[1], problems = problems,
    upgrade = upgrade, deployment = differences(nodes, "script"), nodes = nodes }
end

---@param opts table
---@return integer? status
---@return string? why
---@return integer? status_of_failure
function status.main(opts)
  if opts.json and opts.prometheus then
    return nil, "expected only one of --json and --prometheus", 254
  end
  local cluster, why = clusters.join(opts)
  if not cluster then
    if opts.prometheus then -- report 0, since an alert cannot fire on a missing sample
      io.stdout:write(views.prometheus({ cluster = opts.cluster, is_healthy = false, nodes = {},
        problems = { why } }))
    end
    return nil, why
  end
  local found = collect(cluster, opts.timeout)
  if opts.json then
    io.stdout:write(json.encode(found, true) .. "\n")
  elseif opts.prometheus then
    io.stdout:write(views.prometheus(found))
  else
    io.stdout:write(views.screen(found))
  end
  return found.is_healthy and 0 or 1
end

return status
