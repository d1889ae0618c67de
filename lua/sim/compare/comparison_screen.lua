--- Prints the result of `compare`: the header, one table, the winner of each condition,
--- why some rows are invalid or doubtful, and the command that repeats a failure.

local accounts = require "sim.show.account"
local comparison_table = require "sim.compare.comparison_table"
local conclusion = require "sim.compare.conclusion"
local details = require "sim.compare.details"
local format = require "sim.base.format"
local header = require "sim.show.header"
local item_lines = require "sim.show.item_lines"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local notes = require "sim.compare.notes"
local pages = require "sim.show.page"
local result = require "sim.show.result"
local terminal_table = require "sim.compare.terminal_table"

local screen = {}

-- The kinds of notes, the gravest first.
local KINDS = { "Failed", "Unknown", "Warning", "Note" }

local INDENT = 2

-- Says how to see the figures for which the table has no room, and what else applies to its rows.
---@param page sim.ScreenPage
---@param compared sim.compare.Result
---@param missing string[] the names of those figures
---@param is_verbose boolean?
---@param doubt string? what more seeds could show
local function add_footnotes(page, compared, missing, is_verbose, doubt)
  if missing[1] and not is_verbose then
    local more = missing[2] and " and more" or ""
    page:paragraph(('Add --verbose to see "%s"%s.'):format(missing[1], more), { color = "dim" })
  end
  for _, text in ipairs(notes.changed_policies(compared.rows)) do
    page:paragraph(text, { color = "dim" })
  end
  page:paragraph(doubt or "", { color = "dim" })
  if compared.goal.has_lost_limits and not compared.goal.picks_winner then
    page:paragraph("No limits apply, since the files do not store them. Repeat --limits or "
      .. "--challenge to apply them.")
  end
end

-- Whether a note is about a failure that keeps its row from winning.
---@param note sim.compare.Note
---@param goal sim.compare.Goal
---@return boolean
local function is_decisive(note, goal)
  local plain, faulty = note.row.plain, note.row.faulty
  local do_faults_count = goal.needs_faults or not goal.picks_winner
  return note.kind == "Failed" and (plain.valid == "INVALID" and limits.is_out(plain, goal)
    or do_faults_count and limits.is_out(faulty, goal))
end

-- Whether a failure or a warning changes nothing. Either a limit such as reached=99% allows it, or
-- it needs partitions that do not count, and the row misses a limit anyway.
---@param note sim.compare.Note
---@param goal sim.compare.Goal
---@return boolean
local function is_harmless(note, goal)
  local row = note.row
  if note.is_about_option or is_decisive(note, goal) then
    return false
  end
  return not (limits.is_out(row.plain, goal) or limits.is_out(row.faulty, goal))
    or note.kind == "Failed" and row.plain.standing == "missed"
end

-- Returns the notes, the gravest kind first. Within a kind, the failures that keep a row from
-- winning come first, and then the notes about a winner. A harmless failure or warning becomes a
-- mere note.
---@param compared sim.compare.Result
---@return sim.compare.Note[]
local function notes_of(compared)
  local goal, names = compared.goal, labels.of_rows(compared.rows)
  local decisive, of_winners, others = {}, {}, {}
  for _, note in ipairs(notes.of(compared, function(row) return names[row] end)) do
    local has_won = note.row.plain.standing == "cheapest" or note.row.faulty.standing == "cheapest"
    table.insert(is_decisive(note, goal) and decisive or has_won and of_winners or others, note)
    note.kind = is_harmless(note, goal) and "Note" or note.kind
  end
  local all, by_gravity = lists.append(lists.append(decisive, of_winners), others), {}
  for _, kind in ipairs(KINDS) do
    lists.append(by_gravity, lists.filter(all, function(note) return note.kind == kind end))
  end
  return by_gravity
end

---@param page sim.ScreenPage
---@param note sim.compare.Note
local function add_note(page, note)
  page:paragraph(note.text, { lead = note.kind .. ": ", lead_color = "dim", indent = INDENT })
end

