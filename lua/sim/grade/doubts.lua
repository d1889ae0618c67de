--- The reasons to doubt a program that has passed a challenge. The finding of its worst run leads.

local description = require "sim.options.description"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local printer = require "sim.options.printer"

---@class sim.Doubt
---@field text string
---@field command string shows it
---@field kind string? of the verdict of that command, if the doubt is its cause

local SERVED = 0.95 -- of the operations; less is a doubt, unless the challenge has its own share

---@param attempt sim.Attempt
---@return number
local function served_share(attempt)
  return attempt.served / math.max(1, attempt.operations)
end

---@param attempt sim.Attempt whose mark is not ✔
---@param condition string
---@return sim.Doubt
local function of_verdict(attempt, condition)
  local evidence = attempt.evidence and ". " .. attempt.evidence or ""
  return { text = condition .. (attempt.doubt or attempt.verdict.headline) .. evidence,
    command = attempt.command, kind = attempt.verdict.kind }
end

---@param sheet sim.Sheet whose attempts have all passed
---@return sim.Doubt[]
---@return sim.Attempt? doubted whose run shows the first
return function(sheet)
  local task, attempts, doubts = sheet.entry.task, sheet.attempts, json.array()
  local function doubt(attempt, text, compares_nodes)
    table.insert(doubts, { text = text, command = printer.command(
      description.vary(sheet.opts, { seed = attempt.seed, converge = compares_nodes })) })
  end
  local worst, least_served = attempts[1], attempts[1]
  for _, attempt in ipairs(attempts) do
    worst = marks.is_worse(attempt.verdict.mark, worst.verdict.mark) and attempt or worst
    least_served = served_share(attempt) < served_share(least_served) and attempt or least_served
  end
  if worst.verdict.mark ~= "VALID" then
    table.insert(doubts, of_verdict(worst, ""))
  end
  local warned = worst.warnings[1] and worst
    or lists.find(attempts, function(attempt) return attempt.warnings[1] end)
  for _, text in ipairs(warned and warned.warnings or {}) do
    table.insert(doubts, { text = text, command = assert(warned).command })
  end
  local apart = lists.find(attempts, function(attempt) return attempt.difference end)
  if apart then
    doubt(apart, apart.difference, true)
  end
  local faulty = sheet.faulty
  if faulty and faulty.verdict.mark ~= "VALID" and faulty.verdict.kind ~= worst.verdict.kind then
    table.insert(doubts,
      of_verdict(faulty, ("with %ss, which %s must survive too: "):format(task.also, task.name)))
  end
  if served_share(least_served) < (task.served or SERVED) then
    doubt(least_served, ("only %s of %s ok"):format(format.whole(least_served.ok),
      format.count(least_served.operations, "operation")), false)
  end
  if not lists.find(attempts, function(attempt) return not attempt.is_calm end) then
    doubt(attempts[1], "the partitions never cut a link; try another --seed", false)
  end
  local doubted = lists.find(lists.append({ faulty }, attempts), function(one)
    return doubts[1] and one.command == doubts[1].command
  end)
  return doubts, doubts[1] and (doubted or worst)
end
