--- Suggests how a user can declare that a finding is intended behaviour, for example with
--- --may-refuse or with `restart = true`.

local exits = require "sim.verdict.exits"
local faults = require "sim.nemesis.faults"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local segments = require "sim.server.segments"
local timeline = require "sim.record.timeline"

local remedies = {}

local MAY_REFUSE = "If only some nodes, such as a leader, accept requests, add --may-refuse."

-- Returns whether a run tested real servers. A stored run does not record its engine, so this also
-- looks for socket traffic in the journal.
---@param run sim.Run
---@return boolean
local function has_servers(run)
  return (run.opts.engine or {}).server ~= nil or segments.are_in(run.journal or "")
end

---@param found sim.Finding
---@return string[]
function remedies.of_recovery(found)
  local problem = found.evidence.problem
  if problem and problem.is_refusal then
    return { MAY_REFUSE }
  elseif (found.evidence.incident or {}).name == "decay" then
    return {}
  end
  return { "To give the nodes longer to recover, raise --recovery." }
end

---@param run sim.Run
---@return string[]
function remedies.of_exit(_, run)
  local exit = lists.find(exits.judge(run), function(one) return one.is_fatal end)
  local would_help = exit and exit.cause == "no restart"
    and (exit.event.is_clean or not timeline.is_fault_free(run, exit.event.time_us - run.start_us))
  if would_help and has_servers(run) then
    return { "If systemd or Kubernetes would start the program again, set restart = true." }
  end
  return {}
end

---@param run sim.Run
---@return string[]
function remedies.of_failures(_, run)
  if not has_servers(run) then
    return {}
  end
  local texts = { "If the servers limit their load, lower --rate." }
  if (run.opts.client_nodes or run.opts.nodes)[2] and not run.opts.may_refuse then
    table.insert(texts, MAY_REFUSE)
  end
  return texts
end

--- Returns whether a fault has erased the memory of a node.
---@param run sim.Run
---@return boolean
function remedies.has_erased_memory(run)
  return lists.find(timeline.effective(run), function(window)
    return faults.traits(window.fault).erases_memory
  end) ~= nil
end

-- Returns whether a node lacks a value that it has shown before. Such a value is not merely late.
---@param run sim.Run
---@return boolean
local function has_vanished(run)
  return lists.find(run.results.workload["worst-lost"] or {}, function(lost)
    return lost["last-present"] and lost["last-present"].node == lost["last-absent"].node
  end) ~= nil
end

-- Returns suggestions for real servers that lost values. They apply only if the final reads were
-- repeated, which happens while values are missing.
---@param run sim.Run
---@return string[]
local function of_losses(run)
  local last = run.history[#run.history]
  if not (last and last.round and last.round > 2 and has_servers(run)) then
    return {}
  end
  local texts = has_vanished(run) and {} or { "If values may appear even later, raise --recovery." }
  if (run.opts.roles or {})[2] and remedies.has_erased_memory(run) then
    table.insert(texts, "If a role may forget its data, as a cache does, set spared = true.")
  end
  return texts
end

-- Returns whether a run of transactions on several nodes fails under Maelstrom's default
-- consistency model. The challenges ask for a far weaker model, so the user may not have meant the
-- default.
---@param run sim.Run
---@param cause sim.Finding
---@return boolean
local function breaks_default_model(run, cause)
  local given = run.opts.given
  return run.workload == "txn-rw-register" and run.policy == "maelstrom"
    and not run.has_unknown_faults and run.opts.nodes[2] ~= nil
    and given ~= nil and not given["consistency-models"]
    and (cause.code == "history" or cause.location == "dropped writes")
end

---@param found sim.Finding
---@param run sim.Run
---@return string[]
function remedies.of_history(found, run)
  if breaks_default_model(run, found) then
    return { "Checked as strict-serializable. For read-committed, add --challenge 6c." }
  end
  return finding.refutes_history(found) and of_losses(run) or {}
end

return remedies
