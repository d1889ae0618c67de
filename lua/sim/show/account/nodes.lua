--- Builds the evidence for findings about the nodes: why a run ended early, and why operations
--- failed. sim.show.account.wordings says which function belongs to which finding.

local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local items_of = require "sim.show.account.items"
local lists = require "sim.base.lists"
local phrases = require "sim.show.account.phrases"
local replies = require "sim.diagnosis.replies"
local unanswered = require "sim.diagnosis.unanswered"
local witness = require "sim.diagnosis.witness"
local workloads = require "sim.workloads"

local nodes = {}

local SILENCES = 4 -- the maximum rows for silent nodes

local printable, row = items_of.printable, items_of.row

--- Returns the item for the problem that ended a run, if a finding has such a problem.
---@type sim.Items
function nodes.problem(found, judged)
  local problem = found.evidence.problem
  if not problem or problem["our-limit"] or judged.root and judged.root.explains == problem then
    return {}
  end
  local time, text = format.seconds(problem.time), printable(problem.brief or problem.text)
  local first = row("Nodes", "error", ("%s at %s: %s"):format(problem.node, time, text),
    { kind = "problem", log = problem.log, quote = problem.headline })
  local details = found.code == "storm" and found == judged.decision.cause and text:match("%. (.*)")
  if details then -- the headline has the first sentence
    first.quote, first.brief = nil, ("stopped at %s. %s"):format(time, details)
  end
  return { { topic = "problem", rows = { first } } }
end

---@type sim.Items
function nodes.limit(found, judged)
  return found == judged.decision.cause and {} or { { rows = {
    row("Simulator limit", "limit", phrases.limit(found, judged.run), { about = "simulator" }) } } }
end

--- Quotes the lines of the user's checker that raised an error.
---@type sim.Items
function nodes.checker_failed(found)
  local rows = lists.map(lists.matches(found.evidence.result.error, "\n  (> [^\n]*)"),
    function(line) return row("", "remark", printable(line), { kind = "excerpt" }) end)
  return { rows[1] and { rows = rows } }
end

---@type sim.Items
function nodes.hung(found, judged)
  local run, is_valid, rows = judged.run, judged.decision.valid == true, {}
  local severity = is_valid and "warning" or "error"
  -- A node that never answered has no such moment. The rows about its requests name the cause.
  local stopped = lists.filter(found.evidence.silences, function(of) return of.last_us ~= nil end)
  if not stopped[1] then
    return {}
  end
  for i, of in ipairs({ table.unpack(stopped, 1, SILENCES) }) do
    rows[i] = row(i == 1 and "Stopped" or "", severity,
      ("%s last answered at %s. %s timed out, starting with the %s at %s."):format(
        of.node, format.seconds(of.last_us * 1000), format.count(of.count, "later request"),
        workloads.message(run.workload, of.first.f), format.seconds(of.first.invoke_us * 1000)),
      { kind = "silence", log = ("node-logs/%s.log"):format(of.node),
        case = witness.case(of.first), depth = i > 1 and "full" or nil })
  end
  local ids = run.opts.nodes
  if #ending.live_nodes(run, ids) == #ids then -- otherwise a node may wait for a dead peer
    table.insert(rows, row("", severity, "No fault explains that. Does a handler return with a "
      .. "lock held, or wait without a time-out?", { kind = "silence" }))
  end
  return { { topic = is_valid and "warning" or nil, rows = rows } }
end

--- Shows the first failed operation of a kind, unless another item says why they all fail: a
--- handler that never replies, or a malformed reply.
---@type sim.Items
function nodes.no_success(found, judged)
  local run, op = judged.run, found.evidence.first
  if judged.decision.policy[found.code] == "VALID" then
    return { { topic = "warning", rows = {
      row("No success", "warning", phrases.no_success(found, run), { kind = found.code }) } } }
  end
  local message = workloads.message(run.workload, found.location)
  local is_unanswered = lists.find(run.unanswered or {}, function(of)
    return of.type == message and unanswered.is_without_faults(run, of)
  end)
  if not op or is_unanswered or op.error.name == workloads.MALFORMED then
    return {}
  end
  local cause = not finding.with(run.findings, "stall") and replies.why_timed_out(run, op)
  local quote = op.error.name == "crash" and op.error.text or nil
  local raised = judged.root and judged.root.found and judged.root
  local is_repeated = raised and (quote == raised.phrase or quote == raised.incident.text)
  return { { topic = is_repeated and "repeated error" or nil, rows = {
    row("No " .. message, "error", ("%s: %s%s"):format(op.node, printable(op.error.text),
      cause and "; " .. printable(cause) or ""), { kind = found.code, quote = quote }) } } }
end

---@type sim.Items
function nodes.mostly_fails(found, judged)
  local op = assert(found.evidence.first)
  return found ~= judged.decision.cause and {} or { { rows = {
    row("First failure", "remark", ("%s at %s: %s"):format(op.node,
      format.seconds(op.invoke_us * 1000), printable(op.error.text)),
      { case = witness.case(op) }) } } }
end

--- Returns an item for each problem that Maelstrom's logs show.
---@type sim.Items
function nodes.logged(found)
  return lists.map(found.evidence.logged, function(problem)
    local item = items_of.new("problem", "", problem.text)
    item.lines = problem.excerpt
    return item
  end)
end

return nodes
