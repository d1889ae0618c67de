--- A simulated cluster for tests of your own script. A test starts nodes in virtual time, sends
-- them requests, injects faults, and looks at their messages.
--
--     local testing = require "hearsay.testing"
--
--     describe("my broadcast", function()
--       it("reaches everybody within a second", function()
--         local nodes = testing.start("challenges/broadcast_3c.lua", { nodes = 5, latency = 100 })
--         nodes:ask("n0", { type = "broadcast", message = 7 })
--         nodes:eventually(1, function()
--           local reply = nodes:ask("n4", { type = "read" })
--           return reply.messages[1] == 7
--         end)
--       end)
--     end)
--
-- Run it with `./sim test my_spec.lua`. Nothing here waits for real time, and
-- the same seed gives the same run. Functions raise if the cluster itself fails, or if a node makes
-- one of the mistakes that the option `strict` lists.
-- @module hearsay.testing

local c_module = require "sim.program.c_module"
local check = require "sim.diagnosis.spec_mistakes"
local clusters = require "sim.run.cluster"
local drain = require "sim.nemesis.drain"
local expect = require "hearsay.internal.expect"
local failure = require "hearsay.internal.failure"
local fidelity = require "sim.diagnosis.fidelity"
local footprint = require "sim.program.footprint"
local format = require "sim.base.format"
local free_memory = require "sim.base.free_memory"
local graph_ids = require "sim.options.node_ids"
local graphs = require "hearsay.internal.graph"
local json = require "hearsay.json"
local inputs = require "hearsay.inputs"
local kinds = require "sim.base.kinds"
local lists = require "hearsay.internal.lists"
local own_services = require "sim.services.declared"
local parameters = require "hearsay.internal.parameters"
local plans = require "sim.network.plan"
local probe = require "sim.program.probe"
local program = require "cli.program"
local replaced_latencies = require "sim.options.replaced_latencies"
local scope = require "hearsay.scope"
local script_files = require "hearsay.internal.script_files"
local script_graph = require "sim.program.script_graph"
local sorted = require "hearsay.sorted"
local spec_failures = require "sim.diagnosis.spec_failures"
local spec_graphs = require "sim.run.spec_graphs"
local spec_holds = require "sim.diagnosis.spec_holds"
local take_options = require "hearsay.take_options"
local worlds = require "hearsay.world"

local Nodes = {}
Nodes.__index = Nodes

local testing = { Nodes = Nodes }

--- The ids of n nodes: n0, n1, ..
-- @tparam integer n
-- @treturn {string,...}
function testing.ids(n)
  local ids = {}
  for i = 1, n do
    ids[i] = "n" .. i - 1
  end
  return ids
end

-- The words of the option args: a list, a map such as { window = 1 }, both, or one word.
local function words_of(where, args)
  if type(args) ~= "table" then
    expect.that(where, not args or type(args) == "string", "a list or a map as args", args)
    return type(args) == "string" and { args } or {}
  end
  local words, named = lists.append({}, args), {}
  for name, value in pairs(args) do
    if not words[name] then
      expect.that(where, type(name) == "string" and parameters.is_plain(value),
        "a string, a number or a boolean for the argument " .. tostring(name), value)
      named[name] = tostring(value)
    end
  end
  return lists.append(words, lists.map(sorted.keys(named), function(name)
    return name .. "=" .. named[name]
  end))
end

-- One id, or a list of them, as a list.
local function ids_of(where, ids)
  if type(ids) == "string" then
    return { ids }
  end
  expect.that(where, expect.is_list(ids), "an id or a list of ids", ids)
  return ids
end

