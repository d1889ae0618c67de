-- Judges the outcomes of a case, and formats them as a row of the table.

local challenges = require "sim.options.challenges"
local format = require "sim.base.format"
local marks = require "sim.verdict.marks"

local ROW, SIDE = "%s %-15s %-26s  %-26s %s", "%-7s %6s %5s %5s"
local COLUMNS = SIDE:format("verdict", "msgs", "p50", "max")

local report = {}

report.HEADER = table.concat({
  "msgs: messages between nodes per operation; p50, max: stable latency in ms",
  "",
  ROW:format(" ", "", "Maelstrom", "simulator", "hearsay"),
  ROW:format(" ", "", COLUMNS, COLUMNS, "check"),
}, "\n")

---@param outcome? maelstrom.Outcome
---@return string
local function verdict(outcome)
  return outcome and (marks.word(outcome.valid) or "error"):lower() or "-"
end

---@param outcome maelstrom.Outcome
---@return string
local function side(outcome)
  local function whole(ms)
    return ms and ("%.0f"):format(ms) or "-"
  end
  return SIDE:format(verdict(outcome), outcome.servers and format.ratio(outcome.servers) or "-",
    whole(outcome.median), whole(outcome.most))
end

---@param outcome maelstrom.Outcome
---@param expected sim.Validity
---@param task? table the challenge whose limits apply
---@return string[]
local function problems_of(outcome, expected, task)
  if outcome.problem then
    return { outcome.problem }
  elseif outcome.valid ~= expected then
    return { ("says %s, expected %s"):format(verdict(outcome), marks.word(expected):lower()) }
  elseif not (task and task.limits) then
    return {}
  elseif not (outcome.servers and outcome.median and outcome.most) then
    return { "lacks a figure that has a limit" }
  end
  local problems = {}
  local _, rows = challenges.judge(task, { unit = "latency", servers = outcome.servers,
    median = outcome.median, most = outcome.most })
  for _, row in ipairs(rows) do
    if not row.is_met then
      table.insert(problems, ("misses a limit: %s %s (limit %s)"):format(row.label, row.value,
        row.limit))
    end
  end
  return problems
end

---@param case maelstrom.Case
---@param outcomes maelstrom.Outcomes
---@return boolean is_passed
---@return string text the row, and below it each reason for a failure
function report.row(case, outcomes)
  local reasons = {}
  local function judge(who, outcome, expected, task)
    local problems = problems_of(outcome, expected, task)
    for _, problem in ipairs(problems) do
      table.insert(reasons, ("\n    %s %s"):format(who, problem))
    end
    if problems[1] then
      table.insert(reasons, "\n      see " .. outcome.log)
    end
  end
  judge("Maelstrom", outcomes.maelstrom, case.valid, case.task)
  judge("The simulator", outcomes.simulator, case.valid, case.task)
  if outcomes.check then
    judge("hearsay check", outcomes.check, outcomes.maelstrom.valid)
  end
  local is_passed = #reasons == 0
  return is_passed, ROW:format(is_passed and "✔" or "✘", case.name, side(outcomes.maelstrom),
    side(outcomes.simulator), verdict(outcomes.check)) .. table.concat(reasons)
end

return report
