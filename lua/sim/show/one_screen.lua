--- Renders the result of `test` for a terminal of 80 by 24: what ran, the key figures, the verdict
--- with its cause, and the next command. The header, the verdict and the command always appear. The
--- other parts get the remaining rows in the order of their importance, and one line names the
--- parts that did not fit. sim.show.screen prints the full result.

local clone = require "sim.program.clone"
local closing = require "sim.show.closing"
local convergence = require "sim.checkers.convergence"
local effects = require "sim.nemesis.effects"
local explanation = require "sim.show.explanation"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local groups = require "sim.show.groups"
local header = require "sim.show.header"
local headline = require "sim.show.account.headline"
local key_figures = require "sim.show.key_figures"
local lists = require "sim.base.lists"
local measures = require "sim.show.measures"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local sorted = require "hearsay.sorted"
local verdicts = require "sim.show.verdict"

---@class sim.ScreenPart
---@field lines string[]
---@field rank integer the priority; parts with a lower rank get their rows first
---@field name string? the name by which the hint about --verbose mentions the part if it does not
---   fit; a part without a name is omitted silently
---@field is_spaced boolean? true if an empty line should precede the part when rows are left over
---@field may_be_cut boolean? true if the first lines may be shown when the whole part does not fit

local one_screen = {}

local WORD = 12 -- the column at which the headline begins
local HEADER_ROWS, HEADLINE_ROWS = 2, 4
local MESSAGE_ROWS = 5 -- the maximum rows for the message table, if the time table is shown too
local MIN_CUT_ROWS = 2
local EMPTY_ROWS = 3

-- The words with which the hint about --verbose names omitted evidence, by its severity.
local NAMES = { error = "more evidence", warning = "warnings", limit = "warnings",
  remark = "notes" }

-- The ranks of the parts, from the most important to the least important.
local CAUSE, KEY_FIGURES, BREAKDOWN, WARNING, REMARK, DETAIL, EXTRA = 1, 2, 3, 4, 5, 6, 7

