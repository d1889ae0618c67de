--- Collects the warnings ("doubts") about a program that has passed a challenge, for example that
--- many operations timed out. The warning about the seed with the worst verdict comes first.

local answers = require "sim.record.answers"
local description = require "sim.options.description"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local printer = require "sim.options.printer"
local reasons = require "sim.show.account.reasons"

---@class sim.Doubt
---@field text string
---@field command string a command that reproduces the warning
---@field kind string? the kind of verdict that the command prints, such as "data race"; set only if
---   the warning is the cause of that verdict

local doubts = {}

-- A pass gets a warning if the nodes served less than this share of the operations. A challenge may
-- set another share in its field `served`.
local SERVED = 0.95

---@class sim.Served
---@field operations integer the number of operations, without those that the workload makes fail on
---   purpose
---@field ok integer
---@field served integer the number of operations that succeeded, or that got an error with which a
---   working node may refuse, such as a failed cas

---@param run sim.Run
---@return sim.Served
function doubts.count_served(run)
  local counts = { operations = 0, ok = 0, served = 0 }
  for _, op in ipairs(run.history) do
    local is_ok = op.outcome == "ok"
    counts.operations = counts.operations + (op.planned and 0 or 1)
    counts.ok = counts.ok + (is_ok and 1 or 0)
    if is_ok or run.rules.declines and answers.is_answered(run, op) then
      counts.served = counts.served + 1
    end
  end
  return counts
end

---@param attempt sim.Served
---@return number
local function served_share(attempt)
  return attempt.served / math.max(1, attempt.operations)
end

--- Returns a warning if a run has served too few operations for its challenge.
---@param task table
---@param counts sim.Served
---@return string?
function doubts.few_served(task, counts)
  return served_share(counts) < (task.served or SERVED) and ("only %s of %s ok"):format(
    format.whole(counts.ok), format.count(counts.operations, "operation")) or nil
end

--- Returns the words that introduce the result of a challenge's extra run with faults.
---@param task table
---@return string
function doubts.with_faults(task)
  return ("with %ss, which %s must survive too: "):format(task.also.fault, task.name)
end

---@param attempt sim.Attempt a run whose verdict is anything but a clean pass
---@param condition string a prefix for the warning, such as "at a tenth of the challenge's rate, "
---@return sim.Doubt
local function of_verdict(attempt, condition)
  local doubt, example = reasons.doubt(attempt.account), reasons.example(attempt.account)
  return { text = condition .. doubt .. (example and ". " .. example or ""),
    command = attempt.command, kind = attempt.account.kind }
end

---@param state sim.GradeState a state whose attempts have all passed
---@return sim.Doubt[]
---@return sim.Attempt? doubted # the run that caused the first warning
function doubts.of(state)
  local task, attempts, found = state.entry.task, state.attempts, json.array()
  local function doubt(attempt, text, compares_nodes)
    table.insert(found, { text = text, command = printer.command(
      description.vary(state.opts, { seed = attempt.seed, converge = compares_nodes })) })
  end
  local worst, least_served = attempts[1], attempts[1]
  for _, attempt in ipairs(attempts) do
    worst = marks.is_worse(attempt.account.mark, worst.account.mark) and attempt or worst
    least_served = served_share(attempt) < served_share(least_served) and attempt or least_served
  end
  if worst.account.mark ~= "VALID" then
    table.insert(found, of_verdict(worst, ""))
  elseif state.light then
    table.insert(found, of_verdict(state.light, "at a tenth of the challenge's rate, "))
  end
  local warned = lists.find({ worst, table.unpack(attempts) }, function(attempt)
    return reasons.warnings(attempt.account)[1]
  end)
  for _, text in ipairs(warned and reasons.warnings(warned.account) or {}) do
    table.insert(found, { text = text, command = assert(warned).command })
  end
  local apart = lists.find(attempts, function(attempt)
    return reasons.difference(attempt.account)
  end)
  if apart then
    doubt(apart, reasons.difference(apart.account), true)
  end
  local faulty = state.faulty
  if faulty and faulty.account.mark ~= "VALID" and faulty.account.kind ~= worst.account.kind then
    table.insert(found, of_verdict(faulty, doubts.with_faults(task)))
  end
  local few = doubts.few_served(task, least_served)
  if few then
    doubt(least_served, few, false)
  end
  local had_effect = lists.find(attempts, function(attempt)
    return not lists.find(attempt.account.faults, function(fault) return fault.windows == 0 end)
  end)
  if not (had_effect or state.is_partial) then
    doubt(attempts[1], "the partitions never cut a link; try another --seed", false)
  end
  local all = lists.append(lists.append({ faulty }, attempts), { state.light })
  local doubted = lists.find(all, function(one)
    return found[1] and one.command == found[1].command
  end)
  return found, found[1] and (doubted or worst)
end

return doubts
