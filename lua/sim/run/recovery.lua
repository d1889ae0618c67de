--- Implements --recovery: after the faults have ended, every node that is up must answer again.
--
-- Each node gets a fresh operation of each kind that the history has, again and again, until it
-- answers or the time is over. These operations come after all others and are not judged.
-- The network and the disks are fast meanwhile: a node whose time-outs are too short for them is
-- not stuck for good.

local asking = require "sim.run.asking"
local ending = require "sim.diagnosis.ending"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local continued = require "sim.run.load.continued"
local laboratory = require "sim.run.laboratory"
local lists = require "sim.base.lists"
local new_work = require "sim.run.new_work"
local warnings = require "sim.base.warnings"

local recovery = {
  --- The rule of a problem when a node does not recover.
  STUCK = "stuck",
}

local MIN_PIPE_TIME = 0.002 -- seconds

local SECOND_CHANCE, SECOND_CHANCE_IN_REAL_TIME = 60, 10 -- seconds

-- The last operation of each kind, in the order of their first appearance.
local function samples_of(history)
  local samples, place = {}, {}
  for _, op in ipairs(history) do
    if not op.planned then
      place[op.f] = place[op.f] or #samples + 1
      samples[place[op.f]] = op
    end
  end
  return samples
end

---@class sim.Probe one kind of operation at one node
---@field node string
---@field f string
---@field draw fun(): sim.Step[]? see sim.run.load.continued
---@field has_always_worked boolean before the faults
---@field is_answered boolean?
---@field is_spent boolean? the workload has no more operations of this kind
---@field err table? the last error

-- Sends operations until one is answered, and calls `on_attempt` after each.
local function repeat_probe(run, probe, on_attempt)
  local client = run.cluster:client()
  local function perform(steps, at, finish)
    local step = steps[at]
    local op = { f = step.f, value = step.value, node = probe.node }
    asking.perform(run, client, op, step.process or {}, function(_, err)
      if err or at == #steps then
        return finish(err)
      end
      perform(steps, at + 1, finish)
    end)
  end
  local function question(finish)
    local steps = probe.draw()
    if not steps then
      probe.is_spent = true
      return on_attempt()
    end
    perform(steps, 1, function(err)
      probe.err = err
      finish(probe.f, err)
      on_attempt()
    end)
  end
  asking.until_answered(run, asking.backoff(run), question, function()
    probe.is_answered = true
  end)
end

-- Whether all operations of a kind succeeded that ended before the first fault, and there were
-- some.
local function has_always_worked(run, f)
  local until_us, has_worked = run.faults[1] and run.faults[1].from_us or math.huge, false
  for _, op in ipairs(run.history) do
    if op.f == f and op.complete_us and op.complete_us <= until_us then
      if op.outcome ~= "ok" then
        return false
      end
      has_worked = true
    end
  end
  return has_worked
end

-- Probes some nodes until `is_enough(probes)`, or for so many seconds. Returns the probes. Raises a
-- failure if the run ends meanwhile.
local function run_probes(run, samples, nodes, seconds, is_enough)
  local probes, draw = {}, continued.drawer(run)
  local places = {}
  for place, id in ipairs(run.opts.nodes) do
    places[id] = place
  end
  for _, sample in ipairs(samples) do
    local has_worked = has_always_worked(run, sample.f)
    for _, id in ipairs(nodes) do
      probes[#probes + 1] = { node = id, f = sample.f, has_always_worked = has_worked,
        draw = function() return draw(sample, places[id]) end }
    end
  end
  laboratory.calm(run)
  if run.opts.latency_dist == "exact" then -- it has no pipes, and now no latency either
    run.world:pipe_time(MIN_PIPE_TIME)
  end
  asking.await(run, seconds, function(done)
    local function check()
      if is_enough(probes) then
        done()
      end
    end
    for _, probe in ipairs(probes) do
      repeat_probe(run, probe, check)
    end
    check()
  end)
  return probes
end

-- An operation of a user's workload may wait or be refused by design, like taking a lock.
local function may_fail_by_design(run, probe)
  local err = probe.err
  return asking.is_own_workload(run) and (not probe.has_always_worked
    or err ~= nil and err.definite and err.name ~= "temporarily_unavailable")
