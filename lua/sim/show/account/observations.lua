--- Builds the items for what a run has recorded, but which is no finding and so changes no mark: a
--- handler that never replies, for example, or the timers that still waited at the end.

local calls = require "sim.show.account.calls"
local dead_tasks = require "sim.diagnosis.dead_tasks"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local items_of = require "sim.show.account.items"
local lists = require "sim.base.lists"
local pending = require "sim.diagnosis.pending"
local replies = require "sim.diagnosis.replies"
local timing = require "sim.record.timing"
local unanswered = require "sim.diagnosis.unanswered"
local workloads = require "sim.workloads"

local PENDING = 10 -- the maximum rows for waiting tasks
local UNFINISHED = 3 -- the maximum rows for the handlers that keep clients waiting
local MAY_BE_MEANT = " That is fine if it is meant to reply later, as in a long poll."

local row = items_of.row

---@alias sim.Observation fun(judged: sim.Judged): sim.AccountItem[]

---@type sim.Observation
local function disconnected_graph(judged)
  local root = judged.root
  return root and not root.found and { { topic = "disconnected graph", known = root.known, rows = {
    row("Graph", "error", root.known.sentence, { kind = incidents.label(root.incident) }) } } }
    or {}
end

-- Returns an item for each handler that never replies. If that is why the run fails, the item takes
-- the place of the first failed operation, whose time-out might be blamed on a fault. If all
-- requests came during faults, the handler may have meant to reply later, so the item is a remark.
---@type sim.Observation
local function handlers_without_reply(judged)
  local run = judged.run
  return lists.map(run.unanswered or {}, function(of)
    local failed = lists.find(finding.all(run.findings, "no success"), function(found)
      return judged.decision.policy[found.code] ~= "VALID"
        and workloads.message(run.workload, found.location) == of.type
    end)
    if failed and not unanswered.is_without_faults(run, of) then
      return { topic = "remark", rows = { row("No reply", "remark", unanswered.describe(of)) } }
    end
    -- Clients need their answers, but a node may wait for a reply that is not due yet.
    local may_be_meant = judged.decision.mark == "VALID" and of.timed_out > 0
    return { topic = "no reply", rows = { row("No reply", failed and "error" or "warning",
      unanswered.describe(of) .. (may_be_meant and MAY_BE_MEANT or ""), { kind = "no reply" }) } }
  end)
end

---@type sim.Observation
local function faulty_replies(judged)
  return lists.map(replies.mistakes(judged.run), function(mistake)
    return { topic = "warning", rows = { row(mistake.label, "warning",
      items_of.printable(mistake.text), { case = mistake.case }) } }
  end)
end

---@type sim.Observation
local function tasks_that_died(judged)
  local rows = {}
  for i, task in ipairs(judged.decision.mark ~= "VALID" and judged.run.dead_tasks or {}) do
    rows[i] = row(i == 1 and "Dead tasks" or "", "remark", dead_tasks.describe(task),
      { kind = "dead tasks", log = ("node-logs/%s.log"):format(task.node) })
  end
  return { rows[1] and { topic = "dead tasks", rows = rows } }
end

-- Returns whether values or replies are missing without a good reason. Faults explain time-outs, so
-- in a run with faults this considers time-outs only if the run shows too little to judge.
---@param run sim.Run
---@param decision sim.Decision
---@return any
local function lacks_results(run, decision)
  local has_time_outs = run.results.stats["by-error"].timeout
  return run.wait or has_time_outs and (not run.faults[1] or decision.cause.class == "gap")
    or lists.find(decision.findings, function(found) return found.class == "hang" end)
end

-- Names the handlers of clients' requests that still ran when the run ended.
---@param run sim.Run
---@return sim.AccountItem[]
local function unfinished_handlers(run)
  local rows = {}
  for i, sentence in ipairs(pending.describe_requests(run.pending or {})) do
    rows[i] = row(i == 1 and "Unfinished" or "", "remark", sentence,
      { about = "scripts", kind = "unfinished", depth = i > UNFINISHED and "full" or nil })
  end
  return { rows[1] and { topic = "unfinished", rows = rows } }
end

-- Returns whether a timer or a task could still deliver what a run lacks. Even a quick timer of the
-- script could, since it may work off a long queue. The library's timers tick in every run, so they
-- count only if they are too slow to fire between the load and the final reads.
---@param of sim.Pending
---@return boolean
local function could_deliver(of)
  return of.kind == "handler" or not of.is_library
    or (of.period_us or of.left_us or 0) > timing.QUIET * 1e6
end

-- Lists the timers and tasks that were still waiting when the run ended. They are shown only if the
-- run lost values or left requests unanswered, since they may explain that. Any other run gets
-- only the handlers of clients' requests. A terminal shows those that could still deliver.
---@type sim.Observation
local function waiting_tasks(judged)
  local run, rows = judged.run, {}
  if not (run.pending and judged.decision.cause and lacks_results(run, judged.decision)) then
    return unfinished_handlers(run)
  end
  for i, of in ipairs({ table.unpack(run.pending, 1, PENDING) }) do
    local rest = i == PENDING and run.pending[i + 1]
      and (", and more at %s"):format(format.count(#run.pending - i, "line")) or ""
    rows[i] = row(i == 1 and "Timers and tasks still waiting at the end" or "", "remark",
      pending.describe(of) .. rest, { about = "scripts", kind = "pending",
        depth = not could_deliver(of) and "full" or nil })
  end
  return { rows[1] and { topic = "pending", rows = rows } }
end

---@type sim.Observation[]
local OBSERVATIONS = { disconnected_graph, handlers_without_reply, calls.mute_nodes,
  calls.ignored_cas, calls.late_replies, faulty_replies, tasks_that_died, waiting_tasks }

---@type sim.Observation
return function(judged)
  local items = {}
  for _, observe in ipairs(OBSERVATIONS) do
    lists.append(items, observe(judged))
  end
  return items
end
