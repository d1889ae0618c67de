--- Prints the result of `compare` in a terminal: the header, one table, the winner of each
--- condition, why some rows are invalid or doubtful, and the command that repeats a failure.

local accounts = require "sim.show.account"
local comparison_table = require "sim.compare.comparison_table"
local conclusion = require "sim.compare.conclusion"
local header = require "sim.show.header"
local item_lines = require "sim.show.item_lines"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local notes = require "sim.compare.notes"
local pages = require "sim.show.page"
local piped = require "sim.compare.piped"
local result = require "sim.show.result"
local rows_of = require "sim.compare.rows"
local sorted = require "hearsay.sorted"
local terminal_table = require "sim.compare.terminal_table"

local screen = {}

-- The label that a note has in a terminal, by its sign. The gravest kind comes first.
local KINDS = {
  { sign = "INVALID", label = "Failed: " }, { sign = "unknown", label = "Unknown: " },
  { sign = "!", label = "Warning: " }, { sign = "note:", label = "Note: " },
}

local INDENT = 2
local NOTE_ROWS = 3 -- below the verdict, a longer note is cut

-- Says which graphs have no hub, so that their nodes fell back to another gossip policy.
---@param page sim.ScreenPage
---@param rows sim.compare.Row[]
local function add_changed_policies(page, rows)
  local by_policy = {}
  for _, row in ipairs(rows) do
    if row.policy and row.policy.asked then
      lists.add(by_policy, row.policy.name, rows_of.topology(row))
    end
  end
  for _, policy in ipairs(sorted.keys(by_policy)) do
    page:paragraph(header.without_hub(lists.distinct(by_policy[policy]), policy), { color = "dim" })
  end
end

-- Says how to see the figures for which the table has no room, and what else applies to its rows.
---@param page sim.ScreenPage
---@param compared sim.compare.Result
---@param missing string[] the names of those figures
---@param is_wide boolean?
local function add_footnotes(page, compared, missing, is_wide)
  if missing[1] and not is_wide then
    local more = missing[2] and " and more" or ""
    page:paragraph(('Add --wide to see "%s"%s.'):format(missing[1], more), { color = "dim" })
  end
  add_changed_policies(page, compared.rows)
  if compared.had_limits and not compared.goal.picks_winner then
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
  return note.sign == "INVALID" and (plain.valid == "INVALID" and limits.why_out(plain, goal)
    or do_faults_count and limits.why_out(faulty, goal)) and true or false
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
  return not (limits.why_out(row.plain, goal) or limits.why_out(row.faulty, goal))
    or note.sign == "INVALID" and row.plain.standing == "missed"
end

-- Returns the notes: first the failures that keep a row from winning, and then the notes about a
-- winner. A harmless failure or warning becomes a mere note.
---@param compared sim.compare.Result
---@return sim.compare.Note[]
local function notes_of(compared)
  local goal, names = compared.goal, labels.of_rows(compared.rows)
  local decisive, of_winners, others = {}, {}, {}
  for _, note in ipairs(notes.of(compared, function(row) return names[row] end)) do
    local has_won = note.row.plain.standing == "cheapest" or note.row.faulty.standing == "cheapest"
    table.insert(is_decisive(note, goal) and decisive or has_won and of_winners or others, note)
    note.sign = is_harmless(note, goal) and "note:" or note.sign
  end
  return lists.append(lists.append(decisive, of_winners), others)
end

---@param page sim.ScreenPage
---@param note sim.compare.Note
---@param max_rows integer?
---@return boolean is_cut
local function add_note(page, note, max_rows)
  local kind = assert(lists.find(KINDS, function(one) return one.sign == note.sign end))
  return page:paragraph(note.text,
    { lead = kind.label, lead_color = "dim", indent = INDENT, max_rows = max_rows })
end

-- Adds what --wide shows above the table: the other figures, the means and the notes.
---@param page sim.ScreenPage
---@param compared sim.compare.Result
---@param all sim.compare.Note[]
---@param style table
local function add_details(page, compared, all, style)
  local width = math.max(style.width or 0, page.width) - #page.margin
  page:add(piped.further_tables(compared, setmetatable({ width = width }, { __index = style })))
  page:add({ all[1] and "" })
  for i = 1, math.min(#all, notes.SHOWN) do
    add_note(page, all[i])
  end
  page:paragraph(notes.further(all))
  page:rule()
end

-- Adds the gravest note, and as many others as the screen has room for. The first note of each kind
-- gets its room before the rest. An option without effect is always mentioned, since the comparison
-- is then not the one that the user has asked for.
---@param page sim.ScreenPage
---@param all sim.compare.Note[]
---@param room integer the number of rows that are left
---@return integer failures # the number of failures among the added notes
local function add_notes(page, all, room)
  local ignored = lists.find(all, function(note) return note.is_about_option end)
  local firsts, by_gravity = {}, {}
  for _, kind in ipairs(KINDS) do
    local same = lists.filter(all, function(note) return note.sign == kind.sign end)
    lists.append(firsts, { kind.sign == "!" and ignored or same[1] })
    lists.append(by_gravity, same)
  end
  local chosen, whole, failures = {}, 0, 0
  for i, note in ipairs(lists.distinct(lists.append(firsts, by_gravity))) do
    local is_cut = false
    local lines = page:lines_of(function(part) is_cut = add_note(part, note, NOTE_ROWS) end)
    if i == 1 or note == ignored or page:rows(lines) < room then
      chosen[note], failures = lines, failures + (note.sign == "INVALID" and 1 or 0)
      whole, room = whole + (is_cut and 0 or 1), room - page:rows(lines)
    end
  end
  for _, note in ipairs(by_gravity) do
    lists.append(page.lines, chosen[note] or {})
  end
  page:paragraph(whole < #all and "Add --wide to see all notes." or "", { color = "dim" })
  return failures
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

--- Returns the text of the screen.
---@param compared sim.compare.Result
---@param style table see cli.terminal
---@param is_wide boolean? true to add the details above the table
---@return string
function screen.text(compared, style, is_wide)
  local page, all = pages.new(style), notes_of(compared)
  header.add_facts(page, compared.title, compared.header.facts)
  page:rule()
  if is_wide then
    add_details(page, compared, all, style)
  end
  local above = page:rows(page.lines)
  local missing, footer = terminal_table.add(page, comparison_table.of(compared))
  local table_end = #page.lines
  add_footnotes(page, compared, missing, is_wide)

  local has_winner = compared.goal.picks_winner
  local mark, sentences = (has_winner and conclusion.winners or conclusion.validity)(compared)
  result.add(page, accounts.new(mark, "compared", sentences[1]),
    { form = has_winner and "ranking" or "aligned" })
  for i = 2, #sentences do
    page:paragraph(sentences[i], { lead = (" "):rep(INDENT), indent = INDENT, color = "bold" })
  end

  local failed = lists.find(all, function(note) return note.sign == "INVALID" end)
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
    local failures = add_notes(page, is_wide and { failed or all[1] } or all,
      pages.ROWS - page:rows(page.lines) - page:rows(step))
    step = failures > 1 and step or step_for("this failure")
  end
  lists.append(page.lines, step)
  if page:rows(page.lines) - above > pages.ROWS then
    insert_footer(page, table_end, footer)
  end
  return page:text()
end

return screen
