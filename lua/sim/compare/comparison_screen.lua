--- Prints the result of `compare`: its tables, why some rows are invalid or doubtful, and the
--- cheapest row within the limits.

local accounts = require "sim.show.account"
local effects = require "sim.nemesis.effects"
local format = require "sim.base.format"
local header = require "sim.show.header"
local items_of = require "sim.show.account.items"
local kinds = require "sim.base.kinds"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local means = require "sim.compare.means"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local result = require "sim.show.result"
local rows_of = require "sim.compare.rows"
local sorted = require "hearsay.sorted"
local statistics = require "sim.compare.statistics"
local tables = require "sim.compare.tables"
local verdicts = require "sim.show.verdict"

---@class (exact) sim.compare.Outcome how the command has judged its rows
---@field valid sim.Validity
---@field has_limits boolean?
---@field best sim.compare.Row? the cheapest row within the limits
---@field is_brief boolean? true to show only the figures of `test`
---@field challenge string? the challenge that has set all limits
---@field seeds string? such as "3 seeds"
---@field names_topology boolean? true if the user has given several topologies

---@class (exact) sim.compare.Note
---@field sign "INVALID"|"unknown"|"!"|"note:" the word that begins the note in a pipe
---@field text string
---@field row sim.compare.Row

local screen = {}

local NOTES = 12 -- the most notes that are shown
local NAMED = 5 -- the most rows that a sentence names
local NOTE_COLUMNS = 400 -- a longer note is cut

-- The topic and the label that a note has in a terminal, by its sign.
---@type table<string, {topic: sim.Topic, label: string}>
local ITEMS = {
  INVALID = { topic = "wrong result", label = "Failed" },
  unknown = { topic = "history warning", label = "Unknown" },
  ["!"] = { topic = "history warning", label = "Warning" },
  ["note:"] = { topic = "condition", label = "Note" },
}

---@type table<sim.Validity, sim.Mark>
local MARKS = { [true] = "VALID", [false] = "INVALID", unknown = "UNKNOWN" }

---@param side sim.compare.Side
---@param prefix string
---@return string?
local function why_unknown(side, prefix)
  local verdict = side[verdicts.KEY]
  return verdict and verdict.mark == "UNKNOWN"
    and ("%sseed %d: %s"):format(prefix, verdict.seed, verdict.headline) or nil
end

---@param side sim.compare.Side
---@return string?
local function idle_faults(side)
  local names = lists.map(side.tried and side.tried.faults or {}, function(sum)
    return not effects.has_any(sum) and sum.fault or nil
  end)
  return names[1] and "these faults had no effect: " .. table.concat(names, ", ")
end

-- Returns the notes below the table. They say why a row is invalid or doubtful, which faults had no
-- effect, and which rows ignored --topology.
---@param compared sim.compare.Result
---@param names table<sim.compare.Row, string>? the short names of the rows, for a terminal
---@return sim.compare.Note[]
local function notes_of(compared, names)
  -- If the challenge has no faults, a failure under faults is only a note.
  local notes, ignores_faults = {}, compared.goal.shows_faults and not compared.goal.needs_faults
  local function add(row, sign, text)
    local name = names and names[row] or ("%s on %s"):format(row.script, rows_of.topology(row))
    lists.append(notes, { text and { row = row, sign = sign,
      text = format.cut(format.clean(name .. ": " .. text), NOTE_COLUMNS) } or nil })
  end
  for _, row in ipairs(compared.rows) do
    local plain = statistics.why_invalid(row.plain.stats)
    local faulty = statistics.why_invalid(row.faulty.stats)
    local faulty_defect = row.faulty.defect and "under faults, " .. row.faulty.defect
    if ignores_faults and not plain and (faulty or faulty_defect) then
      add(row, "note:", "the challenge has no faults, so this does not count: "
        .. (faulty or faulty_defect))
    end
    if not plain then
      add(row, "!", row.plain.defect or not (faulty or ignores_faults) and faulty_defect)
    end
    add(row, "INVALID", plain or not ignores_faults and faulty)
    add(row, "unknown", why_unknown(row.plain, "") or why_unknown(row.faulty, "under faults, "))
    add(row, "note:", row.faulty.valid == "valid" and idle_faults(row.faulty))
    if row.unused_topology then
      table.insert(notes,
        { row = row, sign = "!", text = row.script .. " " .. row.unused_topology })
    end
  end
  return notes
end

---@param notes any[]
---@return string # empty unless some notes are not shown
local function further_notes(notes)
  return #notes > NOTES and ("and %d more; --json has them all"):format(#notes - NOTES) or ""
end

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

