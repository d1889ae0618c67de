--- Builds the data for the first screen of a page: the wording of the verdict, the main figures,
--- and a broadcast's breakdowns of time and messages. The texts are the same as in the terminal.
--- See page/overview.js.

local breakdown = require "sim.show.breakdown"
local challenges = require "sim.options.challenges"
local escape = require "sim.base.escape"
local finding = require "sim.verdict.finding"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local timing = require "sim.show.account.timing"
local verdicts = require "sim.show.verdict"

local overview = {}

local LINES = 2 -- the number of lines that fit beside the verdict
local TYPES, TYPES_BESIDE_SAVES = 8, 4 -- rows of message types that fit on the first screen

---@class sim.PageFigure
---@field name string the figure's label, such as "median stable latency"
---@field value string the measured value, with its unit
---@field limit string? the challenge's limit, with its unit
---@field isOver boolean?

---@class sim.PageSave the result of one run of `watch`, which runs each time the user saves a file
---@field number integer? the number of this save, counted from the start of `watch`
---@field mark sim.Mark
---@field outcome string a short result, such as "passes"
---@field topology string?
---@field figures sim.PageFigure[] the run's main figures; empty if the program did not run, or no
---   operation succeeded

---@param run sim.Run
---@return sim.Finding?
local function missed_limits(run)
  local found = finding.first({ run.decision.cause }, "over the limits")
  return found and found.evidence.missed and run.decision.valid == true and found or nil
end

--- Returns the title and the detail for a run that is correct but misses a limit of its challenge.
--- Returns nil for other runs.
---@param run sim.Run
---@return string? title
---@return string? detail
function overview.limit_verdict(run)
  local found = missed_limits(run)
  if not found then
    return nil, nil
  end
  local sentences = lists.map(found.evidence.missed, function(row)
    local subject = row.key == "servers" and "The nodes sent %s messages per operation"
      or "The " .. row.name .. " is %s"
    return subject:format(row.value .. row.unit)
      .. (", and the limit is %s."):format(row.limit .. row.unit)
  end)
  return ("Correct, but %s for %s"):format(timing.shortfall(found), found.location),
    table.concat(sentences, #sentences > LINES and " " or "\n")
end

--- Returns the figures by which challenges judge a run, with their limits.
---@param run sim.Run
---@param challenge string? the challenge whose limits apply to the run
---@return sim.PageFigure[]
function overview.figures(run, challenge)
  local figures = run.details.figures
  if figures.is_empty then
    return json.array()
  end
  local _, rows = challenges.judge(challenges.tasks[challenge] or {}, figures)
  return lists.map(rows, function(row)
    return { name = row.name, value = row.value .. row.unit,
      limit = row.limit and row.limit .. row.unit, isOver = row.is_met == false or nil }
  end)
end

-- Short forms of the outcomes, because their column on the page of `watch` has room for only about
-- a dozen letters.
local SHORT_OUTCOMES = { ["too many messages"] = "too many",
  ["too slow and too many messages"] = "over limits" }

--- Summarises a run as one row of the table of recent runs, which the report shows under `watch`.
---@param run sim.Run
---@param challenge string? the challenge whose limits apply to the run
---@return sim.PageSave
function overview.save(run, challenge)
  local verdict, found, spread = verdicts.of(run), missed_limits(run), run.results.spread or {}
  local outcome = assert(marks.word(verdict.valid)):lower()
  if found then
    outcome = timing.shortfall(found)
    outcome = SHORT_OUTCOMES[outcome] or outcome
  elseif verdict.valid == true then
    outcome = verdict.mark == "VALID" and "passes" or "warning"
  end
  local topology = spread.graph and spread.graph.name or spread["chosen-graph"]
  return { mark = verdict.mark, outcome = outcome, figures = overview.figures(run, challenge),
    topology = topology and escape.terminal(topology) }
end

--- Builds the data for page/overview.js.
---@param run sim.Run
---@param challenge string? the challenge whose limits apply to the run
---@param has_saves boolean whether the page also lists the latest runs of `watch`, which leaves
---   less room
---@return table
function overview.build(run, challenge, has_saves)
  local spread, journeys = run.results.spread, run.picture and run.picture.journeys
  return {
    figures = overview.figures(run, challenge),
    time = breakdown.time_table(spread),
    messages = breakdown.message_table(spread, has_saves and TYPES_BESIDE_SAVES or TYPES),
    hops = journeys and { journeys.typical.hops, journeys.slowest.hops },
  }
end

return overview
