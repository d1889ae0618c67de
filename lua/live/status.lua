--- `./live status`: lists the nodes of a cluster, and says whether it is healthy.
-- @module live.status

local announcements = require "live.announcements"
local clusters = require "live.cluster"
local health = require "live.health"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local probes = require "live.probes"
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
    .. "nodes are ready, hear each other, report no problem, have built the same graph, and run "
    .. "one release or two consecutive ones, and if requests to `any` and to the services are "
    .. "answered." },
  examples = { { "how is the cluster?", "status" }, { "for Prometheus", "status --prometheus" } },
  options = clusters.with_options({
    { name = "json", help = "Print JSON" },
    { name = "prometheus", help = "Print Prometheus's text format" },
    { name = "timeout", takes = "S", parse = kinds.above_zero, default = 2,
      help = "Seconds to wait for the nodes" },
  }),
  status = "0 healthy, 1 not healthy, 254 bad options, 255 NATS is unreachable",
}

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
---@return live.Announcement[] waiting the hosts that have said meanwhile that they wait for an id
local function ask_all(cluster, seconds)
  local connection, inbox = cluster.connection, "_INBOX." .. token()
  local answers, answered, asked, count = {}, 0, 0, 0
  local deadline = machine.now() + seconds
  connection:subscribe(inbox)
  local listener <close> = announcements.listen(cluster)
  repeat
    while asked < math.max(count, FIRST_ASKED) do
      connection:send(cluster:subject("n" .. asked), REQUEST, inbox)
      asked = asked + 1
    end
    local goes_on = connection:wait(1)
    for text, _, subject in connection.next, connection do
      local answer = read_answer(text)
      if answer and not answers[answer.node_id] then
        answers[answer.node_id], answered = answer, answered + 1
        count = math.max(count, #answer.node_ids)
      elseif listener then
        listener:take(subject, text)
      end
    end
  until not goes_on or count > 0 and answered >= count or machine.now() > deadline
  return answers, count, listener and listener.hosts or {}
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

-- Asks the hosts, and returns a record for each node of the cluster.
---@param cluster table
---@param seconds number
---@return table[] nodes see live.report
---@return live.Announcement[] waiting
local function ask_nodes(cluster, seconds)
  local answers, count, waiting = ask_all(cluster, seconds)
  ask_for_details(cluster, answers, seconds)
  local nodes = json.array()
  for i = 1, count do
    local id = "n" .. i - 1
    local node = answers[id] or { node_id = id, state = "unreachable", is_ready = false }
    if answers[id] then
      node.cluster_size = #node.node_ids
      node.type, node.node_ids, node.has_run, node.has_details = nil, nil, nil, nil
    end
    nodes[i] = node
  end
  return nodes, waiting
end

-- Collects the facts about a cluster, and has them judged.
---@param cluster table
---@param seconds number
---@return live.ClusterStatus
local function collect(cluster, seconds)
  local nodes, waiting = ask_nodes(cluster, seconds)
  local facts = { cluster = cluster.name, nodes = nodes, waiting = waiting,
    store_problem = streams.of(cluster):problem() }
  local found = health.judge(facts)
  if found.is_healthy then -- probes take time, and any other problem explains lost requests better
    facts.probe_problems = probes.problems(cluster, seconds)
    found = health.judge(facts)
  end
  return found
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