---@param page sim.ScreenPage
---@param rank integer
---@param add fun(part: sim.ScreenPage)
---@param name string?
---@return sim.ScreenPart
local function part_of(page, rank, add, name)
  local lines = page:lines_of(add)
  if lines[#lines] == "" then
    table.remove(lines)
  end
  return { lines = lines, rank = rank, name = name }
end

---@param part sim.ScreenPart
---@return sim.ScreenPart
local function spaced(part)
  part.is_spaced = true
  return part
end

---@param page sim.ScreenPage
---@param label string
---@param texts string[]
local function add_note(page, label, texts)
  if texts[1] then
    page:add(explanation.block({ label = label, texts = { table.concat(texts, page.signs.dot) },
      severity = "remark" }, page, page.width - 2))
  end
end

-- Says what the faults did, and with which errors operations failed.
---@param page sim.ScreenPage
---@param run sim.Run
local function add_faults_and_errors(page, run)
  local by_error = run.results.stats["by-error"]
  add_note(page, "Faults", lists.map(verdicts.of(run).faults, function(of)
    return effects.has_any(of) and effects.describe(of) or nil
  end))
  add_note(page, "Errors", lists.map(sorted.keys(by_error), function(name)
    return format.clean(name) .. " " .. format.whole(by_error[name])
  end))
end

---@param run sim.Run
---@return boolean
local function misses_limit(run)
  return finding.first(run.findings, "over the limits") ~= nil
end

-- Returns the parts that appear above the verdict.
---@param page sim.ScreenPage
---@param run sim.Run
---@param explained sim.Explanation
---@return sim.ScreenPart[]
local function figure_parts(page, run, explained)
  local results, is_over = run.results, misses_limit(run)
  local do_figures_matter = run.decision.mark == "VALID" or is_over and run.decision.valid == true
  local parts = { part_of(page, do_figures_matter and KEY_FIGURES or DETAIL,
    function(part) key_figures.add(part, run) end, is_over and "the missed limits" or nil) }
  for _, lines in ipairs(explanation.breakdowns(explained, results.spread, page,
    explained.is_too_slow and MESSAGE_ROWS or nil)) do
    table.insert(parts, spaced(part_of(page, BREAKDOWN, function(part) part:add(lines) end,
      "why a limit was missed")))
  end
  return lists.append(parts, {
    spaced(part_of(page, REMARK, function(part) add_faults_and_errors(part, run) end)),
    spaced(part_of(page, DETAIL, function(part) measures.add_table(part, results.measures) end,
      "metrics")),
    spaced(part_of(page, DETAIL, function(part) groups.add(part, results.groups) end,
      "the figures of each group")) })
end

---@param block sim.EvidenceBlock
---@param is_first boolean true if the block is the first evidence of a run that has not passed
---@return integer
local function rank_of(block, is_first)
  if block.severity == "figure" then
    return EXTRA
  elseif block.severity == "remark" then
    return REMARK
  end
  return is_first and CAUSE or WARNING
end

-- Returns the parts that appear between the verdict and the next command.
---@param page sim.ScreenPage
---@param run sim.Run
---@param explained sim.Explanation
---@param more sim.ScreenExtras
---@return sim.ScreenPart[]
local function evidence_parts(page, run, explained, more)
  local parts, width = {}, page.width - 2
  local function add(rank, name, add_lines)
    local part = part_of(page, rank, add_lines, name)
    part.may_be_cut, part.is_spaced = rank <= WARNING, not parts[1]
    lists.append(parts, { part.lines[1] and part or nil })
  end
  if explained.timeline then
    add(CAUSE, "how a value was lost", function(part)
      part:add(explanation.loss(explained, page, width))
    end)
  end
  local cause = run.decision.cause
  local needs_evidence = cause ~= nil and cause.code ~= "over the limits"
  for _, block in ipairs(explained.blocks) do
    explanation.shorten(block)
    add(rank_of(block, needs_evidence and not parts[1]),
      NAMES[block.severity],
      function(part) part:add(explanation.block(block, page, width)) end)
  end
  add(WARNING, "the stack trace", function(part) part:add(more.stack or {}) end)
  if more.for_maelstrom then
    add(WARNING, "notes", function(part)
      add_note(part, "Note", { more.for_maelstrom.note })
      if more.for_maelstrom.command then
        part:command("Run it under Maelstrom:", more.for_maelstrom.command)
      end
    end)
  end
  for _, note in ipairs(lists.append({ run.opts.program.caveat }, run.favours or {})) do
    add(WARNING, "notes", function(part) add_note(part, "Note", { note }) end)
  end
  if run.results.converged and run.decision.mark == "VALID" then
    add(EXTRA, nil, function(part)
      add_note(part, "Converged", { convergence.good(run.results.converged) })
    end)
  end
  if run.decision.mark == "VALID" then
    add(EXTRA, nil, function(part) part:paragraph(more.additions or "", "dim") end)
  end
  return parts
end

---@param page sim.ScreenPage
---@param run sim.Run
---@param explained sim.Explanation
local function add_verdict(page, run, explained)
  local verdict, indent = verdicts.of(run), (" "):rep(WORD)
  local word, text = verdicts.words(verdict, explained.headline)
  local mark = page:paint(verdict.mark, format.pad(page.signs[verdict.mark] .. " " .. word, WORD))
  for i, line in ipairs(pages.wrap(text, page.width - 2 - WORD, HEADLINE_ROWS)) do
    page:line((i == 1 and mark or indent) .. page:paint("bold", line))
  end
  page:add(explanation.cause(explained, page.width - 2, WORD))
  -- a missed limit is not repeated here, since the table of figures shows it
  local standing = not misses_limit(run) and headline.standing(run)
  for _, line in ipairs(pages.wrap(standing or "", page.width - 2 - WORD)) do
    page:line(indent .. line)
  end
  page:add(clone.lines(page.width))
end

---@param page sim.ScreenPage
---@param step sim.NextStep?
local function add_step(page, step)
  if step and format.columns(step.heading .. step.command) + 3 <= page.width - 2 then
    page:line(page:paint("dim", step.heading .. ":") .. "  " .. step.command)
  elseif step then
    page:paragraph(step.heading .. ":", "dim")
    page:add(lists.map(format.shell_lines(step.command, page.width - 3), function(line)
      return "  " .. line
    end))
  end
end

-- Chooses the lines to show of each part, so that all of them fit into `room` rows.
---@param parts sim.ScreenPart[]
---@param room integer
---@param width integer
---@return table<sim.ScreenPart, string[]> shown # the lines to show of each part
---@return string[] omitted # the names of the parts that are missing or cut
local function fit(parts, room, width)
  local shown, omitted = {}, {}
  for rank = CAUSE, EXTRA do
    if rank == DETAIL then -- details must not crowd the screen
      room = room - EMPTY_ROWS
    end
    for _, part in ipairs(lists.filter(parts, function(of) return of.rank == rank end)) do
      local lines = lists.append({}, part.lines)
      while part.may_be_cut and #lines > MIN_CUT_ROWS and closing.rows(lines, width) > room do
        table.remove(lines)
      end
      if lines[1] and closing.rows(lines, width) <= room then
        shown[part], room = lines, room - closing.rows(lines, width)
      end
      if part.name and #(shown[part] or {}) < #part.lines then
        local name = shown[part] and "more evidence" or part.name
        lists.append(omitted, { not lists.contains(omitted, name) and name or nil })
      end
    end
  end
  return shown, omitted
end

-- Returns a line that names the parts which did not fit, as many as that line can hold.
---@param omitted string[]
---@param width integer
---@return string
local function hint_at(omitted, width)
  for named = #omitted, 1, -1 do
    local names = table.move(omitted, 1, named, 1, {})
    if named < #omitted then
      table.insert(names, "more")
    end
    local hint = ("Add --verbose to see %s."):format(format.join(names, " and "))
    if format.columns(hint) <= width then
      return hint
    end
  end
  return "Add --verbose to see more."
end

-- Returns the lines of the parts that are shown, and spends spare rows on empty lines.
---@param parts sim.ScreenPart[]
---@param shown table<sim.ScreenPart, string[]>
---@param spare {rows: integer}
---@param follows_text boolean true if the first part follows text, false if a horizontal line
---@return string[]
local function lines_of(parts, shown, spare, follows_text)
  local lines = {}
  for _, part in ipairs(parts) do
    if shown[part] and part.is_spaced and (follows_text or lines[1]) and spare.rows > 0 then
      table.insert(lines, "")
      spare.rows = spare.rows - 1
    end
    lists.append(lines, shown[part] or {})
  end
  return lines
end

--- Returns the text of the screen, which ends with a line feed.
---@param run sim.Run
---@param style table see cli.terminal
---@param more sim.ScreenExtras
---@return string
function one_screen.render(run, style, more)
  local page, explained = pages.new(style), explanation.of(run)
  local top = page:lines_of(function(part) header.add(part, run, HEADER_ROWS) end)
  local verdict = page:lines_of(function(part) add_verdict(part, run, explained) end)
  local step = page:lines_of(function(part)
    add_step(part, next_step.of(next_step.kind(run, run.decision), run.opts,
      { challenge = more.challenge, store = run.store }))
  end)
  local above = figure_parts(page, run, explained)
  local below = evidence_parts(page, run, explained, more)
  local parts = lists.append(lists.append({}, below), above)
  local fixed = lists.append(lists.append(lists.append({}, top), verdict), step)
  local room = closing.room(fixed, page.width) - 1 -- one row is for the rule above the verdict
  local shown, omitted = fit(parts, room, page.width)
  if omitted[1] then
    shown, omitted = fit(parts, room - 1, page.width)
    table.insert(step, 1, " " .. page:paint("dim", hint_at(omitted, page.width - 2)))
    room = room - 1
  end
  for _, lines in pairs(shown) do
    room = room - closing.rows(lines, page.width)
  end
  local spare = { rows = room }
  if step[1] and spare.rows > 0 then
    table.insert(step, 1, "")
    spare.rows = spare.rows - 1
  end
  local evidence = lines_of(below, shown, spare, true)
  local figures = lines_of(above, shown, spare, false)
  lists.append(lists.append(page.lines, top), figures)
  if figures[1] then
    page:rule()
  end
  lists.append(lists.append(lists.append(page.lines, verdict), evidence), step)
  return table.concat(page.lines, "\n") .. "\n"
end

return one_screen
