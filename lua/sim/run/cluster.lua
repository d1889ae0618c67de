--- A cluster of nodes. They all run the same program, unless it is mixed.
-- @module sim.run.cluster

local client = require "sim.run.client"
local declared = require "sim.graph.declared"
local coverage = require "sim.program.coverage"
local engine_notes = require "sim.run.engine_notes"
local engines = require "sim.engines"
local events = require "sim.record.events"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local progress = require "sim.base.progress"
local randoms = require "hearsay.random"
local worlds = require "hearsay.world"

local INIT_TIMEOUT = 10 -- seconds, as Maelstrom's
local LEAVING = 0.001 -- seconds in which the client of init still notices a second reply
local MANY = 100 -- nodes that take so long to start that an interrupt must not wait for them

local Cluster = {}
Cluster.__index = Cluster

local cluster = {
  --- With more nodes, messages only refer to the ids and the topology, and starting shows progress.
  HUGE = 1000,
}

-- Draws when each node starts, in seconds. Returns the starts in order of time.
local function draw_starts(options)
  local random, starts = randoms.stream(options.seed, "starts"), {}
  for i, id in ipairs(options.nodes) do
    starts[i] = { id = id, place = i, time = random:unit() * (options.spread or 0) }
  end
  starts[1].time = starts[1].time + random:unit() * (options.first_delay or 0)
  table.sort(starts, function(a, b)
    return a.time < b.time or a.time == b.time and a.place < b.place
  end)
  return starts
end

