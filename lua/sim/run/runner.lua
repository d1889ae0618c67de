--- Runs a test: starts a cluster, runs a workload on it while the nemesis causes faults, waits
-- until the cluster has recovered, and returns what happened.
--
-- Worker i sends its operations to node i mod n, one at a time. Each purpose has its own random
-- stream, so adding a fault does not change the load.
-- @module sim.run.runner

local asking = require "sim.run.asking"
local census = require "sim.run.census"
local clusters = require "sim.run.cluster"
local contents = require "sim.run.contents"
local data_folder = require "sim.run.data_folder"
local decide = require "sim.verdict.decide"
local description = require "sim.options.description"
local diagnosis = require "sim.diagnosis"
local disk_errors = require "sim.run.disk_errors"
local drawn_load = require "sim.run.load.drawn"
local ending = require "sim.diagnosis.ending"
local exit_warnings = require "sim.run.exit_warnings"
local exits = require "sim.run.servers.exits"
local failure = require "sim.base.failure"
local final_reads = require "sim.run.final_reads"
local given_load = require "sim.run.load.given"
local json = require "hearsay.json"
local laboratory = require "sim.run.laboratory"
local leader = require "sim.nemesis.leader"
local load = require "sim.options.load"
local nemeses = require "sim.nemesis"
local options = require "sim.options"
local own_topology = require "sim.run.own_topology"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local randoms = require "hearsay.random"
local read_back = require "sim.run.read_back"
local recovery = require "sim.run.recovery"
local results = require "sim.run.results"
local stale = require "sim.services.stale"
local warnings = require "sim.base.warnings"
local workloads = require "sim.workloads"

local OPERATION_TIMEOUT = 5 -- seconds
local QUIET = 10 -- seconds between the end of faults and the final operations
local FINAL_LIMIT = 10 -- seconds in which final operations may begin
local SETUP_TIMEOUT = 5 -- seconds
local LAST_REPLIES = 4 -- time-outs to wait for open operations, which may take several requests

-- Seconds that Maelstrom typically needs for its own work. The timers of nodes run meanwhile, so
-- these change latencies and messages per operation.
local STARTING_ALL = 0.25 -- at most, to start all nodes
local PREPARING = 0.1 -- from the setup to the first operation
local SAVING = 0.5 -- from the last operation until it stops the nodes

-- A run, see runner.run. `rules` is the workload's table.
local Run = {}
Run.__index = Run

-- Lets time pass. Raises a failure if the run ends early, for example because a node died.
function Run:wait(seconds)
  failure.need(self.world:run(seconds))
end

-- Time since the load began.
function Run:time_us()
  return self.world:now_us() - self.start_us
end

-- Numbers an event. Returns its number and its time.
function Run:mark()
  self.last_index = self.last_index + 1
  return self.last_index, self:time_us()
end

-- Returns ok, fail (it surely did not happen) or info (nobody knows).
local function outcome_of(rules, op, err)
  if not err then
    return "ok"
  end
  local is_sure = err.name ~= workloads.MALFORMED
    and (rules.operations[op.f].is_read or err.definite and not rules.is_vague)
  return is_sure and "fail" or "info"
end

-- Ends an operation. If its outcome is unknown, the worker continues as a new process.
function Run:finish(worker, op, result, err)
  op.complete_index, op.complete_us = self:mark()
  op.result = result
  op.error = err
  op.outcome = outcome_of(self.rules, op, err)
  if op.outcome == "info" then
    worker.process = { id = worker.process.id + self.opts.concurrency }
    worker.is_spent = not self.rules.is_patient
  end
  if err and err.name == workloads.MALFORMED then
    warnings.add(self.warnings, "malformed replies", worker.node, self:time_us(), err.text)
  end
  worker.busy = false
  self.busy = self.busy - 1
  if self.observe then
    self.observe(op)
  end
  self.when_free(worker)
end

