--- Builds the items of a run's account. It groups the rows of evidence, and adds what sentences do
--- not show well: the known cause, the timeline of a lost value, and the tables of a missed limit.

local causes = require "sim.show.account.causes"
local challenges = require "sim.options.challenges"
local evidence = require "sim.show.account.evidence"
local extension = require "sim.base.extension"
local finding = require "sim.verdict.finding"
local headline = require "sim.show.account.headline"
local items_of = require "sim.show.account.items"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.show.loss_timeline"
local order = require "sim.show.account.order"
local timing = require "sim.show.account.timing"

---@type table<sim.LossFate, sim.Topic>
local LOSSES = { dropped = "dropped value", late = "late value", unknown = "lost value" }

-- Returns whether a row describes a lost value, as reported by sim.checkers.set_full.
---@param row sim.Row
---@return boolean
local function is_lost_value(row)
  return row.about == "history" and type(row.case) == "table"
    and type(row.case["last-absent"]) == "table" and type(row.case.known) == "table"
end

-- Gives each item about a lost value its topic, and the first of them its timeline.
---@param items sim.AccountItem[]
---@param run sim.Run
---@param decision sim.Decision
local function add_timeline(items, run, decision)
  local is_late = finding.first(decision.findings, "late", "late recovery") ~= nil
  local timeline
  for _, item in ipairs(items) do
    if is_lost_value(item.rows[1]) then
      if not timeline then
        timeline = loss_timeline.of(run, item.rows[1].case, is_late)
        item.timeline = timeline
      end
      item.topic = LOSSES[timeline.fate]
    end
  end
end

-- If one of our checkers has found several examples of one kind of failure, screens show only the
-- first example. A user's workload keeps all its rows.
---@param item sim.AccountItem
local function mark_further_examples(item)
  local first, is_further = item.rows[1], false
  for i, row in ipairs(item.rows) do
    local follows_timeline = i > 1 and item.rows[i - 1].event and not row.event
    if follows_timeline
      or row.about == "history" and row.case and first.case and row.case ~= first.case then
      is_further = true
    end
    row.depth = is_further and "all" or row.depth
  end
end

-- Sets `brief` in each row that quotes an error which the headline or an earlier row already shows.
-- `brief` is the row's text with "the error above" in place of the quotation.
---@param items sim.AccountItem[]
---@param headline_text string
local function add_briefs(items, headline_text)
  local above = headline_text
  for _, item in ipairs(items) do
    for _, row in ipairs(item.rows) do
      if row.quote and row.quote ~= "" and above:find(row.quote, 1, true) then
        local from, to = row.text:find(row.quote, 1, true)
        row.brief = from and row.text:sub(1, from - 1) .. "the error above" .. row.text:sub(to + 1)
      elseif row.quote then
        above = above .. "\n" .. row.quote
      end
    end
  end
end

-- Attaches the known cause to its item. An operation that failed with the script's error is only a
-- repetition of that error.
---@param items sim.AccountItem[]
---@param cause sim.RootCause
local function add_cause(items, cause)
  local is_error = cause.incident.kind == "script error"
  for _, item in ipairs(items) do
    local quote = item.rows[1].quote
    local is_same_error = quote == cause.phrase or quote == cause.incident.text
    if item.topic == (is_error and "other script error" or "disconnected graph") then
      item.topic, item.known = is_error and "script error" or item.topic, cause.known
    elseif is_error and item.topic == "no success" and is_same_error then
      item.topic = "repeated error"
    end
  end
end

-- Returns whether even a typical value missed some nodes. In that case there is no delivery time to
-- break down.
---@param run sim.Run
---@return boolean
local function is_mostly_lost(run)
  local delays = (run.results.spread or {})["time-breakdown"]
  return delays ~= nil and delays.typical["missed-nodes"] > 0
end

---@param run sim.Run
---@param found sim.Finding a finding with the code "over the limits"
---@return sim.AccountItem
local function missed_limit(run, found)
  local missed = found.evidence.missed -- nil if the run was stopped for sending too many messages
  local limits = {}
  for _, row in ipairs(missed or {}) do
    limits[row.key] = challenges.tasks[found.location].limits[row.key]
  end
  return { topic = "missed limit", code = found.code, rows = json.array(),
    phrase = timing.limits(found), short_phrase = timing.brief_limits(found),
    breakdown = { spread = run.results.spread, limits = limits,
      has_time = missed ~= nil and missed[#missed].key ~= "servers" and not is_mostly_lost(run),
      has_messages = not missed or missed[1].key == "servers" } }
end

-- Returns an item if the nodes' data differ in the end, unless the headline says so already, or the
-- history is wrong anyway.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.AccountItem?
local function difference(run, decision)
  local findings = decision.findings
  local apart = finding.first(finding.unexplained(findings), "diverged", "different commits")
  if not apart or apart == decision.cause or lists.find(findings, finding.refutes_history) then
    return nil
  end
  return { topic = "difference", code = apart.code, rows = json.array(),
    phrase = headline.phrase(apart, run) }
end

---@param run sim.Run
---@param decision sim.Decision
---@param headline_text string
---@return sim.AccountItem[] # the items in their final order
return function(run, decision, headline_text)
  local items = items_of.of_rows(evidence(run, decision))
  local cause = causes.find(run, decision) or causes.deciding_error(run, decision)
  local missed = finding.first(decision.findings, "over the limits")
  add_timeline(items, run, decision)
  for _, item in ipairs(lists.find(decision.findings, finding.refutes_history) and {} or items) do
    item.topic = item.topic == "wrong result" and item.code == "defect" and "defect" or item.topic
  end
  for _, item in ipairs(extension.is_file(run.workload) and {} or items) do
    mark_further_examples(item)
  end
  if cause then
    add_cause(items, cause)
  end
  lists.append(items, { missed and missed_limit(run, missed) })
  lists.append(items, { difference(run, decision) })
  items = order.arrange(items)
  add_briefs(items, headline_text)
  return items
end
