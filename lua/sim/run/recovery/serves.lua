--- Every node that is up must answer each kind of operation again.

local extension = require "sim.base.extension"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local pending = require "sim.diagnosis.pending"
local probing = require "sim.run.recovery.probing"
local readiness = require "sim.run.recovery.readiness"
local timeline = require "sim.record.timeline"
local timers = require "sim.run.recovery.timers"
local warnings = require "sim.base.warnings"

--- A probe that a node has failed, with the state of the run when the probing began.
---@class sim.Unserved
---@field began_us integer the start of the probing, since the load began
---@field timers number[] the timers of all nodes at that time, in seconds
---@field probe sim.Probe

-- Whether a failed probe may be intended. In a custom workload an operation may wait or be refused
-- by design, like taking a lock.
---@param run sim.Driver
---@param probe sim.Probe
---@return boolean
local function may_fail_by_design(run, probe)
  local err = probe.err
  return extension.is_file(run.workload) and (not probe.has_always_worked
    or run.rules.operations[probe.f].may_block
    or err ~= nil and err.definite and err.name ~= "temporarily_unavailable")
end

-- Whether an unanswered probe is acceptable. An operation that may fail by design is excused if its
-- node answered another kind. With --may-refuse, a refusal is excused if another node answered. A
-- probe is also excused if the workload has no more operations of its kind.
---@param run sim.Driver
---@param probe sim.Probe
---@param probes sim.Probe[]
---@return boolean?
local function is_excused(run, probe, probes)
  local has_refused = run.opts.may_refuse and probe.err and probe.err.definite
  local is_lenient = may_fail_by_design(run, probe)
  if not (is_lenient or has_refused) then
    return probe.is_spent
  end
  for _, other in ipairs(probes) do
    local excuses_node = is_lenient and other.node == probe.node
    local excuses_refusal = has_refused and (is_lenient or other.f == probe.f)
    if other.is_answered and (excuses_node or excuses_refusal) then
      return true
    end
  end
  return probe.is_spent
end

---@param run sim.Driver
---@param probes sim.Probe[]
---@return sim.Probe?
local function first_stuck(run, probes)
  for _, probe in ipairs(probes) do
    if not probe.is_answered and not is_excused(run, probe, probes) then
      return probe
    end
  end
end

-- Returns a probe of a generated workload whose kind has worked in the run, but which no node has
-- answered with anything but error 11 so far. That may be a leak, or just a store that is full.
---@param run sim.Driver
---@param probes sim.Probe[]
---@return sim.Probe?
local function first_refused(run, probes)
  local has_reply = {}
  for _, probe in ipairs(probes) do
    has_reply[probe.f] = has_reply[probe.f] or probe.is_answered or probe.is_spent
      or probe.err and probe.err.name ~= "temporarily_unavailable"
  end
  return lists.find(run.rules.is_generated and probes or {}, function(probe)
    return not has_reply[probe.f] and lists.find(run.history, function(op)
      return op.f == probe.f and op.outcome == "ok"
    end)
  end)
end

-- Whether a node does answer a probe, but with a malformed reply. Such a node is not stuck, and
-- more time would not help. The reply is a finding of its own.
---@param run sim.Driver
---@param probe sim.Probe
---@return boolean
local function answers_wrongly(run, probe)
  return probe.err ~= nil and probe.err.name == "malformed_reply"
    and incidents.first(run, "malformed reply") ~= nil
end

-- The nodes that have answered every probe.
---@param run sim.Driver
---@param probes sim.Probe[]
---@return string[]
local function nodes_serving(run, probes)
  return lists.filter(probing.nodes(run), function(id)
    return not lists.find(probes, function(probe)
      return probe.node == id and not probe.is_answered
    end)
  end)
end

---@param run sim.Driver
---@return sim.Recovered
return function(run)
  if not readiness.has_majority(run) then
    warnings.add(run.warnings, "checks off", "--recovery", nil, readiness.why_no_majority(run))
    return {}
  end
  local unchecked = readiness.describe_stranded(run)
  if unchecked then
    warnings.add(run.warnings, "checks off", "--recovery", nil, unchecked)
  end
  local samples, seconds = probing.samples(run.history), assert(run.opts.recovery)
  local began_us, set_timers = run:time_us(), timers.of(run)
  local probes = probing.run(run, samples, seconds, function(all)
    return not (first_stuck(run, all) or first_refused(run, all))
  end)
  run:note_wait(began_us)
  local stuck, found = first_stuck(run, probes), {}
  if stuck or run:time_us() - began_us > run.timeout * 1e6 then
    found.pending = pending.read(run) or false
  end
  if stuck and answers_wrongly(run, stuck) then
    return found
  elseif stuck then
    local last_reply = "no reply"
    if stuck.err then
      last_reply = getmetatable(stuck.err) and tostring(stuck.err)
        or "this error: " .. stuck.err.text
    end
    local problem = probing.add_stuck(run, stuck.node,
      ("no %s succeeds there, %g s after the %s"):format(stuck.f, seconds,
        timeline.is_fault_free(run) and "load" or "last fault"),
      ("no %s has succeeded for %g s without faults; the last one got %s"):format(stuck.f, seconds,
        last_reply))
    local is_served = probing.are_all_served({ stuck }, probes)
    problem.is_refusal = is_served and stuck.err and stuck.err.definite or nil
    found.unserved = { began_us = began_us, timers = set_timers, probe = stuck }
    return found
  end
  local refused = first_refused(run, probes)
  if refused and refused.err then
    incidents.add(run, { kind = "keeps refusing", node = refused.node,
      summary = ("in the end, every %s got error 11 for %g s"):format(refused.f, seconds),
      text = ("refuses every %s: %s"):format(refused.f, refused.err.text),
      advice = "Does a handler keep a slot or a lock? A refusal for good needs another code." })
  end
  found.has_recovered = probing.are_all_served(samples, probes)
  found.serving = nodes_serving(run, probes)
  return found
end
