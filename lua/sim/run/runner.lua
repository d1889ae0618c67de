--- Runs a test: starts a cluster, runs a workload on it while the nemesis causes faults, ends
-- the run (sim.run.ending), and returns what happened. Commands call it through sim.run.
--
-- Worker i sends its operations to node i mod n, one at a time. Each purpose has its own random
-- stream, so adding a fault does not change the load.
-- @module sim.run.runner

local census = require "sim.run.census"
local clusters = require "sim.run.cluster"
local controls = require "sim.run.control"
local data_folder = require "sim.run.data_folder"
local declared = require "sim.services.declared"
local description = require "sim.options.description"
local diagnosis = require "sim.diagnosis"
local ending = require "sim.run.ending"
local generated_load = require "sim.run.load.generated"
local driver = require "sim.run.driver"
local exit_warnings = require "sim.run.exit_warnings"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local from = require "sim.options.from"
local groups = require "sim.options.groups"
local judge = require "sim.run.ending.verdict"
local leniencies = require "sim.run.leniencies"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local topology_setup = require "sim.run.topology_setup"
local leader = require "sim.nemesis.leader"
local limits = require "sim.options.limits"
local lists = require "sim.base.lists"
local load = require "sim.options.load"
local missing_parts = require "sim.diagnosis.missing_parts"
local mistakes = require "sim.workloads.mistakes"
local nemeses = require "sim.nemesis"
local options = require "sim.options"
local own_topology = require "sim.run.own_topology"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local replicas = require "sim.run.recovery.replicas"
local run_load = require "sim.run.load"
local scripts = require "sim.options.scripts"
local sorted = require "hearsay.sorted"
local warnings = require "sim.base.warnings"
local workloads = require "sim.workloads"

local OPERATION_TIMEOUT = 5 -- seconds
local SETUP_TIMEOUT = 5 -- seconds

-- Seconds that Maelstrom typically needs for its own work. The timers of nodes run meanwhile, so
-- these change latencies and messages per operation.
local STARTING_ALL = 0.25 -- at most, to start all nodes
local PREPARING = 0.1 -- from the setup to the first operation

