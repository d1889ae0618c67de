--- Lays out an account (sim.show.account). Every command ends in the same order: its own header and
--- figures, the verdict, the findings, and one next command.
---
--- The lines from the verdict on, and the prompt, fit a terminal of 24 rows. Each finding is shown
--- whole if enough rows remain, and one line counts the others. A verbose page has all of them.

local accounts = require "sim.show.account"
local breakdown = require "sim.show.breakdown"
local clone = require "sim.program.clone"
local format = require "sim.base.format"
local item_lines = require "sim.show.item_lines"
local lists = require "sim.base.lists"
local order = require "sim.show.account.order"
local pages = require "sim.show.page"

--- What a command adds to an account. The command has already put its header onto the page, and
--- every table that must not be left out.
---@class (exact) sim.View
---@field has_only_sign boolean? true to leave out the verdict's word, as a ranking does
---@field figures string[][]? tables that are left out if that keeps the header visible. They all
---   stay if the run has missed a limit
---@field shows_limits boolean? true if a table shows the limits, so the headline need not
---@field breakdown sim.Breakdown? the tables to show in place of those of a missed limit
---@field omits_verdict boolean? true if the header has already said that all is well
---@field was sim.Word? the word of the previous verdict, if the command compares runs
---@field step sim.NextStep?
---@field store string? the folder of the stored run
---@field is_one_of_several boolean? true if a summary follows, which has the command's own notes.
---   The result then has no rule, no empty lines, and only the sign of its verdict
---@field reserved integer? the number of rows that the command prints around the result

---@class (exact) sim.ShownFindings
---@field lines string[]
---@field omitted integer the number of findings that are left out
---@field is_cut boolean true if the leading finding alone is longer than a screen

local result = {}

local HEADLINE_ROWS = 8
local WORD = 12 -- the column at which the headline begins after a word
local STACK_LINES = 2 -- of a stack that does not fit, the heading and one frame are still worth it
local CAUSE_ROWS = 4 -- a long next command must leave this many rows to the findings

-- Returns the lines of the verdict: its sign, its word, its headline, and what qualifies it.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
---@param indent integer the column of the headline, or 0 if the verdict has no word
---@return string[] lines
---@return boolean is_cut
local function verdict_lines(page, account, view, indent)
  local word, text = accounts.words(account, view.shows_limits)
  local was = view.was and view.was ~= word and " (was " .. view.was .. ")" or ""
  local lead = page.signs[account.mark] .. " " .. (indent > 0 and word .. was .. "  " or "")
  local is_cut, beneath = false, { lead = (" "):rep(indent), indent = indent }
  local lines = page:lines_of(function(part)
    if not view.omits_verdict then
      is_cut = part:paragraph(account.defect_headline or text, { lead = format.pad(lead, indent),
        color = "bold", lead_color = account.mark, indent = math.max(indent, 2),
        max_rows = not page.is_verbose and HEADLINE_ROWS or nil })
    end
    part:paragraph(account.overlooked or "", beneath)
    if not (view.shows_limits and accounts.find(account, "missed limit")) then
      part:paragraph(account.standing or "", beneath)
    end
    local note = not view.is_one_of_several and clone.note()
    part:paragraph(note and "Note: " .. note or "")
  end)
  return lines, is_cut
end

