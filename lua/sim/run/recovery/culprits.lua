--- Finds the server that is to blame when requests fail after the faults. It need not be the node
--- that the client asked, which may be healthy but waiting for a broken database, for example.

local exit_warnings = require "sim.run.exit_warnings"
local lists = require "sim.base.lists"
local timeline = require "sim.record.timeline"

---@class sim.Culprit
---@field node string
---@field text string what is wrong with the node, worded to follow its name

local culprits = {
  STEADY = 5, -- a server counts as stable after this many seconds without an exit
}

local SECOND_US = 1000000 -- each "busy" note of the supervisor covers this much time
local MIN_SPIN_US = 3 * SECOND_US

--- Returns an exit in the last few seconds after which the program was restarted, if there is one.
--- An exit with status 0 counts only if the program keeps exiting.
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

-- Returns the time since which a node has been continuously busy, or nil. A node that was already
-- busy before the first fault may poll by design, and also gets nil.
---@param run sim.Driver
---@param id string
---@param fault_us integer when the first fault began
---@return integer? # the start of the busy period, in microseconds since the load began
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

--- Finds a background worker that has gone silent: a node that accepts no connections, sent
--- something during the load, and has sent nothing since `since_us`. The silence matters only if
--- work has been waiting for that worker.
---@param run sim.Driver
---@param since_us integer a time, in microseconds since the load began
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

-- Finds a background worker that has been silent since the last accepted write, as when its queue
-- has filled up. A worker with a slow timer is not reported, since it may only be asleep.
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

--- Finds a server that keeps exiting, is in a busy loop or ignores its work after the faults.
---@param run sim.Driver
---@return sim.Culprit?
function culprits.find(run)
  local first = run.cluster.servers and timeline.effective(run)[1]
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
