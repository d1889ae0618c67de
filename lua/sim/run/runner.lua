--- Runs a test: starts a cluster, runs a workload on it while the nemesis causes faults, waits
-- until the cluster has recovered, and returns what happened.
--
-- Worker i sends its operations to node i mod n, one at a time. Each purpose has its own random
-- stream, so adding a fault does not change the load.
-- @module sim.run.runner

local census = require "sim.run.census"
local clusters = require "sim.run.cluster"
local controls = require "sim.run.control"
local data_folder = require "sim.run.data_folder"
local decide = require "sim.verdict.decide"
local declared = require "sim.services.declared"
local description = require "sim.options.description"
local diagnosis = require "sim.diagnosis"
local generated_load = require "sim.run.load.generated"
local driver = require "sim.run.driver"
local due_times = require "sim.run.settling.due_times"
local exit_warnings = require "sim.run.exit_warnings"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local from = require "sim.options.from"
local groups = require "sim.options.groups"
local leniencies = require "sim.run.leniencies"
local finding = require "sim.verdict.finding"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local overwrites = require "sim.services.overwrites"
local topology_setup = require "sim.run.topology_setup"
local late_pass = require "sim.run.settling.late_pass"
local late_values = require "sim.run.settling.late_values"
local leader = require "sim.nemesis.leader"
local limits = require "sim.options.limits"
local lists = require "sim.base.lists"
local load = require "sim.options.load"
local missing_parts = require "sim.diagnosis.missing_parts"
local mistakes = require "sim.workloads.mistakes"
local nemeses = require "sim.nemesis"
local options = require "sim.options"
local own_topology = require "sim.run.own_topology"
local own_workload = require "sim.run.settling.own_workload"
local pending = require "sim.diagnosis.pending"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local records = require "sim.record"
local replicas = require "sim.run.recovery.replicas"
local results = require "sim.run.results"
local run_load = require "sim.run.load"
local recovery = require "sim.run.recovery"
local scripts = require "sim.options.scripts"
local sorted = require "hearsay.sorted"
local stale = require "sim.services.stale"
local timers = require "sim.run.recovery.timers"
local warnings = require "sim.base.warnings"
local witness = require "sim.diagnosis.witness"
local workloads = require "sim.workloads"

local OPERATION_TIMEOUT = 5 -- seconds
local SETUP_TIMEOUT = 5 -- seconds

-- Seconds that Maelstrom typically needs for its own work. The timers of nodes run meanwhile, so
-- these change latencies and messages per operation.
local STARTING_ALL = 0.25 -- at most, to start all nodes
local PREPARING = 0.1 -- from the setup to the first operation
local SAVING = 0.5 -- from the last operation until it stops the nodes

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

--- Runs a phase, and returns why the cluster has failed in it. A mistake in the user's workload is
--- no such failure, and ends the command.
local function why_failed(phase, ...)
  local _, message, status = failure.catch(phase, ...)
  failure.need(status ~= failure.BAD_OPTIONS, message, status)
  return message
end

-- Makes the history: the load under faults, and the operations that follow it.
local function make_history(run)
  local opts = run.opts
  set_up(run)
  run.start_us, run.has_begun = run.world:now_us(), true
  declared.start_clock(run.cluster)
  local nemesis = nemeses.start(opts.engine.target(run.cluster), opts, run.layout.faults)
  run.faults, run.fault_origins = nemesis.windows, nemesis.origins
  local stop_census = census.start(run)
  local message = why_failed(run_load, run, nemesis)
  nemesis.stop()
  if nemesis.deployment then
    message = message or why_failed(nemesis.deployment.complete, nemesis.deployment, run)
    nemesis.deployment:stop()
  end
  for _, path in ipairs(sorted.keys(nemesis.mistakes)) do
    warnings.add(run.warnings, "fault mistakes", path, nil, nemesis.mistakes[path])
  end
  failure.need(not message, message)
  recovery.run(run, "history")
  if opts.quiet_time and not run.rules.final then
    run:wait(opts.quiet_time)
  end
  run.pending = pending.read(run)
  stop_census()
  run.duration_us = run:time_us()
  run:wait(SAVING)
  own_workload.settle(run)
  late_pass.review(run)
end