function Run:invoke(worker, f, value, final)
  local op = { process = worker.process.id, worker = worker.index, node = worker.node, f = f,
    value = value, final = final, round = self.round }
  op.invoke_index, op.invoke_us = self:mark()
  self.history[#self.history + 1] = op
  worker.busy = true
  self.busy = self.busy + 1
  if worker.is_spent then -- until now the old client could receive late replies
    worker.client:close()
    worker.client, worker.is_spent = self.cluster:client(), false
  end
  if self.client_of then
    self.client_of[op] = worker.client.id
  end
  local function ask(body, answer)
    worker.client:request(worker.node, body, self.timeout, answer)
  end
  workloads.perform(self.rules, op, ask, function(result, err)
    self:finish(worker, op, result, err)
  end, worker.process)
end

-- Runs the load until the time is over, and then until no operation is open.
function Run:main_phase(nemesis)
  local world, opts = self.world, self.opts
  local is_over = opts.rate == 0 and not opts.load
  local observe
  self.generate, observe = drawn_load.generator(self)
  local issue = opts.load and given_load.start(self)
    or drawn_load.start(self, function() return is_over end)
  self.observe = not opts.load and observe or nil
  if opts.read_back and not opts.load then
    self.observe, nemesis.on_heal = read_back.start(self, observe)
  end
  self.when_free = function()
    if is_over and self.busy == 0 then
      world:stop()
    else
      issue()
    end
  end
  issue()
  self:wait(opts.time_limit)
  is_over = true
  if self.busy > 0 then
    self:wait(LAST_REPLIES * self.timeout)
  end
end

-- Runs the final operations of each worker, such as a last read. As in Maelstrom, only the
-- workload retries one.
function Run:final_phase()
  local world = self.world
  if not self.opts.engine.is_virtual then
    world:pipe_time(0) -- without load Maelstrom's pipes are about as quick as the real ones
  end
  self:wait(self.opts.quiet_time or QUIET)
  local generate
  generate, self.observe = self.rules.final(self.workload_opts, self.history,
    randoms.stream(self.opts.seed, "final"))
  local limit_us = world:now_us() + FINAL_LIMIT * 1e6
  local finishes = {} -- by worker
  self.when_free = function(worker)
    local f, value, wait = generate(worker)
    local function act()
      if f and world:now_us() < limit_us then
        self:invoke(worker, f, value, true)
      else
        finishes[worker]()
      end
    end
    if wait then
      world:after(wait, act)
    else
      act()
    end
  end
  asking.await(self, FINAL_LIMIT + LAST_REPLIES * self.timeout, function(done)
    asking.all(self.workers, function(worker, finish)
      finishes[worker] = finish
      self.when_free(worker)
    end, done)
  end)
end

-- Whether the final operations from a place on have succeeded at each node that is up. With
-- --may-refuse one node is enough.
function Run:has_final_reads(first)
  for at = first, self.opts.may_refuse and #self.history or 0 do
    if self.history[at].outcome == "ok" then
      return true
    end
  end
  return not ending.unchecked(self)[1]
end

function Run:phases()
  local opts, rules = self.opts, self.rules
  if leader.is_named(opts, self.layout.faults) then
    self.cluster.leader = leader.follow(self.cluster, opts)
  end
  failure.need(self.cluster:init())
  local setup = rules.setup and rules.setup(self.workload_opts, self.cluster)
  self.cluster.setup = setup
  if setup then
    failure.need(self.cluster:ask_all(setup, SETUP_TIMEOUT, rules.checks))
  end
  for i = 0, opts.concurrency - 1 do
    self.workers[i + 1] = { index = i, process = { id = i }, client = self.cluster:client(),
      node = opts.client_nodes[i % #opts.client_nodes + 1] }
  end
  self:wait(PREPARING + (opts.warm_up or 0))
  self.start_us, self.has_begun = self.world:now_us(), true
  local nemesis = nemeses.start(opts.engine.target(self.cluster), opts, self.layout.faults)
  self.faults, self.fault_origins = nemesis.windows, nemesis.origins
  local stop_census = census.start(self)
  local _, message = failure.catch(self.main_phase, self, nemesis)
  nemesis.stop()
  failure.need(not message, message)
  disk_errors.restart_refusing(self)
  if opts.read_back and not opts.load then
    read_back.finish(self)
  end
  if rules.final then
    final_reads.repeat_until_healed(self, function()
      local first = #self.history + 1
      self:final_phase()
      return self:has_final_reads(first)
    end)
  elseif opts.quiet_time then
    self:wait(opts.quiet_time)
  end
  stop_census()
  self.duration_us = self:time_us()
  self:wait(SAVING)
end

-- Returns the name of the workload, or nil and a message.
local function workload_of(opts, layout, world)
  local script = layout:scripts()[1]
  if opts.workload then
    return opts.workload
  elseif not script then
    return nil, "cannot infer the workload of a program: name it with -w"
  end
  return workloads.infer(world:types(script))
end

local function new_cluster(opts, folder, layout, warn)
  local engine = opts.engine
  local is_beyond_maelstrom = not engine.is_simulated or opts.recovery ~= nil
    or opts.workload and not workloads.is_maelstroms(opts.workload)
    or nemeses.has(opts, function(fault) return fault.maelstrom ~= "nemesis" end)
  return clusters.new(setmetatable({
    command = folder:command(opts), limits = opts.program.limits, group_of = layout.group_of,
    command_of = function(group) return folder:command(group.opts) end,
    head_of_line = opts.head_of_line and not layout.has_uneven_links, is_large = layout.is_large,
    spread = math.min(engine.start_time * #opts.nodes, STARTING_ALL),
    first_delay = engine.first_delay, contend = not engine.is_virtual,
    lenient = is_beyond_maelstrom, warn = warn, regions = layout.net and layout.net.region_of,
  }, { __index = opts }))
end

-- Whether the worst about a judged run is that some kind of operation never succeeded.
local function only_lacks_success(run)
  local cause = decide(run.findings, policy.of(run, "strict")).cause
  return cause ~= nil and cause.code == "no success"
end

local runner = {}

--- Runs one test and judges it.
-- @tparam table opts its description, with the program: see sim.options
-- @tparam[opt] function on_start gets the world and the options before the first message, and a
--   function that returns the run from then on
-- @tparam[opt] boolean without_spread saves the work for the true figures and the measures
-- @tparam[opt] boolean without_second_chance the caller ignores kinds of operations that never
--   succeeded, see sim.run.recovery
-- @treturn[1] table the run, see sim/run/types.lua
-- @treturn[2] nil, and why it could not run
function runner.run(opts, on_start, without_spread, without_second_chance)
  local layout, wrong = failure.catch(options.check, opts)
  if not layout then
    return nil, wrong
  end
  local told = json.array({})
  local folder <close> = data_folder.new()
  local cluster, message = new_cluster(opts, folder, layout, function(kind, node, text, summary)
    local count = #told
    warnings.add(told, kind, node, nil, text)
    if told[count + 1] then
      told[count + 1].summary = summary
    end
  end)
  if not cluster then
    return nil, message
  end
  local world = cluster.world
  local file = own_topology.file_with_latencies(opts, cluster)
  if file then
    local _ <close> = world
    local run, why = runner.run(description.vary(opts, { topology = file }), on_start,
      without_spread, without_second_chance)
    if run and opts.given.topology then
      own_topology.warn(run, opts.topology, file)
    end
    return run, why
  end
  local name, unknown = workload_of(opts, layout, world)
  if not name then
    return nil, unknown
  end
  local rules = workloads.get(name)
  if opts.converge and not rules.contents then
    return nil, ("--converge: nodes of the workload %s have no data to compare")
      :format(name)
  end
  local wrong_load = opts.load and load.why_not(opts, rules) or drawn_load.why_not(opts, name)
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
  if on_start then
    on_start(world, opts, function() return run end)
  end
  local workload_opts = description.for_workload(opts)
  workload_opts.layout, workload_opts.real_time = layout, not opts.engine.is_virtual
  run = setmetatable({
    opts = opts, workload = name, rules = rules, cluster = cluster, world = world,
    layout = layout, workload_opts = workload_opts, without_spread = without_spread,
    script = description.title(opts), command = printer.command(opts),
    policy = policy.choose(name, opts.engine.server ~= nil),
    history = {}, faults = {}, problems = json.array({}), warnings = told,
    start_us = world:now_us(), workers = {}, last_index = 0, busy = 0,
    events = cluster.events.list,
    client_of = cluster.servers and {},
    timeout = rules.timeout and rules.timeout(workload_opts) or OPERATION_TIMEOUT,
  }, Run)
  laboratory.start(run)
  message = select(2, failure.catch(run.phases, run))
  run.counts, run.duration_us = world:counts(), run.duration_us or run:time_us()
  laboratory.finish(run) -- like the counts, its figures leave out the operations that follow
  if not message and opts.converge then
    run.contents, message = failure.catch(contents.ask, run)
  end
  if not message and opts.recovery then
    message = select(2, failure.catch(recovery.check, run))
  end
  if not message and cluster.servers then
    message = select(2, failure.catch(exits.await_steady, run))
  end
  run.interrupted = message and select(2, world:ending()) or nil
  diagnosis.conclude(run, message)
  cluster:take_notes(opts.nodes)
  exit_warnings.collect(run)
  run.journal = world:journal()
  run.fingerprint = opts.engine.is_virtual and world:fingerprint() or nil
  run.programs = provenance.programs(run)
  run.results, run.details = results.build(run)
  if (opts.load or opts.operations) and not without_second_chance and only_lacks_success(run) then
    recovery.ask_again(run)
    run.results, run.details = results.build(run)
  end
  run.stale_reads = stale.blame(cluster.stale_answers or {}, run)
  local mistake = cluster.servers and cluster.servers:review(run)
  if mistake then
    local _ <close> = world
    return nil, mistake
  end
  return run
end

return runner
