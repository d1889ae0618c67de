--- Checks that a service which works at first does not go on to fail without any fault. It examines
--- the fault-free run: the run itself, or its control. Without this check, a run with faults would
--- pass just by being no worse than a broken control.
---
--- The probes are sent one at a time and far apart, so that a rate limit does not reject them.

local answers = require "sim.record.answers"
local continued = require "sim.run.load.continued"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local probing = require "sim.run.recovery.probing"
local rounds = require "sim.run.recovery.rounds"
local shares = require "sim.run.recovery.shares"

-- The last SAMPLE operations of the load are compared with at least as many of its first ones.
local SAMPLE = 20
local PROBES, GAP = 60, 4 -- the maximum number of probes, and the seconds between two probes
local IN_A_ROW = 5 -- the service passes after at least this many successes in a row
local CHANCE, CHANCE_OF_FALL, CHANCE_OF_RISE = 1e-4, 0.05, 1e-3
local LIMIT = 1e6 -- seconds; each request has a time-out of its own

---@alias sim.Attempted {f: string, node: string, error: table?, invoke_us: integer}

---@param run sim.Driver
---@param op sim.Attempted
---@return boolean
local function has_failed(run, op)
  return answers.of(run, op.f, op.error) == "failed"
    and not (run.opts.may_refuse and op.error.definite)
end

---@param run sim.Driver
---@param ops sim.Attempted[]
---@param first integer
---@param last integer
---@return sim.Share
local function share_of(run, ops, first, last)
  local part = table.move(ops, math.max(1, first), math.min(#ops, last), 1, {})
  return { count = #part,
    good = #lists.filter(part, function(op) return not has_failed(run, op) end) }
end

-- Whether the service has recovered: the latest probes succeeded in a streak too long to be luck.
---@param run sim.Driver
---@param probes sim.Attempted[]
---@param late sim.Share the successes among the last requests before the probes
---@return boolean
local function has_risen(run, probes, late)
  local count = 0
  while count < #probes and not has_failed(run, probes[#probes - count]) do
    count = count + 1
  end
  local before = shares.sum({ late, share_of(run, probes, 1, #probes - count) })
  return count >= IN_A_ROW
    and shares.chance(before, { good = count, count = count }) < CHANCE_OF_RISE
end

---@param run sim.Driver
---@param serving string[]
---@param late sim.Share the successes among the run's latest requests
---@return sim.Attempted[] # the probes; empty if the service has recovered or cannot be probed
local function probe_slowly(run, serving, late)
  local plan, draw, probes = rounds.plan(run, serving), continued.generator(run), {}
  for number = 0, plan.samples[1] and PROBES - 1 or -1 do
    run:wait(GAP)
    local node = plan.nodes[number // #plan.samples % #plan.nodes + 1]
    local sample = plan.samples[number % #plan.samples + 1]
    local steps = draw(sample, run:worker_at(node).index + 1)
    if not steps then
      return {}
    end
    local client, probe = run.cluster:client(), { f = sample.f, node = node }
    probe.invoke_us = run:time_us()
    run:await(LIMIT, function(done)
      probing.perform(run, client, node, steps, function(err)
        probe.error = err
        done()
      end)
    end)
    client:close()
    table.insert(probes, probe)
    if has_risen(run, probes, late) then
      return {}
    end
  end
  return probes
end

-- Returns the success rate at the start of the load. It covers all operations before the first
-- failure, or the first SAMPLE operations if that is more.
---@param run sim.Driver
---@param ops sim.Attempted[]
---@return sim.Share
local function early_share(run, ops)
  local count = 0
  while count < #ops and not has_failed(run, ops[count + 1]) do
    count = count + 1
  end
  return share_of(run, ops, 1, math.max(SAMPLE, count))
end

---@param fault_free sim.Driver a run without faults
---@param serving string[] its nodes that have answered the first probes
---@param last_round sim.Share? the successes in its last round of probes, if it has had one
---@return {node: string, text: string}?
local function find_decay(fault_free, serving, last_round)
  if fault_free.problems[1] or not serving[1] then
    return nil
  end
  local ops = lists.filter(fault_free.history,
    function(op) return op.outcome and not op.planned end)
  local early = early_share(fault_free, ops)
  local late = last_round or share_of(fault_free, ops, #ops - SAMPLE + 1, #ops)
  if shares.chance(late, early) >= CHANCE_OF_FALL then
    return nil
  end
  local probes = probe_slowly(fault_free, serving, late)
  local slow = share_of(fault_free, probes, 1, #probes)
  if not probes[1] or shares.chance(slow, early) >= CHANCE then
    return nil
  end
  local first = assert(lists.find(lists.append(ops, probes), function(op)
    return has_failed(fault_free, op)
  end))
  return { node = first.node, text = ("%d of its first %d requests succeed, but in the end only "
    .. "%d of %d, even %d s apart. The first failure is %s at %s: %s"):format(early.good,
      early.count, slow.good, slow.count, GAP, first.f, format.seconds(first.invoke_us * 1000),
      format.clean(tostring(first.error))) }
end

---@param run sim.Driver
---@param serving string[] the nodes that have answered the first probes
---@param control_share sim.Share? the result of sim.run.recovery.as_control
return function(run, serving, control_share)
  local found
  if control_share then
    found = run.control:try(function(fault_free, its_serving)
      return find_decay(fault_free, its_serving, control_share)
    end)
  else
    found = find_decay(run, serving, nil)
  end
  if found then
    incidents.add(run, { kind = "degraded", name = "decay", node = found.node,
      needs_no_fault = true, time = run:time_us() * 1000,
      text = "without any fault, " .. found.text,
      summary = ("%s degrades without any fault: %s"):format(found.node, found.text) })
  end
end