-- Raises unless an id is that of one of the cluster's nodes. Returns the id.
local function node_id(self, where, id)
  if not lists.contains(self.ids, id) then
    expect.that(where, false, ("a node's id, such as %q"):format(self.ids[#self.ids]), id)
  end
  return id
end

-- The ids of several such arguments. It raises on a wrong one before the caller has changed a node.
local function node_ids(self, where, first, ...)
  local all = lists.append({}, ids_of(where, first))
  for _, more in ipairs({ ... }) do
    lists.append(all, expect.is_list(more) and more or { more })
  end
  for _, id in ipairs(all) do
    node_id(self, where, id)
  end
  return all
end

-- Raises on an id that neither a node nor a service has, before the caller has changed any link.
local function check_ids(self, where, ids)
  for _, id in ipairs(ids) do
    expect.that(where, pcall(self.world.check_id, self.world, id), "a node's or a service's id", id)
  end
end

-- Says so if a script does not load because it requires a C module.
local function why_c_module(command)
  local _, failed = probe(command)
  local name = failed and c_module(failed.missing, { command[1] })
  return name and ("%s is a C module, and a spec runs its nodes in the sandbox, which loads none. "
    .. "To run the script without the sandbox: %s test --no-sandbox %s"):format(name, program.sim,
    command[1])
end

-- Says so if the cluster cannot fit in memory. Each node of a spec gets its own copy of the ids and
-- of the topology, so that the journal can show every message as it is.
local function why_too_large(command, options)
  local bytes = free_memory.for_run()
  local why = bytes and footprint.why_too_large({ nodes = options.nodes, script = command,
    topology = graphs.name_of(options.topology), is_shared = false, option = "`nodes`" }, bytes)
  return why and "testing.start: " .. why
end

local function blame(option, why)
  return ("testing.start: %s: %s"):format(option, why)
end

local function new_cluster(command, options, plan)
  local incidents = {} -- the first of each kind
  local cluster, message = clusters.new({
    command = command,
    nodes = options.nodes, seed = options.seed or 1, regions = plan:regions(),
    latency = options.latency,
    latency_dist = options.latency_dist,
    -- Requests overtake messages under way, so that they are answered at the same instant.
    head_of_line = options.head_of_line and not plan.has_uneven_links or false,
    sync_time = options.sync_time,
    batch_time = options.batch_time,
    max_line = options.max_line,
    disk = options.disk,
    lenient = true, -- a node may answer after its caller has timed out
    note = function(incident)
      incidents[incident.kind] = incidents[incident.kind] or incident
    end,
  })
  if cluster then
    cluster.first_incidents, cluster.plan = incidents, plan
    plan:apply(cluster.world)
  end
  return cluster, not cluster and why_c_module(command) or message
end

-- Decides the nodes and their network as a run does, and makes the cluster. Raises a failure if it
-- cannot.
local function plan_cluster(command, options)
  local script = script_graph(command, { has_disk = options.disk })
  local nodes = options.nodes or graph_ids.of_graphs(options.topology or nil, script) or { "n0" }
  options = setmetatable({ nodes = nodes }, { __index = options })
  local why = why_too_large(command, options)
  failure.need(not why, why)
  local plan = plans.new({ nodes = nodes, seed = options.seed or 1,
    latency = tonumber(options.latency) or 0, topology = options.topology or nil,
    network = options.network or nil, script_file = script and script.file, blame = blame })
  return failure.need(new_cluster(command, options, plan))
end

local OPTIONS = { nodes = true, args = true, seed = true, latency = true, latency_dist = true,
  head_of_line = true, sync_time = true, batch_time = true, init = true, strict = true,
  topology = true, network = true, max_line = true, disk = true, services = true }

local function check_options(where, options)
  expect.that(where, type(options) == "table", "options with names", options)
  for name in pairs(options) do
    if not OPTIONS[name] then
      error(("%s: unknown option %s; known are %s"):format(where, name,
        table.concat(sorted.keys(OPTIONS), ", ")), 3)
    end
  end
  expect.that(where, not options.strict or options.strict == true,
    "true or false for strict", options.strict)
  local network = options.network
  expect.that(where, not network or type(network) == "string" or type(network) == "table",
    "a name, a file or a table as network", network)
  local services = options.services
  local has_none = not services or type(services) == "table" and next(services) == nil
  expect.that(where, has_none or own_services.find(services)[1],
    'a list of services, each from require("sim.workloads").service', services)
end

-- Returns the path of a script that is given by its path or its source. Closing the second result
-- removes the file that was written for a source.
local function file_of(script)
  if script:find("^[^\n]+%.lua$") then
    local found = worlds.find_script(script) or script -- our challenges, from any folder
    inputs.note(found) -- for `watch`; the nodes record only the files that a script loads
    return found, nil
  end
  local path = os.tmpname()
  local file = assert(io.open(path, "w"))
  file:write(script)
  file:close()
  return path, scope.on_exit(function() os.remove(path) end)
end

--- Loads a script into the nodes of a new cluster; no message is sent yet.
-- @tparam string script its source, or its path: one line that ends with .lua. Only a node whose
--   script has a path can be restarted
-- @tparam table options as for start; `nodes` is a list
-- @treturn[1] table the simulator's own cluster, which is internal. Specs use `testing.start`
-- @treturn[2] nil
-- @treturn[2] string why the script does not load
function testing.load(script, options)
  check_options("testing.load", options)
  local path, _ <close> = file_of(script)
  local command = lists.append({ path }, words_of("testing.start", options.args))
  local cluster, message = failure.catch(plan_cluster, command, options)
  return cluster, message
end

local function fail(text)
  error(text, 0)
end

-- Sends each node a topology message, now and after each restart.
local function send_topology(cluster)
  local neighbours, why = failure.catch(cluster.plan.neighbours, cluster.plan)
  if why then
    error(why, 3)
  end
  function cluster.setup()
    return { type = "topology", topology = neighbours }
  end
  cluster.repeats_setup = true
  assert(cluster:ask_all(cluster.setup, 5, {}))
end

-- A test may send the topology itself. Returns the body.
local function note_request(self, body)
  self.has_sent_topology = self.has_sent_topology
    or type(body) == "table" and body.type == "topology"
  return body
end

local function warn(why)
  if why then
    io.stderr:write("hearsay.testing: warning: ", format.clean(why), "\n")
  end
end

-- The test would pass on another graph than the one that it names.
local function refuse_topology(why)
  if why then
    error("testing.start: " .. format.clean(why), 3)
  end
end

--- Starts a cluster and initialises it.
-- @tparam string script its source, or its path
-- @tparam[opt] table options
-- @tparam[opt=1] integer|{string,...} options.nodes a list of ids, or how many; at most 100,000,
--   and they must fit in memory. If a graph's file or table names nodes, those are the default
-- @tparam[opt] table options.args the script's arguments: a list of words, or parameters by name
-- @tparam[opt] string|table|function options.topology a graph for a topology message to each node,
--   as --topology sends it. A script that chooses its own graph needs none
-- @tparam[opt] string|table options.network regions, latencies and bandwidths: as --network, or the
--   table that its Lua file would return
-- @tparam[opt=1] integer options.seed the same one gives the same run
-- @tparam[opt=0] number options.latency mean, in milliseconds; 0 counts as 0.2. The latencies of
--   a network or of a graph file take precedence
-- @tparam[opt="constant"] string options.latency_dist `constant`, `uniform` or `exponential`
-- @tparam[opt=false] boolean options.head_of_line whether a request waits behind the messages that
--   are under way, as under Maelstrom
-- @tparam[opt=1] number options.sync_time how long a disk sync takes, in milliseconds
-- @tparam[opt=0] number options.batch_time milliseconds for which a node may go on taking messages
--   before it runs its tasks and timers, as on a busy machine
-- @tparam[opt] integer options.max_line bytes of the longest message between nodes, as --max-line
-- @tparam[opt=false] boolean options.disk sets `node.has_disk`, as on real machines, so that
--   scripts store their data by default. `log.open` works without it too
-- @tparam[opt] table options.services a list of services that the nodes can call, each from
--   `service` of sim.workloads
-- @tparam[opt=true] boolean options.init false leaves it to the test
-- @tparam[opt=true] boolean options.strict a broken fact (node.claim, node.always), an uncaught
--   error in a handler or timer, a node's message without a handler or a declared field, a second
--   reply to a client, or a request that a built-in service lacks fails the test. false is for a
--   test that expects such errors
-- @treturn nodes `ids`, and the methods below. `services` has the `state` of each declared service,
--   and the messages that it has `received`, under the service's name
function testing.start(script, options)
  options = options or {}
  check_options("testing.start", options)
  local args = words_of("testing.start", options.args)
  local why_unread = script_files.why_unread(script, args, script_files.read)
  warn(why_unread)
  local nodes = options.nodes or 1
  expect.that("testing.start", tonumber(nodes) or expect.is_list(nodes),
    "a number or a list of ids as nodes", nodes)
  local count = tonumber(nodes) or #nodes
  if not (count >= 1 and count <= kinds.MAX_NODES) then
    error(("testing.start: expected 1 to %s nodes, got %s"):format(format.whole(kinds.MAX_NODES),
      count), 2)
  end
  local ids = options.nodes and (type(nodes) == "table" and nodes or testing.ids(nodes))
  local cluster, why = testing.load(script, setmetatable({ nodes = ids }, { __index = options }))
  if not cluster then
    error(why, 2)
  end
  local chosen = lists.filter({ "latency", "latency-dist", "network" }, function(name)
    return options[name:gsub("-", "_")]
  end)
  for _, warning in ipairs(replaced_latencies(cluster.plan, chosen)) do
    io.stderr:write("hearsay.testing: ", warning, "\n")
  end
  own_services.add_all(cluster, own_services.find(options.services))
  own_services.start_clock(cluster)
  local self = setmetatable({
    cluster = cluster, world = cluster.world, ids = cluster.nodes,
    start_us = cluster.world:now_us(), services = cluster.services,
    askers = {}, -- node id to the client that asks it
    holds = {}, -- by number, the messages that each waits for, in words
    warnings = {}, -- those that were printed
    unread = {}, -- texts of the world's journal
    was_sent = {}, -- the types of the messages that `journal` has returned
    may_lack_disk = options.disk == nil and not lists.contains(args, "durable=false"),
    is_strict = options.strict ~= false,
    on_mistake = fail, -- gets the text of a node's mistake; the console only prints it
    has_warned = {}, checked_bytes = {}, -- of each node's log
    is_excused = {}, -- the kinds of incidents that no longer fail the test
    uncaught = {}, -- how many errors of each node were reported
  }, Nodes)
  self.world:journal() -- turns it on
  if options.init ~= false then
    assert(cluster:init())
  end
  if options.topology then
    send_topology(cluster)
    self.has_sent_topology = true
    refuse_topology(spec_graphs.why_unused_option(self.world, options.topology))
  end
  refuse_topology(not why_unread
    and spec_graphs.why_unused_argument(self.world, { script, table.unpack(args) }))
  for _, incident in ipairs(fidelity.find(cluster)) do
    io.stderr:write("hearsay.testing: warning: ", incident.kind, ": ", incident.node, ": ",
      format.clean(incident.text), "\n")
  end
  spec_failures.watch(self)
  check(self)
  return self
end

--- Seconds since the start.
-- @treturn number
function Nodes:now()
  return (self.world:now_us() - self.start_us) / 1e6
end

--- Lets time pass.
-- @tparam number seconds
function Nodes:run(seconds)
  expect.that("nodes:run", tonumber(seconds), "the seconds to run", seconds)
  assert(self.world:run(seconds))
  check(self)
end

--- Sends a node a request, and lets time pass until the reply comes.
-- @tparam string id
-- @tparam table body
-- @tparam[opt=5] number timeout seconds
-- @treturn[1] table the reply's body
-- @treturn[2] nil
-- @treturn[2] err
function Nodes:ask(id, body, timeout)
  if type(body) ~= "table" then
    error("nodes:ask: expected a node's id, and then a body such as { type = \"read\" }", 2)
  end
  check_ids(self, "nodes:ask", { id })
  local client, reply, err = self.cluster:client(), nil, nil
  local _ <close> = scope.on_exit(function() -- also after an error, or its time-out would end a run
    if client.is_waiting or client.given_up then -- otherwise it stays, to notice a second reply
      client:cancel()
      client:close()
    end
  end)
  client:request(id, note_request(self, body), timeout or 5, function(...)
    reply, err = ...
    self.world:stop()
  end)
  self:run(timeout or 5)
  self:run(0) -- a second reply may follow at the same instant
  if err and err.cause and err.cause.kind ~= "ignored" then -- an ignored node has its own hint
    self.why_unanswered = format.clean(("%s: %s"):format(err.text, err.cause.text))
  end
  return reply, err
end

--- Sends requests to several nodes at the same instant, and lets no time pass.
-- @tparam {string,...} ids
-- @tparam fun(id:string):table body_for returns the body for a node
-- @treturn table id to reply, for the nodes that replied at once
function Nodes:ask_now(ids, body_for)
  local replies = {}
  for _, id in ipairs(ids_of("nodes:ask_now", ids)) do
    local client = self.askers[id] or self.cluster:client()
    self.askers[id] = client
    client:request(id, note_request(self, body_for(id)), 1e-6, function(reply)
      replies[id] = reply
    end)
  end
  self:run(0)
  return replies
end

--- Sends a node a message, and ignores any reply.
-- @tparam string id
-- @tparam table body
function Nodes:tell(id, body)
  check_ids(self, "nodes:tell", { id or false })
  if not self.stranger then
    self.stranger = "c-stranger"
    self.world:add(self.stranger, "client", function() end)
  end
  self.world:send(self.stranger, id, note_request(self, body))
end

--- Cuts the network between two sides, in both directions.
-- @tparam string|{string,...} left a node's id, or several
-- @tparam string|{string,...} right the same
function Nodes:cut(left, right)
  self:cut_one_way(left, right)
  self:cut_one_way(right, left)
end

--- Cuts the network in one direction.
-- @tparam string|{string,...} senders a node's id, or several
-- @tparam string|{string,...} receivers the same: they no longer get messages from the senders
function Nodes:cut_one_way(senders, receivers)
  senders, receivers = ids_of("nodes:cut", senders), ids_of("nodes:cut", receivers)
  if senders[1] and receivers[1] then
    check_ids(self, "nodes:cut", senders)
    check_ids(self, "nodes:cut", receivers)
  end
  for _, sender in ipairs(senders) do
    for _, receiver in ipairs(receivers) do
      self.world:cut(receiver, sender)
    end
  end
end

--- Cuts each of these nodes off from all others.
-- @tparam string ... node ids
function Nodes:isolate(...)
  local ids = {}
  for _, side in ipairs({ ... }) do
    lists.append(ids, ids_of("nodes:isolate", side))
  end
  check_ids(self, "nodes:isolate", ids)
  for _, alone in ipairs(ids) do
    for _, id in ipairs(self.ids) do
      if id ~= alone then
        self:cut({ alone }, { id })
      end
    end
  end
end

--- Ends all cuts. Held messages stay held.
function Nodes:heal()
  self.world:heal()
end

local function catch(self, where, which, src, dest, message_type)
  check_ids(self, where, { src or false, dest or false })
  local number = self.world:hold(src, dest, which, message_type)
  self.holds[number] = ("%s from %s to %s"):format(message_type or "message", src, dest)
  if message_type then
    spec_holds.note(self, { where = where, type = message_type, dest = dest })
  end
  return number
end

--- Loses the next message that arrives on a link, even if it is under way already.
-- @tparam string src a node or a service
-- @tparam string dest
-- @tparam[opt] string message_type only a message of this type. If a body has a `kind`, that counts
--   instead
-- @treturn integer a hold; release it to check that a message was lost. In any case, the test fails
--   at its end if no node has sent that type and `dest` has no handler for it
function Nodes:drop(src, dest, message_type)
  return catch(self, "nodes:drop", "drop", src, dest, message_type)
end

--- Holds the next message on a link back until `release`. Later ones overtake it.
-- @tparam string src
-- @tparam string dest
-- @tparam[opt] string message_type as for `drop`
-- @treturn integer the hold
function Nodes:hold(src, dest, message_type)
  return catch(self, "nodes:hold", "first", src, dest, message_type)
end

--- Holds all messages on a link back until `release`. They keep their order.
-- @tparam string src
-- @tparam string dest
-- @tparam[opt] string message_type as for `drop`
-- @treturn integer the hold
function Nodes:hold_all(src, dest, message_type)
  return catch(self, "nodes:hold_all", "all", src, dest, message_type)
end

--- Lets the next message on a link pass, and holds a copy of it back until `release`.
-- @tparam string src
-- @tparam string dest
-- @tparam[opt] string message_type as for `drop`
-- @treturn integer the hold
function Nodes:hold_copy(src, dest, message_type)
  local hold = catch(self, "nodes:hold_copy", "copy", src, dest, message_type)
  self.is_excused["second reply"] = true -- the copy may be that of a forwarded request
  return hold
end

--- Ends a hold, and delivers its messages at once.
-- @tparam integer hold
-- @raise if it has caught no message, since the test then misses the case that it was written for
function Nodes:release(hold)
  local wanted = self.holds[hold] or error("this is no hold, or it was released before", 2)
  self.holds[hold] = nil
  if not self.world:release(hold) then
    error(("no %s has arrived since the hold began"):format(wanted), 2)
  end
  self:run(0)
end

-- Warns, once, if the nodes are about to lose objects that the script means to keep.
local function warn_without_disk(self, verb)
  if self.may_lack_disk and self.world:declarations("kept without a disk")[1] then
    self.may_lack_disk = false
    warn(("a %s node forgets the objects of durable.keep, since it has no disk. Give the "
      .. "script the argument durable=true, or durable=false if you mean that"):format(verb))
  end
end

--- Ends a node as a power failure would. Its disk keeps synced data, and a random prefix of later
-- writes.
-- @tparam string|{string,...} id or several
function Nodes:kill(id, ...)
  warn_without_disk(self, "killed")
  for _, one in ipairs(node_ids(self, "nodes:kill", id, ...)) do
    self.world:kill(one)
  end
end

--- Stops a node cleanly, as SIGTERM does on a real machine, and lets time pass until it has ended.
-- It refuses clients, has up to 9 s to hand over, and keeps all its writes.
-- @tparam string|{string,...} id or several, which stop at the same time
function Nodes:stop(id, ...)
  local ids = node_ids(self, "nodes:stop", id, ...)
  for _, one in ipairs(ids) do
    expect.that("nodes:stop", self.world:is_running(one), "a node that runs", one)
  end
  warn_without_disk(self, "stopped")
  assert(self.cluster:await(function(done)
    for _, one in ipairs(ids) do
      drain.begin(self.cluster, one, done)
    end
  end, drain.LIMIT + drain.LAST_SECONDS + 1, #ids))
  check(self)
end

local CHANGE = { script = { "string" }, args = { "table" } }

-- Splits the arguments of `start` and `restart` into the ids, and the change that may follow them.
local function ids_and_change(self, where, ...)
  local given, change = { ... }, {}
  local last = given[#given]
  if given[2] and type(last) == "table" and last[1] == nil then
    change = take_options(where, CHANGE, table.remove(given))
    change.args = change.args and words_of(where, change.args)
  end
  return node_ids(self, where, table.unpack(given)), change
end

-- Starts nodes that are down. A node whose new script does not load keeps its former command.
local function start_nodes(self, ids, change)
  local cluster = self.cluster
  local path, temporary
  if change.script then
    path, temporary = file_of(change.script)
  end
  local _ <close> = temporary
  for _, id in ipairs(ids) do
    local former = cluster:command_of(id)
    if change.script or change.args then
      cluster.commands[id] = lists.append({ path or former[1] },
        change.args or { table.unpack(former, 2) })
    end
    local _, why = failure.catch(cluster.restart, cluster, id)
    if why then
      cluster.commands[id] = former
      error(why, 3)
    end
  end
  local command = change.args and ids[1] and cluster:command_of(ids[1])
  warn(command and script_files.why_unread(command[1], change.args, script_files.read))
  self:run(0)
end

--- Starts a node that was killed or stopped. It has only its disk. After `nodes:stop("n0")`,
-- `nodes:start("n0", { script = "new.lua", args = { quota = 5 } })` deploys a script.
-- @tparam string|{string,...} id or several
-- @tparam[opt] table change another `script`, other `args`, or both, as for testing.start. They
--   also hold for the node's later restarts. What you leave out stays as the node last had it
-- @raise if the script does not load
function Nodes:start(id, change, ...)
  start_nodes(self, ids_and_change(self, "nodes:start", id, change, ...))
end

--- Pauses a node. Messages to it wait.
-- @tparam string|{string,...} id or several
function Nodes:pause(id, ...)
  for _, one in ipairs(node_ids(self, "nodes:pause", id, ...)) do
    self.world:pause(one)
  end
end

--- Resumes a paused node.
-- @tparam string|{string,...} id or several
function Nodes:resume(id, ...)
  for _, one in ipairs(node_ids(self, "nodes:resume", id, ...)) do
    self.world:resume(one)
  end
end

-- Calls the condition of `eventually`. It has no pcall, so that an error keeps its traceback.
local function try_condition(holds)
  spec_failures.latest.raised = true
  local returned = table.pack(holds())
  spec_failures.latest.raised = false
  return returned
end

-- Explains why `eventually` has timed out. A function that returns nothing could never succeed, so
-- the nodes are not to blame.
local function why_timed_out(self, returned)
  if returned.n == 0 then
    return "the function returned nothing, and must return true. Assertions that pass do not count"
  end
  local hint = spec_failures.graph_hint(self)
  return ("the function returned %s, and must return true%s"):format(returned[1],
    hint and ". " .. hint or "")
end

--- Lets time pass until a condition holds.
-- @tparam number bound seconds
-- @tparam fun():boolean holds returns true when the condition holds; called 100 times within the
--   bound. An error or a failed assertion in it ends the wait
-- @treturn number seconds until it held
-- @raise when it does not hold within the bound
function Nodes:eventually(bound, holds)
  if type(holds) ~= "function" and type(holds) ~= "table" then
    error("nodes:eventually takes the seconds to wait, and then a function", 2)
  end
  local start = self:now()
  local returned = try_condition(holds)
  while not returned[1] do
    if self:now() - start >= bound then
      local hints = spec_failures.script_hints(self)
      local why = table.concat({ why_timed_out(self, returned), table.unpack(hints) },
        "\n")
      spec_failures.latest.nodes = nil
      error(("the condition did not hold within %g s: %s"):format(bound, why), 2)
    end
    self:run(bound / 100)
    returned = try_condition(holds)
  end
  return self:now() - start
end

--- Kills a node and starts it again at the same instant.
-- @tparam string|{string,...} id or several
-- @tparam[opt] table change another `script` or other `args`, as for `start`
function Nodes:restart(id, change, ...)
  local ids, taken = ids_and_change(self, "nodes:restart", id, change, ...)
  self:kill(ids)
  start_nodes(self, ids, taken)
end

--- The names of the files on a node's disk, sorted.
-- @tparam string id
-- @treturn table array
function Nodes:files(id)
  local names = self.world:files(node_id(self, "nodes:files", id))
  table.sort(names)
  return names
end

--- Returns the bytes of a file on a node's disk. While the node is killed, it can also change them.
-- @tparam string id
-- @tparam string name as `files` lists it
-- @tparam[opt] string|boolean bytes the new bytes, or false to remove the file
-- @treturn ?string the bytes before the change; nil when there is no such file
function Nodes:file(id, name, bytes)
  return self.world:file(node_id(self, "nodes:file", id), name, bytes)
end

-- Empties the world's journal. The console looks at each text too.
function Nodes:collect_journal()
  table.insert(self.unread, self.world:journal())
  if self.on_journal then
    self.on_journal(self.unread[#self.unread])
  end
end

--- Messages sent and received since the last call, without those of clients.
-- @treturn {table,...} {time (seconds since the start), event ("send" or "recv"), src, dest, body},
--   in order
function Nodes:journal()
  self:collect_journal()
  local list, text = {}, table.concat(self.unread)
  self.unread = {}
  for line in text:gmatch("[^\n]+") do
    if not line:find('"src":"c', 1, true) and not line:find('"dest":"c', 1, true) then
      local entry = assert(json.decode(line))
      local message = entry.message
      self.was_sent[message.body.kind or message.body.type or ""] = true
      list[#list + 1] = {
        time = (entry.time - self.start_us) / 1e6, event = entry.event,
        src = message.src, dest = message.dest, body = message.body,
      }
    end
  end
  return list
end

--- Messages that nodes sent each other since the last call of this function or of journal.
-- @treturn {table,...} see journal
function Nodes:sent()
  local list = {}
  for _, entry in ipairs(self:journal()) do
    if entry.event == "send" then
      list[#list + 1] = entry
    end
  end
  return list
end

--- The diagnostics of a node: its log, prints and errors.
-- @tparam string id
-- @treturn string
function Nodes:log(id)
  return self.world:log(node_id(self, "nodes:log", id))
end

--- What a node waits for, holds and has counted, as `./node` says it at SIGUSR1, and its variables.
-- @tparam string id
-- @treturn string lines for a person
function Nodes:describe(id)
  return self.world:describe(node_id(self, "nodes:describe", id)) or id .. " does not run\n"
end

return testing