--- Makes the world and loads the script into each node. Sends no message yet.
-- @tparam table options some of sim.options.description: engine (default: lua), live, nodes, seed,
--   latency, latency_dist, head_of_line, max_line, sync_time, batch_time, topology. And
--
--   - command: the words that each node runs; limits: options of ./node and their values
--   - group_of: by id, the group of each node of a mixed cluster, see sim.options.groups
--   - command_of: returns the words that the nodes of such a group run
--   - releases: the two scripts of a deployment, see sim.nemesis.deployment
--   - lenient, is_large: see hearsay.world
--   - spread: seconds over which the nodes start, each at a random time of its own; default 0.
--     Without it, the timers of all nodes fire together, which distorts a script whose period
--     equals the latency
--   - first_delay: the longest extra delay of the first node, in seconds; default 0
--   - contend: whether nodes that are still starting delay the later ones, as processes do
--   - starts_as_maelstrom: whether `init` has only Maelstrom's fields, also for a script, and a
--     restarted node then gets the first messages that came while it was down
--   - regions: by id, for node.region, and for a script's graph file or function
--   - files_of_processes: the graph files of the scripts that run as processes
--   - warn: called with the kind, node and text of each warning, see sim.base.warnings
--   - on_world: called with the world before it has nodes
--   - note: called with each incident, see sim.record.incidents
-- @return a cluster with `world`, `nodes`, `opts` and `events`; or nil and why the script does
--   not load
function cluster.new(options)
  local engine = options.engine or engines.lua
  local ok_world, world = pcall(worlds.new, {
    seed = options.seed,
    latency = (options.latency or 0) / 1000,
    latency_dist = options.latency_dist == "exact" and "constant" or options.latency_dist,
    head_of_line = options.head_of_line and not engine.server,
    sync_time = options.sync_time and options.sync_time / 1000,
    batch_time = options.batch_time and options.batch_time / 1000,
    real_time = engine.world.real_time, wasm = engine.world.wasm, native = engine.world.native,
    server = engine.world.server, max_line = options.max_line,
    limits = options.limits, coverage = coverage.attach(),
    lenient = options.lenient or engine.server ~= nil, has_disk = options.disk,
    large = options.is_large, mixed = options.group_of ~= nil,
    as_maelstrom = options.starts_as_maelstrom,
  })
  if not ok_world then
    return nil, world
  elseif options.on_world then
    options.on_world(world)
  end
  local warn, note = options.warn or function() end, options.note or function() end
  local of_stores, why = failure.catch(engine.set_up, world, options, note)
  if why then
    return nil, why
  end
  local self = setmetatable({ world = world, nodes = options.nodes, next_client = 0,
    starts = draw_starts(options), starting = 0, contend = options.contend, warn = warn }, Cluster)
  self.opts, self.events, self.note_readers, self.note = options, events.new(), {}, note
  self.commands = {} -- by id, the script and arguments of a node that has been given others
  self.drains = {} -- by id, the sim.Drain of a node that has got SIGTERM since its last start
  if of_stores then -- see sim.services
    self.stale_answers, self.overwrites = of_stores.stale_answers, of_stores.overwrites
  end
  self.is_large, self.max_line = options.is_large, options.max_line
  self.client_nodes = options.client_nodes or self.nodes
  local words = lists.append({ table.unpack(engine.launcher()) }, options.command)
  if engine.server then
    self.next_client = engine.server.fields.client and 1 or 0 -- c0 is the host of that program
    self.servers, why = failure.catch(require("sim.run.servers").new, world, options, words)
    if why then
      return nil, why
    end
  end
  function self.is_script(id)
    return (options.group_of and options.group_of[id].opts.engine or engine).is_script
  end
  self.refers = #self.nodes > cluster.HUGE or options.topology == "total"
  self.ids_for = self:share("node_ids", function() return self.nodes end)
  local shown <close> = progress.new("nodes started", #self.starts)
  local now = 0
  for i, start in ipairs(self.starts) do
    if #self.starts > cluster.HUGE and i % 1000 == 0 then
      shown:step(i)
    end
    world:run(start.time - now) -- the next run reports a failure again
    if #self.starts > MANY and not machine.wait(0) then
      return nil, "interrupted"
    end
    local group = options.group_of and options.group_of[start.id]
    local ok, message
    if group and group.number > 0 then
      local own = group.opts.engine
      ok, message = world:add_node(start.id, lists.append({ table.unpack(own.launcher()) },
        options.command_of(group)), own.world, group.number)
      message = message and ("--mix, %s: %s"):format(group.name, message)
    else
      ok, message = world:add_node(start.id, words)
    end
    if not ok then
      return nil, message
    end
    now = start.time
  end
  self.regions = next(options.regions or {}) and options.regions or nil
  self.are_regions_shared = self.regions and not declared.of(world).is_function
    and world:share_regions(json.encode(self.regions))
  why = select(2, failure.catch(self.read_graphs, self))
  return not why and self or nil, why
end

-- Reads the graphs that the nodes get with `init`. Raises a failure that names a bad file.
function Cluster:read_graphs()
  self.graph_files = declared.read_files(self, self.opts.regions)
  self.graphs = lists.append({ declared.built_in(self) }, self.graph_files)
end

--- Returns the script that a node runs, or will run at its next start, and its arguments.
function Cluster:command_of(id)
  return self.commands[id] or self.opts.command
end

--- Prepares the value of `node_ids` or `topology`, which every node gets. A large cluster encodes
-- it once. If it is huge, or its topology is total, the messages to scripts only refer to it.
-- @tparam string field
-- @tparam function make returns the value
-- @tparam[opt] boolean is_total whether it is the topology that links all nodes
-- @treturn function from the id of a node to what its message has in that field
function Cluster:share(field, make, is_total)
  if not self.is_large then
    return make
  end
  local reference = is_total and self.world:share(field)
  local text = not reference and json.encode(make())
  reference = reference or self.refers and self.world:share(field, text)
  local short, long = reference and json.raw(reference), nil
  return function(id)
    if short and self.is_script(id) then
      return short
    end
    long = long or json.raw(text or json.encode(make()))
    return long
  end
end

--- Appends to `events` what the engines of some nodes have noted since the last call.
function Cluster:take_notes(ids)
  for _, id in ipairs(ids) do
    if not self.is_script(id) then
      self.note_readers[id] = self.note_readers[id] or engine_notes.reader(self.world, id)
      for _, event in ipairs(self.note_readers[id]:read()) do
        self.events:append(event)
      end
    end
  end
end

--- Records what has just happened to a node, see sim.record.events.
function Cluster:record(id, kind)
  self:take_notes({ id })
  self.events:append({ kind = kind, node = id, time_us = self.world:now_us() })
end

--- Returns the id for a new client: c0, c1, ..
function Cluster:client_id()
  self.next_client = self.next_client + 1
  return "c" .. self.next_client - 1
end

--- Adds a client.
-- @tparam[opt] boolean is_for_init a server's supervisor answers that, and not the server
function Cluster:client(is_for_init)
  local id = self:client_id()
  return self.servers and not is_for_init and self.servers:client(id)
    or client.new(self.world, id, self.note)
end

-- Sends a node a request from a new client. Calls done with nil, or with what is wrong with the
-- reply and a table: the `node` and the `error`, if any. As in Maelstrom, only the client of init
-- leaves afterwards.
function Cluster:ask(id, body, timeout, check, done)
  local asker = self:client(body.type == "init")
  asker:request(id, body, timeout, function(reply, err)
    if body.type == "init" then
      self.world:after(LEAVING, function() asker:close() end)
    end
    local wrong = reply and check and check(reply)
    local how = err and (err.cause and (" within %g s"):format(timeout) or ": " .. tostring(err))
    done(err and ("%s did not answer %q%s"):format(id, body.type, how)
      or wrong and ("%s answered %q with a malformed reply: %s"):format(id, body.type, wrong),
      { node = id, error = err })
  end)
end

--- Runs until every node has finished a task.
-- @tparam function start starts the task. It gets a function to call once for each node, with a
--   message if that node failed, and details, of which the first become `self.failed`
-- @tparam number limit seconds
-- @tparam[opt] integer count the nodes that take part; default: all
-- @return true, or nil and what went wrong first
function Cluster:await(start, limit, count)
  local open, problem, failed = count or #self.nodes, nil, nil
  start(function(wrong, details)
    failed = failed or wrong and details
    open, problem = open - 1, problem or wrong
    if open == 0 then
      self.world:stop()
    end
  end)
  local ok, message = open == 0, nil
  if not ok then
    ok, message = self.world:run(limit)
  end
  if not ok or problem then
    self.failed = ok and failed or nil
    return nil, message or problem
  end
  return true
end

--- Sends every node a request at once and runs until all have replied.
-- @tparam function body_for called with a node id, returns the request's body
-- @tparam number timeout seconds
-- @tparam table checks type of a request to the schema of its reply
-- @return true, or nil and a message about the first bad reply
function Cluster:ask_all(body_for, timeout, checks)
  return self:await(function(done)
    for _, id in ipairs(self.client_nodes) do
      local body = body_for(id)
      self:ask(id, body, timeout, checks[body.type], done)
    end
  end, timeout + 1, #self.client_nodes)
end

-- Returns the regions for a node's init. A script in this process looks single regions up in the
-- world, unless its graph function needs them all. Another program may refuse an unknown field.
function Cluster:regions_for(id)
  if self.is_script(id) then
    return not self.are_regions_shared and self.regions or nil
  end
  local group = self.opts.group_of and self.opts.group_of[id]
  local program = (group and group.opts or self.opts).program
  return program and program.script and self.regions
end

-- `all_started_in` is an upper bound of the seconds until the last node gets its init; default 0.
function Cluster:init_one(id, done, all_started_in, is_restart)
  self.starting = self.starting + 1
  local body = { type = "init", node_id = id, node_ids = self.ids_for(id) }
  if self.graphs[1] and self.is_script(id) then
    body.graphs = declared.parts(self.graphs, id)
  end
  if self.is_script(id) and not self.opts.starts_as_maelstrom then
    body.max_line = self.max_line -- see hearsay.flow
    body.all_started_in = all_started_in or 0 -- see node.all_started
    body.is_restart = is_restart -- see hearsay.raft.protocol.log
  end
  body.regions = self:regions_for(id)
  body.skips_reloads = self.is_script(id) and self.opts.skips_reloads or nil
  for name, value in pairs(self.servers and self.servers.init_fields[id] or {}) do
    body[name] = value
  end
  self:ask(id, body, INIT_TIMEOUT, function(reply)
    return reply.type ~= "init_ok" and ("type is %s, not init_ok"):format(tostring(reply.type))
  end, function(...)
    self.starting = self.starting - 1
    done(...)
  end)
end

-- Sends init to node i and then to the rest. Maelstrom launches each node in a thread. These
-- threads share the processors with the nodes that are still starting, which widens the gaps.
function Cluster:init_from(i, done)
  local start, threads = self.starts[i], #self.starts - i + 1
  local gap = start.time - (i > 1 and self.starts[i - 1].time or 0)
  self.world:after(gap, function()
    self.world:after(gap * self.starting / threads, function()
      self:init_one(start.id, done, self.starts[#self.starts].time * #self.starts)
      if threads > 1 then
        self:init_from(i + 1, done)
      end
    end)
  end)
end

--- Starts a node that was killed, and initialises it. With `repeats_setup` it then gets the request
-- that `setup(id)` returns, such as the topology. It runs `commands[id]`, if that is set. Raises a
-- failure if the script does not load.
function Cluster:restart(id)
  if self.deployment then
    self.deployment:before_restart(id)
  end
  local command = self.commands[id]
  self:record(id, "started")
  failure.need(self.world:start(id, command))
  self.drains[id] = nil
  if command then -- the script may name another graph
    local graph = declared.of(self.world)
    self.are_regions_shared = self.are_regions_shared and not graph.is_function
    if #graph.files > #self.graph_files then
      self:read_graphs()
    end
  end
  self:init_one(id, function(wrong)
    if not wrong and self.opts.starts_as_maelstrom then
      self.world:redeliver(id)
    end
    if not wrong and self.repeats_setup and self.setup
      and (self.client_nodes == self.nodes or lists.contains(self.client_nodes, id)) then
      self.has_repeated_setup = true
      self:ask(id, self.setup(id), INIT_TIMEOUT, nil, function() end)
    end
  end, nil, true)
end

--- Sends init to each node when it starts, and waits for init_ok, and for servers until they are
-- ready. Returns as ask_all does.
function Cluster:init()
  local latest = self.starts[#self.starts].time * #self.starts -- with the widest gaps
  if self.servers then
    self.servers:before_init()
  end
  local ok, why = self:await(function(done)
    if self.contend then
      return self:init_from(1, done)
    end
    for _, start in ipairs(self.starts) do
      self.world:after(start.time, function()
        self:init_one(start.id, done, self.starts[#self.starts].time - start.time)
      end)
    end
  end, latest + INIT_TIMEOUT + 1)
  if ok and self.servers then
    why = select(2, failure.catch(self.servers.after_init, self.servers, self))
    return not why or nil, why
  end
  return ok, why
end

return cluster
