--- Explains the verdict of a run in the same way for `test`, `watch` and `challenge`. An
--- explanation has the known cause, the timeline of a lost value, the other evidence, and the kinds
--- of challenge limits that were missed. It is plain data, so it can be kept after the run and sent
--- to another thread.

local breakdown = require "sim.show.breakdown"
local causes = require "sim.show.account.causes"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local headline = require "sim.show.account.headline"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.show.loss_timeline"
local misreads = require "sim.diagnosis.misreads"
local pages = require "sim.show.page"
local refusals = require "sim.diagnosis.refusals"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

---@class sim.EvidenceBlock the rows of a verdict that share a label
---@field label string
---@field texts string[] the text of each row
---@field severity sim.Severity the severity of the first row
---@field kind string? the kind of the first row

---@class sim.Explanation
---@field headline string the verdict's headline, without the figures of missed limits
---@field source string[] the source line of the script's error, and advice about it
---@field cause string? a sentence about the known cause
---@field typos sim.EvidenceBlock[]? if there is a timeline, the refused messages and the misread
---   fields. They are shown before the timeline, since they name a mistake in the script
---@field timeline sim.LossTimeline?
---@field blocks sim.EvidenceBlock[] the evidence that the cause and the timeline do not cover
---@field is_too_slow boolean? true if a latency limit was missed, so the time table should be shown
---@field sends_too_much boolean? true if the limit on messages was missed, so the message table
---   should be shown

local explanation = {}

local INDENT = "  " -- indents all lines of a block but the first
local SOURCE_ROWS = 3 -- the maximum number of rows for one quoted source line
-- the colour of a label, by the severity of its block
local COLORS = { limit = "UNKNOWN", warning = "UNKNOWN", error = "INVALID" }

-- Returns whether a row describes a lost value, as reported by sim.checkers.set_full.
---@param row sim.Row
---@return boolean
local function is_lost_value(row)
  return row.about == "history" and type(row.case) == "table"
    and type(row.case["last-absent"]) == "table" and type(row.case.known) == "table"
end

-- Returns whether a block of evidence can be hidden, because it only repeats the known cause of the
-- failure or shows its symptoms. A script error can explain a lost value, but wrong results often
-- have another cause.
---@param row sim.Row the first row of the block
---@param known sim.KnownCause
---@return boolean
local function follows_from(row, known)
  local is_wrong_result = row.about == "history" and row.severity == "error"
    and not is_lost_value(row)
  if is_wrong_result and known.incident.kind == "script error" then
    return false
  end
  return row.about == "history" or row.kind == "pending" or row.kind == "waited"
    or row.kind == incidents.label(known.incident)
    or row.kind == "no success" and row.brief ~= nil
    or row.kind == "node warnings" and known.incident.kind == "disconnected graph"
end

-- Returns whether even a typical value missed some nodes. In that case there is no delivery time to
-- break down.
---@param run sim.Run
---@return boolean
local function is_mostly_lost(run)
  local delays = (run.results.spread or {})["time-breakdown"]
  return delays ~= nil and delays.typical["missed-nodes"] > 0
end

---@param rows sim.Row[]
---@param store string?
---@return sim.EvidenceBlock
local function block_of(rows, store)
  return { label = rows[1].label, severity = rows[1].severity, kind = rows[1].kind,
    texts = lists.map(rows, function(row) return verdicts.text(row, store) end) }
end

---@param block sim.EvidenceBlock
---@return boolean
local function is_typo(block)
  return lists.contains(refusals.KINDS, block.kind)
    or block.kind == misreads.NAMES or block.kind == misreads.FIELDS
end