-- Starts the nodes and their clients.
local function set_up(run)
  local opts, rules = run.opts, run.rules
  if leader.is_named(opts, run.layout.faults) then
    run.cluster.leader = leader.follow(run.cluster, opts)
  end
  declared.add_all(run.cluster, declared.find(rules.services))
  failure.need(run.cluster:init())
  local setup = mistakes.setup(rules, run.workload_opts, run.cluster)
  run.cluster.setup = setup
  if setup then
    failure.need(run.cluster:ask_all(setup, SETUP_TIMEOUT, rules.checks))
  end
  for i = 0, opts.concurrency - 1 do
    run.workers[i + 1] = { index = i, process = { id = i }, client = run.cluster:client(),
      node = opts.client_nodes[i % #opts.client_nodes + 1] }
  end
  run:wait(PREPARING + (opts.warm_up or 0))
end

-- Makes the history: the load under faults, and the operations that follow it.
local function make_history(run, how, found)
  local opts = run.opts
  set_up(run)
  run.start_us, run.has_begun = run.world:now_us(), true
  declared.start_clock(run.cluster)
  local nemesis = nemeses.start(opts.engine.target(run.cluster), opts, run.layout.faults)
  run.faults, run.fault_origins = nemesis.windows, nemesis.origins
  local stop_census = census.start(run)
  local message = run:try(run_load, nemesis)
  nemesis.stop()
  if nemesis.deployment then
    message = message or run:try(function() nemesis.deployment:complete(run) end)
    nemesis.deployment:stop()
  end
  for _, path in ipairs(sorted.keys(nemesis.mistakes)) do
    warnings.add(run.warnings, "fault mistakes", path, nil, nemesis.mistakes[path])
  end
  failure.need(not message, message)
  ending.complete_history(run, how, found, stop_census)
end

-- Takes a run through all its phases, or up to the failure that ends it. Returns what its end
-- has found.
local function drive(run, how)
  local world, found = run.world, {}
  topology_setup.start(run)
  local message, status = run:try(make_history, how, found)
  run.counts, run.duration_us = run:count_messages(), found.duration_us or run:time_us()
  run.sent_bytes = world:counts().bytes
  run.services = declared.snapshot(run.cluster)
  topology_setup.finish(run) -- like the counts, its figures leave out the operations that follow
  local control <close> = run.control
  if not message then
    message, status = run:try(ending.check_nodes, how, found)
  end
  -- An interrupt may end a checker too, which the world does not notice.
  run.interrupted = message and (status == failure.INTERRUPTED or select(2, world:ending()))
    or control and control.is_interrupted
  diagnosis.conclude(run, message)
  run.cluster:take_notes(run.opts.nodes)
  exit_warnings.collect(run)
  run.leniencies = lists.append(leniencies(run), { own_topology.why_no_latency(run) })
  run.journal, run.drops = world:journal(), world:drops()
  run.fingerprint = run.opts.engine.is_virtual and world:fingerprint() or nil
  run.programs = provenance.programs(run)
  return found
end

-- Returns the name of the workload, or nil and a message.
local function workload_of(opts, layout, world)
  local script = layout:scripts()[1]
  if opts.workload then
    return opts.workload
  elseif not script then
    return nil, "cannot infer the workload of a program: name it with -w"
  end
  return workloads.infer(world:types(script), opts.program.words[1])
end

-- With one of these, Maelstrom could not make the run. A shrunk command relies on our own start.
local OWN_CONDITIONS = { "faults", "load", "ambush", "adversary", "fault-windows", "warm-up", "mix",
  "network", "loss", "payload", "max-line", "no-head-of-line", "batch-time", "idle" }

local function has_maelstroms_options(opts)
  return not lists.find(OWN_CONDITIONS, function(name) return opts.given[name] end)
end

-- Whether Maelstrom has the workload and the faults of a run.
local function is_maelstroms(opts)
  return (not opts.workload or workloads.is_maelstroms(opts.workload))
    and not nemeses.has(opts, function(fault) return fault.maelstrom ~= "nemesis" end)
end

-- Whether nodes start and restart as under Maelstrom. This includes runs with kills and pauses,
-- which its main branch has.
local function starts_as_maelstrom(opts)
  return opts.engine.is_simulated and opts.recovery == nil and has_maelstroms_options(opts)
    and (not opts.workload or workloads.is_maelstroms(opts.workload))
    and not nemeses.has(opts, function(fault)
      return fault.maelstrom ~= "nemesis" and fault.maelstrom ~= "main branch"
    end)
end

-- Returns the command that starts the nodes of a run, or of one group of a mixed cluster.
local function node_command(opts, folder)
  local command = folder:command(opts)
  -- Asking a shim for its interpreter costs as much as starting two nodes through it.
  if opts.engine.name ~= "process" or opts.node_count <= 2 then
    return command
  end
  return require("sim.program.shims").bypass(command, limits.WORDS)
end

-- Returns the graph files of the scripts that run as processes.
local function files_of_processes(opts)
  local files = {}
  for _, one in ipairs(groups.all(opts)) do
    local found = not one.engine.is_script and scripts.graph(one)
    for _, file in ipairs(found and found.declared.files or {}) do
      table.insert(files, { name = file.name, script = file.script, command = scripts.words(one) })
    end
  end
  return files
end

local function new_cluster(opts, folder, layout, log, on_world)
  local engine = opts.engine
  local is_beyond_maelstrom = not engine.is_simulated or opts.recovery ~= nil
    or not is_maelstroms(opts)
  local releases = opts.from and from.releases(opts)
  return clusters.new(setmetatable({
    command = releases and releases.rollback.command or node_command(opts, folder),
    releases = releases, limits = opts.program.limits, group_of = layout.group_of,
    command_of = function(group) return node_command(group.opts, folder) end,
    head_of_line = opts.head_of_line and not layout.has_uneven_links, is_large = layout.is_large,
    spread = math.min(engine.start_time * #opts.nodes, STARTING_ALL),
    first_delay = engine.first_delay, contend = not engine.is_virtual,
    starts_as_maelstrom = starts_as_maelstrom(opts),
    lenient = is_beyond_maelstrom, regions = layout:regions(),
    files_of_processes = files_of_processes(opts),
    warn = function(kind, node, text) warnings.add(log.warnings, kind, node, nil, text) end,
    note = function(incident) incidents.add(log, incident) end, on_world = on_world,
  }, { __index = opts }))
end

local function new_log()
  return { warnings = json.array(), incidents = json.array() }
end

local function new_driver(opts, name, rules, layout, cluster, log)
  local workload_opts = description.for_workload(opts)
  workload_opts.layout, workload_opts.real_time = layout, not opts.engine.is_virtual
  return driver.new({
    opts = opts, workload = name, rules = rules, cluster = cluster, world = cluster.world,
    layout = layout, workload_opts = workload_opts, is_maelstroms = is_maelstroms(opts),
    script = description.title(opts), command = printer.command(opts),
    policy = policy.choose(name, opts.engine.server ~= nil),
    warnings = log.warnings, incidents = log.incidents, events = cluster.events.list,
    start_us = cluster.world:now_us(), client_of = cluster.servers and {},
    timeout = mistakes.timeout(rules, workload_opts) or OPERATION_TIMEOUT,
  })
end

local function new_control(run, folder)
  return controls.new(run.opts, {
    start = function(opts)
      local layout, log = options.check(opts), new_log()
      local cluster = failure.need(new_cluster(opts, folder, layout, log))
      local rules = workloads.get_apart(run.workload)
      local fault_free = new_driver(opts, run.workload, rules, layout, cluster, log)
      fault_free.is_control, fault_free.without_spread = true, true
      fault_free.is_maelstroms = run.is_maelstroms
      return fault_free
    end,
    drive = function(fault_free)
      local found = {}
      topology_setup.start(fault_free)
      make_history(fault_free, {}, found)
      ending.check_nodes(fault_free, {}, found)
      return found.serving
    end,
  })
end

local runner = {}

--- Runs one test and judges it.
-- @tparam table opts its description, with the program: see sim.options
-- @tparam[opt] table how see sim.RunHow in sim/run/types.lua
-- @treturn[1] table the frozen record of the run, see sim/run/types.lua
-- @treturn[2] nil, and why it could not run
function runner.run(opts, how)
  how = how or {}
  extension.begin_run()
  local layout, wrong = failure.catch(options.check, opts)
  if not layout then
    return nil, wrong
  end
  local asked, log = opts, new_log()
  opts = layout.opts
  local folder <close> = data_folder.new()
  local cluster, message = new_cluster(opts, folder, layout, log, how.on_world)
  if not cluster then
    return nil, message
  end
  local world = cluster.world
  local name, unknown = workload_of(opts, layout, world)
  if not name then
    return nil, unknown
  end
  local rules = workloads.get(name)
  if opts.converge and not (rules.contents or replicas.exist(world, opts.nodes[1])) then
    return nil, ("--converge: nodes of the workload %s have no data to compare%s"):format(name,
      extension.is_file(name) and ". Give it `contents`, or run a script in the sandbox that "
        .. "stores or shares a set or a CRDT" or "")
  end
  local wrong_load = opts.load and load.why_not(opts, rules) or generated_load.why_not(opts, name)
  if wrong_load then
    return nil, wrong_load
  end
  local wrong_census = census.why_not(rules.census)
  if wrong_census then
    return nil, ("%s: census: %s"):format(name, wrong_census)
  end
  if opts.strict then
    world:be_strict()
  end
  local run
  if how.on_start then
    how.on_start(world, opts, function() return run end)
  end
  run = new_driver(opts, name, rules, layout, cluster, log)
  own_topology.check_file(run, asked)
  run.without_spread = how.without_spread
  if cluster.servers or opts.recovery and opts.engine.is_virtual then
    run.control = new_control(run, folder)
  end
  run.probes = cluster.servers and opts.recovery and rules.checks_probes and {} or nil
  local found = drive(run, how)
  local of_workload = lists.append(mistakes.of(rules), mistakes.take_unsent(rules))
  for _, mistake in ipairs(lists.append(of_workload, { mistakes.of_empty_history(run) })) do
    warnings.add(run.warnings, "workload mistakes", name, nil, mistake)
  end
  local lack = missing_parts.find(run)
  if lack then
    local _ <close> = world
    return nil, lack
  end
  local record = judge(run, how, found)
  local mistake = cluster.servers and cluster.servers:review(record)
  if mistake then
    local _ <close> = world
    return nil, mistake
  end
  return record
end

return runner