end

-- Whether a probe needs no answer of its own, since another one has an answer.
local function is_excused(run, probe, probes)
  local has_refused = run.opts.may_refuse and probe.err and probe.err.definite
  local is_lenient = may_fail_by_design(run, probe)
  for _, other in ipairs((is_lenient or has_refused) and probes or {}) do
    if other.is_answered and (is_lenient and other.node == probe.node
      or has_refused and (is_lenient or other.f == probe.f)) then
      return true
    end
  end
  return probe.is_spent
end

local function first_stuck(run, probes)
  for _, probe in ipairs(probes) do
    if not probe.is_answered and not is_excused(run, probe, probes) then
      return probe
    end
  end
end

-- Whether some node has answered each kind.
local function are_all_served(samples, probes)
  local is_served = {}
  for _, probe in ipairs(probes) do
    is_served[probe.f] = is_served[probe.f] or probe.is_answered
  end
  return not lists.filter(samples, function(sample) return not is_served[sample.f] end)[1]
end

local function nodes_up(run)
  return lists.filter(ending.live_nodes(run), function(id) return run.world:is_running(id) end)
end

local function add_problem(run, node, summary, text)
  local warning = run.world:warning(node)
  run.problems[#run.problems + 1] = { node = node, time = run:time_us() * 1000,
    rule = recovery.STUCK, code = recovery.STUCK, summary = node .. " is stuck: " .. summary,
    text = format.clean("is stuck: " .. text .. (warning and "; " .. warning or "")) }
end

-- The nodes that have answered every probe.
local function nodes_serving(run, probes)
  return lists.filter(nodes_up(run), function(id)
    return not lists.find(probes, function(probe)
      return probe.node == id and not probe.is_answered
    end)
  end)
end

--- Waits until all nodes that are up answer and do new work, and adds a problem to the run if one
--- does not. Sets `has_recovered`. Raises a failure if the run ends meanwhile.
---@param run sim.Run with all faults healed
function recovery.check(run)
  if not ending.has_majority(run) then
    warnings.add(run.warnings, "checks off", "--recovery", nil, ending.NO_MAJORITY)
    return
  end
  local samples = samples_of(run.history)
  local probes = run_probes(run, samples, nodes_up(run), run.opts.recovery, function(all)
    return not first_stuck(run, all)
  end)
  local stuck = first_stuck(run, probes)
  run.has_recovered = not stuck and are_all_served(samples, probes) or nil
  local seconds = run.opts.recovery
  if stuck then
    add_problem(run, stuck.node,
      ("no %s succeeds there, %g s after the last fault"):format(stuck.f, seconds),
      ("no %s has succeeded for %g s without faults; the last one got %s"):format(stuck.f, seconds,
        stuck.err and tostring(stuck.err) or "no reply"))
    return
  end
  local deaf = run.faults[1] and new_work.find_deaf(run, nodes_serving(run, probes))
  if deaf then
    local text = ("it accepts a new %s after the last fault, and does not show it in %g s"):format(
      run.rules.new_work.f, seconds)
    add_problem(run, deaf, text, text)
  end
end

--- Gives the kinds of operations that never succeeded a second chance, and sets `has_recovered` if
-- some node answers each, or none has to. In a load of a few operations, a right node may well fail
-- all of a kind.
---@param run sim.Run a judged run, with its world still open
function recovery.ask_again(run)
  if not ending.has_majority(run) then
    run.has_recovered = true
    return
  elseif run.opts.recovery then -- they have had their chance
    return
  end
  local failed = lists.map(finding.all(run.findings, "no success"), function(found)
    return found.location
  end)
  local samples = lists.filter(samples_of(run.history), function(op)
    return lists.contains(failed, op.f)
  end)
  local probes = failure.catch(run_probes, run, samples, nodes_up(run),
    run.opts.engine.is_virtual and SECOND_CHANCE or SECOND_CHANCE_IN_REAL_TIME,
    function(all) return are_all_served(samples, all) end)
  run.has_recovered = probes and are_all_served(samples, probes) or nil
end

return recovery