-- Says which row is the cheapest within the limits.
---@param rows sim.compare.Row[]
---@param outcome sim.compare.Outcome
---@param names table<sim.compare.Row, string>?
---@return string sentence
---@return string? doubt # names the rows that may be as cheap
local function conclusion(rows, outcome, names)
  local best, tied = outcome.best, lists.filter(rows, function(row) return row.is_tied end)
  if not best then
    return "No row stays within the limits."
  end
  local has_graphs = outcome.names_topology and not best.unused_topology
  if best.is_tied then
    has_graphs = lists.find(tied, function(row) return row.topology ~= tied[1].topology end) ~= nil
  end
  local function name_of(row)
    return names and names[row]
      or row.script .. (has_graphs and " --topology " .. kinds.quote(row.topology) or "")
  end
  if best.is_tied then
    return ("No winner: the %d cheapest rows within the limits have the same figures: %s"):format(
      #tied, format.list(tied, NAMED, name_of))
  end
  return ("The cheapest within the limits, on %s: %s"):format(outcome.seeds or "all seeds",
      name_of(best)),
    best.overlaps and not best.unused_topology and ("It is not clearly cheaper than %s: the "
      .. "difference is within the 95%% confidence interval. More --seeds may tell them apart.")
      :format(format.list(best.overlaps, 3, name_of, ", or ")) or nil
end

-- Returns the mark and the headline of a comparison without limits.
---@param rows sim.compare.Row[]
---@param valid sim.Validity
---@param notes sim.compare.Note[]
---@return sim.Mark
---@return string
local function without_limits(rows, valid, notes)
  local warned = lists.distinct(lists.map(notes, function(note)
    return note.sign == "!" and note.row or nil
  end))
  local function share(some)
    return ("%s of %s"):format(format.whole(#some), format.count(#rows, "row"))
  end
  if valid ~= true then
    return MARKS[valid], share(lists.filter(rows, function(row)
      return rows_of.validity(row) == valid
    end)) .. (valid == false and " failed" or " could not be judged")
  elseif warned[1] then
    return "DOUBT", ("No row failed, but %s got a warning"):format(share(warned))
  end
  return "VALID", "Every row is valid, with and without faults"
end

-- Returns the mark and the headline of a comparison with limits, and a doubt about its winner.
---@param compared sim.compare.Result
---@param outcome sim.compare.Outcome
---@param names table<sim.compare.Row, string>
---@return sim.Mark
---@return string
---@return string?
local function with_limits(compared, outcome, names)
  local goal, best = compared.goal, outcome.best
  local headline, doubt = conclusion(compared.rows, outcome, names)
  local is_within = lists.find(compared.rows, function(row)
    return row.unmixed ~= row.script and not limits.missed(row, goal)
  end)
  if not best and is_within then
    headline = "No row wins, since each row within the limits has a failure or a warning"
  elseif best and best.faulty.valid == "INVALID"
    and not (goal.needs_faults or goal.shows_faults) then
    return "DOUBT", headline .. ". It fails under faults, which count only if you name some", doubt
  end
  return MARKS[outcome.valid], (headline:gsub("%.$", "")), doubt
end

-- Returns the account of a whole comparison, and the command that repeats its first failure.
---@param compared sim.compare.Result
---@param outcome sim.compare.Outcome
---@return sim.Account
---@return sim.NextStep?
local function account_of(compared, outcome)
  local rows, names = compared.rows, labels.names(compared.rows)
  local notes, items = notes_of(compared, names), {}
  local mark, headline, doubt
  if outcome.has_limits then
    mark, headline, doubt = with_limits(compared, outcome, names)
  else
    mark, headline = without_limits(rows, outcome.valid, notes)
  end
  for i, note in ipairs(notes) do
    local form = ITEMS[note.sign]
    items[i] = items_of.new(form.topic, form.label, note.text)
  end
  lists.append(items, { doubt and items_of.new("reason", "", doubt) })
  local failed = lists.find(notes, function(note) return note.sign == "INVALID" end)
  local failure = failed and (failed.row.plain.stats.failure or failed.row.faulty.stats.failure)
  local account = accounts.with(accounts.new(mark, "compared", headline), items)
  if account.items[NOTES + 1] then
    account.items[NOTES].lines = { further_notes(account.items) }
    account.items = table.move(account.items, 1, NOTES, 1, {})
  end
  return account,
    failure and failure.command and next_step.recorded("To see the first failure", failure.command)
end

---@param text string
---@return string[]
local function lines_of(text)
  return lists.matches(text, "([^\n]*)\n")
end

-- A terminal gets the main table last, so that it does not scroll away, and then a verdict.
---@param compared sim.compare.Result
---@param outcome sim.compare.Outcome
---@param style table
---@return string
local function for_terminal(compared, outcome, style)
  local page = pages.new(style, { margin = outcome.is_brief and 1 or 0 })
  local width = math.max(style.width or page.width, page.width)
  local inner = setmetatable({ width = width - #page.margin }, { __index = style })
  local main, delivery = tables.brief(compared, inner, outcome.challenge), ""
  if not outcome.is_brief then
    main, delivery = tables.wide(compared.rows, inner)
  end
  local above = (delivery .. means.text(compared.rows, inner, compared.goal)):gsub("^\n", "")
  local account, step = account_of(compared, outcome)
  result.add(page, account, { step = step, needs_figures = true,
    form = outcome.has_limits and "ranking" or "aligned",
    head = page:lines_of(function(part)
      part:add(lines_of(above == "" and "" or above .. "\n"))
    end),
    figures = page:lines_of(function(part)
      part:paragraph(above ~= "" and "The worst figures of all seeds" or "")
      part:add(lines_of(main))
      add_changed_policies(part, outcome.is_brief and compared.rows or {})
    end) })
  return page:text()
end

--- Returns the text of the screen.
---@param compared sim.compare.Result
---@param outcome sim.compare.Outcome
---@param style table see cli.terminal
---@return string
function screen.render(compared, outcome, style)
  if style.is_terminal then
    return for_terminal(compared, outcome, style)
  end
  local page = pages.new(style, { margin = 0, pipe_width = pages.UNBOUNDED })
  local names = style.width and labels.names(compared.rows) or nil
  local main, delivery = tables.wide(compared.rows, style)
  local notes = notes_of(compared, names)
  page:add(lines_of(main .. delivery .. (notes[1] and "\n" or "")))
  for i = 1, math.min(#notes, NOTES) do
    page:paragraph(notes[i].sign .. " " .. notes[i].text, { indent = 2 })
  end
  page:paragraph(further_notes(notes))
  page:add(lines_of(means.text(compared.rows, style, compared.goal)))
  if outcome.has_limits then
    local sentence, doubt = conclusion(compared.rows, outcome, names)
    page:line()
    page:paragraph(sentence)
    page:paragraph(doubt or "")
  end
  return page:text()
end

return screen