-- Takes a run through all its phases, or up to the failure that ends it.
local function drive(run)
  local world = run.world
  topology_setup.start(run)
  local message = why_failed(make_history, run)
  run.counts, run.duration_us = run:count_messages(), run.duration_us or run:time_us()
  run.services = declared.snapshot(run.cluster)
  topology_setup.finish(run) -- like the counts, its figures leave out the operations that follow
  local control <close> = run.control
  if not message then
    message = why_failed(recovery.run, run, "probes")
  end
  run.interrupted = message and select(2, world:ending()) or control and control.is_interrupted
  diagnosis.conclude(run, message)
  run.cluster:take_notes(run.opts.nodes)
  exit_warnings.collect(run)
  run.leniencies = lists.append(leniencies(run), { own_topology.why_no_latency(run) })
  run.journal, run.drops = world:journal(), world:drops()
  run.fingerprint = run.opts.engine.is_virtual and world:fingerprint() or nil
  run.programs = provenance.programs(run)
end

-- Returns the record of a run, with its findings and results.
local function judge(run, checked)
  local record = records.freeze(run)
  record.wait, record.settling_seconds = run.settled, run.settling_seconds
  record.was_hurried = run.was_hurried
  record.results, record.details = results.build(record, checked)
  return record
end

-- Judges a run once more with its probes. They stay in its history if they show a wrong value.
local function judge_probes(run, record)
  local probed = judge(setmetatable({ duration_us = run:time_us(),
    history = lists.append(lists.append({}, run.history), run.probes) }, { __index = run }))
  local is_wrong = finding.has(probed.decision.cause, "wrong result")
  record.judged_probes = run.probes
  return (is_wrong or probed.interrupted) and probed or record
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
      local calm = new_driver(opts, run.workload, rules, layout, cluster, log)
      calm.is_control, calm.without_spread, calm.is_maelstroms = true, true, run.is_maelstroms
      return calm
    end,
    drive = function(calm)
      topology_setup.start(calm)
      make_history(calm)
      recovery.run(calm, "probes")
    end,
  })
end

-- The kinds of operations that never succeeded, if that is the worst about a judged run.
local function kinds_without_success(record)
  local cause = decide(record.findings, policy.of(record, "strict")).cause
  if cause and cause.code == "no success" then
    return lists.map(finding.all(record.findings, cause.code), function(found)
      return found.location
    end)
  end
end

local function logs_of(run)
  local servers, logs = run.cluster.servers, {}
  for _, id in ipairs(lists.append({ servers and servers.client_host or nil }, run.opts.nodes)) do
    logs[id] = run.world:log(id)
  end
  return logs
end

local runner = {}

--- Runs one test and judges it.
-- @tparam table opts its description, with the program: see sim.options
-- @tparam[opt] table|function how see sim.RunHow in sim/run/types.lua; a function is its `on_start`
-- @treturn[1] table the frozen record of the run, see sim/run/types.lua
-- @treturn[2] nil, and why it could not run
function runner.run(opts, how)
  how = type(how) == "function" and { on_start = how } or how or {}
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
  run.without_spread, run.max_wait = how.without_spread, how.max_wait
  run.reads_once = how.reads_once
  if cluster.servers or opts.recovery and opts.engine.is_virtual then
    run.control = new_control(run, folder)
  end
  run.probes = cluster.servers and opts.recovery and rules.checks_probes and {} or nil
  drive(run)
  local of_workload = lists.append(mistakes.of(rules), mistakes.take_unsent(rules))
  for _, mistake in ipairs(lists.append(of_workload, { mistakes.of_empty_history(run) })) do
    warnings.add(run.warnings, "workload mistakes", name, nil, mistake)
  end
  local lack = missing_parts.find(run)
  if lack then
    local _ <close> = world
    return nil, lack
  end
  local record = judge(run, run.checked)
  local kinds = (opts.load or opts.operations) and not how.without_second_chance
    and kinds_without_success(record)
  if kinds then
    run.kinds_without_success = kinds
    why_failed(recovery.run, run, "judged")
    record = judge(run)
  end
  if run.has_whole_probes and record.decision.checker_valid ~= false
    and not record.interrupted then
    record = judge_probes(run, record)
  end
  record.overwrites = overwrites.blame(cluster.overwrites, record, witness.operations)
  record.stale_reads = stale.blame(cluster.stale_answers or {}, record)
  record.logs = logs_of(run)
  if opts.engine.is_virtual and (record.findings[1] or run.round) then -- see sim.run.follow_up
    record.timers, record.turns, record.work = timers.of(run), timers.turns(run), world:work()
    if how.tells_late and not opts.recovery then
      late_values.after_verdict(run, record)
    end
    record.lateness = run.lateness
    record = due_times.review(run, record)
  end
  local mistake = cluster.servers and cluster.servers:review(record)
  if mistake then
    local _ <close> = world
    return nil, mistake
  end
  return record
end

return runner
