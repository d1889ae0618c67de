--- Builds the items of a run's account: the evidence of each finding, as its record in
--- sim.show.account.wordings describes it, and then what belongs to no finding.

local causes = require "sim.show.account.causes"
local finding = require "sim.verdict.finding"
local headline = require "sim.show.account.headline"
local history = require "sim.show.account.history"
local items_of = require "sim.show.account.items"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local nodes = require "sim.show.account.nodes"
local observations = require "sim.show.account.observations"
local order = require "sim.show.account.order"
local timing = require "sim.show.account.timing"
local warnings = require "sim.show.account.warnings"
local wordings = require "sim.show.account.wordings"

--- What the functions that build evidence know about a run.
---@class (exact) sim.Judged
---@field run sim.Run
---@field decision sim.Decision
---@field root sim.RootCause? the mistake in the script with which the headline begins
---@field loss sim.LossFate? the fate of the first lost value, once an item has its timeline

local FAILING = { "INVALID", "OVERLOOKED" }

-- Returns a row with the phrase of a finding that would otherwise appear nowhere. A gap in the
-- evidence needs no row: if it mattered for the verdict, the headline would name it.
---@param found sim.Finding
---@param judged sim.Judged
---@return sim.AccountItem[]
local function phrase_as_item(found, judged)
  if found.class == "gap" or found.evidence.problem or finding.warning_kind(found)
    or not lists.contains(judged.decision.findings, found) then
    return {}
  end
  return { { rows = { items_of.row((found.code:gsub("^%l", string.upper)),
    lists.contains(FAILING, judged.decision.policy[found.code]) and "error" or "warning",
    headline.phrase(found, judged.run), { kind = found.code }) } } }
end

-- Returns an item if the nodes' data differ in the end, unless the headline says so already, or the
-- history is wrong anyway.
---@param judged sim.Judged
---@return sim.AccountItem?
local function difference(judged)
  local findings = judged.decision.findings
  local apart = finding.with(finding.unexplained(findings), "difference")
  local is_news = apart and apart ~= judged.decision.cause
    and not lists.find(findings, finding.refutes_history)
  return apart and is_news and { topic = "difference", code = apart.code, rows = json.array(),
    phrase = headline.phrase(apart, judged.run) } or nil
end

---@param judged sim.Judged
---@return sim.AccountItem[]
local function remedies(judged)
  local cause = judged.decision.cause
  local suggest = cause and wordings[cause.code].remedies
  return lists.map(cause and suggest and suggest(cause, judged.run) or {}, function(text)
    return { topic = "remedy",
      rows = { items_of.row("If intended", "remark", text, { about = "options" }) } }
  end)
end

-- Sets `brief` in each row that quotes an error which the headline or an earlier row already shows.
-- `brief` is the row's text with "the error above" in place of the quotation. It only shortens the
-- row, and nothing else depends on it.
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

---@param run sim.Run
---@param decision sim.Decision
---@param line sim.Headline
---@return sim.AccountItem[] # the items in their final order
return function(run, decision, line)
  local items, judged = {}, { run = run, decision = decision,
    root = causes.find(run, decision) or causes.deciding_error(run, decision) }
  local function attribute(item, found)
    local wording = wordings[found.code]
    item.topic, item.code = item.topic or wording.topic or "warning", found.code
    item.explains, item.is_named = wording.explains, line.named[found]
    if item.symptom == nil and order.entry(item.topic).role == "symptom" then
      item.symptom = found.code .. " " .. (found.location or "")
    end
  end
  -- A command may decide by a finding of its own, as `challenge` does for a run that it stopped.
  local own = not lists.contains(run.findings, decision.cause) and decision.cause or nil
  for _, found in ipairs(lists.append({ own }, run.findings)) do
    local evidence = wordings[found.code].evidence or not line.named[found] and phrase_as_item
    for _, item in ipairs(lists.append(nodes.problem(found, judged),
      evidence and evidence(found, judged) or {})) do
      attribute(item, found)
      table.insert(items, item)
    end
  end
  for _, more in ipairs({ observations(judged), warnings(judged, attribute), history.notes(judged),
    { difference(judged) }, timing.waits(run), remedies(judged) }) do
    lists.append(items, more)
  end
  items = order.arrange(items)
  add_briefs(items, line.text)
  return items
end