-- Adds the gravest note, and then whole notes while rows remain. An option without effect is always
-- mentioned, since the comparison is then not the one that the user has asked for.
---@param page sim.ScreenPage
---@param all sim.compare.Note[]
---@param room integer the number of rows that are left
---@return sim.compare.Note[] # the notes that were added
local function add_notes(page, all, room)
  local ignored = lists.find(all, function(note) return note.is_about_option end)
  local added = {}
  for i, note in ipairs(lists.distinct(lists.append({ all[1], ignored }, all))) do
    local lines = page:lines_of(function(part) add_note(part, note) end)
    room = room - page:rows(lines)
    if i == 1 or note == ignored or room >= (#added + 1 < #all and 1 or 0) then
      lists.append(page.lines, lines)
      table.insert(added, note)
    end
  end
  return added
end

-- Repeats the limits and the headings below a table whose start scrolls out of view.
---@param page sim.ScreenPage
---@param table_end integer the index of the table's last line
---@param footer string[]
local function insert_footer(page, table_end, footer)
  local hint = page:lines_of(function(part)
    part:paragraph("Scroll up to see the start of the table.", { color = "dim" })
  end)
  for i, line in ipairs(lists.append(footer, hint)) do
    table.insert(page.lines, table_end + i, line)
  end
end

---@param compared sim.compare.Result
---@param style table
---@param is_verbose boolean?
---@param title sim.Title
---@param doubt string? the footnote on what more seeds could show
---@return sim.ScreenPage
---@return integer # how many notes it shows
local function page_of(compared, style, is_verbose, title, doubt)
  local page, all, added = pages.new(style), notes_of(compared), {}
  header.add_facts(page, title, compared.header.facts)
  page:rule()
  if is_verbose then
    details.add(page, compared, style.ascii and "+-" or nil)
    for _, note in ipairs(all) do
      add_note(page, note)
    end
    page:rule()
  end
  local above = page:rows(page.lines)
  local missing, footer = terminal_table.add(page, comparison_table.of(compared))
  local table_end = #page.lines
  add_footnotes(page, compared, missing, is_verbose, doubt)

  local has_limits = compared.goal.picks_winner
  local mark, sentences = conclusion.of(compared)
  result.add(page, accounts.new(mark, "compared", sentences[1]), { has_only_sign = has_limits })
  for i = 2, #sentences do
    page:paragraph(sentences[i], { lead = (" "):rep(INDENT), indent = INDENT, color = "bold" })
  end

  local failed = lists.find(all, function(note) return note.kind == "Failed" end)
  local failure = failed and (failed.row.plain.stats.failure or failed.row.faulty.stats.failure)
  local function step_for(which)
    return page:lines_of(function(part)
      if failure then
        part:line()
        item_lines.step(part, next_step.recorded("To repeat " .. which, failure.command))
      end
    end)
  end
  local step = step_for("the first failure")
  if all[1] then
    page:line()
    added = add_notes(page, all, pages.ROWS - page:rows(page.lines) - page:rows(step))
    if #added < #all and not is_verbose then
      page:paragraph(("Add --verbose to see %s."):format(format.count(#all - #added, "more note")),
        { color = "dim" })
    end
    local failures = lists.filter(added, function(note) return note.kind == "Failed" end)
    step = failures[2] and step or step_for("this failure")
  end
  lists.append(page.lines, step)
  if page:rows(page.lines) - above > pages.ROWS then
    insert_footer(page, table_end, footer)
  end
  return page, #added
end

--- Returns the text of the screen. A footnote says that one seed cannot tell a lead from chance. If
--- that would cost a note, or the screen's last row, the title says it instead.
---@param compared sim.compare.Result
---@param style table see cli.terminal
---@param is_verbose boolean? true to add the details above the table
---@return string
function screen.text(compared, style, is_verbose)
  local title = compared.title
  local page, count = page_of(compared, style, is_verbose, title, conclusion.doubt(compared))
  if conclusion.may_be_chance(compared) and not is_verbose then
    local short, short_count = page_of(compared, style, false, { workload = title.workload,
      program = title.program, remark = title.remark .. ": a lead may be chance" })
    local is_too_long = page:rows(page.lines) > pages.ROWS
    if short:rows(short.lines) <= pages.ROWS and (is_too_long or short_count > count) then
      return short:text()
    end
  end
  return page:text()
end

return screen