-- Returns the findings that fit into `room` rows. The leading finding gets its rows first. Below a
-- cause, one symptom is enough.
---@param page sim.ScreenPage
---@param account sim.Account
---@param form sim.ItemForm
---@param room number
---@param gap string[] the lines before the first finding that does not continue the headline
---@return sim.ShownFindings
local function choose_findings(page, account, form, room, gap)
  if account.mark ~= "VALID" and not page.is_verbose then
    account = accounts.focused(account)
  end
  local others = page.is_verbose and {} or order.other_symptoms(account.items)
  local shown, lead = { lines = {}, omitted = #others, is_cut = false }, accounts.lead(account)
  local function lines_of(item)
    return page:lines_of(function(part) item_lines.add(part, item, form) end)
  end
  local leading = lead and lines_of(lead) or {}
  while page:rows(leading) > room and leading[2] do
    shown.is_cut, leading[#leading] = true, nil
  end
  room = room - page:rows(leading)
  for _, item in ipairs(account.items) do
    local is_other = item ~= lead and lists.contains(others, item.symptom)
    local lines = item == lead and leading or is_other and {} or lines_of(item)
    while item.topic == "stack" and page:rows(lines) > room and #lines > STACK_LINES do
      shown.is_cut, lines[#lines] = true, nil
    end
    local rows = item == lead and 0 or page:rows(lines)
    if rows > math.max(room, 0) then
      shown.omitted = shown.omitted + 1
    elseif lines[1] then
      if shown.lines[1] or not item_lines.continues_headline(page, item) then
        lists.append(shown.lines, gap)
        gap = {}
      end
      lists.append(shown.lines, lines)
      room = room - rows
    end
  end
  return shown
end

-- Returns the line that says what --verbose would add, if anything is left out.
---@param page sim.ScreenPage
---@param findings sim.ShownFindings
---@param lacks_figures boolean
---@return string[]
local function hint_lines(page, findings, lacks_figures)
  local names = {}
  if findings.omitted > 0 then
    table.insert(names, format.count(findings.omitted, "more finding"))
  elseif findings.is_cut then
    table.insert(names, "the rest")
  end
  if lacks_figures then
    table.insert(names, "all figures")
  end
  return page:lines_of(function(part)
    part:paragraph(names[1] and ("Add --verbose to see %s."):format(table.concat(names, " and "))
      or "", { color = "dim" })
  end)
end

-- Returns the lines of some tables, with `gap` between them.
---@param tables string[][]
---@param gap string[]
---@return string[]
local function join_tables(tables, gap)
  local joined = {}
  for i, lines in ipairs(tables) do
    lists.append(lists.append(joined, i > 1 and gap or {}), lines)
  end
  return joined
end

-- Returns the tables that fit into `room` rows, with a row after each. The shortest get their rows
-- first.
---@param page sim.ScreenPage
---@param tables string[][]
---@param room number
---@return string[][]
local function fitting_tables(page, tables, room)
  local by_length, fits = lists.append({}, tables), {}
  table.sort(by_length, function(a, b) return #a < #b end)
  for _, lines in ipairs(by_length) do
    room = room - page:rows(lines) - 1
    fits[lines] = room >= 0
  end
  return lists.filter(tables, function(lines) return fits[lines] end)
end

-- Returns the lines of each table that explains a missed limit.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
---@return string[][]
local function breakdown_tables(page, account, view)
  local missed = accounts.find(account, "missed limit")
  local wanted = view.breakdown or missed and not missed.explained_by and missed.breakdown
  return lists.map(wanted and breakdown.tables(wanted, page) or {}, function(lines)
    return page:lines_of(function(part) part:add(lines) end)
  end)
end

--- Adds the result of a command to a page.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
function result.add(page, account, view)
  local is_framed = not view.is_one_of_several
  local form = { store = view.store, indent = is_framed and not view.has_only_sign and WORD or 0 }
  local rule = is_framed and page:lines_of(page.rule) or {}
  local gap = is_framed and { "" } or {}
  local verdict, is_cut = verdict_lines(page, account, view, form.indent)
  local step = page:lines_of(function(part)
    if view.step then
      item_lines.step(part, view.step)
    end
  end)
  local rows = page.is_verbose and math.huge or pages.ROWS - (view.reserved or 0)
  local room = rows - page:rows(verdict) - 2 * #gap - 1 -- the last row is for the hint
  if room - page:rows(step) < CAUSE_ROWS then -- as for a command that lists a large load
    lists.append(page.lines, step)
    step = {}
  end
  local findings = choose_findings(page, account, form, room - page:rows(step), gap)
  findings.is_cut = findings.is_cut or is_cut
  local function closing(lacks_figures)
    local last = lists.append(hint_lines(page, findings, lacks_figures), step)
    return lists.append(lists.append(lists.append(lists.append({}, verdict), findings.lines),
      last[1] and gap or {}), last)
  end

  local figures = view.figures or {}
  local tables = join_tables(lists.append(lists.append({}, figures),
    breakdown_tables(page, account, view)), gap)
  local ending, below_header = closing(false), rows - page:rows(page.lines)
  local spare = below_header - page:rows(closing(true))
  -- If the header scrolls away even without the figures, they may as well scroll with it.
  if figures[1] and spare >= 0 and not accounts.find(account, "missed limit")
    and page:rows(tables) + #rule + page:rows(ending) > below_header then
    tables, ending = join_tables(fitting_tables(page, figures, spare), gap), closing(true)
  end
  if tables[1] and page.lines[1] and page.lines[#page.lines] ~= rule[1] then
    lists.append(page.lines, gap)
  end
  lists.append(page.lines, tables)
  if page.lines[1] and page.lines[#page.lines] ~= rule[1] then
    lists.append(page.lines, rule)
  end
  lists.append(page.lines, ending)
end

return result
