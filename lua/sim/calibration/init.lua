--- Calibration learns the traits of a program (sim.calibration.traits) from short runs, before the
--- search begins.

local bytecode = require "sim.run.servers.bytecode"
local capacity = require "sim.calibration.capacity"
local clocks = require "sim.calibration.clock"
local decide = require "sim.verdict.decide"
local description = require "sim.options.description"
local disk = require "sim.calibration.disk"
local extension = require "sim.base.extension"
local generated_load = require "sim.run.load.generated"
local failure = require "sim.base.failure"
local fidelity = require "sim.diagnosis.fidelity"
local finding = require "sim.verdict.finding"
local from = require "sim.options.from"
local headline = require "sim.show.account.headline"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local models = require "sim.checkers.txn.models"
local own_topology = require "sim.run.own_topology"
local policy = require "sim.verdict.policy"
local replicas = require "sim.run.recovery.replicas"
local probe_script = require "sim.program.probe"
local runs = require "sim.run"
local sample = require "sim.calibration.sample"
local scales = require "sim.calibration.scales"
local services = require "sim.calibration.services"
local sorted = require "hearsay.sorted"
local sources = require "sim.nemesis.sources"
local system = require "sim.base.system"
local timeouts = require "sim.calibration.timeouts"
local timers = require "sim.run.recovery.timers"
local traffic = require "sim.calibration.traffic"
local tolerances = require "sim.nemesis.tolerances"
local traits_of = require "sim.calibration.traits"
local warnings = require "sim.base.warnings"

local calibration = {}

local PLAIN = sources.none({ load = false, operations = false, converge = false,
  availability = false, strict = false, latency = false, seed = 1, rate = 40, ["time-limit"] = 2,
  recovery = 10, idle = false, ["outlast-timers"] = false })
local TICK = 0.05 -- simulated seconds between two calls of `tick`
local MIN_FAILOVER = 0.2 -- seconds; a program that fails over faster is assumed to have no leader

---@param changes sim.Changes
---@return sim.Changes
local function plain_with(changes)
  local all = {}
  for _, some in ipairs({ PLAIN, changes }) do
    for name, value in pairs(some) do
      all[name] = value
    end
  end
  return all
end

---@param world table
---@param tick fun()
local function keep_ticking(world, tick)
  tick()
  world:after(TICK, function() keep_ticking(world, tick) end)
end

-- Makes a short run without the user's faults, with extra options and script arguments. Returns the
-- run and its traffic. The caller must close the run's world.
local function run_plain(opts, changes, args, tick)
  local all, seen = plain_with(changes), nil
  all.args = lists.append(lists.append({}, opts.args), args)
  local function watch(world)
    keep_ticking(world, tick)
    seen = traffic.watch(world, opts.nodes)
  end
  local run = failure.need(runs.make(description.vary(opts, all),
    { on_start = watch, without_spread = not opts.given.topology }))
  return run, assert(seen)
end