---@param run sim.Run
---@param decision sim.Decision? the decision under a command's own policy; default: the run's
---   decision
---@return sim.Explanation
function explanation.of(run, decision)
  decision = decision or run.decision
  local known = causes.find(run, decision)
  local built = { headline = headline.of(run, decision, true), blocks = {},
    source = known and known.incident.excerpt or {}, cause = known and known.sentence }
  if known and known.incident.kind == "script error" and run.store then
    built.cause = ("%s The traceback is in %s/node-logs/%s.log"):format(built.cause, run.store,
      known.incident.node)
  end
  local is_late = finding.first(decision.findings, "late", "late recovery") ~= nil
  -- If a kind of operation never succeeded although the nodes still answer, that matters more than
  -- the route of one value.
  local wants_timeline = finding.first(decision.findings, "hung")
    or not finding.first(decision.findings, "no success")
  for _, rows in ipairs(verdicts.blocks(run, decision)) do
    local timeline = wants_timeline and not built.timeline and is_lost_value(rows[1])
      and loss_timeline.of(run, rows[1].case, is_late)
    if timeline and (not known or timeline.has_drop) then -- a dropped message is a separate cause
      built.timeline = timeline
    elseif not (known and follows_from(rows[1], known)) then
      table.insert(built.blocks, block_of(rows, run.store))
    end
  end
  if built.timeline then
    built.typos = lists.filter(built.blocks, is_typo)
    built.blocks = lists.filter(built.blocks, function(block) return not is_typo(block) end)
  end
  local limits = not known and not lists.find(decision.findings, finding.refutes_history)
    and finding.first(decision.findings, "over the limits")
  if limits then
    -- nil if the run was stopped early for sending too many messages
    local missed = limits.evidence.missed
    built.is_too_slow = missed and missed[#missed].key ~= "servers" and not is_mostly_lost(run)
    built.sends_too_much = not missed or missed[1].key == "servers"
  end
  return built
end

--- Returns the tables that explain why a run was too slow or sent too many messages, each as a list
--- of lines.
---@param wanted {is_too_slow: boolean?, sends_too_much: boolean?} which tables to build
---@param spread table? the `spread` of the run's results
---@param style sim.BreakdownStyle
---@param max_rows integer? the maximum number of rows for the message table
---@return string[][]
function explanation.breakdowns(wanted, spread, style, max_rows)
  local messages = wanted.sends_too_much and breakdown.messages(spread, style, max_rows) or {}
  local repeats_note = messages[1] and spread and spread.untraced
  local time = wanted.is_too_slow and not repeats_note and breakdown.time(spread, style) or {}
  return lists.filter({ time, messages }, function(lines) return lines[1] end)
end

--- Returns the lines below the headline that describe a known cause: the script's source line, and
--- a sentence with details. The list is empty if no cause is known.
---@param explained sim.Explanation
---@param width integer the columns that a line may take
---@param indent integer the column at which the headline begins
---@return string[]
function explanation.cause(explained, width, indent)
  local lines = {}
  for _, quoted in ipairs(explained.source) do
    local line = quoted:gsub("^%S+:(%d+ | )", "%1")
    local fits = format.columns(line) <= width - 3 -- wrapping would lose its indentation
    for _, part in ipairs(fits and { line } or pages.wrap(line, width - 3, SOURCE_ROWS)) do
      table.insert(lines, "   " .. part)
    end
  end
  for _, line in ipairs(pages.wrap(explained.cause or "", width - indent)) do
    table.insert(lines, (" "):rep(indent) .. line)
  end
  return lines
end

--- Shortens the block about nodes that stopped answering, for a screen with few rows. The block
--- keeps its first node, and the hint that comes last. Any other block stays as it is.
---@param block sim.EvidenceBlock
function explanation.shorten(block)
  if block.kind == "silence" and block.texts[3] then
    block.texts = { block.texts[1], block.texts[#block.texts] }
  end
end

--- Returns the lines of a block: its label, and then each of its rows.
---@param block sim.EvidenceBlock
---@param style {color: boolean?}
---@param width integer the columns that a line may take
---@return string[]
function explanation.block(block, style, width)
  local lines, label = {}, block.label ~= "" and block.label .. ":" or ""
  for i, text in ipairs(block.texts) do
    for _, line in ipairs(pages.wrap(i == 1 and label .. " " .. text or text, width - #INDENT)) do
      table.insert(lines, lines[1] and INDENT .. line or line)
    end
  end
  if label ~= "" and lines[1]:sub(1, #label) == label then
    lines[1] = terminal.paint(style, COLORS[block.severity] or "dim", label)
      .. lines[1]:sub(#label + 1)
  end
  return lines
end

--- Returns the lines that tell how a value was lost: the script's likely typos, and then the
--- timeline. The list is empty if there is no timeline.
---@param explained sim.Explanation
---@param style {color: boolean?}
---@param width integer the columns that a line may take
---@return string[]
function explanation.loss(explained, style, width)
  if not explained.timeline then
    return {}
  end
  local lines = {}
  for _, block in ipairs(explained.typos) do
    lists.append(lines, explanation.block(block, style, width))
  end
  return lists.append(lines, loss_timeline.lines(explained.timeline, style, width))
end

return explanation
