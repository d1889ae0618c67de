--- Workload membership: each node reports which other nodes it suspects, and which it considers
--- dead.

local checker = require "sim.checkers.membership"
local examples = require "sim.base.examples"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local workloads = require "sim.workloads"

local IDS = schema.list(schema.text)

-- Up to four phrases for each kind of error: the verdict; the label of its examples; the event
-- whose time an example gives, as in "it crashed at 2 s"; and a hint at the usual cause.
local PHRASES = {
  mute = { "running nodes do not show their view", "No view" },
  ["unknown-id"] = { "views have unknown ids", "Unknown id" },
  self = { "a node lists itself", "Lists itself" },
  premature = { "running nodes were declared dead before any fault", "Marked dead",
    "the first fault began" },
  ["only-suspected"] = { "a crashed node is only suspected", "Only suspected", "it crashed" },
  unnoticed = { "a crash was never noticed", "Unnoticed", "it crashed",
    "Does each node watch all others, or hear of them?" },
  ["came-back"] = { "a dead node came back", "Came back", "it crashed",
    "Does old gossip revive a node whose entry was dropped? Keep a tombstone." },
  split = { "the cluster stayed split", "Split", "the last fault ended",
    "Does a node ever contact the nodes that it has marked dead?" },
  ["stayed-dead"] = { "a restarted node stayed dead", "Still dead", "it restarted",
    "Do its messages look old, because its counter began again? It needs a higher incarnation." },
  ["false-alarm"] = { "running nodes are marked dead", "Marked dead", "the last fault ended",
    "Is the timeout shorter than the time between two heartbeats?" },
  suspected = { "running nodes stay suspected", "Suspected", "the last fault ended",
    "Does a suspect hear of the suspicion, and refute it?" },
}

---@param result table
---@return sim.ViewError[]
local function kinds_in(result)
  return lists.filter(checker.KINDS, function(kind) return result.counts[kind] end)
end

---@param case sim.WrongView
---@return string
local function describe(case)
  local text = checker.describe(case)
  if case.since then
    text = ("%s%s %s"):format(text, case.kind == "came-back" and " at" or ", since",
      format.seconds(case.since))
  end
  if case.event then
    text = ("%s; %s at %s"):format(text, PHRASES[case.kind][3], format.seconds(case.event))
  end
  return text .. "."
end

local words = { unknown = "no node showed its view in the end" }

---@param result table
---@return string
function words.good(result)
  return ("the views agree: %s alive%s"):format(format.count(#result.running, "node"),
    result.crashed[1] and (", %s dead"):format(format.whole(#result.crashed)) or "")
end

---@param result table
---@param wrong string[]
function words.bad(result, wrong)
  for _, kind in ipairs(kinds_in(result)) do
    wrong[#wrong + 1] = PHRASES[kind][1]
  end
end

---@param result table
---@param page table the page that receives the rows of the explanation
function words.explain(result, page)
  local kinds = kinds_in(result)
  for _, kind in ipairs(kinds) do
    local cases = lists.filter(result.cases, function(case) return case.kind == kind end)
    local more = result.counts[kind] - examples(page, PHRASES[kind][2], cases, describe, 3)
    local rest = { PHRASES[kind][4] }
    if more > 0 then
      table.insert(rest, 1, format.whole(more) .. " more like these.")
    end
    if rest[1] then
      page:row("", table.concat(rest, " "))
    end
  end
  local may_be_slow = kinds[1] and not (result.counts.self or result.counts["unknown-id"])
  if may_be_slow and page.run and not page.run.opts.recovery then
    page:row("To wait longer", "--recovery 60 gives the views another minute to agree.")
  end
end

return {
  operations = { members = { reply = { suspect = IDS, dead = IDS }, is_read = true } },
  generator = function() return function() return "members" end end,
  final = workloads.once("members"),
  census = require "sim.workloads.membership_census",
  check = checker.check,
  symptoms = kinds_in,
  words = words,
  is_fallback = true,
  explore = { faults = { "kill", "crash" }, needs_outages = true },
}