-- Finds the calls of node.sometimes with a literal name in the source files, so that the summary
-- also lists calls that never run.
local function declared_in(paths)
  local names = json.array()
  for _, path in ipairs(paths) do
    local source = (system.read(path) or ""):gsub("%-%-%[(=*)%[.-%]%1%]", "")
    for call in ("\n" .. source):gsub("\n%s*%-%-[^\n]*", ""):gmatch("%.sometimes(%b())") do
      names[#names + 1] = call:match(',%s*"([^"\\]*)"%s*%)$') or call:match(",%s*'([^'\\]*)'%s*%)$")
    end
  end
  return names
end

local function is_given(opts, name)
  return lists.filter(opts.args, function(arg) return arg:sub(1, #name + 1) == name .. "=" end)[1]
end

local function choices_of(opts, run, tick)
  local choices, stated = json.array(), run.world:facts("try")
  table.sort(stated, function(a, b) return a.subject < b.subject end)
  for _, statement in ipairs(stated) do
    local choice = { name = statement.subject, changes_disk = {},
      values = lists.matches(statement.value, "%s*([^,]+)") }
    local group = run.layout.group_of and run.layout.group_of[statement.node]
    local is_of_script = not group or group.opts.program.words[1] == opts.program.words[1]
    choices[#choices + 1] = is_of_script and not is_given(opts, choice.name) and choice or nil
  end
  for _, choice in ipairs(opts.engine.is_script and choices or {}) do
    for _, value in ipairs(choice.values) do
      local other = run_plain(opts, { ["time-limit"] = 0.2, recovery = false },
        { choice.name .. "=" .. value }, tick)
      local _ <close> = other.world
      choice.changes_disk[value] = disk.is_shown(other) ~= disk.is_shown(run) or nil
    end
  end
  return choices
end

---@param run sim.Run
---@return boolean
local function has_failed(run)
  return decide(run.findings, policy.of(run, "search")).valid == false
end

-- Whether a failed run passes if it waits longer before its final reads. It repeats the run with a
-- wait as long as the user's --recovery.
---@param opts sim.Description
---@param changes sim.Changes
---@param tick fun()
---@return boolean
local function is_late_as_allowed(opts, changes, tick)
  if not (opts.given.recovery and opts.engine.is_virtual) or opts.given["quiet-time"] then
    return false
  end
  local extended = plain_with(changes)
  extended["quiet-time"] = opts.recovery
  local run = run_plain(opts, extended, {}, tick)
  local _ <close> = run.world
  return not has_failed(run)
end

-- Whether the workload needs --converge to check that the nodes agree in the end. It does if it has
-- no final reads, and cannot read its writes back either. It also does under a consistency model
-- that allows stale reads, where reading a write back proves nothing.
---@param run sim.Run
---@return boolean
local function needs_converge(run)
  if not run.rules.contents or run.rules.final then
    return false
  end
  return not run.rules.read_back or run.rules.operations.txn ~= nil
    and run.opts.client_nodes[2] ~= nil
    and not models.forbidden(run.opts.consistency_models)["G-single-realtime"]
end

-- Makes a fault-free run, and derives traits from it. Returns the traits, the run with its world
-- closed, and its traffic. A fourth result has the options for another run, if only a restart can
-- show whether the nodes use a disk.
local function observe(opts, changes, tick)
  local run, seen = run_plain(opts, changes, {}, tick)
  local _ <close> = run.world
  local found, wishes = traits_of.blank(opts), run.rules.explore or {}
  local failing = finding.first(run.findings, "mostly fails")
  found.is_known = not run.interrupted
  found.failing = has_failed(run) and plain_with(changes) or nil
  found.is_wrong = found.failing and not finding.first(run.findings, "stuck")
  found.doubt = failing and headline.phrase(failing, run)
  found.may_refuse = changes["may-refuse"] or false
  found.has_disk, found.state_file = disk.is_shown(run)
  for _, role in ipairs(opts.engine.is_virtual and found.roles or {}) do
    role.synced_files = disk.synced_files(run, role.nodes)
    role.writes_data = role.synced_files[1] ~= nil or disk.writes_data(run.world, role.nodes[1])
  end
  found.faults = lists.append(json.array(), wishes.faults or {})
  lists.append(found.faults, tolerances.faults(run.world))
  found.services = services.of(run)
  found.needs_outages = wishes.needs_outages or false
  found.load_styles = json.array(sorted.keys(run.rules.styles or {}))
  found.unsupported = generated_load.unsupported(run)
  found.ignores_probes = found.has_sockets and not run.rules.checks_probes or nil
  found.is_maelstroms = run.policy == "maelstrom"
  found.has_own_workload = extension.is_file(run.workload)
  found.has_model = run.rules.has_model
  found.has_final_reads = run.rules.final ~= nil
  found.reads_back = run.rules.read_back ~= nil
  found.needs_converge = needs_converge(run)
  found.unshared = replicas.unshared(run)
  found.warnings = fidelity.warnings(run)
  local logged = warnings.find(run.warnings, "node warnings")
  if logged then
    table.insert(found.warnings, ("warning: %s: %s"):format(logged.node, logged.text))
  end
  found.unused_topology = own_topology.warning(run)
  found.slow_start = bytecode.hint(run)
  found.choices = choices_of(opts, run, tick)
  found.sometimes = declared_in(opts.engine.is_script
    and lists.append({ opts.program.words[1] }, run.world:sources()) or {})
  if opts.engine.is_simulated and found.is_known then
    if found.is_virtual and opts.nodes[2] and not (found.has_sockets or next(seen.sent)) then
      -- The nodes have been silent so far, but they may send messages on a timer.
      run.world:run(math.max(0, timers.SLOW - run.world:now_us() / 1e6))
    end
    traffic.describe(seen, run.start_us, found)
  end
  if found.has_sockets and found.is_known and not found.may_refuse then
    found.sample = sample.of(run)
    found.steps = found.roles[2] and traffic.steps(seen, run, sample.count_changes(run))
  end
  local probe = disk.probe(run)
  if found.is_virtual and found.is_known and run.workers[1] then
    found.scales = scales.of(run)
    local timer = timers.slowest(found.scales.timers, found.scales.reach)
    if timer and opts.engine.is_script and not found.has_peers then
      run.world:run(timer)
      found.scales.has_traffic = next(seen.sent) ~= nil
    end
  end
  return found, run, seen, probe
end

-- Whether the cluster has a leader. In a cluster of identical servers the busiest node counts as
-- the leader, however quickly the others replace it.
---@param opts sim.Description
---@param found sim.Traits
---@return boolean
local function has_leader(opts, found)
  local file = opts.engine.server
  local is_expected = file and (file.fields.leader or not opts.roles or found.clock.failover)
  return found.has_peers and opts.nodes[3] ~= nil
    and (is_expected or (found.clock.failover or 0) >= MIN_FAILOVER) and true or false
end

-- Measures the time-outs, connection pools and queues of the roles that call `role`, by pausing it.
---@param opts sim.Description
---@param role sim.RoleTraits
---@param found sim.Traits
---@param tick fun()
local function measure_callers(opts, role, found, tick)
  local callers = lists.filter(found.roles, function(other)
    return other ~= role and lists.contains(role.callers or {}, other.name)
  end)
  local function measure(changes, read)
    local segments = {}
    changes["warm-up"] = found.clock.warm_up > 0 and opts.warm_up + found.clock.warm_up or nil
    local function watch(world, _, get_run)
      keep_ticking(world, tick)
      segments = timeouts.watch(world, role)
      world:after(0, function() get_run().timeout = timeouts.PATIENCE end)
    end
    local run = runs.make(description.vary(opts, plain_with(changes)),
      { on_start = watch, without_spread = true, without_second_chance = true })
    local _ <close> = run and run.world
    scales.add(found.scales, run and run.workers[1] and timers.of(run) or {})
    return run and read(run, segments, callers)
  end
  if callers[1] and not role.is_spared then
    role.timeouts = measure(timeouts.options(role), timeouts.of)
    role.capacity = measure(capacity.options(opts, role), capacity.of)
  end
end

-- Makes all calibration runs. It passes the traits to `keep` after each stage, since time may run
-- out at any step.
local function learn(opts, tick, keep)
  local function run_fault_free(changes)
    local run = run_plain(opts, changes, {}, tick)
    local _ <close> = run.world
    return run
  end
  local found, run, seen, probe = observe(opts, {}, tick)
  keep(found)
  local clock, changes = clocks.start(run, run_fault_free), {}
  if clock.warm_up > 0 then
    changes = { ["warm-up"] = opts.warm_up + clock.warm_up,
      recovery = PLAIN.recovery * clock.scale }
    found, run, seen, probe = observe(opts, changes, tick)
  end
  if finding.first(run.findings, "stuck") then -- perhaps only followers refuse requests
    changes["may-refuse"] = true
    local lenient = table.pack(observe(opts, changes, tick))
    if not finding.first(lenient[2].findings, "stuck") then
      found, run, seen, probe = table.unpack(lenient, 1, lenient.n)
    end
  end
  found.clock = clock
  found.is_wrong = found.is_wrong and not is_late_as_allowed(opts, changes, tick)
  keep(found)
  if probe then
    probe["warm-up"], probe["may-refuse"] = changes["warm-up"], found.may_refuse
    local restarted = run_plain(opts, probe, {}, tick)
    local _ <close> = restarted.world
    found.has_disk, found.state_file = disk.is_shown(restarted)
    -- A program without a disk may lose its data in a kill, but it must start again.
    if has_failed(restarted) and finding.first(restarted.findings, "exited") then
      found.failing = found.failing or plain_with(probe)
    end
  end
  if opts.engine.is_simulated and not finding.fatal(run.findings) and not run.interrupted then
    clocks.add_failover(clock, run, seen.sent, run_fault_free)
    found.has_leader = has_leader(opts, found)
    for _, role in ipairs(found.roles) do
      measure_callers(opts, role, found, tick)
    end
  end
end

-- Learns the traits of the new script of a deployment. The nodes count as having a disk only if the
-- old script uses one too. A parameter is varied only if both scripts take the same values.
local function learn_deployment(opts, tick, keep)
  local old = from.old_alone(opts)
  local found ---@type sim.Traits
  learn(from.new_alone(opts), tick, function(better)
    found = better
    keep(found)
  end)
  found.choices = lists.filter(found.choices, function(choice)
    return not is_given(old, choice.name) and not lists.find(choice.values, function(value)
      return not probe_script(lists.append(description.command(old),
        { choice.name .. "=" .. value }), opts.program.limits, opts.disk)
    end)
  end)
  local run = run_plain(old, { recovery = false }, {}, tick)
  local _ <close> = run.world
  found.has_disk = found.has_disk and disk.is_shown(run)
end

--- Calibrates a program, and returns its traits. Raises a failure if the program cannot run.
---@param opts sim.Description
---@param deadline number? when to stop, on the clock of machine.now
---@param tick fun() called now and then, to show progress
---@return sim.Traits
function calibration.run(opts, deadline, tick)
  machine.deadline(deadline)
  local found = traits_of.blank(opts)
  local _, why, status = failure.catch(opts.from and learn_deployment or learn, opts, tick,
    function(better) found = better end)
  local is_interrupted = interrupts.is_pending()
  machine.deadline()
  failure.need(not why or is_interrupted, why, status)
  found.is_unfinished = is_interrupted or nil
  return found
end

return calibration
