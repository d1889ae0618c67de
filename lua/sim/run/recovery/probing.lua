--- Sends probes: requests after the end of the history that test whether a node has recovered. Each
--- node gets new operations of each kind until it answers. The network and the disks are made fast
--- first, so that a node whose time-outs are merely too short does not count as stuck.

local continued = require "sim.run.load.continued"
local culprits = require "sim.run.recovery.culprits"
local ending = require "sim.diagnosis.ending"
local readiness = require "sim.run.recovery.readiness"
local topology_setup = require "sim.run.topology_setup"
local lists = require "sim.base.lists"
local requests = require "sim.run.requests"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"

local probing = {}

local MIN_PIPE_TIME = 0.002 -- seconds

--- Returns the last operation of each kind, in the order in which the kinds first appear.
---@param history sim.Operation[]
---@return sim.Operation[]
function probing.samples(history)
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
---@field draw fun(): sim.Step[]? returns the operations of the next attempt, or nil if none is left
---@field has_always_worked boolean true if this kind always succeeded before the first fault
---@field is_answered boolean?
---@field is_spent boolean? true if the workload generates no more operations of this kind
---@field err table? the last error

--- Performs the steps of one probe, up to the first that fails.
---@param run sim.Driver
---@param client table see sim.run.client
---@param node string
---@param steps sim.Step[]
---@param finish fun(err: table?)
function probing.perform(run, client, node, steps, finish)
  local function take(at)
    local step = steps[at]
    local op = { f = step.f, value = step.value, node = node }
    requests.perform(run, client, op, step.process or {}, function(_, err)
      if err or at == #steps then
        return finish(err)
      end
      take(at + 1)
    end)
  end
  take(1)
end

-- Sends operations until one is answered, and calls `on_attempt` after each.
---@param run sim.Driver
---@param probe sim.Probe
---@param seconds number the time until the deadline
---@param on_attempt fun()
local function repeat_probe(run, probe, seconds, on_attempt)
  local client = run.cluster:client()
  local function question(finish)
    local steps = probe.draw()
    if not steps then
      probe.is_spent = true
      return on_attempt()
    end
    probing.perform(run, client, probe.node, steps, function(err)
      probe.err = err
      finish(probe.f, err)
      on_attempt()
    end)
  end
  requests.until_answered(run, requests.until_deadline(run, seconds), question, function()
    probe.is_answered = true
  end)
end

-- Whether at least one operation of a kind ended before the first fault, and all of those
-- succeeded.
---@param run sim.Driver
---@param f string
---@return boolean
local function has_always_worked(run, f)
  local first = timeline.effective(run)[1]
  local until_us, has_worked = first and first.from_us or math.huge, false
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

--- The nodes that have clients, are up, and are not stranded.
---@param run sim.Driver
---@return string[]
function probing.nodes(run)
  local stranded = readiness.stranded(run)
  return lists.filter(ending.live_nodes(run), function(id)
    return run.world:is_running(id) and not stranded[id]
  end)
end

--- Probes every live node with each kind of operation, until `is_enough` returns true. Raises a
--- failure if the run ends meanwhile.
---@param run sim.Driver
---@param samples sim.Operation[] one example of each kind of operation to probe
---@param seconds number the time limit
---@param is_enough fun(probes: sim.Probe[]): boolean
---@return sim.Probe[]
function probing.run(run, samples, seconds, is_enough)
  local probes, draw = {}, continued.generator(run)
  local nodes, places = probing.nodes(run), {}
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
  topology_setup.make_fast(run)
  -- With --latency-dist exact, a round trip on the fast network would take no time at all.
  if run.opts.latency_dist == "exact" then
    run.world:pipe_time(MIN_PIPE_TIME)
  end
  run:await(seconds, function(done)
    local function check()
      if is_enough(probes) then
        done()
      end
    end
    for _, probe in ipairs(probes) do
      repeat_probe(run, probe, seconds, check)
    end
    check()
  end)
  return probes
end

--- Whether each kind of operation in `samples` was answered by at least one node.
---@param samples {f: string}[]
---@param probes sim.Probe[]
---@return boolean
function probing.are_all_served(samples, probes)
  local is_served = {}
  for _, probe in ipairs(probes) do
    is_served[probe.f] = is_served[probe.f] or probe.is_answered
  end
  return not lists.filter(samples, function(sample) return not is_served[sample.f] end)[1]
end

--- Records that a node has failed its probes. If a server has visibly not recovered, the finding
--- names that server first.
---@param run sim.Driver
---@param node string
---@param summary string
---@param text string
---@param suspect sim.Culprit? the server to name if `culprits.find` finds none
---@return sim.Problem
function probing.add_stuck(run, node, summary, text, suspect)
  local warning, culprit = run.world:warning(node), culprits.find(run) or suspect
  summary = node .. " is stuck: " .. summary
  text = "is stuck: " .. text .. (warning and "; " .. warning or "")
  local reason = readiness.reason(run, node)
  if reason then
    summary = ('%s. It says "%s"'):format(summary, reason)
    text = ('%s. It says "%s"'):format(text, reason)
  end
  if culprit then
    summary = ("%s %s; %s"):format(roles.label(run.opts.roles, culprit.node), culprit.text, summary)
    text = ("%s; %s %s"):format(culprit.text, roles.name(run.opts.roles, node), text)
  end
  return run:add_stuck(culprit and culprit.node or node, summary, text)
end

return probing
