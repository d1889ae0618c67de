--- Builds the data for the first screen of a page: the wording of the verdict, the main figures,
--- and a broadcast's breakdowns of time and messages. The texts are the same as in the terminal.
--- See page/overview.js.

local accounts = require "sim.show.account"
local breakdown = require "sim.show.breakdown"
local challenges = require "sim.options.challenges"
local escape = require "sim.base.escape"
local figures_of = require "sim.show.account.figures"
local lists = require "sim.base.lists"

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

-- Returns whether a run is correct, and its only fault is a missed limit.
---@param account sim.Account
---@return boolean
local function only_misses_limits(account)
  return accounts.misses_limits(account) and account.checker_valid == true
    and account.figures[1] ~= nil
end

--- Returns the heading of the page, and the text below it.
---@param account sim.Account
---@return string title
---@return string detail
function overview.verdict(account)
  if not only_misses_limits(account) then
    local word, text = accounts.words(account)
    local detail = account.is_qualified and "Valid " .. account.headline
      or table.concat({ text, account.overlooked }, ". ")
    if account.standing and not account.challenge then -- the challenge's limits do not apply
      detail = ("%s. %s."):format(detail:gsub("%.$", ""), account.standing)
    end
    return word:sub(1, 1) .. word:sub(2):lower(), detail
  end
  local sentences = lists.map(account.figures, function(figure)
    local subject = figure.key == "servers" and "The nodes sent %s messages per operation"
      or "The " .. figure.name .. " is %s"
    return figure.remark and subject:format(figure.text .. figure.unit)
      .. (", and the limit is %s."):format(figure.limit .. figure.unit)
  end)
  return ("Correct, but %s for %s"):format(figures_of.shortfall(account.figures),
    account.challenge), table.concat(sentences, #sentences > LINES and " " or "\n")
end

--- Returns the figures by which challenges judge a run, with their limits.
---@param run sim.Run
---@param challenge string? the challenge whose limits apply to the run
---@return sim.PageFigure[]
function overview.figures(run, challenge)
  local figures = figures_of.judged(run.details.figures, challenges.tasks[challenge])
  return lists.map(figures, function(figure)
    return { name = figure.name, value = figure.text .. figure.unit,
      limit = figure.limit and figure.limit .. figure.unit, isOver = figure.remark and true }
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
  local account, spread = accounts.of(run), run.results.spread or {}
  local outcome = accounts.words(account):lower()
  if only_misses_limits(account) then
    outcome = figures_of.shortfall(account.figures)
    outcome = SHORT_OUTCOMES[outcome] or outcome
  elseif account.mark == "VALID" then
    outcome = "passes"
  end
  local topology = spread.graph and spread.graph.name or spread["chosen-graph"]
  return { mark = account.mark, outcome = outcome, figures = overview.figures(run, challenge),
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
  local missed = accounts.find(accounts.of(run), "missed limit")
  return {
    figures = overview.figures(run, challenge),
    time = breakdown.time_table(spread, missed and missed.breakdown and missed.breakdown.limits),
    messages = breakdown.message_table(spread, has_saves and TYPES_BESIDE_SAVES or TYPES),
    hops = journeys and { journeys.typical.hops, journeys.slowest.hops },
  }
end

return overview
