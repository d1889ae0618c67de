--- Finds a server that has visibly not recovered. Clients only see the node that they ask, which
--- may be healthy and wait for another role.

local exit_warnings = require "sim.run.exit_warnings"
local lists = require "sim.base.lists"
local timeline = require "sim.record.timeline"

---@class sim.Culprit
---@field node string
---@field text string follows its name

local culprits = {
  STEADY = 5, -- seconds without an exit
}

local SECOND_US = 1000000 -- that a note "busy" stands for
local MIN_SPIN_US = 3 * SECOND_US

--- An exit of the last few seconds, after which the program was started again. One with
--- status 0 counts only if the program loops.
---@param run sim.Driver
---@return sim.NodeEvent?
function culprits.recent_exit(run)
  run.cluster:take_notes(run.opts.nodes)
  local recent = lists.find(timeline.moments(run.events, "exited"), function(moment)
    local exit = moment.event
    return exit.is_restarted and moment.state.is_set_up and (exit.is_looping or not exit.is_clean)
      and run.world:now_us() - exit.time_us < culprits.STEADY * 1e6
  end)
  return recent and recent.event
end

-- Since when a node has been busy without a break. One that was busy under the load before any
-- fault may poll by design.
---@param run sim.Driver
---@param id string
---@param fault_us integer when the first fault began
---@return integer? time_us since the load began
local function spinning_since(run, id, fault_us)
  local since_us = run:time_us()
  for _, note in ipairs(run.world:notes(id, "busy")) do
    local time_us = note.time_us - run.start_us
    if time_us > 0 and time_us <= fault_us then
      return nil
    elseif since_us - time_us < 1.5 * SECOND_US then
      since_us = time_us - SECOND_US
    end
  end
  return run:time_us() - since_us >= MIN_SPIN_US and math.max(0, since_us) or nil
end

--- A worker that has fallen silent: it takes no connections, has sent something during the load,
--- and nothing since a time. That only means something if work has been waiting for it.
---@param run sim.Driver
---@param since_us integer since the load began
---@return sim.Culprit?
function culprits.silent_worker(run, since_us)
  for _, id in ipairs(run.opts.roles and run.opts.nodes or {}) do
    local sent_us = (run.world:output(id).wrote_us or 0) - run.start_us
    if not (lists.contains(run.opts.client_nodes, id) or run.world:notes(id, "listens")[1])
      and sent_us > 0 and sent_us < since_us then
      return { node = id, text = ("has sent nothing since %.1f s"):format(sent_us / 1e6) }
    end
  end
  return nil
end

-- A worker that has ignored the last change which a node accepted, as when its queue is now full.
-- One with a slow timer may only be asleep.
---@param run sim.Driver
---@return sim.Culprit?
local function idle_worker(run)
  local accepted_us = 0
  for _, op in ipairs(run.history) do
    if op.outcome == "ok" and not run.rules.operations[op.f].is_read then
      accepted_us = op.invoke_us
    end
  end
  local worker = culprits.silent_worker(run, accepted_us)
  return worker and not run.world:notes(worker.node, "timer")[1] and worker or nil
end

--- A server that still exits, spins or ignores its work after the faults.
---@param run sim.Driver
---@return sim.Culprit?
function culprits.find(run)
  local first = run.cluster.servers and timeline.struck(run)[1]
  if not first then
    return nil
  end
  local exit = culprits.recent_exit(run)
  if exit then
    return { node = exit.node, text = "still " .. exit.how .. exit_warnings.quote(exit) }
  end
  for _, id in ipairs(run.opts.nodes) do
    local since_us = spinning_since(run, id, first.from_us)
    if since_us then
      return { node = id,
        text = ("has been in a busy loop since about %.0f s"):format(since_us / 1e6) }
    end
  end
  return idle_worker(run)
end

return culprits
