--- Adds the clients' operations to a story.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local planned = require "sim.record.planned"
local roles = require "sim.server.roles"

local operation_events = {}

operation_events.MAX = 12
local QUOTED = 200 -- columns of a value

---@param v any
---@return string
local function quote(v)
  return v == nil and "" or " " .. fields.shortened(v, QUOTED)
end

---@param op sim.Operation
---@return string
local function outcome_of(op)
  if not op.complete_us then
    return "no reply yet"
  end
  local outcome = op.error and (op.error.name or "error") or op.result == true and "ok"
    or "ok" .. quote(op.result)
  if op.commit and not op.error then
    outcome = ("%s, and commit_offsets%s: ok"):format(outcome, quote(op.commit))
  end
  local is_late = op.complete_us - op.invoke_us >= 1000
  return outcome .. (is_late and " at " .. format.seconds(op.complete_us * 1000) or "")
end

--- Adds the operations that prove the failure, and the latest other operations on the same key.
---@param run sim.Run
---@param proof sim.Witness
---@param add sim.Add
---@return sim.Operation[] about # the load's operations on that key, or the whole load if none uses
---   the key
---@return table<sim.Operation, sim.ListedOperation> listed # the story's entry for each added
---   operation
function operation_events.add_events(run, proof, add)
  local key = proof.case.key
  local load = lists.filter(run.history, function(op)
    return proof.has[op] or not op.final and op.invoke_us <= (proof.end_us or math.huge)
  end)
  local about = lists.filter(load, function(op)
    return not op.final and (key == nil or not run.rules.is_about or run.rules.is_about(op, key))
  end)
  about = about[1] and about or load
  local latest = #load <= operation_events.MAX // 2 and load
    or lists.last(about, operation_events.MAX)
  local shown = lists.filter(load, function(op)
    return proof.has[op] or lists.contains(latest, op)
  end)
  if #shown < #load then
    add(load[1].invoke_us, "operation", format.count(#load - #shown, "other operation")
      .. ", not shown")
  end
  local listed = {}
  for _, op in ipairs(shown) do
    local operation = run.rules.operations[op.f]
    local name = operation.is_local and not operation.is_local(op) and operation.message or op.f
    local request, outcome = name .. quote(op.value), outcome_of(op)
    local node = roles.name(run.opts.roles, op.node)
    local text = planned.is_restart(op) and ("%s: %s"):format(node, planned.RESTART)
      or ("%s gets %s: %s"):format(node, request, outcome)
    local event = add(op.invoke_us, "operation", text, op.node)
    listed[op] = event and { event = event, request = request, outcome = outcome }
  end
  return about, listed
end

--- Announces the checks of --recovery, if the failure came after the history.
---@param run sim.Run
---@param failure_us integer? the time of a script error, or of the problem that ended the run
---@param add sim.Add
function operation_events.add_recovery(run, failure_us, add)
  if run.opts.recovery and failure_us and failure_us > run.duration_us then
    add(run.duration_us, "operation", (run.faults[1] and "the faults are" or "the load is")
      .. " over; clients now try each kind of operation on each running node until it answers")
  end
end

return operation_events
